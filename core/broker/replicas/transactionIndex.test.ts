import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import {
  encodeRecordBatch,
  ErrorCode,
  readBatchHeader,
  rewriteBatchOffsets,
} from "../../wire/index.ts";
import { encodeMarker } from "../../wire/recordBatch.ts";
import { entryOf } from "../segments/joinedBatches.ts";
import { packed } from "../segments/producerBatches.ts";
import { ProducerStates } from "./producerStates.ts";
import { FIRST_OFFSET, ReplicaLog } from "./replicaLog.ts";
import { storedBatch } from "./storedBatch.ts";

const PLACE = { baseOffset: 0, leaderEpoch: 0, firstTimestampMs: 0 };

function append(log: ReplicaLog, batch: Uint8Array): void {
  const bytes = rewriteBatchOffsets(batch, log.logEndOffset, leaderEpoch(0));
  log.append(storedBatch(readBatchHeader(bytes)!, bytes));
}

function data(producerId: number, producerEpoch = 0, isTransactional = true): Uint8Array {
  const producer = { producerId, producerEpoch, baseSequence: 0, isTransactional };
  return encodeRecordBatch({ ...PLACE, ...producer, records: [{ key: null, value: null }] });
}

function abort(producerId: number, producerEpoch = 0): Uint8Array {
  const marker = { isCommit: false, coordinatorEpoch: 0, timestampMs: 0 };
  return encodeMarker({ producerId, producerEpoch, ...marker });
}

function logOf(batches: readonly Uint8Array[], group = 0): ReplicaLog {
  const log = new ReplicaLog("orders", 0);
  log.group = group;
  for (const batch of batches) append(log, batch);
  log.raiseHighWatermark(log.logEndOffset);
  return log;
}

function abortedOf({ producers }: ReplicaLog, from = 0, end = Infinity): number[][] {
  const aborted = producers.transactions.abortedBetween(offset(from), end);
  return aborted.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset]);
}

test("a search finds a long transaction that ends after shorter ones", () => {
  const log = logOf([data(1), data(2), abort(2), data(3), abort(3), abort(1), data(2), abort(2)]);
  expect(abortedOf(log, 0, 1)).toEqual([[0, 5]]);
  expect(abortedOf(log, 3, 4).flat()).toEqual([3, 4, 0, 5]);
  expect(abortedOf(log, 6)).toEqual([[6, 7]]);
});

test("joining batches shrinks the index to the transactions that span entries", () => {
  const epochs = Array.from({ length: 300 }, (_, epoch) => epoch);
  const log = logOf(epochs.flatMap((epoch) => [data(1, epoch), abort(1, epoch + 1)]));
  const entries = [log.batches.slice(0, 301), log.batches.slice(301)].map((run) => entryOf(run));
  log.replace(FIRST_OFFSET, log.logEndOffset, entries);
  expect(abortedOf(log).flat()).toEqual([300, 301]);
  expect(entries.flatMap(({ producerBatches }) => producerBatches)).toHaveLength(8);
  log.replace(FIRST_OFFSET, offset(301), []);
  expect(abortedOf(log).flat()).toEqual([300, 301]);
  log.replace(offset(301), log.logEndOffset, []);
  expect(abortedOf(log)).toEqual([]);
});

test("a transaction is released once its marker is replicated", async () => {
  const log = logOf([data(1)]);
  const transaction = new WeakRef(log.producers.transactions.open.get(1)!);
  append(log, abort(1));
  log.raiseHighWatermark(log.logEndOffset);
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  // A WeakRef keeps its target alive until the current task ends, and so may the optimizing compiler.
  await expect.poll(() => (collectGarbage(), transaction.deref() === undefined)).toBe(true);
  expect(log.lastStableOffset).toBe(2);
});

test("a log keeps an entry packed, and the entry lists the same batches", () => {
  const log = logOf([data(1), data(2, 0, false), abort(1)]);
  const entry = entryOf(log.batches);
  const small = packed(entry);
  log.replace(FIRST_OFFSET, log.logEndOffset, [small]);
  expect(log.batches[0]).toBe(small);
  expect({ ...small }).toEqual(entry);
});

test("a producer with an open transaction is never evicted, in a log or from a snapshot", () => {
  const { producers, lastStableOffset } = logOf([data(0), data(1, 0, false), data(2, 0, false)]);
  producers.forgetOldest();
  expect([0, 1, 2].map((id) => producers.states.has(id))).toEqual([true, false, true]);
  expect(lastStableOffset).toBe(0);
  const restored = new ProducerStates();
  restored.restore(producers.batches);
  expect([...restored.states.keys()]).toEqual([...producers.states.keys()]);
  expect(restored.transactions.isOpen(0, 0)).toBe(true);
});

test("a deleted transaction stays open unless its marker may have been emptied", () => {
  const log = logOf([data(1), data(2, 0, false)]);
  log.startAt(offset(1));
  expect(log.lastStableOffset).toBe(1);
  const last = log.batches.at(-1)!;
  log.append({
    ...last,
    baseOffset: offset(2),
    lastOffset: offset(2),
    recordCount: 0,
    producerId: -1,
  });
  expect(log.lastStableOffset).toBe(2);
});

test("a transactional batch without a producer opens no transaction", () => {
  expect(logOf([data(-1)]).batches[0]).not.toHaveProperty("transaction");
});

test("a batch is rejected if a marker was appended right after its verification", () => {
  const log = logOf([data(1)]);
  const verified = { producerId: 1, producerEpoch: 0, guard: log.logEndOffset };
  append(log, abort(1));
  expect(log.producers.checkEpoch(verified)).toBe(ErrorCode.INVALID_TXN_STATE);
  expect(log.producers.checkEpoch({ ...verified, guard: log.logEndOffset })).toBe(ErrorCode.NONE);
});

test.each([
  ["the ISR", 0, [2]],
  ["Raft", 1, [1, 2]],
])(
  "a log that %s replicates has the right open transactions after a deletion",
  (_, group, open) => {
    const log = logOf([data(1), data(2)], group);
    log.noteTombstoneRemoval(log.logEndOffset);
    log.startAt(offset(1));
    expect([...log.producers.transactions.open.keys()]).toEqual(open);
  },
);
