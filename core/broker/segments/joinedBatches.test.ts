import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { readBatchHeader } from "../../wire/index.ts";
import { joinFlushed } from "./joinedBatches.ts";
import { ReplicasUnderTest } from "./testing/replicasUnderTest.ts";

const SIZES = {
  segmentBytesMax: 2_000_000,
  partitionFlushBytes: 100_000,
  partitionMemoryBytes: 0,
  joinBatches: joinFlushed,
};

test("a few entries stand for all batches that are no longer in memory, and each can be read", () => {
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
  // Those of one leader epoch, which ends with every fifth batch here.
  expect(log.batches[0]!.recordCount).toBe(8);
  node.readAll();
  // A read begins with the batch that it asks for, wherever that is in its entry.
  const read = node.read(0, offset(11), 4_000);
  expect(readBatchHeader(read)).toMatchObject({ baseOffset: 10, lastOffset: 11 });
  expect(read.length).toBeLessThan(4_000);
  expect(node.read(0, offset(11), 1).length).toBeGreaterThan(3_000);
});

test("many small batches are joined before they add up to much", () => {
  const node = new ReplicasUnderTest({ ...SIZES, partitionFlushBytes: 1 });
  for (let at = 0; at < 500; at++) node.append(0, 1, 1);
  node.settle();
  node.commit(0, 1);
  node.tick();
  node.settle();
  node.tick();
  expect(node.log(0).batches.length).toBeLessThan(150);
  node.readAll();
});
