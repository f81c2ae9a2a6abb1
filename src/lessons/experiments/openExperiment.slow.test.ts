import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { ExperimentName } from "../../../ui/screens/lesson/lesson.ts";
import { Replay } from "../../session/replay.ts";
import { WorkerPool } from "../../session/tasks.ts";
import { openingOf } from "../../share/opening.ts";
import type { WorkerTask } from "../../worker.ts";
import { observerAt } from "../play/rehearsal.ts";
import { EXPERIMENTS, ExperimentRuns } from "./openExperiment.ts";
import { runTrial } from "./trial.ts";
import type { Trial } from "./trial.ts";

/** Runs its trials when the test calls `work`. */
class TrialWorker extends EventTarget {
  readonly received: Trial[] = [];
  isTerminated = false;
  #doneCount = 0;

  postMessage(task: WorkerTask, _transferred: []): void {
    if (task.kind === "trial") this.received.push(structuredClone(task.trial));
  }

  terminate(): void {
    this.isTerminated = true;
  }

  work(count: number): void {
    for (let at = 0; at < count; at++) {
      const data = runTrial(this.received[this.#doneCount++]!);
      this.dispatchEvent(new MessageEvent("message", { data }));
    }
    vi.runAllTimers();
  }
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

function open(name: ExperimentName, values: readonly number[] = []) {
  const worker = new TrialWorker();
  const runs = new ExperimentRuns(
    EXPERIMENTS[name],
    1,
    new WorkerPool(() => worker as unknown as Worker),
  );
  for (const [slider, value] of values.entries()) runs.move(slider, value);
  const stop = runs.watch(() => {});
  const counts = (): number[] => runs.state().rows.map(({ dots }) => dots.length);
  return { runs, worker, stop, counts };
}

/** Follows a dot's link as the page does, and returns what the Lab's session shows. */
async function followLink(runs: ExperimentRuns, row: number, seed: number) {
  const { search, hash } = new URL(await runs.link(row, seed), "https://example.org/");
  const opened = await openingOf({ kind: "openAddress", search, hash });
  if (!opened.ok) throw new Error(opened.problem.detail);
  const { run, viewAtUs, caption } = opened.value;
  const atUs = viewAtUs ?? 0;
  const replay = new Replay(run, null);
  while (replay.runChunk(run.actions, atUs).kind === "unfinished");
  const { value } = runs.state().rows[row]!.dots[seed - 1]!;
  return { value, caption, view: replay.view(), observer: observerAt({ run, atUs }) };
}

describe("a dot's link opens a run", () => {
  test("whose timeline has no leader for the plotted time", async () => {
    const { runs, worker } = open("electionTimeouts");
    worker.work(3);
    for (const seed of [1, 2, 3]) {
      const { value, view, caption } = await followLink(runs, 0, seed);
      const [first, second] = view.run.bands.filter(({ leader }) => leader !== null);
      // The plotted time ends when the new leader's first message has crossed the LAN.
      expect(value! - (second!.fromUs - first!.toUs!) / 1_000).toBeCloseTo(0.15, 1);
      expect((view.nowUs - first!.toUs!) / 1_000).toBe(value);
      expect(view.raft).toMatchObject({ timeoutMinUs: 150_000, timeoutMaxUs: 300_000 });
      expect(caption).toContain(`Run ${seed} of “150–300 ms”. Time without a leader: `);
    }
  });

  test("that never elects a leader, if the dot has no value", async () => {
    const { runs, worker } = open("electionTimeouts", [12, 0]);
    worker.work(1);
    const { value, view, caption } = await followLink(runs, 0, 1);
    expect(value).toBeNull();
    expect(view.run.bands.flatMap(({ leader }) => leader ?? [])).toEqual(["n1"]);
    expect(caption).toContain("over 1.2 s");
  });

  test("whose record takes the plotted time", async () => {
    const { runs, worker } = open("slowDisk");
    worker.work(2);
    for (const row of [1, 3]) {
      const { value, observer } = await followLink(runs, row, 1);
      expect(observer.fact("orders-0 lastTookMs")).toBe(value?.toFixed(0));
    }
  });

  test("that loses and rejects the plotted records", async () => {
    const { runs, worker } = open("durability");
    worker.work(1);
    for (const [row, fact] of ["lost", "givenUp"].entries()) {
      const { value, observer } = await followLink(runs, row, 1);
      expect(value).toBeGreaterThan(0);
      expect(observer.fact(fact)).toBe(String(value));
    }
  });
});

test("moving a slider abandons the old runs, and keeps the finished ones for later", () => {
  const { runs, worker, counts } = open("durability");
  worker.work(1);
  expect(counts()).toEqual([1, 1]);
  runs.move(0, -1);
  // The worker already has two trials for the old value.
  worker.work(2);
  expect(counts()).toEqual([0, 0]);
  worker.work(1);
  expect(counts()).toEqual([1, 1]);
  expect(worker.received.slice(3).filter(({ script }) => script.includes("acks=1"))).toEqual([]);
  runs.move(0, 1);
  expect(counts()).toEqual([3, 3]);
});

test("a worker with unfinished trials ends when the plot closes", () => {
  const { worker, stop } = open("slowDisk");
  stop();
  expect(worker.isTerminated).toBe(true);
});

test("the plot reports a worker that fails or cannot start", () => {
  const { runs, worker } = open("slowDisk");
  expect(runs.state().hasFailed).toBe(false);
  worker.dispatchEvent(new Event("error"));
  expect([runs.state().hasFailed, worker.isTerminated]).toEqual([true, true]);
  const sandboxed = new ExperimentRuns(EXPERIMENTS.slowDisk, 2, new WorkerPool(() => null));
  sandboxed.watch(() => {});
  expect(sandboxed.state().hasFailed).toBe(true);
});
