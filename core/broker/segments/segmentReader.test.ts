import { describe, expect, test } from "vitest";
import { joinBytes } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import { encodeCompactedBatch } from "../../wire/compactedBatch.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { SegmentReader } from "./segmentReader.ts";
import { batchAt, sealed } from "./testing/replicasUnderTest.ts";

/** Two batches, by default with one record each, that exist only in a file with a 4-byte header. */
function onDisk(batches = [batchAt(0, 1, 0, 1), batchAt(1, 1, 0, 2)]): {
  log: ReplicaLog;
  reader: SegmentReader;
  batches: Uint8Array[];
  partitions: { mayCompleteRequests: boolean };
} {
  const log = new ReplicaLog("orders", 0);
  for (const bytes of batches) log.append(storedBatch(readBatchHeader(bytes)!, bytes, 1));
  log.makeDurable(1);
  log.raiseHighWatermark(offset(2));
  log.flushed.begun({ file: "one", baseOffset: offset(0), headerBytes: 4 });
  log.flushed.start(offset(2), 4 + batches[0]!.length + batches[1]!.length);
  log.flushed.finish(true);
  log.dropFromMemory(0);
  let lastId = 0;
  const partitions = { mayCompleteRequests: false };
  return { log, batches, partitions, reader: new SegmentReader(partitions, () => ++lastId) };
}

test("batches are read from memory or from disk", () => {
  const { log, reader, batches, partitions } = onDisk();
  const more = batchAt(2, 1, 0, 3);
  log.append(storedBatch(readBatchHeader(more)!, more, 2));
  expect(reader.request(log, offset(2), offset(3), 100).result).toEqual(more);
  expect(reader.nextOperation()).toBeNull();
  const ticket = reader.request(log, offset(1), offset(3), 100);
  const later = reader.request(log, offset(0), offset(3), 100);
  const sizeBytes = batches[1]!.length;
  const operation = {
    kind: "read",
    id: 1,
    file: "one",
    position: 4 + batches[0]!.length,
    sizeBytes,
  };
  expect(reader.nextOperation()).toEqual(operation);
  expect(reader.nextOperation()).toBeNull();
  expect(reader.complete({ id: 1, error: null, bytes: sealed(batches[1]!) })).toBeNull();
  expect(ticket.result).toEqual(batches[1]);
  expect([later.result, partitions.mayCompleteRequests]).toEqual(["waiting", true]);
  expect(reader.nextOperation()).toMatchObject({ id: 2, position: 4 });
});

test("a read completes if its first batch is deleted while it waits, and the next one exceeds its limit", () => {
  const { log, reader, batches } = onDisk();
  const ticket = reader.request(log, offset(0), offset(2), 1);
  log.startAt(offset(1));
  log.replace(offset(0), offset(1), []);
  const { id } = reader.nextOperation()!;
  expect(reader.complete({ id, error: null, bytes: sealed(batches[1]!) })).toBeNull();
  expect(ticket.result).toEqual(batches[1]);
});

describe("a read that starts at a batch emptied by compaction", () => {
  const empty = encodeCompactedBatch(readBatchHeader(batchAt(0, 1, 0, 1))!, []);
  const record = batchAt(1, 1, 0, 2);

  function read(maxBytes: number, seeksRecords: boolean): unknown {
    const { log, reader } = onDisk([empty, record]);
    const file = joinBytes([new Uint8Array(4), sealed(empty), sealed(record)]);
    const ticket = reader.request(log, offset(0), offset(2), maxBytes, seeksRecords);
    for (let next = reader.nextOperation(); next?.kind === "read"; next = reader.nextOperation()) {
      const bytes = file.slice(next.position, next.position + next.sizeBytes);
      expect(reader.complete({ id: next.id, error: null, bytes })).toBeNull();
    }
    return ticket.result;
  }

  test("returns that batch and the next record if both fit", () => {
    expect(read(empty.length + record.length, true)).toEqual(joinBytes([empty, record]));
  });

  test("omits that batch for a consumer rather than exceeding the limit", () => {
    expect(read(record.length, true)).toEqual(record);
  });

  test("returns that batch alone for a replica, whose log must have no gaps", () => {
    expect(read(record.length, false)).toEqual(empty);
  });
});

test("a read returns nothing if its log was deleted in the meantime", () => {
  const { log, reader } = onDisk();
  const ticket = reader.request(log, offset(0), offset(2), 100);
  log.truncate(offset(0), true);
  expect(reader.nextOperation()).toBeNull();
  expect(ticket.result).toHaveLength(0);
});

test.each([
  [
    "a flipped bit",
    (bytes: Uint8Array) => bytes.map((byte, at) => (at === 66 ? byte ^ 1 : byte)),
    "checksum",
  ],
  ["a truncated file", (bytes: Uint8Array) => bytes.subarray(1), "bytes could be read"],
  [
    "a wrong leader epoch, which Kafka's checksum does not cover",
    (bytes: Uint8Array) => bytes.map((byte, at) => (at === 15 ? byte ^ 1 : byte)),
    "too large",
  ],
  ["a wrong batch", () => sealed(batchAt(7, 1, 0, 1)), "unexpected offset"],
  [
    "a wrong length",
    (bytes: Uint8Array) => bytes.map((byte, at) => (at === 11 ? 255 : byte)),
    "truncated batch",
  ],
])("%s is reported as corruption, with its position", (_, change, what) => {
  const { log, reader, batches } = onDisk();
  reader.request(log, offset(0), offset(1), 10);
  reader.nextOperation();
  const damage = reader.complete({ id: 1, error: null, bytes: change(sealed(batches[0]!)) });
  expect(damage).toContain("one is corrupt in the range starting at byte 4: ");
  expect(damage).toContain(what);
});

test("a disk error stops the node", () => {
  const { log, reader } = onDisk();
  reader.request(log, offset(0), offset(1), 10);
  reader.nextOperation();
  const error = { kind: "failed", message: "input/output error" } as const;
  expect(reader.complete({ id: 1, error, bytes: null })).toBe(
    "The disk failed: input/output error",
  );
});
