import { describe, expect, onTestFinished, test, vi } from "vitest";
import { offset, term } from "../../base/ids.ts";
import type { Ready } from "../../raft/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { CleanedTopic } from "../testing/cleanedTopic.ts";
import { WalStorage } from "./walStorage.ts";

/** Runs until the broker stops, and returns the reason and the disk operations of its last step. */
function untilStopped(cluster: CleanedTopic, id: number, act: () => void = () => {}) {
  const operations: string[] = [];
  cluster.onOutput = (from, output) => {
    const isStopped = from === id && cluster.broker(id).stopped !== null;
    if (isStopped && output.kind === "disk") operations.push(output.operation.kind);
  };
  onTestFinished(() => void vi.restoreAllMocks());
  act();
  cluster.runUntil(() => cluster.broker(id).stopped !== null);
  return { reason: cluster.broker(id).stopped, operations };
}

function expectIntact(cluster: CleanedTopic, values: readonly string[]): void {
  vi.restoreAllMocks();
  cluster.restartAll();
  expect(cluster.alive.map(({ stopped }) => stopped)).toEqual(cluster.ids.map(() => null));
  expect(cluster.valuesOf("key")).toEqual(values);
}

describe("a broker stops before it writes", () => {
  test.each<[string, (ready: Ready) => Partial<Ready>]>([
    [
      "a group's term must never decrease",
      ({ hardState }) => ({ hardState: hardState && { ...hardState, term: term(0) } }),
    ],
    [
      "committed entries must never be replaced",
      ({ entries }) => ({ entries: entries.map((one) => ({ ...one, index: 1 as never })) }),
    ],
  ])("a Ready that breaks this invariant: %s", (reason, corrupt) => {
    const cluster = new CleanedTopic({});
    cluster.write("key", "1");
    const { id, storage } = cluster.controller;
    vi.spyOn(storage!, "write").mockImplementation((ready) =>
      WalStorage.prototype.write.call(storage, { ...ready, ...corrupt(ready) }),
    );
    const command = { topic: "orders", minInsyncReplicas: 2, uncleanLeaderElection: false };
    const alter = (): unknown => cluster.administer(id, { kind: "alterTopic", ...command });
    expect(untilStopped(cluster, id, alter)).toEqual({ reason, operations: [] });
    expectIntact(cluster, ["1"]);
  });

  test("a record before the log start offset", () => {
    const cluster = new CleanedTopic({}, {}, 1);
    cluster.write("key", "1");
    cluster.logOf().startAt(offset(5));
    const reason = "a leader must not append before the log start offset";
    const produce = (): unknown => cluster.produce(1, "orders", 0, "unreadable", -1);
    expect(untilStopped(cluster, 1, produce)).toEqual({ reason, operations: [] });
    expectIntact(cluster, ["1"]);
  });

  test("a segment that skips a batch", () => {
    const cluster = new CleanedTopic({}, {}, 1);
    for (const value of ["1", "2"]) cluster.write("key", value);
    const log = cluster.logOf();
    vi.spyOn(ReplicaLog.prototype, "nextFlush").mockReturnValue([log.batches[1] as HeldBatch]);
    log.flushed.flushesTo = log.highWatermark;
    const reason = "a flush must continue the log's segments";
    expect(untilStopped(cluster, 1)).toEqual({ reason, operations: [] });
    expectIntact(cluster, ["1", "2"]);
  });
});
