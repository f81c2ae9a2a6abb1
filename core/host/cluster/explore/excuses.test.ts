import { expect, test } from "vitest";
import type { ClusterRequest, FaultOptions } from "../faults/methods.ts";
import { endedInRebalance, equalDelay, gaveUpLoudly } from "./excuses.ts";
import type { TestRun } from "./testRun.ts";

const MATCH = { api: "Produce", topic: "orders", onCall: 2 } as const;
const BURST: FaultOptions = {
  ...MATCH,
  effect: "error",
  error: "NOT_LEADER_OR_FOLLOWER",
  times: 6,
};

function runOf(requests: readonly Partial<ClusterRequest>[], others: Partial<TestRun>): TestRun {
  const defaults = { api: "Produce", clientId: "shop", topics: ["orders"], fault: null };
  return {
    requests: requests.map((request, id) => ({ ...defaults, id, ...request })),
    ...others,
  } as TestRun;
}

const hitsAt = (...times: number[]) => times.map((ms) => ({ atUs: ms * 1_000, fault: 1 }));

test.each([
  ["the retry that succeeded", [...hitsAt(100, 1_100), { atUs: 3_100_000 }], 60_000, 4_000],
  ["the next retry that was due", hitsAt(100, 1_100), 60_000, 4_500],
  ["the end of the run", hitsAt(100, 1_100), 2_000, 3_000],
])("the equal delay ends a second after %s", (_, requests, sinceFirstHitMs, delayMs) => {
  const run = runOf(requests, { faults: [BURST], sinceFirstHitMs });
  expect(equalDelay(run)).toEqual({ ...MATCH, effect: "delay", delayMs });
});

test("brief errors need no equal delay", () => {
  const run = runOf(hitsAt(100, 110, 130), { faults: [BURST], sinceFirstHitMs: 60_000 });
  expect(equalDelay(run)).toBeNull();
});

test.each([
  [true, 5_000, ["JoinGroup"]],
  [true, 5_000, ["JoinGroup", "Fetch", "SyncGroup", "LeaveGroup"]],
  [false, 5_000, ["JoinGroup", "SyncGroup", "Fetch"]],
  [false, 250, ["JoinGroup"]],
])("ending in a rebalance is %s after a join of %d ms and %j", (isExcused, waitMs, apis) => {
  const requests = apis.map((api) => ({ api }));
  expect(endedInRebalance(runOf(requests, { joinWaitsMs: new Map([[0, waitMs]]) }))).toBe(
    isExcused,
  );
});

const LOST: FaultOptions = { api: "Produce", effect: "dropResponse" };
const KAFKAJS_ERROR = { name: "KafkaJSNumberOfRetriesExceeded" };
const WRAPPED = new Error("Cannot ship.", {
  cause: new AggregateError([{ code: "PLT_KFK_NETWORK" }]),
});

test.each<[boolean, string, FaultOptions[], unknown, boolean]>([
  [true, "repeated errors", [BURST], KAFKAJS_ERROR, true],
  [true, "a pair, with a wrapped error", [LOST, LOST], WRAPPED, true],
  [true, "a fault at startup", [{ ...LOST, api: "InitProducerId" }], KAFKAJS_ERROR, true],
  [false, "one fault in normal work", [LOST], KAFKAJS_ERROR, true],
  [false, "a failed assertion", [BURST], { code: "ERR_ASSERTION" }, true],
  [false, "an uncaught error", [BURST], KAFKAJS_ERROR, false],
])("giving up loudly is %s for %s", (isExcused, _, faults, error, isThrown) => {
  expect(gaveUpLoudly(runOf([], { faults, failure: { error, isThrown } }))).toBe(isExcused);
});
