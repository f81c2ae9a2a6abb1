import * as fc from "fast-check";
import { expect, test } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { scaled } from "../../base/testScale.contract.ts";
import { joinFlushed } from "../segments/joinedBatches.ts";
import { FIRST_OFFSET, ReplicaLog } from "./replicaLog.ts";
import type { StoredBatch } from "./storedBatch.ts";
import { indexOf } from "./transactionIndex.ts";

const KINDS = ["idempotent", "data", "data", "commit", "abort"] as const;
type Kind = (typeof KINDS)[number];

/** Three of these batches fill an entry. */
const LARGE_BYTES = 20_000;
const FILE_END = offset(Number.MAX_SAFE_INTEGER);

/** A log of flushed batches with one record each, and the same batches as a plain list. */
class FlushedLog {
  readonly log = new ReplicaLog("orders", 0);
  readonly batches: StoredBatch[] = [];

  append(kind: Kind, producerId: number, sizeBytes = LARGE_BYTES): void {
    const at = offset(this.batches.length);
    const isMarker = kind === "commit" || kind === "abort";
    const marker = { isCommit: kind === "commit", coordinatorEpoch: 0 };
    const batch: StoredBatch = {
      baseOffset: at,
      lastOffset: at,
      leaderEpoch: leaderEpoch(0),
      recordCount: 1,
      producerId,
      producerEpoch: 0,
      baseSequence: isMarker ? -1 : at,
      maxTimestampMs: 0,
      sizeBytes,
      bytes: null,
      sequence: 0,
      ...(kind !== "idempotent" && { transaction: isMarker ? marker : "data" }),
    };
    this.batches.push(batch);
    this.log.append(batch);
  }

  /** Does what a tick does after a flush. */
  join(checkpointStepBytes?: number): void {
    const { log } = this;
    const file = { file: "log", baseOffset: FIRST_OFFSET, endOffset: FILE_END };
    log.flushed.recover([{ ...file, headerBytes: 0, sizeBytes: 0 }], log.logEndOffset);
    log.raiseHighWatermark(log.logEndOffset);
    joinFlushed(log, checkpointStepBytes);
  }

  truncate(to: number): void {
    this.batches.length = this.log.truncate(this.log.truncationOffset(offset(to)), true);
  }

  get listedCount(): number {
    return this.log.batches.flatMap(({ producerBatches = [] }) => producerBatches).length;
  }

  /** The same batches in a log that has neither joined entries nor a checkpoint. */
  get replayed(): ReplicaLog {
    const log = new ReplicaLog("orders", 0);
    for (const batch of this.batches) log.append(batch);
    return log;
  }
}

function openOf({ producers }: ReplicaLog): readonly Offset[][] {
  return [...producers.transactions.open.values()].map((one) => [one.firstOffset, one.lastOffset]);
}

function expectSameTransactions({ log, batches, replayed }: FlushedLog): void {
  expect(openOf(log)).toEqual(openOf(replayed));
  for (const { baseOffset, lastOffset } of log.batches) {
    const end = lastOffset + 1;
    const found = [log.producers.transactions, indexOf(batches.slice(baseOffset, end))]
      .flatMap((index) => index.abortedBetween(baseOffset, end))
      .reverse();
    const expected = replayed.producers.transactions.abortedBetween(baseOffset, end);
    expect(new Map(found.map((one) => [one.lastOffset, one.firstOffset]))).toEqual(
      new Map(expected.map((one) => [one.lastOffset, one.firstOffset])),
    );
  }
}

test("a log with a checkpoint has the same transactions as a replay, wherever it is truncated", () => {
  const step = fc.tuple(
    fc.constantFrom(...KINDS, ...KINDS, ...KINDS, "join", "join", "join", "truncate"),
    fc.nat(11),
  );
  const property = fc.property(fc.array(step, { minLength: 80, maxLength: 120 }), (steps) => {
    const flushed = new FlushedLog();
    const { log } = flushed;
    let mayHaveForgotten = false;
    for (const [kind, choice] of steps) {
      if (kind === "join") {
        flushed.join((1 + (choice % 4)) * LARGE_BYTES);
      } else if (kind === "truncate") {
        const to = Math.max(0, log.logEndOffset - choice);
        mayHaveForgotten ||= to < (log.producerCheckpoint?.offset ?? 0);
        flushed.truncate(to);
        expectSameTransactions(flushed);
      } else flushed.append(kind, kind === "idempotent" ? 3 : choice % 3);
      if (mayHaveForgotten) continue;
      expect([...log.producers.states]).toEqual([...flushed.replayed.producers.states]);
    }
    expectSameTransactions(flushed);
  });
  fc.assert(property, { numRuns: scaled(200) });
});

test("the index does not grow with the number of producers and aborted transactions", () => {
  const flushed = new FlushedLog();
  for (let producerId = 0; producerId < 8_000; producerId++) {
    flushed.append("data", producerId, 1_000);
    flushed.append("abort", producerId, 80);
    if (producerId % 500 === 499) flushed.join();
  }
  const { batches, producers } = flushed.log;
  expect(flushed.listedCount).toBeLessThan(5_000);
  expect(producers.transactions.abortedBetween(FIRST_OFFSET, Infinity).length).toBeLessThanOrEqual(
    batches.length,
  );
});

function withOpenTransactionAtCheckpoint(): FlushedLog {
  const flushed = new FlushedLog();
  for (const producerId of [1, 2, 2, 2, 2, 2]) flushed.append("data", producerId);
  flushed.append("commit", 1);
  flushed.append("commit", 2);
  flushed.append("idempotent", 3);
  flushed.join(3 * LARGE_BYTES);
  expect(flushed.log.producerCheckpoint?.offset).toBe(3);
  flushed.append("idempotent", 3);
  return flushed;
}

test("a transaction stays closed if its marker is deleted after the checkpoint", () => {
  const flushed = withOpenTransactionAtCheckpoint();
  flushed.log.replace(FIRST_OFFSET, offset(9), []);
  expect(flushed.log.producerCheckpoint?.offset).toBe(9);
  flushed.append("idempotent", 3);
  flushed.truncate(10);
  expect(openOf(flushed.log)).toEqual([]);
});

test("a transaction stays closed if compaction empties its marker after the checkpoint", () => {
  const flushed = withOpenTransactionAtCheckpoint();
  const emptied = flushed.batches.slice(6, 9).map((batch) => ({ ...batch, recordCount: 0 }));
  for (const batch of emptied) delete batch.transaction;
  flushed.log.replace(offset(6), offset(9), emptied);
  flushed.truncate(9);
  expect(openOf(flushed.log)).toEqual([]);
});

test("a truncation does not return to a checkpoint inside a merged entry", () => {
  const flushed = new FlushedLog();
  const { log } = flushed;
  for (let count = 1; count <= 4; count++) {
    flushed.append("idempotent", 1);
    log.requireCheckpoint(offset(count));
  }
  log.merge(offset(1), offset(3), [{ ...log.batches[1]!, lastOffset: offset(2), recordCount: 2 }]);
  expect([1, 2, 3].map((to) => log.truncationOffset(offset(to)))).toEqual([1, 1, 3]);
});

test("a merge that starts at the checkpoint leaves it in place", () => {
  const { log } = withOpenTransactionAtCheckpoint();
  const next = log.batches.find(({ baseOffset }) => baseOffset === 3)!;
  log.merge(next.baseOffset, offset(next.lastOffset + 1), [next]);
  expect(log.producerCheckpoint?.offset).toBe(3);
});

test("a merge across the checkpoint moves it to the end of the merged entry", () => {
  const { log } = withOpenTransactionAtCheckpoint();
  log.merge(FIRST_OFFSET, offset(6), [
    { ...log.batches[0]!, lastOffset: offset(5), recordCount: 6 },
  ]);
  expect(log.producerCheckpoint?.offset).toBe(6);
});
