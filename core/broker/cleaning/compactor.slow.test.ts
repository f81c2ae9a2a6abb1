import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { decodeRecordBatch, readBatchHeader, splitBatches } from "../../wire/index.ts";
import { KAFKA_DEFAULTS } from "../config.ts";
import { CleanedTopic, DAY_MS } from "../testing/cleanedTopic.ts";
import { fetchResult, fetchRequest } from "../testing/testCluster.ts";

const COMPACTED = {
  "cleanup.policy": "compact",
  "segment.bytes": "300",
  "min.cleanable.dirty.ratio": "0.01",
};

function withDeletedKey(options: Record<string, string>, ageMs = 0): CleanedTopic {
  const cluster = new CleanedTopic({ ...COMPACTED, ...options });
  cluster.write("gone", "1", cluster.nowMs - ageMs);
  cluster.write("gone", null, cluster.nowMs - ageMs);
  cluster.pad(12);
  cluster.runMs(1_500);
  return cluster;
}

test("a broker compacts every 15 seconds, and applies retention at its own interval", () => {
  const options = {
    "cleanup.policy": "compact,delete",
    "segment.ms": "100",
    "retention.ms": "100",
  };
  const { logCleanerBackoffMs } = KAFKA_DEFAULTS;
  const cluster = new CleanedTopic(options, {
    logCleanerBackoffMs,
    logRetentionCheckIntervalMs: 60_000,
  });
  for (const value of ["1", "2", "3"]) cluster.write("key", value);
  cluster.runMs(48_000);
  expect(cluster.valuesOf("key")).toEqual(["3"]);
  cluster.runMs(15_000);
  expect(cluster.valuesOf("key")).toEqual([]);
});

describe.each(["isr", "raft"])("in %s mode", (mode) => {
  test.each([
    ["an old", 2 * DAY_MS],
    ["a future", -2 * DAY_MS],
  ])(
    "a tombstone with %s timestamp is kept for delete.retention.ms, even across restarts",
    (_, ageMs) => {
      const cluster = withDeletedKey({ "replication.mode": mode }, ageMs);
      expect(cluster.valuesOf("gone")).toEqual([null]);
      cluster.wall.startMs += 0.6 * DAY_MS;
      cluster.restartAll();
      cluster.pad(12);
      cluster.runMs(3_000);
      expect(cluster.valuesOf("gone")).toEqual([null]);
      cluster.wall.startMs += 0.6 * DAY_MS;
      cluster.runMs(3_000);
      expect(cluster.valuesOf("gone")).toEqual([]);
    },
  );

  /** Stops a follower that has the value, and lets the others remove the key and its tombstone. */
  function withStaleReplica(): { cluster: CleanedTopic; stale: number } {
    const options = { ...COMPACTED, "replication.mode": mode, "delete.retention.ms": "500" };
    const config = { snapshotEntries: 4, snapshotTrailingEntries: 0, fetchMaxBytes: 200 };
    const cluster = new CleanedTopic(options, config);
    cluster.write("kept", "1");
    cluster.write("gone", "1");
    cluster.pad(8);
    const stale = cluster.ids.find((id) => id !== cluster.leader && id !== cluster.controller.id)!;
    cluster.kill(stale);
    cluster.runMs(3_000);
    cluster.write("gone", null);
    cluster.pad(20);
    cluster.runMs(6_000);
    expect(cluster.valuesOf("gone")).toEqual([]);
    return { cluster, stale };
  }

  function expectSameKeys(cluster: CleanedTopic, stale: number): void {
    cluster.runMs(6_000);
    expect(cluster.logOf(stale).logEndOffset).toBe(cluster.logOf().logEndOffset);
    expect(cluster.storedValuesOf(stale, "gone")).toEqual([]);
    expect(cluster.storedValuesOf(stale, "kept")).toEqual(["1"]);
    expect(cluster.alive.map(({ stopped }) => stopped)).toEqual([null, null, null]);
  }

  test("a deleted key does not reappear through a replica that missed its tombstone", () => {
    const { cluster, stale } = withStaleReplica();
    cluster.restart(stale);
    expectSameKeys(cluster, stale);
    cluster.restartAll();
    expectSameKeys(cluster, stale);
  });

  test("a deleted key does not reappear after the brokers that removed its tombstone restart", () => {
    const { cluster, stale } = withStaleReplica();
    cluster.restartAll();
    expectSameKeys(cluster, stale);
  });
});

test("a stored delete horizon leaves the tombstone's timestamp unchanged", () => {
  const cluster = new CleanedTopic(COMPACTED);
  cluster.write("gone", null, 1_234);
  cluster.pad(12);
  cluster.runMs(1_500);
  const request = cluster.consume(cluster.leader, "orders", 0);
  cluster.runUntil(() => request.response !== null);
  const split = splitBatches(fetchResult(request).records);
  const first = decodeRecordBatch(split.ok ? split.batches[0]! : new Uint8Array());
  expect(first).toMatchObject({
    batch: {
      header: { attributes: 0x40, maxTimestampMs: 1_234 },
      records: [{ value: null, timestampMs: 1_234 }],
    },
  });
});

test("lowering delete.retention.ms does not change the delete horizon of a compacted tombstone", () => {
  const cluster = withDeletedKey({});
  cluster.alter({ "delete.retention.ms": "0" });
  cluster.pad(12);
  cluster.runMs(3_000);
  expect(cluster.valuesOf("gone")).toEqual([null]);
});

test("a tombstone is kept if delete.retention.ms has its maximum value", () => {
  const cluster = withDeletedKey({ "delete.retention.ms": "9223372036854775807" });
  expect(cluster.valuesOf("gone")).toEqual([null]);
});

test("a follower that missed only overwritten values keeps its log", () => {
  const cluster = new CleanedTopic(COMPACTED);
  cluster.pad(8);
  const follower = cluster.ids.find((id) => id !== cluster.leader && id !== cluster.controller.id)!;
  cluster.kill(follower);
  cluster.runMs(3_000);
  cluster.pad(20);
  cluster.runMs(3_000);
  cluster.restart(follower);
  cluster.runMs(4_000);
  expect(cluster.logOf(follower).logEndOffset).toBe(28);
  expect(cluster.events.filter(({ event }) => event.kind === "replicaTruncated")).toEqual([]);
});

test("after an unclean election, a follower regains values that only the lost records had superseded", () => {
  const options = { ...COMPACTED, "unclean.leader.election.enable": "true" };
  const cluster = new CleanedTopic(options, {}, 5);
  cluster.administer(cluster.controller.id, {
    kind: "reassign",
    topic: "orders",
    partition: 0,
    replicas: cluster.ids
      .filter((id) => id !== cluster.controller.id)
      .slice(0, 2)
      .map(nodeId),
  });
  cluster.runMs(3_000);
  const { replicas, leader } = cluster.controller.metadata.partitions.get("orders-0")!;
  const behind = replicas.find((id) => id !== leader)!;
  cluster.write("key", "old");
  cluster.pad(8);
  cluster.kill(behind);
  cluster.runMs(3_000);
  cluster.write("key", "lost");
  cluster.pad(12);
  cluster.runMs(3_000);
  expect(cluster.storedValuesOf(leader, "key")).toEqual(["lost"]);
  cluster.kill(leader);
  cluster.restart(behind);
  cluster.runMs(5_000);
  cluster.restart(leader);
  cluster.runMs(5_000);
  expect(cluster.storedValuesOf(leader, "key")).toEqual(["old"]);
});

test("a running compaction stops when compaction is disabled for its topic", () => {
  const cluster = new CleanedTopic({ "segment.bytes": "100" }, {}, 1);
  cluster.pad(40);
  const compactions = (): number =>
    cluster.events.filter(({ event }) => event.kind === "segmentsCompacted").length;
  cluster.alter({ "cleanup.policy": "compact" });
  cluster.runUntil(() => compactions() > 0);
  cluster.alter({ "cleanup.policy": "delete" });
  cluster.runMs(8_000);
  expect(cluster.valuesOf("other").length).toBeGreaterThan(15);
});

test("a fetch that spans batches emptied by compaction respects its size limit and still returns a record", () => {
  const cluster = new CleanedTopic({ ...COMPACTED, "segment.bytes": "2000" }, {}, 1);
  for (let count = 0; count < 200; count++) cluster.write("key", `${count}`);
  cluster.runMs(5_000);
  const request = cluster.request(1, fetchRequest({ maxBytes: 1_000 }), 12);
  cluster.runUntil(() => request.response !== null);
  const { records } = fetchResult(request);
  const split = splitBatches(records);
  expect(records.length).toBeLessThanOrEqual(1_000);
  expect(split.ok && readBatchHeader(split.batches.at(-1)!)).toMatchObject({ recordCount: 1 });
});
