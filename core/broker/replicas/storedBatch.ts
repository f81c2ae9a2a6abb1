import { required } from "../../base/assert.ts";
import { joinBytes } from "../../base/bytes.ts";
import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { readBatchHeader } from "../../wire/index.ts";
import type { BatchHeader } from "../../wire/index.ts";
import { isControl, isTransactional, readMarker } from "../../wire/recordBatch.ts";
import type { BrokerEvent } from "../event.ts";
import type { SequencedBatch } from "./sequencedBatch.ts";

/** A record batch as a replica stores it: the same bytes that clients and followers receive. */
export interface StoredBatch extends SequencedBatch {
  readonly leaderEpoch: LeaderEpoch;
  readonly maxTimestampMs: number;
  readonly sizeBytes: number;
  /** Null if the bytes are only in a segment file. */
  readonly bytes: Uint8Array | null;
  /**
   * The sequence number of the batch's WAL record or, in "raft" mode, of its Raft entry's record. The batch
   * is durable once the WAL is durable up to that record. 0 if a Raft snapshot or a partition segment already
   * holds the batch.
   */
  readonly sequence: number;
  /**
   * For an entry that covers several flushed batches of one epoch: those that determine the producers' state.
   * Empty once the log's `producerCheckpoint` has passed the entry.
   */
  readonly producerBatches?: readonly SequencedBatch[];
  /**
   * For an entry that covers several batches: the `maxTimestampMs` of the first one, which determines a
   * segment's age.
   */
  readonly begunAtMs?: number;
}

/** A batch whose bytes are in memory. */
export type HeldBatch = StoredBatch & { readonly bytes: Uint8Array };

/** The header of a batch that has already been validated. */
export function headerOf(batch: Uint8Array): BatchHeader {
  return required(readBatchHeader(batch), "a stored batch must have a complete header");
}

/** `header` is the header of `bytes`, with the assigned offsets and leader epoch. */
export function storedBatch(header: BatchHeader, bytes: Uint8Array, sequence = 0): HeldBatch {
  const { baseOffset, lastOffset, leaderEpoch, recordCount } = header;
  const { producerId, producerEpoch, baseSequence, maxTimestampMs } = header;
  const batch = {
    baseOffset,
    lastOffset,
    leaderEpoch,
    recordCount,
    producerId,
    producerEpoch,
    baseSequence,
    maxTimestampMs,
    sizeBytes: bytes.length,
    bytes,
    sequence,
  };
  if (!isTransactional(header) || producerId < 0 || recordCount === 0) return batch;
  const transaction = isControl(header) ? readMarker(bytes) : "data";
  // With a spread, V8 would give each of these objects its own hidden class, which triples its size.
  return transaction === null ? batch : Object.assign(batch, { transaction } as const);
}

/** A batch's part in a transaction, for the event that reports its append. */
export function transactionPart({
  producerId,
  transaction,
}: StoredBatch): Pick<Extract<BrokerEvent, { kind: "recordsAppended" }>, "transaction"> {
  if (transaction === undefined) return {};
  const part = transaction === "data" ? "data" : transaction.isCommit ? "commit" : "abort";
  return { transaction: { producerId, part } };
}

/** Whether compaction has removed records from the batch. */
export function isCompacted({ baseOffset, lastOffset, recordCount }: StoredBatch): boolean {
  return recordCount <= lastOffset - baseOffset;
}

/**
 * Keyed by the batch's bytes, so that replicas that share bytes (`BrokerConfig.shareBatch`) also share these
 * entries.
 */
const FLUSHED_BATCHES = new WeakMap<Uint8Array, StoredBatch>();

/** The in-memory entry for a batch whose bytes are in a segment file. */
export function withoutBytes(batch: Omit<StoredBatch, "sequence">): StoredBatch {
  const { bytes } = batch;
  const known = bytes === null ? undefined : FLUSHED_BATCHES.get(bytes);
  if (known !== undefined) return known;
  const flushed = { ...batch, bytes: null, sequence: 0 };
  if (bytes !== null) FLUSHED_BATCHES.set(bytes, flushed);
  return flushed;
}

/** Whether the entry has a whole batch between two offsets. */
export function startsBefore(entry: StoredBatch, from: Offset, end: Offset): boolean {
  if (entry.lastOffset < end) return true;
  return entry.producerBatches !== undefined && Math.max(entry.baseOffset, from) < end;
}

/** The bytes of batches that are in memory. A single one is not copied. */
export function joinHeldBatches(batches: readonly StoredBatch[]): Uint8Array {
  const parts = batches.map(({ bytes }) =>
    required(bytes, "unflushed batches must stay in memory"),
  );
  return (parts.length === 1 ? parts[0] : undefined) ?? joinBytes(parts);
}
