import { assert, required } from "../../base/assert.ts";
import type { Offset } from "../../base/ids.ts";

/** A segment file of a partition. */
export interface PartitionFile {
  readonly file: string;
  readonly baseOffset: Offset;
  /** The end offset of the batches flushed to this file. */
  readonly endOffset: Offset;
  readonly headerBytes: number;
  /** An upper bound, because a write to a full disk may have been partial. */
  readonly sizeBytes: number;
  /** True if flushed batches were truncated, which invalidates the file's index. */
  readonly isCut?: boolean;
}

/** A truncation or removal of the last file that must happen before the next write. */
export type FileCut =
  | { readonly kind: "truncate"; readonly file: string; readonly sizeBytes: number }
  | { readonly kind: "remove"; readonly file: string };

/**
 * The file that records how far the log is compacted, for the next startup
 * (`segments/compactionCheckpoint.ts`).
 */
export interface Checkpoint {
  readonly file: string;
  readonly offset: Offset;
}

/** The part of `ReplicaLog` that `FlushedPart` needs. */
interface FlushedLog {
  readonly firstOffset: Offset;
  bytesBetween(from: Offset, end: Offset): number;
  /** The WAL sequence number of the batch at this offset; 0 if there is none. */
  sequenceAt(offset: Offset): number;
}

/**
 * The prefix of a log that is stored in segment files. After a log truncation or a failed write, the files
 * may contain extra data, which is removed before anything else is written to them.
 *
 * @internal
 */
export class FlushedPart {
  /** Indexes that still have to be written, for files that were scanned or replaced. */
  readonly newIndexes = new Map<PartitionFile, Uint8Array>();
  /** The offset up to which the log is compacted. */
  compactedTo: Offset = 0 as Offset;
  /** Null if there is no checkpoint file. */
  checkpoint: Checkpoint | null = null;
  /** True if the first file follows the files of another log (`ReplicaLog.incoming`). */
  continuesLog = false;
  /** Segments roll at this size (segment.bytes), or at the broker's segment size if that is smaller. */
  segmentBytesMax = Number.POSITIVE_INFINITY;
  /** The snapshot of the log's Raft group needs the segment that ends at this offset, and all later ones. */
  snapshotSegmentsEnd: Offset = 0 as Offset;
  /** Batches before this offset are flushed without waiting for more, to enforce segment.ms. */
  flushesTo: Offset = 0 as Offset;
  readonly #log: FlushedLog;
  #files: readonly PartitionFile[] = [];
  /** The end offset once the write in flight completes. */
  #flushingEnd: Offset = 0 as Offset;
  /** The WAL sequence numbers of the first and last truncations that the files do not reflect yet. */
  #firstCut = Number.POSITIVE_INFINITY;
  #lastCut = 0;
  /**
   * The WAL sequence number of the batch for which an empty file was created. Cleared once that batch is
   * written to a file.
   */
  #emptyFor = Number.POSITIVE_INFINITY;
  /**
   * The sequence number of the WAL record that set the log's first offset. Cleared once a file records that
   * offset.
   */
  #startSequence = Number.POSITIVE_INFINITY;
  /** True if the log was deleted and all of its files must be removed. */
  #isDiscarded = false;
  #isSegmentOver = false;
  #isInWal = false;

  constructor(log: FlushedLog) {
    this.#log = log;
  }

  /** Everything before this offset is durable in segment files or was deleted. */
  get endOffset(): Offset {
    const { firstOffset } = this.#log;
    const endOffset = this.#files.at(-1)?.endOffset ?? firstOffset;
    return endOffset < firstOffset ? firstOffset : endOffset;
  }

  /** Oldest first. Only the last one is written to. */
  get files(): readonly PartitionFile[] {
    return this.#files;
  }

  /** The file that is being written or truncated. */
  get lastFile(): PartitionFile {
    return required(this.#files.at(-1), "a file must be created before it is changed");
  }

  /**
   * The oldest WAL record still needed: either the first unflushed batch or a truncation that the files do
   * not reflect yet. Without the truncation record, recovery would bring truncated batches back.
   */
  get neededSequence(): number {
    const first = this.#log.sequenceAt(this.endOffset) || Number.POSITIVE_INFINITY;
    return Math.min(first, this.#firstCut, this.#emptyFor, this.#startSequence);
  }

  /** True if the files contain extra data, or if its removal is not durable yet. */
  get isCutOpen(): boolean {
    return this.#firstCut < Number.POSITIVE_INFINITY || this.nextCut() !== null;
  }

  /**
   * The WAL must be durable up to this record before files are truncated. Otherwise a crash could lose the
   * truncation record but keep its effect.
   */
  get cutSequence(): number {
    return this.#lastCut;
  }

  /** True if the last segment is closed, so that the next flush starts a new one. */
  get isSegmentOver(): boolean {
    return this.#isSegmentOver;
  }

  /** True if the current WAL segment records the log's topic ID. */
  get isInWal(): boolean {
    return this.#isInWal;
  }

  closeSegment(): void {
    assert(this.#files.length > 0, "a log must have a segment to close");
    this.#isSegmentOver = true;
  }

  /** Called when the log's topic ID is appended to the WAL. */
  noteOpenedInWal(): void {
    this.#isInWal = true;
  }

  /** Sets the recovered files. Their batches are valid up to `endOffset`. */
  recover(files: readonly PartitionFile[], endOffset: Offset): void {
    this.#files = files;
    this.#isSegmentOver = false;
    this.cut(endOffset);
    // The log's start offset is recorded only in the WAL.
    if (files.length === 0 && endOffset > 0) this.noteBegin(0);
    // Keep all WAL records until the extra data is removed.
    if (this.nextCut() !== null) this.#firstCut = 0;
  }

  /** Forgets all files, and returns their names for removal. */
  takeFiles(): readonly string[] {
    const files = this.checkpoint === null ? this.#files : [...this.#files, this.checkpoint];
    this.#files = [];
    this.checkpoint = null;
    return files.map(({ file }) => file);
  }

  /** Drops the first `count` files and records the new name of the next one. */
  beginWith(count: number, file: string): void {
    const [first, ...rest] = this.#files.slice(count);
    assert(first !== undefined, "a log must keep a segment");
    this.#files = [{ ...first, file }, ...rest];
  }

  /** Replaces all files with one that ends at the log end offset, after all records were deleted. */
  keepOnly(file: PartitionFile): void {
    this.#files = [file];
    this.#emptyFor = this.#startSequence = Number.POSITIVE_INFINITY;
  }

  /** Replaces the files within the offset range of `by`. */
  replace(by: PartitionFile): void {
    this.#files = [
      ...this.#files.filter(({ baseOffset }) => baseOffset < by.baseOffset),
      by,
      ...this.#files.filter(({ baseOffset }) => baseOffset >= by.endOffset),
    ];
  }

  /** Called when the log is truncated to this end offset. */
  cut(endOffset: Offset): void {
    if (endOffset < this.#flushingEnd) this.#flushingEnd = endOffset;
    if (endOffset < this.compactedTo) this.compactedTo = endOffset;
    if (endOffset >= this.endOffset) return;
    this.#files = this.#files.map((file) =>
      file.endOffset > endOffset ? { ...file, endOffset, isCut: true } : file,
    );
  }

  /** Records the WAL sequence number of a truncation. The files are truncated once that record is durable. */
  noteCut(sequence: number): void {
    if (this.nextCut() === null) return;
    this.#firstCut = Math.min(this.#firstCut, sequence);
    this.#lastCut = sequence;
  }

  /** Records the WAL sequence number that emptied the log, after which the log may start at any offset. */
  noteBegin(sequence: number): void {
    this.#startSequence = sequence;
  }

  /** Marks all files for removal, because this WAL record deletes the log. */
  discard(sequence: number): void {
    this.#isDiscarded = true;
    // The next records under this name may belong to another topic.
    this.#isInWal = false;
    this.#firstCut = Math.min(this.#firstCut, sequence);
    this.#lastCut = sequence;
  }

  /** The next step in removing extra data, starting from the last file; null if there is none. */
  nextCut(): FileCut | null {
    const last = this.#files.at(-1);
    if (last === undefined) return null;
    const { file, baseOffset, endOffset, headerBytes, sizeBytes } = last;
    const isNext = baseOffset === (this.#files.at(-2)?.endOffset ?? this.#log.firstOffset);
    const isNeeded = baseOffset < endOffset || (isNext && sizeBytes === 0);
    if (this.#isDiscarded || !isNeeded) return { kind: "remove", file };
    if (sizeBytes === 0) return null;
    const usedBytes = headerBytes + this.#log.bytesBetween(baseOffset, endOffset);
    return sizeBytes === usedBytes ? null : { kind: "truncate", file, sizeBytes: usedBytes };
  }

  /** Called when a step returned by `nextCut` has completed. */
  carriedOut(cut: FileCut): void {
    const last = this.#files.at(-1);
    assert(last?.file === cut.file, "the last file must be truncated first");
    const kept = cut.kind === "truncate" ? [{ ...last, sizeBytes: cut.sizeBytes }] : [];
    if (cut.kind === "remove") this.#emptyFor = Number.POSITIVE_INFINITY;
    this.#files = [...this.#files.slice(0, -1), ...kept];
  }

  /** Called once the files durably match the log. */
  cutDone(): void {
    this.#firstCut = Number.POSITIVE_INFINITY;
  }

  /**
   * Called before an empty file is created for the next batch. The WAL keeps that batch until the file holds
   * it.
   */
  willBegin(): void {
    this.#emptyFor = this.neededSequence;
  }

  /** Called after the file was created, or with null if the disk was full. */
  begun(file: Omit<PartitionFile, "endOffset" | "sizeBytes"> | null): void {
    if (file === null) {
      this.#emptyFor = Number.POSITIVE_INFINITY;
      return;
    }
    // In the meantime, the log may have been truncated or restarted at a later offset.
    const endOffset = Math.min(this.endOffset, file.baseOffset) as Offset;
    this.#files = [...this.#files, { ...file, endOffset, sizeBytes: 0 }];
    this.#isSegmentOver = false;
  }

  /** Called when a write of `sizeBytes` to the last file starts. Its last batch ends before `endOffset`. */
  start(endOffset: Offset, sizeBytes: number): void {
    this.#change((last) => ({ ...last, sizeBytes: last.sizeBytes + sizeBytes }));
    this.#flushingEnd = endOffset;
  }

  /** Called when the write completes. `isWritten` is false if the disk was full. */
  finish(isWritten: boolean): void {
    if (isWritten) {
      const endOffset = this.#flushingEnd;
      this.#change((last) => ({ ...last, endOffset }));
      this.#emptyFor = Number.POSITIVE_INFINITY;
      // If the log was restarted during the write, the file does not record its new start.
      if (endOffset > this.lastFile.baseOffset) this.#startSequence = Number.POSITIVE_INFINITY;
    }
    // A log truncation during the write may have left extra data in the files.
    if (this.nextCut() === null) this.cutDone();
    if (isWritten && this.neededSequence === Number.POSITIVE_INFINITY) this.#isInWal = false;
  }

  #change(change: (last: PartitionFile) => PartitionFile): void {
    this.#files = [...this.#files.slice(0, -1), change(this.lastFile)];
  }

  /** The file that holds the flushed batch at this offset. */
  fileAt(offset: Offset): PartitionFile {
    const file = this.#files.findLast(({ baseOffset }) => baseOffset <= offset);
    return required(file, "a batch that is not in memory must be in a segment");
  }
}
