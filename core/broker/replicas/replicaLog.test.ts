import { describe, expect, test } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import { encodeRecordBatch, readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "./replicaLog.ts";
import { storedBatch } from "./storedBatch.ts";
import type { StoredBatch } from "./storedBatch.ts";

const PLAIN: StoredBatch = {
  baseOffset: offset(0),
  lastOffset: offset(0),
  leaderEpoch: leaderEpoch(0),
  recordCount: 1,
  producerId: -1,
  producerEpoch: -1,
  baseSequence: -1,
  maxTimestampMs: 0,
  sizeBytes: 10,
  bytes: new Uint8Array(10),
  sequence: 1,
};

/** A log with batches of [record count, epoch]. WAL sequences start at 1. */
function logOf(...batches: (readonly [number, number])[]): ReplicaLog {
  const log = new ReplicaLog("orders", 0);
  for (const [at, [recordCount, epoch]] of batches.entries()) {
    const baseOffset = log.logEndOffset;
    const lastOffset = offset(baseOffset + recordCount - 1);
    const place = { baseOffset, lastOffset, leaderEpoch: leaderEpoch(epoch), recordCount };
    log.append({ ...PLAIN, ...place, bytes: new Uint8Array(10).fill(at), sequence: at + 1 });
  }
  return log;
}

test("a log is copied again if it loses committed records after unflushed compacted batches", () => {
  const log = logOf();
  log.append({ ...PLAIN, lastOffset: offset(4), recordCount: 0 });
  log.append({ ...PLAIN, baseOffset: offset(5), lastOffset: offset(5) });
  expect(log.truncationOffset(offset(5))).toBe(5);
  log.raiseHighWatermark(offset(6));
  expect(log.truncationOffset(offset(5))).toBe(0);
});

test("a log forgets the leader epochs whose segments were removed", () => {
  const log = logOf([1, 0], [1, 1], [1, 2]);
  log.replace(offset(0), offset(2), []);
  expect(log.epochStarts()).toEqual([{ epoch: 2, startOffset: 2 }]);
});

test("an offset inside a batch is not a boundary", () => {
  const log = logOf([2, 0], [1, 0]);
  expect([0, 1, 2, 3].map((at) => log.isBoundary(offset(at)))).toEqual([true, false, true, true]);
});

describe("a log's offsets", () => {
  test("are 0 in an empty log", () => {
    const log = logOf();
    expect([log.logEndOffset, log.durableEndOffset, log.highWatermark, log.lastEpoch]).toEqual([
      0, 0, 0, -1,
    ]);
  });

  test("include the durable end offset, which advances as the WAL persists each batch", () => {
    const log = logOf([2, 0], [3, 0], [1, 0]);
    expect(log.makeDurable(0)).toBe(false);
    expect(log.makeDurable(2)).toBe(true);
    expect([log.durableEndOffset, log.logEndOffset]).toEqual([5, 6]);
    expect(log.makeDurable(2)).toBe(false);
  });

  test("include the high watermark, which never decreases and never exceeds the log end offset", () => {
    const log = logOf([5, 0]);
    expect(log.raiseHighWatermark(offset(3))).toBe(true);
    expect(log.raiseHighWatermark(offset(2))).toBe(false);
    expect(log.highWatermark).toBe(3);
    expect(() => log.raiseHighWatermark(offset(6))).toThrow("inside the log");
  });

  test("must be contiguous, with epochs that never decrease", () => {
    const log = logOf([2, 3]);
    const at = (base: number, epoch: number): (() => void) => {
      const position = { baseOffset: offset(base), lastOffset: offset(base) };
      return () => log.append({ ...PLAIN, ...position, leaderEpoch: leaderEpoch(epoch) });
    };
    expect(at(3, 3)).toThrow("contiguous");
    expect(at(2, 2)).toThrow("never decrease");
    expect(at(2, 3)).not.toThrow();
  });
});

describe("the end offset of an epoch (KIP-101)", () => {
  //           offsets 0-1     2-4     5       6-9
  const log = logOf([2, 0], [3, 2], [1, 2], [4, 5]);
  test.each([
    [5, 5, 10],
    [7, 5, 10],
    [4, 2, 6],
    [2, 2, 6],
    [1, 0, 2],
    [0, 0, 2],
    [-1, -1, 0],
  ])("for epoch %i resolves to epoch %i and offset %i", (requestedEpoch, epoch, endOffset) => {
    expect(log.endOfEpoch(leaderEpoch(requestedEpoch))).toEqual({ epoch, endOffset });
  });

  test("is the start offset of the next epoch", () => {
    expect(log.epochStarts()).toEqual([
      { epoch: 0, startOffset: 0 },
      { epoch: 2, startOffset: 2 },
      { epoch: 5, startOffset: 6 },
    ]);
  });
});

describe("truncation", () => {
  test("removes batches from the end, including durable ones", () => {
    const log = logOf([2, 0], [3, 0], [1, 1]);
    log.makeDurable(3);
    log.truncate(offset(5));
    expect([log.logEndOffset, log.durableEndOffset, log.lastEpoch]).toEqual([5, 5, 0]);
    log.truncate(offset(0));
    expect([log.logEndOffset, log.durableEndOffset, log.lastEpoch]).toEqual([0, 0, -1]);
  });

  test("throws rather than removing committed records", () => {
    const log = logOf([2, 0], [3, 0]);
    log.raiseHighWatermark(offset(5));
    expect(() => log.truncate(offset(2))).toThrow("high watermark");
    expect(log.logEndOffset).toBe(5);
  });

  test("lowers the high watermark if committed records may be lost", () => {
    const log = logOf([2, 0], [3, 1]);
    log.raiseHighWatermark(offset(5));
    expect(log.truncate(offset(4), true)).toBe(2);
    expect([log.logEndOffset, log.highWatermark, log.lastEpoch]).toEqual([2, 2, 0]);
    expect(log.epochStarts()).toEqual([{ epoch: 0, startOffset: 0 }]);
    expect(log.bytesBetween(offset(0), offset(2))).toBe(10);
  });

  test("drops the truncated batches from the producer state", () => {
    const log = new ReplicaLog("orders", 0);
    const sent = { producerId: 7, producerEpoch: 0, recordCount: 1 };
    const at = (base: number) => ({ baseOffset: offset(base), lastOffset: offset(base) });
    log.append({ ...PLAIN, ...at(0), ...sent, baseSequence: 0 });
    log.append({ ...PLAIN, ...at(1), ...sent, baseSequence: 1 });
    expect(log.producers.check({ ...sent, baseSequence: 1 }).kind).toBe("duplicate");
    log.truncate(offset(1));
    expect(log.producers.check({ ...sent, baseSequence: 1 }).kind).toBe("next");
    expect(log.producers.check({ ...sent, baseSequence: 0 }).kind).toBe("duplicate");
  });
});

describe("a read", () => {
  const log = logOf([2, 0], [3, 0], [1, 0]);
  const read = (from: number, end: number, maxBytes: number): number[] => {
    const found = log.read(offset(from), offset(end), maxBytes);
    return found.kind === "bytes" ? [...found.bytes].filter((_, at) => at % 10 === 0) : [];
  };

  test("returns whole batches, starting with the one that contains the offset", () => {
    expect(read(0, 6, 100)).toEqual([0, 1, 2]);
    expect(read(3, 6, 100)).toEqual([1, 2]);
    expect(read(6, 6, 100)).toEqual([]);
  });

  test("ends at the given offset", () => {
    expect(read(0, 5, 100)).toEqual([0, 1]);
    expect(read(0, 4, 100)).toEqual([0]);
    expect(log.bytesBetween(offset(0), offset(5))).toBe(20);
    expect(log.bytesBetween(offset(5), offset(5))).toBe(0);
  });

  test("returns approximately the requested number of bytes, but at least one batch", () => {
    expect(read(0, 6, 20)).toEqual([0, 1]);
    expect(read(0, 6, 1)).toEqual([0]);
  });
});

describe("a search by timestamp", () => {
  const log = new ReplicaLog("orders", 0);
  const add = (firstTimestampMs: number, ...deltas: number[]): void => {
    const bytes = encodeRecordBatch({
      baseOffset: log.logEndOffset,
      leaderEpoch: 0,
      firstTimestampMs,
      records: deltas.map((timestampDeltaMs) => ({ key: null, value: null, timestampDeltaMs })),
    });
    log.append(storedBatch(readBatchHeader(bytes)!, bytes, 1));
  };
  add(100, 0, 10); // offsets 0 and 1
  add(50, 0, 90, 20); // 2 to 4
  add(130, 0); // 5

  test.each([
    [0, 0],
    [105, 0],
    [111, 2],
    [141, undefined],
  ])("finds the first batch with a record at or after timestamp %i", (timestampMs, baseOffset) => {
    expect(log.batchSince(timestampMs, offset(6))?.baseOffset).toBe(baseOffset);
  });

  test("finds only batches below the end offset", () => {
    expect(log.batchSince(111, offset(4))).toBeNull();
    expect(log.batchWithMaxTimestamp(offset(6))?.baseOffset).toBe(2);
    expect(log.batchWithMaxTimestamp(offset(4))?.baseOffset).toBe(0);
    expect(log.batchWithMaxTimestamp(offset(0))).toBeNull();
  });
});

describe("a flushed batch", () => {
  /** Three 10-byte batches in a file with a 5-byte header. Two of them are committed. */
  function flushed(): ReplicaLog {
    const log = logOf([2, 0], [3, 0], [1, 1]);
    log.makeDurable(3);
    log.raiseHighWatermark(offset(5));
    expect(log.flushableBytes).toBe(20);
    expect(log.nextFlush(1_000)).toEqual(log.batches.slice(0, 2));
    expect(log.nextFlush(19)).toEqual(log.batches.slice(0, 1));
    log.flushed.begun({ file: "one", baseOffset: offset(0), headerBytes: 5 });
    log.flushed.start(offset(5), 20 + 5);
    log.flushed.finish(true);
    return log;
  }

  test("is committed and durable", () => {
    const log = logOf([2, 0], [3, 0], [1, 1]);
    expect(log.flushableBytes).toBe(0);
    log.raiseHighWatermark(offset(5));
    log.makeDurable(1);
    expect(log.flushableBytes).toBe(10);
    const group = new ReplicaLog("orders", 0);
    group.append({ ...PLAIN, sequence: 0 });
    group.raiseHighWatermark(offset(1));
    expect([group.durableEndOffset, group.flushableBytes]).toEqual([1, 10]);
    expect(group.neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("is no longer needed in the WAL", () => {
    const log = flushed();
    expect([log.flushedEndOffset, log.neededSequence, log.flushableBytes]).toEqual([5, 3, 0]);
  });

  test("can be evicted from memory, oldest first, and read from its file", () => {
    const log = flushed();
    log.dropFromMemory(20);
    expect(log.batches.map(({ bytes }) => bytes === null)).toEqual([true, false, false]);
    const place = { kind: "onDisk", file: "one", position: 5, sizeBytes: 10 };
    expect(log.read(offset(1), offset(6), 100)).toMatchObject(place);
    log.dropFromMemory(0);
    expect(log.read(offset(2), offset(6), 100)).toMatchObject({ ...place, position: 15 });
    expect(log.read(offset(0), offset(6), 100)).toMatchObject({ ...place, sizeBytes: 20 });
    expect(log.read(offset(0), offset(6), 19)).toMatchObject(place);
    expect(log.read(offset(5), offset(6), 100)).toMatchObject({ kind: "bytes" });
    expect(log.bytesBetween(offset(0), offset(6))).toBe(30);
  });

  test("is read from its file after being merged with a batch that is in memory", () => {
    const log = flushed();
    log.dropFromMemory(20);
    const joined = { ...PLAIN, lastOffset: offset(4), sizeBytes: 12, sequence: 0 };
    log.replace(offset(0), offset(5), [joined]);
    const place = { kind: "onDisk", file: "one", position: 5, sizeBytes: 12 };
    expect(log.read(offset(3), offset(6), 100)).toMatchObject(place);
    expect(log.read(offset(5), offset(6), 100)).toMatchObject({ kind: "bytes" });
  });

  test("stays in memory if it belongs to the offsets topic", () => {
    const log = new ReplicaLog("__consumer_offsets", 0);
    log.append(PLAIN);
    log.makeDurable(1);
    log.raiseHighWatermark(offset(1));
    log.flushed.begun({ file: "one", baseOffset: offset(0), headerBytes: 5 });
    log.flushed.start(offset(1), 15);
    log.flushed.finish(true);
    log.dropFromMemory(0);
    expect(log.batches[0]!.bytes).not.toBeNull();
  });
});

test("a fully truncated log does not keep the offset of its former first batch", () => {
  const log = new ReplicaLog("orders", 0);
  log.beginAt(offset(13));
  // An unclean election resets the log start offset in the metadata.
  log.startAt(offset(8));
  expect(log.logStartOffset).toBe(13);
  log.truncate(offset(0), true);
  log.beginAt(offset(3));
  expect(log.logStartOffset).toBe(8);
});

describe("a log guards its state", () => {
  test("with no field that others can assign", () => {
    expect(Object.keys(logOf())).toEqual([
      "topic",
      "partition",
      "topicId",
      "key",
      "producers",
      "flushed",
    ]);
  });

  test.each<[string, (log: ReplicaLog) => unknown]>([
    [
      "a log with records must stay in Raft group 7",
      (log) => [7, 8].map((group) => (log.group = group)),
    ],
    ["a removed tombstone must be inside the log", (log) => log.noteTombstoneRemoval(offset(3))],
    ["a log must belong to one broker", (log) => [1, 2].map((rank) => log.track(rank, () => {}))],
    ["a log has at most one incoming copy", (log) => [1, 2].map(() => log.attachCopy(logOf()))],
    [
      "a copy of orders-1 belongs to another log",
      (log) => log.attachCopy(new ReplicaLog("orders", 1)),
    ],
    ["there is no copy to adopt", (log) => log.adoptCopy()],
    ["a copy must be in its segments", (log) => [log.attachCopy(logOf([1, 0])), log.adoptCopy()]],
    ["a log must have a segment to close", (log) => log.flushed.closeSegment()],
  ])("by asserting that %s", (message, change) => {
    expect(() => change(logOf([2, 0]))).toThrow(message);
  });
});
