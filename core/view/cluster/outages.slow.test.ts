import { expect, test } from "vitest";
import { SCENARIOS } from "../../scenario/scenarios.ts";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { createWorld, replay } from "../../world/world.ts";
import type { PeriodView } from "../model/periods.ts";
import { Projector } from "../project.ts";
import { Outages, PERIODS_MAX } from "./outages.ts";

type Periods = Readonly<Record<string, readonly PeriodView[]>>;

/** n1 leads orders-0 and n2 follows it; n3 is the controller. `stepUs` is the interval between projections. */
function periodsAfter(script: string, options = "minInsyncReplicas=1", stepUs = Infinity): Periods {
  const { run, endsAtUs } = scriptedRun(`cluster seed=7
    timeOut n3
    run until=1s
    createTopic orders partitionCount=1 replicationFactor=2 ${options}
    run until=3s
    ${script}`);
  const projector = new Projector();
  const world = createWorld(run, projector);
  while (world.nowUs < endsAtUs) {
    world.runUntil(Math.min(endsAtUs, world.nowUs + stepUs));
    projector.project(world);
  }
  return projector.project(world).periods!;
}

const wordsOf = (periods: Periods): string[] =>
  periods["orders-0"]!.map((one) => ("reason" in one ? one.reason : one.state));

test("writes stall from the leader's failure until another replica leads, however often the view is built", () => {
  const periods = periodsAfter("kill n1\nrun 4s");
  // The new leader still waits for n1, until that has left the ISR.
  expect(wordsOf(periods).join()).toBe("writable,leaderDown,leaderChange,followerSilent,writable");
  expect(periods["orders-0"]![1]).toMatchObject({ fromUs: 3_000_000, state: "stalled" });
  expect(periodsAfter("kill n1\nrun 4s", undefined, 170_000)).toEqual(periods);
});

test("a paused leader stalls writes until it resumes", () => {
  expect(periodsAfter("pause n1\nrun 50ms\nresume n1\nrun 1s")["orders-0"]!.slice(1)).toEqual([
    { fromUs: 3_000_000, state: "stalled", reason: "leaderDown" },
    { fromUs: 3_050_000, state: "writable" },
  ]);
});

test.each([
  ["kill n2\nrun 3s", "minInsyncReplicas=2", "belowMinIsr"],
  ["kill n2\nrun 3s\nkill n1\nrun 1s", "minInsyncReplicas=1", "leaderDown"],
  ["setLink n2 n1 lossPercent=100\nrun 1s", "minInsyncReplicas=1", "followerSilent"],
  ["kill n2\nrun 100ms", "replicationMode=raft", "followerSilent"],
  ["kill n2\nrun 4s", "replicationMode=raft", "noLeader"],
  ["kill n2\nrun 4s\nrestart n2\nrun 5s", "replicationMode=raft", "writable"],
])("after %j with %s, the open period is %s", (script, options, expected) => {
  expect(wordsOf(periodsAfter(script, options)).at(-1)).toBe(expected);
});

test("a Raft leader that meets a higher term stalls writes for a leader change", () => {
  const script = "setPreVote off\npause n1\nrun 3s\nresume n1\nrun 1ms";
  const words = wordsOf(periodsAfter(script, "replicationMode=raft"));
  expect(words).toEqual(["writable", "leaderDown", "leaderChange"]);
});

test("a deleted topic has no periods", () => {
  expect(periodsAfter("deleteTopic orders\nrun 1s")).toEqual({});
});

test("many short periods are merged, and keep the run's start and its writable time", () => {
  const script = "pause n1\nrun 2ms\nresume n1\nrun 8ms\n".repeat(100);
  const [first, ...periods] = periodsAfter(script)["orders-0"]!;
  expect(periods).toHaveLength(PERIODS_MAX - 1);
  expect(first!.fromUs).toBeLessThan(2_000_000);
  const writableUs = periods.map((one, at) => {
    if (one.state === "mixed") return one.writableUs;
    return one.state === "writable" ? (periods[at + 1]?.fromUs ?? 4_000_000) - one.fromUs : 0;
  });
  expect(writableUs.reduce((sum, us) => sum + us)).toBe(800_000);
});

test("a rolling restart with controlled shutdowns rejects no write, and stalls each partition only briefly", () => {
  const { run, seed } = SCENARIOS.find(({ name }) => name === "rolling-restart")!;
  const outages = new Outages();
  replay(run(seed), 22_000_000, outages);
  const lanes = Object.values(outages.periods);
  expect(lanes).toHaveLength(3);
  for (const periods of lanes) {
    expect(new Set(periods.map(({ state }) => state))).toEqual(new Set(["writable", "stalled"]));
    const stallsUs = periods.map(({ state, fromUs }, at) =>
      state === "stalled" ? (periods[at + 1]?.fromUs ?? Infinity) - fromUs : 0,
    );
    expect(Math.max(...stallsUs)).toBeLessThan(500_000);
  }
});
