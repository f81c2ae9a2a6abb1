import { describe, expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../base/testScale.contract.ts";
import { ErrorCode, NO_TOPIC_ID } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { responseTo } from "../testing/clusterRequests.ts";
import { CleanedTopic, DAY_MS } from "../testing/cleanedTopic.ts";

const ROOM_BYTES = 200_000;
const VALUE = "x".repeat(2_000);
const SMALL_SEGMENTS = { segmentBytesMax: 10_000 };

/** Fills the disks of these brokers until a record is rejected. */
function fill(cluster: CleanedTopic, ids = cluster.ids): void {
  for (const id of ids) cluster.disk(id).roomBytes = ROOM_BYTES;
  for (let count = 0; !ids.every((id) => cluster.broker(id).isDiskFull); count++) {
    expect(count).toBeLessThan(300);
    cluster.write("key", VALUE);
    cluster.runMs(60);
  }
}

/** A cluster whose disks stay full, so that every attempt to restore the reserve fails. */
function filled(nodeCount: number, mode: string, config: Partial<BrokerConfig>): CleanedTopic {
  const cluster = new CleanedTopic({ "replication.mode": mode }, config, nodeCount);
  const otherMode = nodeCount === 1 ? "isr" : "raft";
  cluster.createTopic("other", 1, nodeCount, 1, {
    "replication.mode": otherMode,
    "retention.ms": "-1",
  });
  cluster.runMs(500);
  cluster.write("key", "stays", cluster.nowMs, "other");
  fill(cluster);
  // Releasing the WAL frees some space. Another process takes most of it, leaving too little for a reserve.
  cluster.runMs(500);
  for (const disk of cluster.ids.map((id) => cluster.disk(id))) {
    disk.roomBytes = Math.min(disk.roomBytes, disk.usedBytes + 20_000);
  }
  cluster.runMs(3_000);
  return cluster;
}

function expectRecovered(cluster: CleanedTopic, topic: string): void {
  cluster.runMs(12_000);
  for (const id of cluster.ids) {
    const { isDiskFull, stopped } = cluster.broker(id);
    expect([isDiskFull, stopped]).toEqual([false, null]);
    expect(cluster.disk(id).usedBytes).toBeLessThan(ROOM_BYTES / 2);
  }
  expect(cluster.write("key", VALUE, cluster.nowMs, topic)).toBe(ErrorCode.NONE);
}

describe.each([
  ["one broker", 1, "isr", SMALL_SEGMENTS],
  ["one broker whose records are all in the WAL", 1, "isr", {}],
  ["three brokers", 3, "isr", SMALL_SEGMENTS],
  ["three brokers whose records are all in the WAL", 3, "isr", {}],
  ["three brokers in raft mode", 3, "raft", SMALL_SEGMENTS],
])("with full disks on %s", (_, nodeCount, mode, config) => {
  test("new records are rejected and existing ones can still be read", () => {
    const cluster = filled(nodeCount, mode, config);
    expect(cluster.write("key", VALUE)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(cluster.valuesOf("key").length).toBeGreaterThan(30);
  });

  test("retention frees space", () => {
    const cluster = filled(nodeCount, mode, config);
    const { highWatermark } = cluster.logOf();
    cluster.wall.startMs += 8 * DAY_MS;
    expectRecovered(cluster, "orders");
    cluster.restartAll();
    for (const id of cluster.ids)
      expect(cluster.logOf(id).logEndOffset).toBeGreaterThan(highWatermark);
  });

  test("a shorter retention.ms frees space", () => {
    const cluster = filled(nodeCount, mode, config);
    cluster.alter({ "retention.ms": "1000" });
    expectRecovered(cluster, "other");
  });

  test.each(["without", "after"])("DeleteTopics frees space %s a restart", (when) => {
    const cluster = filled(nodeCount, mode, config);
    if (when === "after") cluster.restartAll();
    const topics = [{ topic: "orders", topicId: NO_TOPIC_ID }];
    const response = responseTo(cluster, { api: "deleteTopics", timeoutMs: 3_000, topics });
    expect(response.topics[0]!.errorCode).toBe(ErrorCode.NONE);
    expectRecovered(cluster, "other");
  });
});

test.each(["isr", "raft"])("a leader with a full disk hands over leadership in %s mode", (mode) => {
  const cluster = new CleanedTopic({ "replication.mode": mode }, SMALL_SEGMENTS);
  const full = cluster.leader;
  fill(cluster, [full]);
  cluster.runMs(4_000);
  expect(cluster.leader).not.toBe(full);
  expect(cluster.write("key", VALUE)).toBe(ErrorCode.NONE);
});

test("retention deletes segments on a disk that rejects all writes", () => {
  const cluster = new CleanedTopic({}, SMALL_SEGMENTS);
  for (let count = 0; count < 30; count++) cluster.write("key", VALUE);
  cluster.runMs(1_000);
  for (const id of cluster.ids) cluster.disk(id).roomBytes = 0;
  cluster.wall.startMs += 8 * DAY_MS;
  cluster.runMs(3_000);
  const { logStartOffset, flushed } = cluster.logOf(1);
  expect([logStartOffset, flushed.files.length]).toEqual([30, 1]);
  for (const id of cluster.ids) cluster.disk(id).roomBytes = Number.POSITIVE_INFINITY;
  cluster.runMs(8_000);
  expect(cluster.controller.metadata.partitions.get("orders-0")!.logStartOffset).toBe(30);
});

test.each([
  ["accepts small writes", 6_000],
  ["rejects all writes", 0],
])("an idle broker on its reserved space starts no WAL segments if its disk %s", (_, freeBytes) => {
  const cluster = new CleanedTopic({}, { ...SMALL_SEGMENTS, partitionFlushBytes: 1 }, 1);
  for (let count = 0; count < 60; count++) cluster.write("key", VALUE);
  cluster.runMs(1_000);
  // A metadata write fills the disk, because an unflushed record would pin the WAL.
  cluster.disk(1).roomBytes = cluster.disk(1).usedBytes;
  cluster.alter({ "retention.ms": "-1" });
  cluster.runMs(400);
  const wal = cluster.broker(1).wal!;
  cluster.disk(1).roomBytes = freeBytes && cluster.disk(1).usedBytes + freeBytes;
  cluster.runMs(1_000);
  const { segment } = wal.segments.at(-1)!;
  cluster.runMs(5_000);
  expect([wal.isOnReserve, wal.segments.at(-1)!.segment]).toEqual([true, segment]);
});

test("compaction frees space on a full disk", () => {
  const cluster = filled(1, "isr", SMALL_SEGMENTS);
  cluster.alter({ "cleanup.policy": "compact" });
  expectRecovered(cluster, "orders");
});

test("an emptied log keeps its end offset despite a power failure at any point", () => {
  for (let failsAt = 0, hasFailed = true; hasFailed; failsAt += IS_FULL_SCALE ? 1 : 10) {
    const cluster = filled(1, "isr", { partitionFlushBytes: 30_000 });
    const { logEndOffset } = cluster.logOf();
    let count = 0;
    hasFailed = false;
    cluster.onOutput = (id, output) => {
      if (output.kind !== "disk" || count++ !== failsAt) return;
      hasFailed = true;
      cluster.powerCycleAfterStep(id, 20, failsAt % 2 === 0);
    };
    cluster.wall.startMs += 8 * DAY_MS;
    cluster.runMs(700);
    cluster.onOutput = () => {};
    cluster.runMs(5_000);
    expect(cluster.write("key", VALUE)).toBe(ErrorCode.NONE);
    expect(cluster.logOf().logEndOffset).toBe(logEndOffset + 1);
  }
});
