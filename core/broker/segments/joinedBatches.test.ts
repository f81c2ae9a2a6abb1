import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch, withoutBytes } from "../replicas/storedBatch.ts";
import { joinFlushed } from "./joinedBatches.ts";
import { ReplicasUnderTest } from "./testing/replicasUnderTest.ts";

const SIZES = {
  segmentBytesMax: 2_000_000,
  partitionFlushBytes: 100_000,
  partitionMemoryBytes: 0,
};

test("a few index entries cover all evicted batches, and each batch can still be read", () => {
  const node = new ReplicasUnderTest(SIZES);
  const log = node.log(0);
  for (let round = 0; round < 12; round++) {
    for (let at = 0; at < 100; at++) node.append(0, 2, 1_500);
    node.settle();
    node.commit(0, 1);
    node.tick();
    node.settle();
    node.tick();
  }
  expect(log.flushed.files.length).toBeGreaterThan(1);
  expect(log.logEndOffset).toBe(2_400);
  expect(log.batches.length).toBeLessThan(450);
  // An entry covers one leader epoch, which changes on every fifth batch here.
  expect(log.batches[0]!.recordCount).toBe(8);
  node.readAll();
  // A read starts at the requested batch, even in the middle of an entry.
  const read = node.read(0, offset(11), 4_000);
  expect(readBatchHeader(read)).toMatchObject({ baseOffset: 10, lastOffset: 11 });
  expect(read.length).toBeLessThan(4_000);
  expect(node.read(0, offset(11), 1).length).toBeGreaterThan(3_000);
});

test("batches that are flushed one at a time are also merged", () => {
  const node = new ReplicasUnderTest({ ...SIZES, partitionFlushBytes: 1 });
  for (let at = 0; at < 50; at++) {
    node.append(0, 1, 1);
    node.settle();
    node.commit(0, 1);
    node.tick();
    node.settle();
  }
  node.tick();
  expect(node.log(0).batches).toHaveLength(node.log(0).epochStarts().length);
  node.readAll();
});

test("the batches of a compacted segment are merged, however many there are", () => {
  const [count, sizeBytes] = [250_000, 64];
  const log = new ReplicaLog("orders", 0);
  const header = readBatchHeader(new Uint8Array(sizeBytes))!;
  const one = withoutBytes(storedBatch({ ...header, producerId: -1 }, new Uint8Array(sizeBytes)));
  const batches = Array.from({ length: count + 1 }, (_, at) => {
    return { ...one, baseOffset: offset(at), lastOffset: offset(at) };
  });
  const fileOf = (from: number, end: number) => {
    const place = { baseOffset: offset(from), endOffset: offset(end) };
    return { file: `${from}`, ...place, headerBytes: 0, sizeBytes: (end - from) * sizeBytes };
  };
  for (const batch of batches) log.append(batch);
  log.flushed.recover([fileOf(0, count), fileOf(count, count + 1)], log.logEndOffset);
  joinFlushed(log);
  log.replace(offset(0), offset(count), batches.slice(0, count));
  joinFlushed(log, undefined, offset(count));
  expect(log.batches.length).toBeLessThan(300);
  expect(log.bytesBetween(offset(0), offset(count))).toBe(count * sizeBytes);
});
