import { assert, required } from "../../base/assert.ts";
import { joinBytes } from "../../base/bytes.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import { encodeCompactedBatch } from "../../wire/compactedBatch.ts";
import { diskFailure } from "../outbox.ts";
import type { DiskStep, DiskUser } from "../outbox.ts";
import type { PartitionFile } from "../replicas/flushedPart.ts";
import { headerOf, storedBatch } from "../replicas/storedBatch.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { checkpointFileName, encodeCheckpoint } from "../segments/compactionCheckpoint.ts";
import {
  encodeSegmentHeader,
  partitionFileName,
  sealBatch,
  UNFINISHED,
} from "../segments/segmentFile.ts";
import { indexEntriesOf } from "../segments/joinedBatches.ts";
import {
  encodeIndexEntries,
  encodeIndexHeader,
  indexFileName,
} from "../segments/segmentIndexFile.ts";
import type { SegmentOwner } from "../segments/storedSegments.ts";
import { NO_PRODUCER } from "./compactedSegment.ts";

const NO_TIMESTAMPS = { firstTimestampMs: -1, maxTimestampMs: -1 };

type Step = () => DiskStep | null;

const syncDirectory: Step = () => ({ kind: "syncDirectory" });
const remove =
  (file: string): Step =>
  () => ({ kind: "remove", file });

/**
 * Replaces segments with their compacted form, and saves the compaction checkpoint afterward. The new file is
 * complete and durable before it is renamed over the first segment that it replaces. The other segments are
 * removed only once that rename is durable. A crash therefore leaves either the old segments, or the new one
 * plus some that it covers, which recovery removes. Removal goes through `SegmentFlusher.remove`, because a
 * log that is deleted and recreated may reuse the file names.
 */
export class SegmentReplacer implements DiskUser {
  readonly #owner: () => SegmentOwner;
  readonly #nextOperationId: () => number;
  readonly #removeReplaced: (files: readonly string[]) => void;
  #steps: Step[] = [];
  #isInFlight = false;
  /**
   * Abandons the replacement if the disk is full, keeping the old segments. Null once the rename has started.
   */
  #giveUp: (() => void) | null = null;

  constructor(
    owner: () => SegmentOwner,
    nextOperationId: () => number,
    removeReplaced: (files: readonly string[]) => void,
  ) {
    this.#removeReplaced = removeReplaced;
    this.#owner = owner;
    this.#nextOperationId = nextOperationId;
  }

  get isIdle(): boolean {
    return !this.#isInFlight && this.#steps.length === 0;
  }

  /**
   * `files` are adjacent segments of `log`, and `batches` cover all of their offsets. `done` receives whether
   * the replacement succeeded.
   */
  replace(
    log: ReplicaLog,
    files: readonly PartitionFile[],
    batches: readonly Uint8Array[],
    done: (isReplaced: boolean) => void,
  ): void {
    const [first, ...others] = files;
    const last = files.at(-1);
    assert(
      first !== undefined && last !== undefined,
      "there must be at least one segment to replace",
    );
    const { baseOffset, file } = first;
    const { endOffset } = last;
    const unfinished = `${file}${UNFINISHED}`;
    const { topic, topicId, partition } = log;
    const header = encodeSegmentHeader({ ...this.#owner(), topic, topicId, partition, baseOffset });
    const giveUp = this.#mayGiveUp(unfinished, done);
    const headerBytes = header.length;
    const sizeBytes = batches.reduce((sum, { length }) => sum + length, headerBytes);
    const replacement = { file, baseOffset, endOffset, headerBytes, sizeBytes };
    const stored = batches.map((bytes) => storedBatch(headerOf(bytes), bytes));
    const index = log.staysInMemory
      ? null
      : joinBytes([encodeIndexHeader(header), encodeIndexEntries(indexEntriesOf(stored))]);
    const { cutSequence } = log.flushed;
    this.#steps = [
      ...writeSegment(unfinished, header, batches),
      // The old indexes must be gone before the new segment is renamed (see `IndexedSegment`).
      ...(index === null
        ? []
        : [...files.map((one) => remove(indexFileName(one.file))), syncDirectory]),
      () => {
        // Even a truncation of later segments may have removed the records that superseded these.
        const wasCut = log.flushed.cutSequence !== cutSequence;
        // The log may also have been deleted or trimmed by retention in the meantime.
        if (wasCut || !files.every((one) => log.flushed.files.includes(one))) {
          giveUp();
          return null;
        }
        // Later reads are queued behind the rename, so they find the new batches.
        assert(stored[0]?.baseOffset === baseOffset, "a compacted segment must keep its offsets");
        log.flushed.replace(replacement);
        log.replace(baseOffset, endOffset, stored);
        this.#giveUp = null;
        return { kind: "rename", file: unfinished, to: file };
      },
      syncDirectory,
      () => {
        this.#removeFiles(log, others);
        if (index !== null) log.flushed.newIndexes.set(replacement, index);
        log.noteChange();
        done(true);
        return null;
      },
    ];
  }

  /**
   * Replaces a log whose records have all been deleted with one empty batch, which preserves the log end
   * offset and its leader epoch. Recovery ignores files before one that is marked as first, so the rename
   * discards them all atomically.
   */
  replaceAll(log: ReplicaLog, done: (isReplaced: boolean) => void): void {
    const { topic, topicId, partition, logEndOffset: endOffset } = log;
    const { files } = log.flushed;
    const { lastOffset, leaderEpoch } = required(log.batches.at(-1), "the log must have a batch");
    const baseOffset = lastOffset;
    const place = { baseOffset, lastOffset, leaderEpoch, attributes: 0 };
    const batch = encodeCompactedBatch({ ...place, ...NO_PRODUCER, ...NO_TIMESTAMPS }, []);
    const file = partitionFileName(log, baseOffset, true);
    const unfinished = `${file}${UNFINISHED}`;
    const header = encodeSegmentHeader({ ...this.#owner(), topic, topicId, partition, baseOffset });
    const giveUp = this.#mayGiveUp(unfinished, done);
    this.#steps = [
      ...writeSegment(unfinished, header, [batch]),
      () => {
        // An unclean election may have lowered the log start offset in the meantime.
        const isDeleted = log.logEndOffset === endOffset && log.logStartOffset >= endOffset;
        if (log.flushed.files !== files || !isDeleted) {
          giveUp();
          return null;
        }
        const sizes = { headerBytes: header.length, sizeBytes: header.length + batch.length };
        log.flushed.keepOnly({ file, baseOffset, endOffset, ...sizes });
        log.replace(log.firstOffset, endOffset, [storedBatch(headerOf(batch), batch)]);
        log.flushed.closeSegment();
        this.#giveUp = null;
        return { kind: "rename", file: unfinished, to: file };
      },
      syncDirectory,
      () => {
        this.#removeFiles(log, files);
        done(true);
        return null;
      },
    ];
  }

  #removeFiles({ flushed }: ReplicaLog, replaced: readonly PartitionFile[]): void {
    const names = new Set(replaced.map(({ file }) => file));
    const isInUse = flushed.files.some(({ file }) => names.has(file));
    assert(!isInUse, "a segment that its log still uses must not be removed");
    this.#removeReplaced([...names]);
  }

  #mayGiveUp(unfinished: string, done: (isReplaced: boolean) => void): () => void {
    this.#giveUp = () => {
      this.#steps = [remove(unfinished)];
      done(false);
    };
    return this.#giveUp;
  }

  /** Saves the log's compaction offset for the next startup. */
  saveCheckpoint(log: ReplicaLog): void {
    const file = checkpointFileName(log);
    const checkpoint = { file, offset: log.flushed.compactedTo };
    const bytes = encodeCheckpoint(checkpoint.offset);
    const steps: readonly DiskStep[] = [
      { kind: "remove", file },
      { kind: "create", file },
      { kind: "append", file, bytes, sync: false },
    ];
    log.flushed.checkpoint = checkpoint;
    // The checkpoint is dropped if the log is truncated in the meantime.
    const isNeeded = (): boolean => log.flushed.checkpoint === checkpoint;
    this.#steps.push(...steps.map((step) => () => (isNeeded() ? step : null)));
    this.#giveUp = () => {
      this.#steps = [];
    };
  }

  nextOperation(): DiskOperation | null {
    if (this.#isInFlight) return null;
    for (let next = this.#steps.shift(); next !== undefined; next = this.#steps.shift()) {
      const step = next();
      if (step === null) continue;
      this.#isInFlight = true;
      return { ...step, id: this.#nextOperationId() };
    }
    return null;
  }

  /** Returns why the node must stop, or null. */
  complete({ error }: DiskCompletion): string | null {
    this.#isInFlight = false;
    if (error === null) return null;
    if (error.kind !== "full" || this.#giveUp === null) return diskFailure(error.message);
    this.#giveUp();
    return null;
  }
}

function writeSegment(file: string, header: Uint8Array, batches: readonly Uint8Array[]): Step[] {
  const append: Step = () => {
    const bytes = joinBytes([header, ...batches]);
    let position = header.length;
    for (const { length } of batches) {
      sealBatch(bytes, position);
      position += length;
    }
    return { kind: "append", file, bytes, sync: true };
  };
  return [remove(file), () => ({ kind: "create", file }), append];
}
