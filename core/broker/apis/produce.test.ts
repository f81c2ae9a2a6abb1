import { describe, expect, test } from "vitest";
import { crc32c } from "../../base/crc32c.ts";
import { leaderEpoch, nodeId, offset, partitionEpoch } from "../../base/ids.ts";
import { ErrorCode, NO_TOPIC_ID, readBatchHeader, rewriteBatchOffsets } from "../../wire/index.ts";
import { LedPartition } from "../replicas/ledPartition.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { partitionFixture, topicFixture } from "../testing/fixtures.ts";
import { batchOf, fetchResult, produceResult, TestCluster } from "../testing/testCluster.ts";
import { acknowledgement } from "./produce.ts";

function startCluster(minInsyncReplicas = 2): TestCluster {
  const cluster = new TestCluster(3);
  cluster.boot();
  cluster.createTopic("orders", 1, 3, minInsyncReplicas);
  return cluster;
}

function durableEnds(cluster: TestCluster): number[] {
  return cluster.alive.map(({ replicas }) => replicas.get("orders-0")!.durableEndOffset);
}

describe("a produce request", () => {
  test("to a follower is rejected with the leader's id", () => {
    const cluster = startCluster();
    expect(produceResult(cluster.produce(2, "orders", 0, "a", -1))).toEqual({
      topic: "orders",
      topicId: NO_TOPIC_ID,
      partition: 0,
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      baseOffset: -1,
      logAppendTimeMs: -1,
      logStartOffset: -1,
      recordErrors: [],
      errorMessage: null,
      currentLeader: { leaderId: 1, leaderEpoch: 0 },
    });
    expect(durableEnds(cluster)).toEqual([0, 0, 0]);
  });

  test("to an unknown topic or partition is rejected", () => {
    const cluster = startCluster();
    for (const [id, topic, partition] of [
      [1, "nothing", 0],
      [2, "nothing", 0],
      [1, "orders", 7],
    ] as const) {
      const { errorCode } = produceResult(cluster.produce(id, topic, partition, "a", -1));
      expect(errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
  });

  test("with a corrupt batch is rejected, and nothing is stored", () => {
    const cluster = startCluster();
    const records = batchOf(["a"]);
    records[records.length - 1]! ^= 1;
    const asked = cluster.produceBatch(1, "orders", 0, records, 1);
    expect(produceResult(asked).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(cluster.broker(1).replicas.get("orders-0")!.logEndOffset).toBe(0);
  });

  test("with a wrong record count or a control batch is rejected", () => {
    const cluster = startCluster();
    const lying = batchOf(["a", "b"]);
    const view = new DataView(lying.buffer);
    view.setInt32(23, 999);
    view.setInt32(57, 1_000);
    view.setUint32(17, crc32c(lying, 21));
    const control = batchOf(["a"]);
    new DataView(control.buffer).setInt16(21, 0x20);
    new DataView(control.buffer).setUint32(17, crc32c(control, 21));
    for (const records of [lying, control]) {
      const { errorCode } = produceResult(cluster.produceBatch(1, "orders", 0, records, 1));
      expect(errorCode).toBe(ErrorCode.INVALID_RECORD);
    }
    expect(durableEnds(cluster)).toEqual([0, 0, 0]);
  });

  test("has its offsets and leader epoch assigned by the leader", () => {
    const cluster = startCluster();
    const send = (values: string[]): void => {
      cluster.produceBatch(1, "orders", 0, batchOf(values), 1);
    };
    send(["a", "b"]);
    send(["c"]);
    const batches = cluster.broker(1).replicas.get("orders-0")!.batches;
    expect(batches.map((one) => [one.baseOffset, one.lastOffset, one.leaderEpoch])).toEqual([
      [0, 1, 0],
      [2, 2, 0],
    ]);
  });
});

describe("a produce request", () => {
  test("with acks=all is acknowledged once every in-sync replica has persisted the records", () => {
    const cluster = startCluster();
    cluster.diskUs.set(3, 40_000);
    const asked = cluster.produce(1, "orders", 0, "a", -1);
    cluster.runUntil(() => cluster.broker(2).replicas.get("orders-0")!.durableEndOffset === 1);
    expect(cluster.broker(3).replicas.get("orders-0")!.logEndOffset).toBe(1);
    expect(asked.response).toBe(null);
    expect(cluster.broker(1).pendingProduces).toHaveLength(1);
    cluster.runUntil(() => asked.response !== null);
    expect(durableEnds(cluster)).toEqual([1, 1, 1]);
    expect(cluster.broker(1).pendingProduces).toHaveLength(0);
    expect(produceResult(asked)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
  });

  test("with acks=1 is acknowledged once the leader has persisted the records", () => {
    const cluster = startCluster();
    cluster.cut(1);
    const asked = cluster.produce(1, "orders", 0, "a", 1);
    expect(asked.response).toBe(null);
    cluster.runUntil(() => asked.response !== null, 10_000);
    expect(produceResult(asked).errorCode).toBe(ErrorCode.NONE);
    expect(durableEnds(cluster)).toEqual([1, 0, 0]);
  });

  test("with acks=0 is never acknowledged, but its records are replicated", () => {
    const cluster = startCluster();
    const asked = cluster.produce(1, "orders", 0, "a", 0);
    cluster.run(200_000);
    expect(asked.response).toBe(null);
    expect(durableEnds(cluster)).toEqual([1, 1, 1]);
  });

  test("with acks=1 is acknowledged before its records are committed and visible", () => {
    const cluster = startCluster();
    cluster.cut(1);
    cluster.produce(1, "orders", 0, "a", 1);
    cluster.run(100_000);
    expect(fetchResult(cluster.consume(1, "orders", 0))).toMatchObject({
      highWatermark: 0,
      records: { length: 0 },
    });
    cluster.heal();
    cluster.run(2_000_000);
    expect(fetchResult(cluster.consume(1, "orders", 0)).highWatermark).toBe(1);
  });
});

describe("with too few replicas", () => {
  test("the ISR shrinks below the minimum, and acks=all requests fail with error 19", () => {
    const cluster = new TestCluster(5);
    cluster.boot();
    cluster.createTopic("orders", 1, 3, 2);
    const waiting = cluster.produce(1, "orders", 0, "first", -1);
    cluster.kill(2);
    cluster.kill(3);
    cluster.run(8_000_000);
    expect(cluster.broker(1).led.get("orders-0")!.metadata.isr).toEqual([1]);
    // The records are stored, but the high watermark does not advance while too few replicas are in
    // sync.
    expect(produceResult(waiting).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
    const refused = cluster.produce(1, "orders", 0, "second", -1);
    expect(produceResult(refused).errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    const lone = cluster.produce(1, "orders", 0, "third", 1);
    cluster.run(100_000);
    expect(produceResult(lone)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 1 });
  });

  test("lowering the minimum lets the high watermark advance and acks=all requests succeed", () => {
    const cluster = new TestCluster(5);
    cluster.boot();
    cluster.createTopic("orders", 1, 3, 2);
    cluster.kill(2);
    cluster.kill(3);
    cluster.run(8_000_000);
    const stored = cluster.produce(1, "orders", 0, "stored", 1);
    cluster.run(100_000);
    expect(produceResult(stored).errorCode).toBe(ErrorCode.NONE);
    expect(cluster.broker(1).replicas.get("orders-0")!.highWatermark).toBe(0);
    cluster.administer(cluster.controller.id, {
      kind: "alterTopic",
      topic: "orders",
      minInsyncReplicas: 1,
      uncleanLeaderElection: false,
    });
    cluster.run(500_000);
    expect(cluster.broker(1).replicas.get("orders-0")!.highWatermark).toBe(1);
    const second = cluster.produce(1, "orders", 0, "second", -1);
    cluster.run(100_000);
    expect(produceResult(second)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 1 });
  });

  test("a request whose records are appended but insufficiently replicated fails with error 20", () => {
    const led = ledPartition();
    const first = { leaderEpoch: leaderEpoch(0), lastOffset: offset(0) };
    expect(acknowledgement(led, -1, first)).toBe(null);
    led.log.raiseHighWatermark(offset(1));
    expect(acknowledgement(led, -1, first)).toBe(ErrorCode.NONE);
    led.committed({ ...led.metadata, isr: [nodeId(1)], partitionEpoch: partitionEpoch(1) }, 0);
    expect(acknowledgement(led, -1, first)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    expect(acknowledgement(led, 1, first)).toBe(ErrorCode.NONE);
  });

  test("a pending request stays pending if the same broker is the leader in the next epoch", () => {
    const first = ledPartition();
    const next = { ...first.metadata, leaderEpoch: leaderEpoch(1) };
    const waits = { leaderEpoch: leaderEpoch(0), lastOffset: offset(0) };
    const same = new LedPartition(
      next,
      topicFixture({}, { minInsyncReplicas: 2 }),
      first.log,
      0,
      first,
    );
    expect(acknowledgement(same, -1, waits)).toBe(null);
    first.log.raiseHighWatermark(offset(1));
    expect(acknowledgement(same, -1, waits)).toBe(ErrorCode.NONE);
    // If another broker was the leader in between, the records may have been truncated and replaced.
    const again = new LedPartition(next, topicFixture({}, { minInsyncReplicas: 2 }), first.log, 0);
    expect(acknowledgement(again, -1, waits)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  test("records from an earlier epoch are not acknowledged, even if the same broker is the leader again", () => {
    const led = ledPartition();
    const older = { leaderEpoch: leaderEpoch(-1), lastOffset: offset(0) };
    expect(acknowledgement(led, 1, older)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const refused = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    expect(acknowledgement(undefined, 1, { ...older, leaderEpoch: leaderEpoch(0) })).toBe(refused);
  });

  test("pending requests fail when leadership moves away", () => {
    const cluster = startCluster();
    cluster.cut(1);
    const asked = cluster.produceBatch(1, "orders", 0, batchOf(["a"]), -1, 30_000);
    cluster.run(5_000_000);
    expect(asked.response).toBe(null);
    cluster.heal();
    cluster.runUntil(() => asked.response !== null, 2_000_000);
    expect(produceResult(asked)).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      currentLeader: { leaderId: 2, leaderEpoch: 1 },
    });
  });
});

/** A partition led by node 1 with one durable record, node 2 in sync and min.insync.replicas 2. */
function ledPartition(): LedPartition {
  const log = new ReplicaLog("orders", 0);
  const bytes = rewriteBatchOffsets(batchOf(["a"]), offset(0), leaderEpoch(0));
  log.append(storedBatch(readBatchHeader(bytes)!, bytes, 1));
  log.makeDurable(1);
  return new LedPartition(partitionFixture(), topicFixture({}, { minInsyncReplicas: 2 }), log, 0);
}
