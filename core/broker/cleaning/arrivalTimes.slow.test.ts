import { describe, expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { batchAt } from "../segments/testing/replicasUnderTest.ts";
import { CleanedTopic, DAY_MS } from "../testing/cleanedTopic.ts";
import { ArrivalTimes } from "./arrivalTimes.ts";

const NO_TIMESTAMP = -1;
const COMPACTED = { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01" };

const TIMESTAMPS: readonly [string, (nowMs: number) => number][] = [
  ["current", (nowMs) => nowMs],
  ["old", (nowMs) => nowMs - 30 * DAY_MS],
  ["future", (nowMs) => nowMs + 30 * DAY_MS],
  ["missing", () => NO_TIMESTAMP],
];

test.each(["isr", "raft"])(
  "records without a timestamp expire a week after arrival, even across restarts, in %s mode",
  (mode) => {
    const cluster = new CleanedTopic({ "replication.mode": mode });
    for (const key of ["a", "b"]) cluster.write(key, "1", NO_TIMESTAMP);
    cluster.runMs(1_000);
    cluster.wall.startMs += 4 * DAY_MS;
    cluster.restartAll();
    expect(cluster.logOf().logStartOffset).toBe(0);
    cluster.wall.startMs += 4 * DAY_MS;
    cluster.runMs(1_000);
    expect(cluster.logOf().logStartOffset).toBe(2);
  },
);

describe.each(["isr", "raft"])("with the default retention in %s mode", (mode) => {
  function expectExpiryAfterAWeek(cluster: CleanedTopic): void {
    for (const logStartOffset of [0, 0, 0, 1]) {
      cluster.runMs(1_000);
      expect(cluster.logOf().logStartOffset).toBe(0);
      cluster.wall.startMs += 2 * DAY_MS;
      cluster.restartAll();
      expect(cluster.logOf().logStartOffset).toBe(logStartOffset);
    }
  }

  test.each([0, 30])("a record that is %i days old expires a week after arrival", (days) => {
    const cluster = new CleanedTopic({ "replication.mode": mode });
    cluster.write("a", "1", cluster.nowMs - days * DAY_MS);
    expectExpiryAfterAWeek(cluster);
  });

  test("an old record survives a crash that precedes the sample of its arrival", () => {
    const config = { logRetentionCheckIntervalMs: 2_000 };
    const cluster = new CleanedTopic({ "replication.mode": mode }, config);
    cluster.write("a", "1", cluster.nowMs - 30 * DAY_MS);
    cluster.restartAll();
    expectExpiryAfterAWeek(cluster);
  });
});

test.each([
  ["the topic", { "retention.ms": `${7 * DAY_MS}` }, {}],
  ["the brokers", {}, { logRetentionMs: 7 * DAY_MS }],
])("a retention time that is set on %s counts from the timestamp", (_, options, config) => {
  const cluster = new CleanedTopic(options, config, 1);
  cluster.write("a", "1", cluster.nowMs - 30 * DAY_MS);
  cluster.runMs(1_000);
  expect(cluster.logOf().logStartOffset).toBe(1);
});

test("the arrival-times file does not grow while timestamps are reliable", () => {
  const cluster = new CleanedTopic({}, {}, 1);
  const sizes = [1, 2, 3].map(() => {
    cluster.write("a", "1");
    cluster.runMs(1_000);
    return cluster.disk(1).image().get("arrival-times")!.length;
  });
  expect(new Set(sizes).size).toBe(1);
});

test("a record without a timestamp does not expire together with an old record in the same segment", () => {
  const cluster = new CleanedTopic({ "retention.ms": "-1" }, { partitionFlushBytes: 1 }, 1);
  cluster.write("old", "1", cluster.nowMs - 30 * DAY_MS);
  cluster.write("a", "1", NO_TIMESTAMP);
  cluster.runMs(500);
  cluster.alter({ "retention.ms": `${DAY_MS}` });
  cluster.runMs(1_000);
  expect(cluster.valuesOf("a")).toEqual(["1"]);
});

test("a corrupt arrival-times file makes records appear younger", () => {
  const cluster = new CleanedTopic({}, {}, 1);
  cluster.write("a", "1", NO_TIMESTAMP);
  cluster.runMs(1_000);
  cluster.disk(1).flipBit("arrival-times", 70);
  cluster.wall.startMs += 8 * DAY_MS;
  cluster.restartAll();
  expect(cluster.logOf().logStartOffset).toBe(0);
});

test("temporarily setting the clock back does not expire records without a timestamp", () => {
  const cluster = new CleanedTopic({});
  cluster.write("a", "1", NO_TIMESTAMP);
  for (const days of [0, -30, 30]) {
    cluster.wall.startMs += days * DAY_MS;
    cluster.runMs(1_000);
  }
  expect(cluster.logOf().logStartOffset).toBe(0);
});

describe.each(TIMESTAMPS)("with %s timestamps", (_, timestampAt) => {
  test("a segment is rolled after segment.ms", () => {
    const options = { "segment.ms": "3000", "retention.ms": "-1" };
    const cluster = new CleanedTopic(options, { partitionFlushBytes: 1 }, 1);
    for (let count = 0; count < 16; count++) {
      cluster.write("a", "1", timestampAt(cluster.nowMs));
      cluster.runMs(500);
    }
    expect(cluster.logOf().flushed.files).toHaveLength(3);
  });

  test("max.compaction.lag.ms removes a deleted value from an idle partition", () => {
    const cluster = new CleanedTopic({
      "cleanup.policy": "compact",
      "max.compaction.lag.ms": "2000",
    });
    for (const value of ["private", null]) cluster.write("user", value, timestampAt(cluster.nowMs));
    cluster.runMs(3_500);
    for (const id of cluster.ids) expect(cluster.storedValuesOf(id, "user")).toEqual([null]);
    cluster.write("user", "back");
    cluster.restartAll();
    expect(cluster.valuesOf("user").at(-1)).toBe("back");
  });

  test("an overwritten value is kept for min.compaction.lag.ms, even across restarts", () => {
    const options = { ...COMPACTED, "segment.bytes": "100", "min.compaction.lag.ms": `${DAY_MS}` };
    const cluster = new CleanedTopic(options, {}, 1);
    for (const value of ["1", "2"]) cluster.write("a", value, timestampAt(cluster.nowMs));
    cluster.pad(4);
    cluster.wall.startMs += 0.6 * DAY_MS;
    cluster.restartAll();
    expect(cluster.valuesOf("a")).toEqual(["1", "2"]);
    cluster.wall.startMs += 0.6 * DAY_MS;
    cluster.runMs(2_000);
    expect(cluster.valuesOf("a")).toEqual(["2"]);
  });
});

test("segment.ms still rolls a segment that was started while the clock was ahead", () => {
  const cluster = new CleanedTopic({ "segment.ms": "2000" }, { partitionFlushBytes: 1 }, 1);
  const { nowMs } = cluster;
  cluster.wall.startMs += DAY_MS;
  cluster.runMs(500);
  cluster.write("a", "1", nowMs);
  cluster.runMs(500);
  cluster.wall.startMs -= DAY_MS;
  cluster.runMs(2_000);
  expect(cluster.logOf().flushed.isSegmentOver).toBe(true);
});

test("a topic with cleanup.policy=compact,delete also expires old keys", () => {
  const options = { ...COMPACTED, "cleanup.policy": "compact,delete", "segment.bytes": "100" };
  const cluster = new CleanedTopic(options);
  for (const value of ["1", "2"]) cluster.write("a", value, NO_TIMESTAMP);
  cluster.pad(4);
  cluster.runMs(2_000);
  expect(cluster.valuesOf("a")).toEqual(["2"]);
  cluster.wall.startMs += 8 * DAY_MS;
  cluster.runMs(1_000);
  expect(cluster.valuesOf("a")).toEqual([]);
});

describe("recorded arrival times", () => {
  function append(log: ReplicaLog, epoch: number): void {
    const bytes = batchAt(log.logEndOffset, 1, epoch, 1);
    log.append(storedBatch(readBatchHeader(bytes)!, bytes));
  }

  test("do not apply to records that replace truncated ones", () => {
    const log = new ReplicaLog("orders", 0);
    const times = new ArrivalTimes(log);
    append(log, 0);
    times.sample(0, 100);
    log.truncate(offset(0));
    append(log, 1);
    times.sample(800, 900);
    expect(times.writtenAtMs(offset(0), NO_TIMESTAMP, 900)).toBe(900);
  });

  test("take bounded space and are too late by only a fraction of the record's age", () => {
    const log = new ReplicaLog("orders", 0);
    const times = new ArrivalTimes(log);
    const count = 2_000;
    for (let at = 0; at < count; at++) {
      append(log, 0);
      times.sample(at * 1_000, (at + 1) * 1_000);
    }
    expect(times.spans.length).toBeLessThanOrEqual(64);
    for (let at = 0; at < count; at++) {
      const lateMs = times.writtenAtMs(offset(at), NO_TIMESTAMP, count * 1_000) - (at + 1) * 1_000;
      expect(lateMs).toBeGreaterThanOrEqual(0);
      expect(lateMs).toBeLessThanOrEqual(0.25 * (count - at) * 1_000);
    }
  });
});
