import { leaderEpoch, offset } from "../../../base/ids.ts";
import { ReplicaLog } from "../../../broker/replicas/replicaLog.ts";
import type { StoredBatch } from "../../../broker/replicas/replicaLog.ts";
import { advanceCheckpoint, joinFlushed } from "../../../broker/segments/joinedBatches.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { isCompacted, spanOf } from "../partition/committedBatches.ts";
import { EPOCH_MAX } from "../transactions/transactionSpec.ts";
import { SEQUENCE_END } from "./producerSpec.ts";

/** The part of a transaction that is in one log. */
export interface Span {
  readonly producerId: number;
  readonly data: StoredBatch[];
  /** Absent while the transaction is open. */
  marker?: StoredBatch;
}

/** Few producers, so that their transactions overlap. */
const PRODUCER_IDS = [0, 1, 2] as const;
/** Every size is a multiple of this, so that limits are often met exactly. */
export const UNIT_BYTES = 8;

/**
 * A copy of a log that no broker uses, and a plain list of the same batches. Each method does to the copy what a broker
 * may do to a log at this point, or nothing.
 */
export class ScratchLog {
  readonly log: ReplicaLog;
  /** All batches that were not truncated, including the deleted ones. */
  batches: StoredBatch[] = [];
  /** The offsets that the log must report. */
  committedEnd = 0;
  deletedEnd = 0;
  flushedEnd = 0;
  /** The log may have forgotten the producers of the batches before this offset. */
  rememberedFrom = 0;
  readonly #chance: Chance;
  /** The end of the batches that are being flushed. */
  #flushingEnd: number | null = null;
  #leaderEpoch = 0;
  #fileCount = 0;

  constructor({ topic, partition, batches, producers }: ReplicaLog, chance: Chance) {
    this.log = new ReplicaLog(topic, partition);
    this.log.producers.mayContinue = producers.mayContinue;
    this.#chance = chance;
    for (const batch of batches) this.#append({ ...batch, bytes: new Uint8Array(batch.sizeBytes) });
  }

  /** Oldest first. A marker that compaction has emptied still ends its transaction. */
  get spans(): readonly Span[] {
    const spans: Span[] = [];
    for (const batch of this.batches) {
      const { producerId, baseSequence, transaction } = batch;
      const open = spans.findLast((one) => one.producerId === producerId && !one.marker);
      if (transaction !== "data") {
        if (open !== undefined && baseSequence < 0) open.marker = batch;
      } else if (open === undefined) spans.push({ producerId, data: [batch] });
      else open.data.push(batch);
    }
    return spans;
  }

  /** Whether the files must have exactly the flushed batches. */
  get areFilesIdle(): boolean {
    return this.#flushingEnd === null && !this.log.flushed.isCutOpen;
  }

  between(from: number, end: number): readonly StoredBatch[] {
    return this.batches.filter(({ baseOffset }) => from <= baseOffset && baseOffset < end);
  }

  /** Appends a producer's next batch or marker, or a batch without a producer. */
  write(): void {
    const chance = this.#chance;
    const producerId = pick(chance, PRODUCER_IDS);
    const own = this.batches.filter((batch) => batch.producerId === producerId);
    const last = own.at(-1);
    if (chance.below(8) === 0) this.#leaderEpoch++;
    if (chance.below(5) === 0 || (last !== undefined && isCompacted(last)))
      return this.#append(this.#next({}));

    const epoch = last?.producerEpoch ?? pick(chance, [0, 0, EPOCH_MAX]);
    const nextEpoch = Math.min(epoch + pick(chance, [0, 0, 1]), EPOCH_MAX + 1);
    const isOpen = this.spans.some((span) => span.producerId === producerId && !span.marker);
    if (chance.below(isOpen ? 2 : 12) === 0) {
      const transaction = { isCommit: chance.below(3) === 0, coordinatorEpoch: this.#leaderEpoch };
      return this.#append(this.#next({ producerId, producerEpoch: nextEpoch, transaction }, 1));
    }
    const producerEpoch = isOpen ? epoch : nextEpoch;
    const before = own.findLast(
      (one) => one.producerEpoch === producerEpoch && one.baseSequence >= 0,
    );
    const baseSequence = before ? (before.baseSequence + spanOf(before)) % SEQUENCE_END : 0;
    const batch = this.#next({ producerId, producerEpoch, baseSequence });
    this.#append(isOpen || chance.below(4) > 0 ? { ...batch, transaction: "data" } : batch);
  }

  commit(): void {
    const { logEndOffset } = this.log;
    const to = this.#chance.below(2) === 0 ? logEndOffset : this.#anyBoundary(this.committedEnd);
    this.log.raiseHighWatermark(offset(to));
    this.committedEnd = to;
  }

  /** Completes the write in progress, or starts the next one. */
  flush(): void {
    const { log } = this;
    const { flushed } = log;
    if (this.#flushingEnd !== null) {
      const isDiskFull = this.#chance.below(8) === 0;
      flushed.finish(!isDiskFull);
      if (!isDiskFull) this.flushedEnd = this.#flushingEnd;
      this.#flushingEnd = null;
      return;
    }
    for (let cut = flushed.nextCut(); cut !== null; cut = flushed.nextCut())
      flushed.carriedOut(cut);
    flushed.cutDone();
    if (log.flushableBytes === 0) return;
    const batches = log.nextFlush(this.#chance.between(2, 24) * UNIT_BYTES);
    if (flushed.files.length === 0 || this.#chance.below(3) === 0) {
      const { baseOffset } = batches[0]!;
      flushed.willBegin();
      flushed.begun({ file: `${++this.#fileCount}.log`, baseOffset, headerBytes: UNIT_BYTES });
    }
    const { sizeBytes, headerBytes } = flushed.lastFile;
    this.#flushingEnd = batches.at(-1)!.lastOffset + 1;
    flushed.start(offset(this.#flushingEnd), bytesOf(batches) + (sizeBytes > 0 ? 0 : headerBytes));
  }

  evict(): void {
    this.log.dropFromMemory(this.#chance.below(8) * UNIT_BYTES);
    if (this.#chance.below(2) === 0) return;
    joinFlushed(this.log);
    advanceCheckpoint(this.log, this.#chance.between(1, 3) * UNIT_BYTES);
  }

  /** Sometimes removes committed records, as after an unclean election. */
  truncate(): void {
    const { log } = this;
    const isUnclean = this.#chance.below(2) === 0;
    const wanted = this.#anyBoundary(isUnclean ? this.deletedEnd : this.committedEnd);
    const checkpoint = log.producerCheckpoint?.offset ?? 0;
    const end = log.truncate(log.truncationOffset(offset(wanted)), isUnclean);
    if (end < this.deletedEnd) log.startAt(offset((this.deletedEnd = end)));
    // Only the last few batches of a producer outlive a checkpoint or their own deletion.
    const mayForget = end < checkpoint ? end : log.firstOffset;
    this.rememberedFrom = Math.min(end, Math.max(this.rememberedFrom, mayForget));
    this.batches = this.batches.filter(({ lastOffset }) => lastOffset < end);
    this.committedEnd = Math.min(this.committedEnd, end);
    this.flushedEnd = Math.min(this.flushedEnd, end);
    if (this.#flushingEnd !== null) this.#flushingEnd = Math.min(this.#flushingEnd, end);
  }

  /** Advances the log start offset, and removes the segments before it. */
  deleteRecords(): void {
    const { log } = this;
    this.deletedEnd = Math.min(this.committedEnd, this.deletedEnd + this.#chance.below(8));
    log.startAt(offset(this.deletedEnd));
    const { files } = log.flushed;
    const count = files.findLastIndex(({ baseOffset }) => baseOffset <= this.deletedEnd);
    if (count < 1 || !this.areFilesIdle) return;
    const { file, baseOffset } = files[count]!;
    log.flushed.beginWith(count, file);
    log.replace(log.firstOffset, baseOffset, []);
  }

  /** Empties the aborted transactions of a segment that has all of their batches, and merges other batches. */
  compact(): void {
    const { log } = this;
    const files = log.flushed.files.filter(({ endOffset }) => endOffset <= log.lastStableOffset);
    if (files.length === 0 || !this.areFilesIdle) return;
    const file = pick(this.#chance, files);
    const isInside = ({ baseOffset }: StoredBatch): boolean =>
      file.baseOffset <= baseOffset && baseOffset < file.endOffset;
    const aborted = this.spans.flatMap(({ data, marker }) =>
      marker && isAbort(marker) && data.some(isInside) ? [...data, marker] : [],
    );
    if (!aborted.every(isInside)) return;
    const compacted: StoredBatch[] = [];
    for (const batch of this.batches) {
      const last = compacted.at(-1);
      const isMerged =
        last !== undefined &&
        [last, batch].every((one) => isInside(one) && one.producerId < 0) &&
        last.leaderEpoch === batch.leaderEpoch;
      if (isMerged)
        compacted.splice(-1, 1, withoutRecords({ ...last, lastOffset: batch.lastOffset }));
      else compacted.push(aborted.includes(batch) ? withoutRecords(batch) : batch);
    }
    this.batches = compacted;
    const kept = compacted.filter(isInside);
    log.flushed.replace({ ...file, sizeBytes: file.headerBytes + bytesOf(kept) });
    log.replace(file.baseOffset, file.endOffset, kept);
  }

  /** A leader that has deleted a transaction's records may send an emptied batch in place of its marker. */
  loseMarker(): void {
    const { producerId, data } = this.spans.find(({ marker }) => !marker) ?? {};
    if (producerId === undefined) return;
    const { producerEpoch, lastOffset } = data!.at(-1)!;
    const marker = withoutRecords(this.#next({ producerId, producerEpoch }, 1));
    const isDeletedFirst = this.#chance.below(2) === 0;
    this.deletedEnd = Math.max(this.deletedEnd, lastOffset + 1);
    if (isDeletedFirst) this.log.startAt(offset(this.deletedEnd));
    this.#append(marker);
    if (!isDeletedFirst) this.log.startAt(offset(this.deletedEnd));
    this.committedEnd = this.log.logEndOffset;
    this.log.raiseHighWatermark(this.log.logEndOffset);
  }

  /** The start of an entry at or after this offset, or the end of the log. */
  #anyBoundary(from: number): number {
    const { batches, logEndOffset } = this.log;
    const starts = batches.map(({ baseOffset }) => baseOffset).filter((start) => start >= from);
    return pick(this.#chance, [...starts, logEndOffset]);
  }

  #next(fields: Partial<StoredBatch>, recordCount = this.#chance.between(1, 3)): StoredBatch {
    const { logEndOffset } = this.log;
    const sizeBytes = this.#chance.between(2, 4) * UNIT_BYTES;
    return {
      baseOffset: logEndOffset,
      lastOffset: offset(logEndOffset + recordCount - 1),
      leaderEpoch: leaderEpoch(this.#leaderEpoch),
      recordCount,
      producerId: -1,
      producerEpoch: -1,
      baseSequence: -1,
      maxTimestampMs: 0,
      sizeBytes,
      bytes: new Uint8Array(sizeBytes),
      sequence: 0,
      ...fields,
    };
  }

  #append(batch: StoredBatch): void {
    this.#leaderEpoch = batch.leaderEpoch;
    this.batches.push(batch);
    this.log.append({ ...batch, sequence: 0 });
  }
}

export const bytesOf = (batches: readonly StoredBatch[]): number =>
  batches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

export const isAbort = ({ transaction }: StoredBatch): boolean =>
  typeof transaction === "object" && !transaction.isCommit;

function withoutRecords({ transaction: _transaction, ...batch }: StoredBatch): StoredBatch {
  return { ...batch, recordCount: 0, sizeBytes: UNIT_BYTES, bytes: new Uint8Array(UNIT_BYTES) };
}
