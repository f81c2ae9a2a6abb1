import { encodeCompactedBatch, withDeleteHorizon } from "../../wire/compactedBatch.ts";
import type { BatchDecoded, BatchHeader, BatchRecord } from "../../wire/index.ts";
import { CONTROL, isTransactional, TRANSACTIONAL } from "../../wire/recordBatch.ts";

/** The callbacks and limits that decide which records are kept. */
export interface CompactionRules {
  /** May omit records, which are then removed. */
  readonly decode: (batch: Uint8Array) => BatchDecoded;
  readonly isKept: (record: BatchRecord, header: BatchHeader) => boolean;
  /** The delete horizon to store in a batch that keeps these records; null leaves it unchanged. */
  readonly newHorizonMs: (header: BatchHeader, kept: readonly BatchRecord[]) => number | null;
  /** Empty batches before this offset may be merged, because their boundaries are no longer needed. */
  readonly joinsBefore: number;
  /** The same applies from this offset onward. */
  readonly joinsFrom?: number;
  /** Whether the batch is still used to detect its producer's retries, so that its header must be kept. */
  readonly isProducerState: (header: BatchHeader) => boolean;
}

/** The latest output batch, which may still absorb the offsets of empty batches that follow it. */
interface Open {
  readonly header: BatchHeader;
  readonly records: readonly BatchRecord[];
  /** The original bytes, or null if the batch has changed. */
  readonly bytes: Uint8Array | null;
  readonly isProducerState: boolean;
}

/** The maximum number of offsets that one batch may span, so that clients can represent the offset deltas. */
const SPAN_MAX = 2 ** 30;
export const NO_PRODUCER = { producerId: -1, producerEpoch: -1, baseSequence: -1 };

/**
 * Builds the batches of a compacted segment. A batch that loses all of its records is merged into the
 * previous one. Every offset stays in a batch of its original leader epoch, so the log has no gaps.
 */
export class CompactedSegment {
  readonly #rules: CompactionRules;
  readonly #batches: Uint8Array[] = [];
  #open: Open | null = null;
  recordsBefore = 0;
  recordsAfter = 0;
  bytesBefore = 0;
  bytesAfter = 0;
  /** The offsets of the records that were removed, each range from its first offset up to its end. */
  readonly removed: [from: number, to: number][] = [];
  /** True if a batch could not be decoded, in which case all of its records were kept. */
  hasUnreadable = false;
  /** True if at least one batch was rewritten. */
  isChanged = false;

  constructor(rules: CompactionRules) {
    this.#rules = rules;
  }

  /** Adds the log's next batch. */
  add(bytes: Uint8Array): void {
    this.bytesBefore += bytes.length;
    const decoded = this.#rules.decode(bytes);
    if (!decoded.ok) {
      this.hasUnreadable = true;
      this.#close();
      this.#push(bytes);
      return;
    }
    const { header, records } = decoded.batch;
    const kept = records.filter((record) => this.#rules.isKept(record, header));
    this.recordsBefore += header.recordCount;
    this.recordsAfter += kept.length;
    if (kept.length < header.recordCount) this.#noteRemoved(header, kept);
    const isProducerState = this.#rules.isProducerState(header);
    if (kept.length === 0 && !isProducerState && this.#join(header)) return;
    this.#close();
    const horizonMs = this.#rules.newHorizonMs(header, kept);
    const isSame = kept.length === header.recordCount && horizonMs === null;
    // An empty batch must not start or end a transaction, because its marker may be removed.
    const attributes = header.attributes & (kept.length === 0 ? ~(TRANSACTIONAL | CONTROL) : -1);
    this.#open = {
      header: horizonMs === null ? { ...header, attributes } : withDeleteHorizon(header, horizonMs),
      records: kept,
      bytes: isSame ? bytes : null,
      isProducerState,
    };
  }

  /** Returns the compacted batches. Call this after adding the last batch. */
  finish(): readonly Uint8Array[] {
    this.#close();
    return this.#batches;
  }

  #noteRemoved({ baseOffset, lastOffset }: BatchHeader, kept: readonly BatchRecord[]): void {
    let from: number = baseOffset;
    for (const to of [...kept.map(({ offset }) => offset), lastOffset + 1]) {
      const last = this.removed.at(-1);
      if (last?.[1] === from) last[1] = to;
      else if (from < to) this.removed.push([from, to]);
      from = to + 1;
    }
  }

  /** Extends the previous batch to cover an empty batch's offsets. Returns false if that is not allowed. */
  #join({ leaderEpoch, lastOffset }: BatchHeader): boolean {
    const open = this.#open;
    if (open === null || open.isProducerState || open.header.leaderEpoch !== leaderEpoch)
      return false;
    const { joinsBefore, joinsFrom = Infinity } = this.#rules;
    if (lastOffset >= joinsBefore && open.header.baseOffset < joinsFrom) return false;
    // A transaction's records and its marker need their producer id.
    if (isTransactional(open.header)) return false;
    if (lastOffset - open.header.baseOffset >= SPAN_MAX) return false;
    const header = { ...open.header, ...NO_PRODUCER, lastOffset };
    this.#open = { ...open, header, bytes: null };
    return true;
  }

  #push(bytes: Uint8Array): void {
    this.bytesAfter += bytes.length;
    this.#batches.push(bytes);
  }

  #close(): void {
    if (this.#open === null) return;
    const { header, records, bytes } = this.#open;
    this.isChanged ||= bytes === null;
    this.#push(bytes ?? encodeCompactedBatch(header, records));
    this.#open = null;
  }
}
