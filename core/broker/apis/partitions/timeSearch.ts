import type { LeaderEpoch, Offset } from "../../../base/ids.ts";
import { readBatchHeader, splitBatches } from "../../../wire/index.ts";
import type { BatchDecoded, BatchRecord } from "../../../wire/index.ts";
import type { ReplicaLog } from "../../replicas/replicaLog.ts";
import type { StoredBatch } from "../../replicas/storedBatch.ts";

export interface FoundRecord extends Pick<BatchRecord, "offset" | "timestampMs"> {
  readonly leaderEpoch: LeaderEpoch;
}

type Decode = (batch: Uint8Array) => BatchDecoded;

/**
 * Finds the first record at or after a timestamp, or the first one with the highest timestamp. A batch's
 * maximum timestamp is only an upper bound, since that record may have been deleted, so the search may read
 * several batches.
 */
export class TimeSearch {
  readonly #wanted: number | "max";
  /** The base offsets of the batches that were read. */
  readonly #visited = new Set<Offset>();
  #found: FoundRecord | null = null;

  constructor(wanted: number | "max") {
    this.#wanted = wanted;
  }

  /** The best record so far. It is the result once `nextBatch` returns null. */
  get found(): FoundRecord | null {
    return this.#found;
  }

  /** The next candidate batch below `end` that may hold a better match than the current one. */
  nextBatch({ batches, logStartOffset }: ReplicaLog, end: Offset): StoredBatch | null {
    let next: StoredBatch | null = null;
    for (const batch of batches) {
      const { baseOffset, lastOffset, maxTimestampMs, recordCount } = batch;
      if (lastOffset >= end) break;
      if (lastOffset < logStartOffset || recordCount === 0) continue;
      if (!this.#isBetter(baseOffset, maxTimestampMs) || this.#visited.has(baseOffset)) continue;
      if (this.#wanted !== "max") return batch;
      if (next === null || maxTimestampMs > next.maxTimestampMs) next = batch;
    }
    return next;
  }

  /** Searches the `bytes` of `batch`, an index entry that may cover several record batches. */
  visit(batch: StoredBatch, bytes: Uint8Array, logStartOffset: Offset, decode: Decode): void {
    this.#visited.add(batch.baseOffset);
    const split = splitBatches(bytes);
    for (const one of split.ok ? split.batches : []) {
      for (const { offset, timestampMs } of recordsOf(one, logStartOffset, decode)) {
        if (offset < logStartOffset || !this.#isBetter(offset, timestampMs)) continue;
        this.#found = { offset, timestampMs, leaderEpoch: batch.leaderEpoch };
      }
    }
  }

  #isBetter(offset: Offset, timestampMs: number): boolean {
    const found = this.#found;
    const isEarlier = found === null || offset < found.offset;
    if (this.#wanted !== "max") return isEarlier && timestampMs >= this.#wanted;
    // As in Kafka, the first record is the result if none has a timestamp.
    if (found === null) return true;
    return timestampMs > found.timestampMs || (timestampMs === found.timestampMs && isEarlier);
  }
}

/**
 * An undecodable batch is treated as a single record at its base offset, so that consumers do not skip any
 * records.
 */
function recordsOf(
  batch: Uint8Array,
  logStartOffset: Offset,
  decode: Decode,
): readonly Pick<BatchRecord, "offset" | "timestampMs">[] {
  const decoded = decode(batch);
  if (decoded.ok) return decoded.batch.records;
  const header = readBatchHeader(batch);
  if (header === null || header.lastOffset < logStartOffset) return [];
  const offset = Math.max(header.baseOffset, logStartOffset) as Offset;
  return [{ offset, timestampMs: header.maxTimestampMs }];
}
