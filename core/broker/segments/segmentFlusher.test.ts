import { beforeEach, describe, expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import type { DiskOperation } from "../../wal/disk.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { batchAt, ReplicasUnderTest } from "./testing/replicasUnderTest.ts";

const NEVER = 1_000_000;
const sizes = { segmentBytesMax: NEVER, partitionFlushBytes: 200, partitionMemoryBytes: NEVER };
let node = new ReplicasUnderTest(sizes);

beforeEach(() => {
  node = new ReplicasUnderTest(sizes);
});

/** Appends batches of 69 bytes that are committed and durable in the WAL. */
function commit(count: number): void {
  for (let at = 0; at < count; at++) node.append(0, 1, 1);
  node.settle();
  node.commit(0, 1);
}

/** Runs only the flusher's operations, not the WAL's, and returns their kinds and files. */
function operations(): string[] {
  const all: string[] = [];
  for (let next = node.nextFlusherOperation(); next !== null; next = node.nextFlusherOperation()) {
    all.push(textOf(next));
    node.disk.start(next);
    node.complete();
  }
  return all;
}

function textOf(operation: DiskOperation): string {
  if (operation.kind === "syncDirectory") return operation.kind;
  return `${operation.kind} ${operation.file.split(".").at(-2)}`;
}

const FIRST = "00000000000000000000";

describe("a flush", () => {
  test("starts on a tick once enough bytes are committed", () => {
    commit(2);
    node.flusher.tick();
    expect(operations()).toEqual([]);
    commit(1);
    expect(operations()).toEqual([]);
    node.flusher.tick();
    expect(operations()).toEqual([`create ${FIRST}`, "syncDirectory", `append ${FIRST}`]);
    expect(node.log(0).flushedEndOffset).toBe(3);
    node.append(0, 3, 200);
    node.settle();
    node.flusher.tick();
    expect(operations()).toEqual([]);
  });

  test("appends to the same file until the file reaches the segment size", () => {
    commit(3);
    node.flusher.tick();
    operations();
    commit(3);
    node.flusher.tick();
    expect(operations()).toEqual([`append ${FIRST}`]);
    expect(node.log(0).flushed.files).toHaveLength(1);

    node = new ReplicasUnderTest({ ...sizes, segmentBytesMax: 300 });
    commit(6);
    node.flusher.tick();
    const next = "00000000000000000004";
    expect(operations()).toEqual([`create ${FIRST}`, "syncDirectory", `append ${FIRST}`]);
    commit(1);
    node.flusher.tick();
    expect(operations()).toEqual([`create ${next}`, "syncDirectory", `append ${next}`]);
  });

  test("rolls segments at the topic's segment size", () => {
    node.log(0).flushed.segmentBytesMax = 150;
    commit(7);
    node.flusher.tick();
    operations();
    expect(node.log(0).flushed.files.map(({ baseOffset }) => baseOffset)).toEqual([0, 2, 4, 6]);
  });

  test.each([
    [137, [0, 1, 2]],
    [138, [0, 2]],
    [10, [0, 1, 2]],
  ])("rolls a segment of %i bytes before a batch would overflow it", (sizeBytes, baseOffsets) => {
    node.log(0).flushed.segmentBytesMax = sizeBytes;
    for (let count = 0; count < 3; count++) {
      commit(1);
      node.flusher.tick();
      operations();
    }
    expect(node.log(0).flushed.files.map(({ baseOffset }) => baseOffset)).toEqual(baseOffsets);
  });

  test("rolls a segment that has become too old", () => {
    commit(1);
    node.log(0).flushed.flushesTo = offset(1);
    node.flusher.tick();
    operations();
    expect(node.log(0).flushedEndOffset).toBe(1);
    node.log(0).flushed.closeSegment();
    commit(3);
    node.flusher.tick();
    operations();
    expect(node.log(0).flushed.files.map(({ baseOffset }) => baseOffset)).toEqual([0, 1]);
  });

  test("starts early for a log that pins many WAL segments", () => {
    node = new ReplicasUnderTest({ ...sizes, segmentBytesMax: 400, partitionFlushBytes: NEVER });
    node.append(1, 1, 1);
    commit(1);
    node.flusher.tick();
    expect(operations()).toEqual([]);
    commit(8);
    node.commit(1, 1);
    node.flusher.tick();
    operations();
    expect(node.log(1).flushedEndOffset).toBe(1);
    node.settle();
    expect(node.counts.walRemoved).toBeGreaterThan(0);
  });

  test("evicts old batches from memory", () => {
    node = new ReplicasUnderTest({ ...sizes, partitionMemoryBytes: 100 });
    commit(4);
    node.flusher.tick();
    operations();
    expect(node.log(0).batches.map(({ bytes }) => bytes !== null)).toEqual([
      false,
      false,
      false,
      true,
    ]);
    node.readAll();
  });
});

describe("a full disk", () => {
  test("causes a retry on the next tick, after the partial write is truncated", () => {
    commit(3);
    node.disk.roomBytes = node.disk.usedBytes + 50;
    node.flusher.tick();
    const write = [`create ${FIRST}`, "syncDirectory", `append ${FIRST}`];
    expect(operations()).toEqual([...write, `remove ${FIRST}`, "syncDirectory"]);
    expect([node.flusher.isFull, node.log(0).flushedEndOffset]).toEqual([true, 0]);
    expect(operations()).toEqual([]);
    node.disk.roomBytes = NEVER;
    node.flusher.tick();
    expect(operations()).toEqual(write);
    expect([node.flusher.isFull, node.log(0).flushedEndOffset]).toEqual([false, 3]);
  });

  test("is no longer reported once the log that did not fit is deleted", () => {
    commit(3);
    node.disk.roomBytes = node.disk.usedBytes + 50;
    node.flusher.tick();
    operations();
    node.disk.roomBytes = NEVER;
    node.replace(0, true);
    node.flusher.tick();
    expect(node.flusher.isFull).toBe(false);
  });
});

test("a disk error stops the node", () => {
  commit(3);
  node.flusher.tick();
  const { id } = node.flusher.nextOperation()!;
  const error = { kind: "failed", message: "input/output error" } as const;
  expect(node.flusher.complete({ id, error, bytes: null })).toBe(
    "The disk failed: input/output error",
  );
});

describe("a truncation of flushed batches", () => {
  test("truncates the files once its WAL record is durable", () => {
    commit(3);
    node.flusher.tick();
    operations();
    node.truncate(0, 0.4);
    node.flusher.tick();
    expect(operations()).toEqual([]);
    expect(node.log(0).neededSequence).toBe(node.wal.lastSequence);
    node.settle();
    node.flusher.tick();
    expect(operations()).toEqual([`truncate ${FIRST}`]);
    expect(node.log(0).neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("truncates the files once the WAL record of the last truncation is durable", () => {
    commit(3);
    node.flusher.tick();
    operations();
    node.truncate(0, 0.7);
    node.issue(0);
    node.complete();
    node.truncate(0, 0.4);
    node.flusher.tick();
    expect(operations()).toEqual([]);
    expect(node.wal.durableSequence).toBe(node.wal.lastSequence - 1);
    node.issue(0);
    node.complete();
    node.flusher.tick();
    expect(operations()).toEqual([`remove ${FIRST}`, "syncDirectory"]);
  });

  test("removes the batches even while they are being flushed", () => {
    commit(3);
    node.flusher.tick();
    for (const kind of ["create", "syncDirectory", "append"]) {
      const next = node.nextFlusherOperation()!;
      expect(next.kind).toBe(kind);
      node.disk.start(next);
      if (kind === "append") node.truncate(0, 0.4);
      node.complete();
    }
    expect(node.log(0).flushedEndOffset).toBe(1);
    node.settle();
    node.flusher.tick();
    expect(operations()).toEqual([`truncate ${FIRST}`]);
    expect(node.log(0).neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("that deletes the log leaves no files behind, even if the first file is still being created", () => {
    commit(3);
    node.flusher.tick();
    const create = node.nextFlusherOperation()!;
    expect(textOf(create)).toBe(`create ${FIRST}`);
    node.replace(0, false);
    node.disk.start(create);
    node.complete();
    node.settle();
    expect([...node.disk.image().keys()].filter((name) => !name.startsWith("wal"))).toEqual([]);
    expect(node.flusher.neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("that deletes a Raft group's log leaves no files behind", () => {
    const log = node.log(0);
    log.group = 7;
    const bytes = batchAt(0, 1, 0, 1, 300);
    log.append(storedBatch(readBatchHeader(bytes)!, bytes));
    log.raiseHighWatermark(offset(1));
    expect(log.neededSequence).toBe(Number.POSITIVE_INFINITY);
    node.flusher.tick();
    const create = node.nextFlusherOperation()!;
    expect(textOf(create)).toBe(`create ${FIRST}`);
    const { lastSequence } = node.wal;
    node.replace(0, false);
    // The flusher does not write the record that drops the group.
    expect(node.wal.lastSequence).toBe(lastSequence);
    node.disk.start(create);
    node.complete();
    node.settle();
    expect([...node.disk.image().keys()].filter((name) => !name.startsWith("wal"))).toEqual([]);
    expect(node.flusher.neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("that deletes the log leaves no files behind", () => {
    commit(3);
    node.flusher.tick();
    operations();
    node.replace(0, false);
    expect(node.flusher.neededSequence).toBeLessThan(NEVER);
    expect(operations()).toEqual([]);
    node.settle();
    expect([...node.disk.image().keys()].filter((name) => !name.startsWith("wal"))).toEqual([]);
    expect(node.flusher.neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("keeps its WAL record until the files are truncated, even across a power failure", () => {
    commit(3);
    node.flusher.tick();
    operations();
    node.replace(0, false);
    // Run only the WAL's operations.
    while (node.wal.durableSequence < node.wal.lastSequence) {
      node.issue(0);
      node.complete();
    }
    node.crash({ keepsSector: () => true, keepsName: () => true });
    expect(node.flusher.neededSequence).toBe(0);
    const remove = node.nextFlusherOperation()!;
    expect(textOf(remove)).toBe(`remove ${FIRST}`);
    node.disk.start(remove);
    node.complete();
    expect(node.flusher.neededSequence).toBe(0);
    expect(operations()).toEqual(["syncDirectory"]);
    expect(node.flusher.neededSequence).toBe(Number.POSITIVE_INFINITY);
  });

  test("that occurs while the first file is being created pins the WAL until that file is written to", () => {
    commit(3);
    const needed = node.log(0).neededSequence;
    node.flusher.tick();
    const create = node.nextFlusherOperation()!;
    expect(textOf(create)).toBe(`create ${FIRST}`);
    node.truncate(0, 0);
    expect(node.log(0).neededSequence).toBe(needed);
    node.disk.start(create);
    node.complete();
    expect(node.log(0).neededSequence).toBe(needed);
    commit(3);
    node.flusher.tick();
    expect(operations()).toEqual([`append ${FIRST}`]);
    expect(node.log(0).neededSequence).toBe(Number.POSITIVE_INFINITY);
  });
});
