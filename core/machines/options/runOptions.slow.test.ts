import { expect, test } from "vitest";
import { sampled } from "../../base/testScale.contract.ts";
import { scriptedActions, scriptedRun } from "../../scenario/scriptedRun.ts";
import { World } from "../../world/world.ts";
import { completeRunOptions, DEFAULT_RUN_OPTIONS, RUN_OPTIONS } from "./runOptions.ts";
import type { RunOptions } from "./runOptions.ts";
import { runOptionsError } from "../../run/runSchema.ts";

/** A cluster that is ready within half a second. */
const FAST: RunOptions = completeRunOptions({
  tickUs: 40_000,
  electionTicks: 3,
  heartbeatTicks: 1,
  latencyMaxUs: 60,
  clientLatencyMaxUs: 60,
  syncMaxUs: 60,
  clientRetryBackoffUs: 20_000,
  groupInitialRebalanceDelayMs: 0,
  logRetentionCheckIntervalMs: 200,
});

const WORKLOAD = scriptedActions(
  `createTopic orders
   run 500ms
   startProducer c2 orders recordsPerSecond=10
   startConsumer c3 orders group=classic
   startConsumer c4 orders group=incremental groupProtocol=consumer
   run 500ms
   diskFault n1 slow on
   run 200ms`,
  0,
);

/** A short timer makes a run take many steps. */
const STEPS_MAX = 3_000;

const extremes = Object.entries(RUN_OPTIONS)
  .flatMap(([name, { type }]) =>
    type.kind === "integer" ? [{ [name]: type.min }, { [name]: type.max }] : [],
  )
  .filter((given) => runOptionsError(given, "", FAST) === null);

test.each(sampled(extremes))("the simulator runs with %j", (given) => {
  const options = completeRunOptions(given, FAST);
  const world = new World({ seed: 1, options, actions: WORKLOAD.actions });
  for (let step = 0; step < STEPS_MAX && world.nowUs < WORKLOAD.endsAtUs; step++) {
    world.stepTimestamp();
  }
  expect(world.violation).toBeNull();
});

test("nodes draw their election timeouts from below maxElectionTicks", () => {
  const options = completeRunOptions({ nodeCount: 9, electionTicks: 10, maxElectionTicks: 12 });
  const { processes } = new World({ seed: 1, options, actions: [] });
  const drawn = processes.map(
    ({ broker }) => broker?.raft?.status().randomizedElectionTimeoutTicks,
  );
  expect(new Set(drawn)).toEqual(new Set([10, 11]));
});

test("a cut separates the nodes even at the lowest latency", () => {
  const options = completeRunOptions({ latencyMaxUs: 1 }, FAST);
  const { actions } = scriptedActions("cut n1\ncut n2", 0);
  const world = new World({ seed: 1, options, actions });
  world.runUntil(1_000_000);
  expect(world.processes.map(({ broker }) => broker?.raft?.term)).toEqual([0, 0, 0]);
});

test("the omitted end of a range follows the given end", () => {
  const { latencyMinUs, syncMaxUs } = DEFAULT_RUN_OPTIONS;
  expect(completeRunOptions({ latencyMaxUs: 100_000, syncMinUs: 1 })).toMatchObject({
    latencyMinUs,
    syncMaxUs,
  });
  expect(completeRunOptions({ latencyMinUs: 100_000, syncMaxUs: 1 })).toMatchObject({
    latencyMaxUs: 100_000,
    syncMinUs: 1,
  });
});

test("a scenario file's fractional duration is exact", () => {
  expect(scriptedRun("cluster tickUs=1.001ms").run.options.tickUs).toBe(1_001);
});

test("the deadline for an election allows for the longest election timeout", () => {
  const options = completeRunOptions({ maxElectionTicks: 3_000, checkProgress: true });
  for (const seed of [1, 2, 3]) {
    const world = new World({ seed, options, actions: [] });
    world.runUntil(20_000_000);
    expect(world.violation).toBeNull();
  }
});
