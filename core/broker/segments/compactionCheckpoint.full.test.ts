import { describe, expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { CRASH_OUTCOMES, KEEPS_ALL } from "../../wal/testing/crashOutcomes.ts";
import { encodeRecordBatch, readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import { batchAt, idOf, ReplicasUnderTest } from "./testing/replicasUnderTest.ts";
import { booted } from "../testing/clusterRequests.ts";
import {
  checkpointFileName,
  encodeCheckpoint,
  recoverCheckpoints,
} from "./compactionCheckpoint.ts";

test("a restarted broker does not recompact compacted records", () => {
  const sizes = { segmentBytesMax: 400, partitionFlushBytes: 1, partitionMemoryBytes: 0 };
  const cluster = booted({ logRetentionCheckIntervalMs: 500, ...sizes });
  cluster.createTopic("orders", 1, 3, 2, { "cleanup.policy": "compact" });
  const write = (count: number): void => {
    const { leader } = cluster.controller.metadata.partitions.get("orders-0")!;
    for (let at = 0; at < count; at++) {
      const records = [{ key: utf8Encode(`${at % 4}`), value: utf8Encode(`${at}`) }];
      const firstTimestampMs = Math.floor(cluster.nowUs / 1_000);
      const batch = encodeRecordBatch({
        baseOffset: 0,
        leaderEpoch: -1,
        firstTimestampMs,
        records,
      });
      cluster.produceBatch(leader, "orders", 0, batch, -1);
      cluster.run(50_000);
    }
    cluster.run(5_000_000);
  };
  const compactedTo = () =>
    cluster.alive.map(({ replicas }) => replicas.get("orders-0")!.flushed.compactedTo);
  write(40);
  const before = compactedTo();
  expect(Math.min(...before)).toBeGreaterThan(20);

  for (const id of [1, 2, 3]) cluster.kill(id, 10_000, true);
  for (const id of [1, 2, 3]) cluster.restart(id);
  const used: string[] = [];
  cluster.onOutput = (_, output) => {
    if (output.kind !== "disk" || !("file" in output.operation)) return;
    if (output.operation.file.startsWith("orders-")) used.push(output.operation.file);
  };
  cluster.run(5_000_000);
  expect(used).toEqual([]);
  expect(compactedTo()).toEqual(before);

  write(40);
  expect(Math.min(...compactedTo())).toBeGreaterThan(Math.max(...before));
});

test("a checkpoint is removed along with a replica that has no segments, and does not apply to a later replica", () => {
  const sizes = { segmentBytesMax: 900, partitionFlushBytes: 1, partitionMemoryBytes: 0 };
  const node = new ReplicasUnderTest(sizes);
  node.restart(0, 1);
  node.compact(0);
  node.replace(0, true);
  node.settle();
  for (let records = 0; records < 2; records++) {
    node.append(0, 1, 600);
    node.settle();
    node.commit(0, 1);
    node.tick();
    node.settle();
  }
  node.crash(KEEPS_ALL);
  expect(node.log(0).flushedEndOffset).toBe(2);
  expect(node.log(0).flushed.compactedTo).toBe(0);
});

/** A log with four flushed records. */
function recovered(): ReplicaLog {
  const log = new ReplicaLog("orders", 0, idOf(1));
  const bytes = batchAt(0, 4, 0, 1);
  log.append(storedBatch(readBatchHeader(bytes)!, bytes));
  const file = { file: "orders-0", baseOffset: offset(0), endOffset: offset(4) };
  log.flushed.recover([{ ...file, headerBytes: 0, sizeBytes: bytes.length }], offset(4));
  return log;
}

test("a checkpoint is trusted only if it is intact", () => {
  const file = checkpointFileName(recovered());
  const compactedTo = (bytes: Uint8Array): number => {
    const log = recovered();
    const leftovers = recoverCheckpoints(new Map([[file, bytes]]), [log], ["other.new", file]);
    expect(leftovers).toEqual(
      log.flushed.checkpoint === null ? ["other.new", file] : ["other.new"],
    );
    return log.flushed.compactedTo;
  };
  const whole = encodeCheckpoint(offset(4));
  expect(compactedTo(whole)).toBe(4);
  expect(compactedTo(encodeCheckpoint(offset(3)))).toBe(3);
  for (let at = 0; at < whole.length; at++) {
    const flipped = whole.slice();
    flipped[at]! ^= 1 << (at % 8);
    expect(compactedTo(flipped), `byte ${at}`).toBe(0);
    expect(compactedTo(whole.subarray(0, at)), `${at} bytes`).toBe(0);
  }
});

describe.each([
  { what: "truncated", change: (node: ReplicasUnderTest) => node.truncate(0, 0.5) },
  { what: "deleted and recreated", change: (node: ReplicasUnderTest) => node.replace(0, true) },
])("after its log was $what", ({ change }) => {
  /** Stops before operation `stop` and returns the number of disk operations. */
  function run(node: ReplicasUnderTest, stop: number): number {
    const write = (count: number): void => {
      for (let at = 0; at < count; at++) node.append(0, 1, 100);
      node.settle();
      node.commit(0, 1);
      node.tick();
    };
    write(8);
    node.settle();
    node.compact(0);
    node.settle();
    node.disk.writeBack();
    change(node);
    let operations = 0;
    for (let round = 0; round < 4; round++) {
      for (let at = 0; at < 3; at++) node.append(0, 1, 100);
      node.commit(0, 1);
      node.tick();
      node.release();
      operations += node.settle(stop - operations);
      if (operations >= stop) break;
    }
    return operations;
  }

  const SIZES = { segmentBytesMax: 400, partitionFlushBytes: 1, partitionMemoryBytes: 0 };
  const newNode = () => new ReplicasUnderTest(SIZES);

  test("a checkpoint never covers removed records, despite a power failure at any point", () => {
    const operationCount = run(newNode(), Number.POSITIVE_INFINITY);
    expect(operationCount).toBeGreaterThan(20);
    for (const outcome of CRASH_OUTCOMES) {
      for (let stop = 0; stop <= operationCount; stop++) {
        const node = newNode();
        run(node, stop);
        // This compares the range that the checkpoint covers with the recovered log.
        node.crash(outcome);
      }
    }
  });
});
