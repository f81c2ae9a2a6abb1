import { leaderEpoch, offset } from "../../base/ids.ts";
import type { PartitionFile } from "../../broker/replicas/flushedPart.ts";
import { FIRST_OFFSET, ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import type { StoredBatch } from "../../broker/replicas/storedBatch.ts";
import { joinFlushed } from "../../broker/segments/joinedBatches.ts";
import { pick } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import { isCompacted, spanOf } from "../partition/committedBatches.ts";
import { EPOCH_MAX, SEQUENCE_END } from "./producerSpec.ts";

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
/** A truncation limits these offsets. */
const ENDS = [
  "committedEnd",
  "deletedEnd",
  "durableEnd",
  "flushedEnd",
  "compactedEnd",
  "tombstonesEnd",
] as const;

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
  durableEnd = 0;
  flushedEnd = 0;
  compactedEnd = 0;
  tombstonesEnd = 0;
  /** The offsets that the producer checkpoint must be able to return to. */
  checkpoints: number[] = [];
  hasTruncated = false;
  /** The WAL records whose effect the files do not show yet: truncations, a restart, and an empty file's batch. */
  cutSequences: number[] = [];
  restartSequence = Infinity;
  emptyFileSequence = Infinity;
  /** The first wrong result of a step, such as "the wrong batches in memory". */
  wrong: string | null = null;
  /** The log may have forgotten the producers of the batches before this offset. */
  rememberedFrom = 0;
  readonly #chance: Chance;
  /** Completes the disk operation in progress. */
  #complete: ((isDiskFull: boolean) => void) | null = null;
  /** The end of the batches that are being flushed. */
  #flushingEnd = 0;
  /** The log start offset in the metadata. */
  #agreedStart = 0;
  #sequence = 0;
  #spans: readonly Span[] | null = null;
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
    if (this.#spans !== null) return this.#spans;
    const spans: Span[] = [];
    for (const batch of this.batches) {
      const { producerId, baseSequence, transaction } = batch;
      const open = spans.findLast((one) => one.producerId === producerId && !one.marker);
      if (transaction !== "data") {
        if (open !== undefined && baseSequence < 0) open.marker = batch;
      } else if (open === undefined) spans.push({ producerId, data: [batch] });
      else open.data.push(batch);
    }
    return (this.#spans = spans);
  }

  /** Whether the files must have exactly the flushed batches. */
  get areFilesIdle(): boolean {
    const isCutDone = this.cutSequences.length === 0;
    return this.#complete === null && isCutDone && !this.hasExtraData();
  }

  /** Whether the files have more than the batches before `end`. The file for the next batch may be empty. */
  hasExtraData(
    files: readonly PartitionFile[] = this.log.flushed.files,
    end: number = this.flushedEnd,
  ): boolean {
    return files.some(({ baseOffset, headerBytes, sizeBytes }, at) => {
      const past = Math.min(files[at + 1]?.baseOffset ?? end, end);
      const batchBytes = bytesOf(this.between(baseOffset, past));
      if (batchBytes === 0) return sizeBytes > 0 || baseOffset !== end;
      return sizeBytes > headerBytes + batchBytes;
    });
  }

  between(from: number, end: number): StoredBatch[] {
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
    const producerEpoch = isOpen && chance.below(2) === 0 ? epoch : nextEpoch;
    const before = own.findLast(
      (one) => one.producerEpoch === producerEpoch && one.baseSequence >= 0,
    );
    const baseSequence = before ? (before.baseSequence + spanOf(before)) % SEQUENCE_END : 0;
    const batch = this.#next({ producerId, producerEpoch, baseSequence });
    this.#append(isOpen || chance.below(4) > 0 ? { ...batch, transaction: "data" } : batch);
  }

  /** A follower may learn the high watermark before its own WAL is durable. */
  commit(): void {
    const { log } = this;
    const to = this.#chance.below(2) === 0 ? log.logEndOffset : this.#anyBoundary(this.flushedEnd);
    if (log.raiseHighWatermark(offset(to)) !== to > this.committedEnd)
      this.wrong ??= `the wrong result for a high watermark of ${to}`;
    this.committedEnd = Math.max(this.committedEnd, to);
    this.#sync(this.#sequence - pick(this.#chance, [0, 0, 1, 3]));
  }

  /** Completes the disk operation in progress, or starts the next one, a few times. */
  flush(): void {
    for (let left = this.#chance.between(1, 5); left > 0; left--) {
      const complete = this.#complete;
      this.#complete = complete === null ? this.#startOperation() : null;
      complete?.(this.#chance.below(8) === 0);
    }
  }

  evict(): void {
    const { log } = this;
    const bytesMax = this.#chance.below(12) * UNIT_BYTES;
    const isEvicted = ({ baseOffset, bytes }: StoredBatch): boolean =>
      bytes === null ||
      (!log.staysInMemory &&
        baseOffset < this.flushedEnd &&
        bytesOf(this.between(baseOffset, Infinity)) > bytesMax);
    const dueCount = log.batches.filter(isEvicted).length;
    log.dropFromMemory(bytesMax);
    if (log.droppedCount !== dueCount) this.wrong ??= `the wrong batches within ${bytesMax} bytes`;
    if (this.#chance.below(2) === 0) return;
    const plain = log.batches.findIndex(({ producerBatches }) => producerBatches === undefined);
    this.#forgetCheckpoints(log.batches[plain - 1]?.baseOffset ?? 0, this.flushedEnd);
    joinFlushed(log, this.#chance.between(1, 3) * UNIT_BYTES);
  }

  /** Moves the producer checkpoint to any flushed entry, as a compaction may. */
  checkpoint(): void {
    const { log } = this;
    const from = Math.max(log.producerCheckpoint?.offset ?? 0, log.firstOffset);
    const end = Math.min(this.#anyBoundary(from), this.flushedEnd);
    if (end <= from) return;
    log.requireCheckpoint(offset(end));
    this.checkpoints.push(end);
    const isListed = ({ baseOffset, producerBatches = [] }: StoredBatch): boolean =>
      from <= baseOffset && baseOffset < end && producerBatches.length > 0;
    if (log.producerCheckpoint?.offset !== end || log.batches.some(isListed))
      this.wrong ??= `the wrong producer checkpoint for offset ${end}`;
  }

  /** Sometimes removes committed records, as after an unclean election. */
  truncate(): void {
    const isUnclean = this.#chance.below(2) === 0;
    const wanted = this.#anyBoundary(isUnclean ? this.deletedEnd : this.committedEnd);
    this.#truncate(this.log.truncationOffset(offset(wanted)), isUnclean);
  }

  /** Empties the log, as a follower does whose leader has deleted the records that it needs next. */
  restart(): void {
    const { log } = this;
    const start = pick(this.#chance, [log.firstOffset, this.flushedEnd, log.logEndOffset + 1]);
    this.#truncate(FIRST_OFFSET, true);
    log.beginAt(offset(start));
    this.committedEnd = this.deletedEnd = this.durableEnd = this.flushedEnd = start;
    if (start > 0) log.flushed.noteBegin((this.restartSequence = this.#sequence));
  }

  /** Advances the log start offset, and removes the segments before it. */
  deleteRecords(): void {
    const { log } = this;
    this.deletedEnd = Math.min(this.committedEnd, this.deletedEnd + this.#chance.below(8));
    if (this.#chance.below(3) === 0) log.expireTo(offset(this.deletedEnd));
    else this.#startAt(this.deletedEnd);
    const { files } = log.flushed;
    const count = files.findLastIndex(
      ({ baseOffset, sizeBytes }) => sizeBytes > 0 && baseOffset <= this.deletedEnd,
    );
    if (count < 1 || !this.areFilesIdle) return;
    const { file, baseOffset } = files[count]!;
    log.flushed.beginWith(count, file);
    this.#replace(log.firstOffset, baseOffset, []);
  }

  /** Empties the aborted transactions of a segment that has all of their batches, and merges other batches. */
  compact(): void {
    const { log } = this;
    const files = log.flushed.files.filter(
      ({ endOffset, sizeBytes }) => sizeBytes > 0 && endOffset <= log.lastStableOffset,
    );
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
    this.#spans = null;
    const kept = compacted.filter(isInside).map((batch) => ({ ...batch, sequence: 0 }));
    this.compactedEnd = log.flushed.compactedTo = file.endOffset;
    log.flushed.replace({ ...file, sizeBytes: file.headerBytes + bytesOf(kept) });
    this.#replace(file.baseOffset, file.endOffset, kept);
  }

  /** A leader that has deleted a transaction's records may send an emptied batch in place of its marker. */
  loseMarker(): void {
    const { producerId, data } = this.spans.find(({ marker }) => !marker) ?? {};
    if (producerId === undefined) return;
    const { producerEpoch, lastOffset } = data!.at(-1)!;
    const marker = withoutRecords(this.#next({ producerId, producerEpoch }, 1));
    const isDeletedFirst = this.#chance.below(2) === 0;
    this.deletedEnd = Math.max(this.deletedEnd, lastOffset + 1);
    if (isDeletedFirst) this.#startAt(this.deletedEnd);
    this.#append(marker);
    if (!isDeletedFirst) this.#startAt(this.deletedEnd);
    this.committedEnd = this.log.logEndOffset;
    this.log.raiseHighWatermark(this.log.logEndOffset);
  }

  /** The checkpoint must pass the batches first, because they may end a transaction that is open there. */
  #replace(from: number, end: number, by: readonly StoredBatch[]): void {
    this.log.replace(offset(from), offset(end), by);
    this.#forgetCheckpoints(from, end);
    if ((this.log.producerCheckpoint?.offset ?? end) < end || this.hasExtraData())
      this.wrong ??= `the wrong checkpoint or segments after replacing offsets ${from} to ${end - 1}`;
  }

  #startAt(start: number): void {
    this.#agreedStart = start;
    this.log.startAt(offset(start));
  }

  #sync(sequence: number): void {
    const last = this.batches.findLast((batch) => batch.sequence <= sequence);
    const end = Math.max(this.durableEnd, (last?.lastOffset ?? -1) + 1);
    if (this.log.makeDurable(sequence) !== end > this.durableEnd)
      this.wrong ??= `the wrong result for the durable WAL record ${sequence}`;
    this.durableEnd = end;
  }

  /** Cuts a file, creates one or writes to one, in the order of a `SegmentFlusher`. Returns the completion. */
  #startOperation(): ((isDiskFull: boolean) => void) | null {
    const { log } = this;
    const { flushed } = log;
    const cut = flushed.nextCut();
    if (cut !== null) {
      flushed.carriedOut(cut);
      if (cut.kind === "remove") this.emptyFileSequence = Infinity;
      return null;
    }
    if (flushed.isCutOpen) flushed.cutDone();
    this.cutSequences = [];
    if (log.flushableBytes === 0) return null;
    const batches = log.nextFlush(this.#chance.between(2, 24) * UNIT_BYTES);
    const { baseOffset, sequence } = batches[0]!;
    const last = flushed.files.at(-1);
    if (last === undefined || (last.sizeBytes > 0 && this.#chance.below(3) === 0)) {
      const file = { file: `${++this.#fileCount}.log`, baseOffset, headerBytes: UNIT_BYTES };
      flushed.willBegin();
      this.emptyFileSequence = Math.min(sequence, this.restartSequence);
      return (isDiskFull) => {
        flushed.begun(isDiskFull ? null : file);
        if (isDiskFull) this.emptyFileSequence = Infinity;
      };
    }
    this.#flushingEnd = batches.at(-1)!.lastOffset + 1;
    const headerBytes = last.sizeBytes > 0 ? 0 : last.headerBytes;
    flushed.start(offset(this.#flushingEnd), headerBytes + bytesOf(batches));
    return (isDiskFull) => {
      flushed.finish(!isDiskFull);
      if (isDiskFull) return;
      this.flushedEnd = Math.max(this.flushedEnd, this.#flushingEnd);
      this.emptyFileSequence = Infinity;
      if (this.#flushingEnd > last.baseOffset) this.restartSequence = Infinity;
      if (!this.hasExtraData()) this.cutSequences = [];
    };
  }

  #truncate(to: number, isUnclean: boolean): void {
    const { log } = this;
    const checkpoint = log.producerCheckpoint?.offset ?? 0;
    const end = log.truncate(offset(to), isUnclean);
    log.flushed.noteCut(++this.#sequence);
    if (end < this.#agreedStart) this.#startAt(end);
    // Only the last few batches of a producer outlive a checkpoint or their own deletion.
    const mayForget = end < checkpoint ? end : log.firstOffset;
    this.rememberedFrom = Math.min(end, Math.max(this.rememberedFrom, mayForget));
    this.batches = this.between(0, end);
    this.#spans = null;
    for (const name of ENDS) this[name] = Math.min(this[name], end);
    this.#flushingEnd = Math.min(this.#flushingEnd, end);
    this.#forgetCheckpoints(end, Infinity);
    this.hasTruncated = true;
    if (this.hasExtraData()) this.cutSequences.push(this.#sequence);
  }

  #forgetCheckpoints(after: number, before: number): void {
    this.checkpoints = this.checkpoints.filter((at) => at <= after || at >= before);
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
    const stored = { ...batch, sequence: ++this.#sequence };
    this.batches.push(stored);
    this.#spans = null;
    this.log.append(stored);
    if (isCompacted(batch)) this.tombstonesEnd = batch.lastOffset + 1;
  }
}

export const bytesOf = (batches: readonly StoredBatch[]): number =>
  batches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

export const isAbort = ({ transaction }: StoredBatch): boolean =>
  typeof transaction === "object" && !transaction.isCommit;

function withoutRecords({ transaction: _transaction, ...batch }: StoredBatch): StoredBatch {
  return { ...batch, recordCount: 0, sizeBytes: UNIT_BYTES, bytes: new Uint8Array(UNIT_BYTES) };
}
