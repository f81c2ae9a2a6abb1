import type { Offset } from "../../base/ids.ts";
import type { SequencedBatch } from "./sequencedBatch.ts";

/** A producer's records between two offsets are aborted. The last offset is that of the marker. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
}

/** A transaction that has records in a log, but no marker yet. */
export interface OpenTransaction {
  readonly firstOffset: Offset;
  readonly firstBatch: SequencedBatch;
  /** The epoch and last offset of its latest batch. */
  producerEpoch: number;
  lastOffset: Offset;
}

interface IndexedAbort extends AbortedTransaction {
  /** No transaction that ends later starts before this offset, so a search can stop here. */
  readonly stableOffset: number;
}

/**
 * The transactions in one log, derived from its batches. An aborted transaction is indexed only as long as it
 * spans several of the log's entries, because a read finds the others in the entry that it scans anyway.
 */
export class TransactionIndex {
  /** Ordered by first offset. */
  #open = new Map<number, OpenTransaction>();
  /** The open transactions and those in `#unreplicated`, ordered by first offset. */
  #unstable = new Set<OpenTransaction>();
  /** Transactions whose marker is not below the high watermark yet, by its offset. */
  readonly #unreplicated = new Map<Offset, OpenTransaction>();
  /** Ordered by last offset. */
  readonly #aborted: IndexedAbort[] = [];

  /** By producer id. */
  get open(): ReadonlyMap<number, Readonly<OpenTransaction>> {
    return this.#open;
  }

  /** The first offset of the oldest transaction whose outcome may still change; Infinity if there is none. */
  get firstUnstableOffset(): number {
    return firstOffsetOf(this.#unstable);
  }

  isOpen(producerId: number, producerEpoch: number): boolean {
    return this.#open.get(producerId)?.producerEpoch === producerEpoch;
  }

  /** The batch is retained, so it must not refer to its records (`sequencedPart`). */
  appended(batch: SequencedBatch): void {
    const { transaction, producerId, producerEpoch, baseOffset, lastOffset } = batch;
    if (transaction === undefined) return;
    const open = this.#open.get(producerId);
    if (transaction === "data") {
      const begun = open ?? {
        firstOffset: baseOffset,
        firstBatch: batch,
        producerEpoch,
        lastOffset,
      };
      begun.producerEpoch = producerEpoch;
      begun.lastOffset = lastOffset;
      this.#open.set(producerId, begun);
      this.#unstable.add(begun);
    } else if (open !== undefined) {
      this.#open.delete(producerId);
      this.#unreplicated.set(baseOffset, open);
      if (transaction.isCommit) return;
      const stableOffset = Math.min(firstOffsetOf(this.#open), lastOffset + 1);
      this.#aborted.push({ producerId, firstOffset: open.firstOffset, lastOffset, stableOffset });
    }
  }

  /** A marker at or above the high watermark may still be truncated, so it has no effect until then. */
  replicatedTo(highWatermark: Offset): void {
    if (this.#unreplicated.size === 0) return;
    for (const [markerOffset, transaction] of this.#unreplicated) {
      if (markerOffset >= highWatermark) return;
      this.#unreplicated.delete(markerOffset);
      this.#unstable.delete(transaction);
    }
  }

  /** The indexed transactions that overlap these offsets, in the order of their markers. */
  abortedBetween(from: Offset, end: number): readonly AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    let at = this.#abortedAt(from);
    for (let aborted = this.#aborted[at]; aborted !== undefined; aborted = this.#aborted[++at]) {
      if (aborted.firstOffset < end) found.push(aborted);
      if (aborted.stableOffset >= end) break;
    }
    return found;
  }

  /**
   * Called when the log's entries between two offsets are replaced. If a marker is no longer listed, its
   * transaction was deleted or compacted, or lies within one entry.
   */
  keepOnly(from: Offset, end: Offset, entries: readonly SequencedBatch[]): void {
    const aborted = this.#aborted;
    const [first, past] = [this.#abortedAt(from), this.#abortedAt(end)];
    if (first === past) return;
    const entryStarts = new Map<Offset, Offset>();
    for (const entry of entries) {
      for (const { transaction, lastOffset } of entry.producerBatches ?? [entry]) {
        if (transaction !== undefined) entryStarts.set(lastOffset, entry.baseOffset);
      }
    }
    for (const one of aborted.splice(first)) {
      const spansEntries = one.firstOffset < (entryStarts.get(one.lastOffset) ?? -1);
      if (spansEntries || one.lastOffset >= end) aborted.push(one);
    }
  }

  /** Forgets the open transactions that have no record at or after this offset. */
  forgetBefore(end: number): void {
    for (const [producerId, open] of this.#open) {
      if (open.firstOffset >= end) return;
      if (open.lastOffset >= end) continue;
      this.#open.delete(producerId);
      this.#unstable.delete(open);
    }
  }

  /** Replaces the open transactions with those that these batches leave open. All markers are replicated. */
  restoreOpen(batches: readonly SequencedBatch[]): void {
    this.#reopen(indexOf(batches.toSorted((a, b) => a.baseOffset - b.baseOffset)).#open.values());
  }

  /** The open transactions, for `rewind`. */
  copyOpen(): readonly OpenTransaction[] {
    return Array.from(this.#open.values(), (one) => ({ ...one }));
  }

  /** Returns to an offset at which these transactions were open. All earlier markers are replicated. */
  rewind(to: Offset, open: readonly OpenTransaction[]): void {
    this.#reopen(open);
    this.#aborted.length = this.#abortedAt(to);
  }

  /** Takes everything from this offset onward from the index of a log that starts there. */
  continueWith(next: TransactionIndex, from: Offset): void {
    this.rewind(from, next.copyOpen());
    for (const aborted of next.#aborted) this.#aborted.push(aborted);
  }

  #reopen(open: Iterable<OpenTransaction>): void {
    this.#open = new Map(Array.from(open, (one) => [one.firstBatch.producerId, { ...one }]));
    this.#unstable = new Set(this.#open.values());
    this.#unreplicated.clear();
  }

  /** The array index of the first aborted transaction that ends at or after this offset. */
  #abortedAt(offset: Offset): number {
    let [low, high] = [0, this.#aborted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#aborted[middle]?.lastOffset ?? Infinity) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The index of a log that consists of these batches. */
export function indexOf(batches: readonly SequencedBatch[]): TransactionIndex {
  const index = new TransactionIndex();
  for (const batch of batches) index.appended(batch);
  return index;
}

function firstOffsetOf(
  transactions: ReadonlySet<OpenTransaction> | ReadonlyMap<number, OpenTransaction>,
): number {
  return transactions.size === 0
    ? Infinity
    : (transactions.values().next().value?.firstOffset ?? Infinity);
}
