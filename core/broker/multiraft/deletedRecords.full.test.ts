import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { encodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { RaftProposal } from "./raftPartitions.ts";
import { PartitionCluster } from "./testing/partitionCluster.ts";

const NODES = [1, 2, 3];
const SIZES = {
  snapshotEntries: 4,
  snapshotTrailingEntries: 1,
  segmentBytesMax: 600,
  partitionFlushBytes: 200,
  partitionMemoryBytes: 0,
};

function withTopic(config = SIZES): PartitionCluster {
  const cluster = new PartitionCluster(3, config);
  cluster.createTopic("orders", [NODES]);
  return cluster;
}

/** Produces this producer's only batch and returns its offset. */
function produce(cluster: PartitionCluster, producerId: number): number {
  cluster.runUntil(() => cluster.leaderOf("orders") !== null);
  const batch = encodeRecordBatch({
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs: 1_000,
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
    records: [{ key: null, value: new Uint8Array(100).fill(producerId + 1) }],
  });
  const leader = cluster.leaderOf("orders")!;
  const proposal = cluster.act(leader, (all) => all.propose("orders-0", batch)) as RaftProposal;
  cluster.runUntil(() => proposal.errorCode !== null);
  expect(proposal.errorCode).toBe(ErrorCode.NONE);
  cluster.run(50_000);
  return proposal.baseOffset;
}

function produceRange(cluster: PartitionCluster, from: number, end: number): void {
  for (let at = from; at < end; at++) expect(produce(cluster, at)).toBe(at);
}

function deleteBefore(cluster: PartitionCluster, start: number): void {
  const { topic, partition, leaderEpoch } = cluster.metadata.partitions.get("orders-0")!;
  const logStartOffset = offset(start);
  cluster.apply({ kind: "deleteRecords", topic, partition, leaderEpoch, logStartOffset });
  cluster.run(500_000);
}

/**
 * After a restart, expects all replicas to hold the same records in this range and few others, and to
 * remember the first producer.
 */
function expectOnly(cluster: PartitionCluster, start: number, end: number): void {
  for (const id of NODES) cluster.kill(id);
  for (const id of NODES) cluster.restart(id);
  expect(produce(cluster, 0), "a retry of a deleted batch").toBe(0);
  cluster.run(5_000_000);
  const keptOf = (id: number) =>
    cluster
      .batchesOf(id, "orders")
      .slice(start - end)
      .join();
  for (const id of NODES) {
    const { firstOffset, logEndOffset, flushed } = cluster.log(id, "orders");
    expect(logEndOffset).toBe(end);
    expect(firstOffset).toBeLessThanOrEqual(start);
    expect(firstOffset).toBeGreaterThan(start - 5);
    expect(keptOf(id)).toBe(keptOf(1));
    const names = [...cluster.disk(id).image().keys()].filter((name) => /^orders.*log$/.test(name));
    expect(names.toSorted()).toEqual(flushed.files.map(({ file }) => file));
  }
}

test("segments of deleted records are removed even if no snapshot is due", () => {
  const cluster = withTopic({ ...SIZES, snapshotEntries: 0, segmentBytesMax: 100_000 });
  for (const id of NODES) cluster.log(id, "orders").flushed.segmentBytesMax = 600;
  produceRange(cluster, 0, 30);
  deleteBefore(cluster, 20);
  expectOnly(cluster, 20, 30);
});

test("a new disk receives the records that were not deleted", () => {
  const cluster = withTopic();
  produceRange(cluster, 0, 30);
  deleteBefore(cluster, 20);
  expect(cluster.replaceDisk(3)).toBe(true);
  cluster.runUntil(() => cluster.log(3, "orders").logEndOffset === 30);
  expectOnly(cluster, 20, 30);
});

test("a leader reads the segments for a new disk without waiting for a heartbeat between them", () => {
  const cluster = withTopic();
  produceRange(cluster, 0, 90);
  expect(cluster.log(1, "orders").flushed.files.length).toBeGreaterThan(20);
  expect(cluster.replaceDisk(3)).toBe(true);
  cluster.run(2_000_000);
  expect(cluster.log(3, "orders").logEndOffset).toBe(90);
});

test.each([
  [0, false],
  [75, true],
])(
  "a member whose missing records were deleted restarts its log despite a power failure at any point (%i bytes survive, directory entries survive: %s)",
  (survivingBytes, keepsNames) => {
    let stop = 0;
    for (let hasFailed = true; hasFailed; stop++) {
      const cluster = withTopic();
      produceRange(cluster, 0, 8);
      cluster.kill(3);
      produceRange(cluster, 8, 24);
      deleteBefore(cluster, 16);
      let left = stop;
      cluster.hasPower = (id) => id !== 3 || left-- > 0;
      cluster.restart(3);
      cluster.run(5_000_000);
      produceRange(cluster, 24, 28);
      deleteBefore(cluster, 26);
      hasFailed = left < 0;
      cluster.kill(3, survivingBytes, keepsNames);
      cluster.hasPower = () => true;
      expectOnly(cluster, 26, 28);
    }
    expect(stop).toBeGreaterThan(40);
  },
  120_000,
);
