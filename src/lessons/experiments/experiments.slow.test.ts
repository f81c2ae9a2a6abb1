import { scriptedRun } from "@chronik/core/sim/actions";
import { describe, expect, test } from "vitest";
import { sampled } from "../../../core/base/testScale.contract.ts";
import { statisticOf } from "../../../ui/screens/experiment/statistics.ts";
import type { ExperimentName } from "../../../ui/screens/lesson/lesson.ts";
import { observerAt } from "../play/rehearsal.ts";
import type { Row } from "./experiment.ts";
import { EXPERIMENTS } from "./openExperiment.ts";
import { runTrial } from "./trial.ts";

/** The claims that an experiment's setup text makes, for the time just before its script ends. */
const SETUPS: Readonly<Record<ExperimentName, (values: readonly number[]) => string[]>> = {
  electionTimeouts: () => ["raft leader=n1 term=1 following=4", "n3 last>=2", "n4 last=1"],
  slowDisk: ([nodes]) => [`orders-0 leader=n1 isrSize=${nodes} lastSend=done`],
  // Without a partition leader, no record would count as lost.
  durability: () => ["orders-0 leader!=none lastSend!=running", "requests produce<=10"],
};

const positions = (Object.keys(EXPERIMENTS) as ExperimentName[]).flatMap((name) => {
  const all = EXPERIMENTS[name].sliders.reduce<number[][]>(
    (chosen, { stops }) => chosen.flatMap((values) => stops.map((stop) => [...values, stop])),
    [[]],
  );
  return sampled(all).map((values, at) => ({ name, values, seed: at + 1 }));
});

test.each(positions)("$name at $values sets up its runs as described, and ends", (position) => {
  const { name, values, seed } = position;
  for (const row of EXPERIMENTS[name].rows(...values).filter(({ tone }) => tone === "ok")) {
    const trial = row.trial(seed);
    const { run, endsAtUs } = scriptedRun(trial.script);
    const observer = observerAt({ run, atUs: endsAtUs - 1 });
    expect(SETUPS[name](values).flatMap((claim) => observer.objection(claim) ?? [])).toEqual([]);
    const { atUs } = runTrial(trial);
    expect(atUs).toBeLessThanOrEqual(endsAtUs + 1_000 * trial.limitMs);
    observerAt({ run, atUs }, observer);
    expect([observer.refusals, observer.isHalted]).toEqual([[], false]);
  }
});

const RUNS = 9;

function dotsOf({ trial, value = 0 }: Row) {
  return Array.from({ length: RUNS }, (_, at) => ({
    seed: at + 1,
    value: runTrial(trial(at + 1)).values[value] ?? null,
  }));
}

const median = (row: Row | undefined): number => statisticOf(dotsOf(row!), "median") ?? Infinity;
const mean = (row: Row | undefined): number => statisticOf(dotsOf(row!), "mean") ?? Infinity;

describe("the finding in the teaching notes holds", () => {
  test("for election timeouts", () => {
    const downtime = (minMs: number, randomMs: number): number =>
      median(EXPERIMENTS.electionTimeouts.rows(minMs, randomMs, 0)[0]);
    const wide = downtime(150, 50);
    // The medians in the paper's raw data.
    expect(Math.abs(downtime(150, 5) / 287 - 1)).toBeLessThan(0.15);
    expect(Math.abs(wide / 146 - 1)).toBeLessThan(0.15);
    expect(downtime(150, 300)).toBeGreaterThan(0.8 * wide);
    const [paper, etcd] = [0, 1].map((rule) =>
      mean(EXPERIMENTS.electionTimeouts.rows(150, 50, rule)[0]),
    );
    expect(etcd).toBeGreaterThan(1.2 * paper!);
    expect(downtime(50, 50)).toBeLessThan(wide);
  });

  test("for a slow disk", () => {
    const { rows } = EXPERIMENTS.slowDisk;
    const [majority, slowMajority, isr, slowIsr] = rows(3, 30).map(median);
    expect(slowMajority).toBeLessThan(1.5 * majority!);
    expect(slowIsr).toBeGreaterThan(5 * isr!);
    expect(median(rows(3, 1_000)[3])).toBeLessThan(2_200);
    expect(median(rows(2, 30)[1])).toBeGreaterThan(5 * majority!);
    expect(median(rows(7, 30)[1])).toBeLessThan(1.5 * majority!);
  });

  test("for durability", () => {
    const { rows } = EXPERIMENTS.durability;
    expect(mean(rows(1, 2, 0)[0])).toBeGreaterThan(0);
    expect(mean(rows(-1, 1, 0)[0])).toBe(0);
    const [lost, rejected] = rows(-1, 1, 1).map(mean);
    const [strictLost, strictRejected] = rows(-1, 2, 1).map(mean);
    expect(lost).toBeGreaterThan(0);
    expect(strictLost).toBe(0);
    expect(strictRejected).toBeGreaterThan(rejected!);
  });
});
