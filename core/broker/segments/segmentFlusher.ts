import { assert, required } from "../../base/assert.ts";
import { NO_BYTES, sizeOfParts } from "../../base/bytes.ts";
import { GATHERED_BYTES_MIN, GatheringWriter } from "../../base/gatheringWriter.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { appendOfParts } from "../../wal/disk.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import type { WalRecord, WalWriter } from "../../wal/index.ts";
import { BATCH_HEADER_BYTES } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { diskFailure } from "../outbox.ts";
import type { BrokerEvent } from "../event.ts";
import type { DiskStep, DiskUser, Outbox } from "../outbox.ts";
import type { PartitionFile } from "../replicas/flushedPart.ts";
import { highWatermarkRecord } from "../replicas/highWatermarkStore.ts";
import type { Busy } from "../replicas/partitionChanges.ts";
import type { Partitions } from "../replicas/partitions.ts";
import { openInWal } from "../replicas/replica.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { IndexWriter } from "./indexWriter.ts";
import { joinFlushed } from "./joinedBatches.ts";
import { encodeSegmentHeader, partitionFileName, sealBatch } from "./segmentFile.ts";
import type { SegmentOwner } from "./storedSegments.ts";

const RESERVE_FLUSH_SHARE = 1 / 16;

/** The node components that the flusher uses. */
export interface FlusherParts {
  readonly config: Pick<
    BrokerConfig,
    "segmentBytesMax" | "partitionFlushBytes" | "partitionMemoryBytes" | "producerCheckpointBytes"
  >;
  readonly owner: SegmentOwner;
  readonly wal: WalWriter;
  readonly partitions: Pick<Partitions, "logs" | "dropped" | "changes">;
  readonly out: Outbox;
  /** Obsolete segment files found during recovery. */
  readonly leftovers: readonly string[];
  /** The ID counter shared by all of the node's disk operations. */
  readonly nextOperationId: () => number;
  /** Called when some WAL records may no longer be needed. */
  readonly release: () => void;
}

/**
 * Copies committed batches from the WAL to partition segments in the background, one disk operation at a
 * time. Flushed batches can be dropped from both the WAL and memory.
 *
 * A power failure is harmless at any point (see `RecoveredReplicas` for recovery):
 * - Flush: the WAL keeps a batch until its segment is synced, and a new segment's name is durable before
 *   the first write to it. A torn write therefore affects only batches that are still in the WAL.
 * - Truncation: its WAL record is durable before any file is changed, and tells recovery from which offset
 *   the WAL holds the log. The record is kept until the file truncations and removals are durable. A
 *   compaction checkpoint that covers truncated records is removed first.
 * - Deleted records: the log's new first file is renamed before the earlier files are removed.
 * - Log deletion: this is a truncation to 0, and its files are removed first. A new log with the same name
 *   has nothing to flush until that truncation is durable.
 *
 * A Raft group's log is truncated only when it is deleted or replaced by a durable snapshot. Until its
 * batches are flushed, they are stored as Raft entries in the WAL or in the group's snapshot
 * (`PartitionSnapshot`). Its deletion is recorded by the WAL record that drops the group.
 */
export class SegmentFlusher implements DiskUser {
  readonly #parts: FlusherParts;
  readonly #leftovers: string[];
  #areLeftoversGone: boolean;
  /** Issues its disk operations independently of the flusher. */
  readonly indexes: IndexWriter;
  /** Files to remove once the names of their successors are durable. */
  readonly #deletedFiles: string[] = [];
  /** Events to emit once those files are removed. */
  readonly #deletions: BrokerEvent[] = [];
  /** True if files were created or removed since the last directory sync. */
  #isDirectoryChanged = false;
  /** Deleted logs that still have files. */
  #deleted: ReplicaLog[] = [];
  /** Logs that need a flush or a file truncation, as of the last tick. */
  #due: ReplicaLog[] = [];
  /** Logs that a tick must visit. */
  readonly #busy: Busy<ReplicaLog>;
  /** Unflushed batches before this WAL record pin too many segments. */
  #overdueBefore = 0;
  #operation: DiskOperation | null = null;
  /** The due log that the operation changes, if any. */
  #changing: ReplicaLog | null = null;
  /** Runs when the operation completes. */
  #completed: () => void = () => {};
  /** Runs if the disk is full; null if a full disk is fatal for this operation. */
  #wasFull: (() => void) | null = null;
  #isFull = false;
  /** False after a disk-full error, until the next tick. Files can still be removed. */
  #mayWrite = true;

  constructor(parts: FlusherParts) {
    this.#parts = parts;
    this.#leftovers = [...parts.leftovers];
    this.#areLeftoversGone = parts.leftovers.length === 0;
    this.indexes = new IndexWriter(parts.nextOperationId);
    this.#busy = parts.partitions.changes.watch(
      parts.partitions.logs,
      (log, hasChanged) => hasChanged || log.incoming !== null || this.#isDue(log),
    );
  }

  /** True if the last segment write failed because the disk was full. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /**
   * The bytes left to flush in the logs that were due at the last tick. Other batches stay in the WAL on
   * purpose.
   */
  get dueBytes(): number {
    return this.#due.reduce((sum, { flushableBytes }) => sum + flushableBytes, 0);
  }

  /** The oldest WAL record still needed by pending changes to segment files. */
  get neededSequence(): number {
    if (!this.#areLeftoversGone) return 0;
    let needed = Number.POSITIVE_INFINITY;
    for (const log of this.#deletedLogs()) needed = Math.min(needed, log.neededSequence);
    return needed;
  }

  /**
   * The records that a new WAL segment must start with: each log's topic ID and high watermark.
   */
  carryOver(): WalRecord[] {
    const records: WalRecord[] = [];
    const kept = this.#parts.partitions.logs.values();
    for (const log of [...this.#deletedLogs(), ...kept]) {
      const { topic, partition, topicId } = log;
      // A Raft group's snapshot records where its segments end.
      const hasCommitted = log.group === 0 && log.highWatermark > log.firstOffset;
      if (hasCommitted) records.push(highWatermarkRecord(log));
      else if (log.flushed.isInWal)
        records.push({ kind: "openReplica", topic, partition, topicId });
    }
    return records;
  }

  /** Takes over the logs of removed replicas. This must happen before their names are reused. */
  takeRemovedReplicas(): void {
    const { partitions, wal, out } = this.#parts;
    for (const log of partitions.dropped.splice(0)) {
      const { topic, partition } = log;
      assert(partitions.logs.get(log.key) !== log, "a replica in use must not be deleted");
      // The group's snapshot may already refer to the copy.
      this.discardIncoming(log, wal.lastSequence);
      const { neededSequence, batches, flushed } = log;
      const isInFiles =
        batches.length > 0 || flushed.files.length > 0 || flushed.checkpoint !== null;
      if (isInFiles || neededSequence < Number.POSITIVE_INFINITY) {
        this.#deleted.push(log);
        // The log of a Raft group is deleted by the record that drops the group (`RaftStore.drop`).
        if (log.group === 0) this.#writeDeletion(log);
        log.truncate(FIRST_OFFSET, true);
        flushed.discard(wal.lastSequence);
      }
      out.event({ kind: "replicaRemoved", topic, partition });
    }
  }

  /** Removes the files of a log's incoming copy, once the WAL is durable up to `sequence`. */
  discardIncoming(log: ReplicaLog, sequence: number = this.#parts.wal.durableSequence): void {
    const incoming = log.detachCopy();
    if (incoming === null) return;
    this.#deleted.push(incoming);
    incoming.truncate(FIRST_OFFSET, true);
    incoming.flushed.discard(sequence);
  }

  /** Flushes all of a log's committed batches, without waiting for a tick. */
  flushNow(log: ReplicaLog): void {
    log.flushed.flushesTo = log.highWatermark;
    log.noteChange();
    if (!this.#due.includes(log)) this.#due.push(log);
  }

  #writeDeletion(log: ReplicaLog): void {
    const { wal } = this.#parts;
    const { topic, partition } = log;
    openInWal(wal, log);
    wal.append({ kind: "truncateReplica", topic, partition, toOffset: FIRST_OFFSET });
    wal.requestSync();
  }

  /** Schedules files for removal before new files can reuse their names. */
  remove(files: readonly string[]): void {
    this.#deletedFiles.push(...files);
    this.#namesChanged();
  }

  /** Finds the logs to flush, and retries what failed because the disk was full. */
  tick(): void {
    const { partitions, config, wal } = this.#parts;
    this.#mayWrite = !wal.isOnReserve || this.#isFlushAffordable();
    const isWalLarge = wal.isOnReserve || wal.closedBytes >= config.segmentBytesMax;
    const overdueBefore = isWalLarge ? wal.segmentStart : 0;
    if (overdueBefore > this.#overdueBefore) {
      for (const log of partitions.logs.values()) {
        if (log.neededSequence < overdueBefore) log.noteChange();
      }
    }
    this.#overdueBefore = overdueBefore;
    const due: ReplicaLog[] = [];
    const visit = (log: ReplicaLog): void => {
      log.dropFromMemory(config.partitionMemoryBytes);
      joinFlushed(log, config.producerCheckpointBytes);
      this.indexes.tick(log);
      if (this.#isDue(log)) due.push(log);
      if (log.incoming !== null) visit(log.incoming);
    };
    for (const log of this.#busy()) visit(log);
    // Logs that pin the oldest WAL segment go first; otherwise the last of many logs would starve.
    this.#due = due
      .map((log) => ({ log, sequence: Math.min(log.neededSequence, wal.segmentStart) }))
      .sort((a, b) => a.sequence - b.sequence)
      .map(({ log }) => log);
    // The failed write will not be retried, so no successful write would ever clear the flag.
    if (!this.#mayWrite || this.dueBytes === 0) this.#isFull = false;
  }

  /** The next operation; null while one is in flight or there is nothing to do. */
  nextOperation(): DiskOperation | null {
    if (this.#operation !== null) return null;
    this.#operation = this.#nextLeftover() ?? this.#nextDirectorySync() ?? this.#nextLogOperation();
    return this.#operation;
  }

  /** Returns why the node must stop, or null. */
  complete({ error }: DiskCompletion): string | null {
    assert(this.#operation !== null, "no disk operation is in flight");
    this.#operation = null;
    this.#changing?.noteChange();
    this.#changing = null;
    if (error === null) {
      this.#completed();
      return null;
    }
    if (error.kind !== "full" || this.#wasFull === null) return diskFailure(error.message);
    this.#isFull = true;
    this.#mayWrite = false;
    this.#wasFull();
    return null;
  }

  /**
   * A flush consumes space before it frees any, so while the broker runs on its reserved space, a flush must
   * be small relative to the WAL.
   */
  #isFlushAffordable(): boolean {
    const { partitions, wal } = this.#parts;
    let flushableBytes = 0;
    for (const log of partitions.logs.values()) flushableBytes += log.flushableBytes;
    return flushableBytes <= wal.writtenBytes * RESERVE_FLUSH_SHARE;
  }

  #isIncoming(log: ReplicaLog): boolean {
    return this.#parts.partitions.logs.get(log.key)?.incoming === log;
  }

  /** Deleted logs that still need the WAL. */
  #deletedLogs(): readonly ReplicaLog[] {
    return [...this.#deleted, ...this.#parts.partitions.dropped];
  }

  #flushed(log: ReplicaLog, fromOffset: Offset, batches: readonly HeldBatch[]): void {
    const { config, out, wal, release } = this.#parts;
    this.#isFull = false;
    log.flushed.finish(true);
    const { file } = log.flushed.lastFile;
    this.indexes.flushed(log, file, batches);
    log.dropFromMemory(config.partitionMemoryBytes);
    const { topic, partition, flushedEndOffset: toOffset } = log;
    if (out.wantsEvents && toOffset > fromOffset && !this.#isIncoming(log)) {
      out.event({ kind: "batchesFlushed", topic, partition, fromOffset, toOffset, file });
    }
    // Move on to other logs, unless this one has enough for another flush.
    if (!hasEnoughToFlush(log, config) && this.#due[0] === log) this.#due.shift();
    // `release` scans all logs, which is pointless while the next due log pins the first WAL segment.
    if ((this.#due[0]?.neededSequence ?? Infinity) >= (wal.segments[1]?.firstSequence ?? 0))
      release();
  }

  /**
   * A log is due if it has files to truncate, enough bytes to flush, or a few bytes that pin many WAL
   * segments.
   */
  #isDue(log: ReplicaLog): boolean {
    if (log.flushed.isCutOpen || deletedFiles(log) > 0) return true;
    if (log.flushableBytes === 0) return false;
    if (hasEnoughToFlush(log, this.#parts.config)) return true;
    if (log.flushedEndOffset < log.flushed.flushesTo) return true;
    return log.neededSequence < this.#overdueBefore;
  }

  /** Leftover files are removed first, because new files may have the same names. */
  #nextLeftover(): DiskOperation | null {
    const file = this.#leftovers.shift();
    return file === undefined
      ? null
      : this.#start({ kind: "remove", file }, () => this.#removed(file));
  }

  #removed(file: string): void {
    this.#namesChanged();
    this.indexes.removed(file);
  }

  readonly #namesChanged = (): void => {
    this.#isDirectoryChanged = true;
  };

  #nextDirectorySync(): DiskOperation | null {
    if (!this.#isDirectoryChanged) return null;
    return this.#start({ kind: "syncDirectory" }, () => {
      this.#isDirectoryChanged = false;
      this.#leftovers.push(...this.#deletedFiles.splice(0));
      this.#areLeftoversGone = this.#leftovers.length === 0;
      if (!this.#areLeftoversGone) return;
      for (const deletion of this.#deletions.splice(0)) this.#parts.out.event(deletion);
    });
  }

  #nextLogOperation(): DiskOperation | null {
    for (const log of this.#deleted) {
      const operation = this.#nextCut(log);
      if (operation !== null) return operation;
    }
    this.#deleted = this.#deleted.filter((log) => log.flushed.isCutOpen);
    for (let log = this.#due[0]; log !== undefined; log = this.#due[0]) {
      const operation = this.#nextCut(log) ?? this.#nextFirst(log) ?? this.#nextFlush(log);
      if (operation !== null) {
        this.#changing = log;
        return operation;
      }
      this.#due.shift();
    }
    return null;
  }

  #nextCut(log: ReplicaLog): DiskOperation | null {
    const { checkpoint, compactedTo, cutSequence } = log.flushed;
    const isDurable = cutSequence <= this.#parts.wal.durableSequence;
    if (checkpoint !== null && checkpoint.offset > compactedTo) {
      if (!isDurable) return null;
      log.flushed.checkpoint = null;
      return this.#start({ kind: "remove", file: checkpoint.file }, this.#namesChanged);
    }
    const cut = log.flushed.nextCut();
    if (cut === null) {
      // The directory has already been synced at this point.
      if (log.flushed.isCutOpen) {
        log.flushed.cutDone();
        this.#parts.release();
      }
      return null;
    }
    if (!isDurable) return null;
    const { file } = cut;
    const { isCut, baseOffset, endOffset } = log.flushed.lastFile;
    const keepsRecords = cut.kind === "truncate" || endOffset <= baseOffset;
    assert(keepsRecords, "a segment must not be removed while the log has its records");
    return this.#start(cut, () => {
      log.flushed.carriedOut(cut);
      if (cut.kind === "remove") this.#removed(file);
      else if (isCut) this.indexes.cut(file);
    });
  }

  /**
   * Removes segments whose records were all deleted, after renaming the next segment to mark it as the first.
   */
  #nextFirst(log: ReplicaLog): DiskOperation | null {
    const { flushed } = log;
    const count = deletedFiles(log);
    if (flushed.nextCut() !== null || count === 0) return null;
    const { file, baseOffset } = required(flushed.files[count], "a log must keep a segment");
    assert(baseOffset <= log.logStartOffset, "only segments of deleted records may be removed");
    const isNeeded = log.group > 0 && baseOffset >= flushed.snapshotSegmentsEnd;
    assert(!isNeeded, "a segment must not be removed while its group's snapshot ends in it");
    const to = partitionFileName(log, baseOffset, true);
    const { topic, partition, firstOffset: fromOffset } = log;
    const sizeBytes = log.bytesBetween(fromOffset, baseOffset);
    const range = { fromOffset, toOffset: baseOffset, segmentCount: count, sizeBytes };
    this.#deletions.push({ kind: "segmentsDeleted", topic, partition, ...range });
    this.#deletedFiles.push(...flushed.files.slice(0, count).map((one) => one.file));
    // Later reads are queued behind the rename, so they use the new name.
    flushed.beginWith(count, to);
    log.replace(log.firstOffset, baseOffset, []);
    return this.#start({ kind: "rename", file, to }, this.#namesChanged);
  }

  #nextFlush(log: ReplicaLog): DiskOperation | null {
    if (!this.#mayWrite || log.flushed.nextCut() !== null || log.flushableBytes === 0) return null;
    // A copy bypasses the WAL, so it could overtake the deletion of files with the same names.
    if (this.#isIncoming(log) && this.#deleted.some(({ key }) => key === log.key)) return null;
    const { owner, config } = this.#parts;
    const baseOffset = log.flushedEndOffset;
    const { topic, topicId, partition } = log;
    const last = log.flushed.files.at(-1);
    const usedBytes = lastSegmentBytes(log);
    const freeBytes = Math.min(config.segmentBytesMax, log.flushed.segmentBytesMax) - usedBytes;
    const batches = log.nextFlush(freeBytes);
    const [first, newest] = [batches[0], batches.at(-1)];
    assert(first?.baseOffset === baseOffset, "a flush must continue the log's segments");
    const endOffset = offset((newest ?? first).lastOffset + 1);
    assert(endOffset <= log.highWatermark, "only committed records may be flushed");
    assert(endOffset <= log.durableEndOffset, "only durable records may be flushed");
    // As in Kafka, a segment rolls before it would overflow. An empty one takes a batch of any size.
    const isFull = usedBytes > 0 && first.sizeBytes > freeBytes;
    if (last === undefined || isFull || log.flushed.isSegmentOver) {
      const isFirst = last === undefined && !log.flushed.continuesLog;
      const file = partitionFileName(log, baseOffset, isFirst);
      const header = encodeSegmentHeader({ ...owner, topic, topicId, partition, baseOffset });
      const begun = { file, baseOffset, headerBytes: header.length };
      log.flushed.willBegin();
      return this.#start(
        { kind: "create", file },
        () => {
          log.flushed.begun(begun);
          this.indexes.begun(log, file, header);
          this.#namesChanged();
        },
        () => log.flushed.begun(null),
      );
    }
    const isNext = Math.max(last.baseOffset, last.endOffset) === baseOffset;
    assert(isNext, "the batches of a segment must be contiguous");
    const identity = { ...owner, topic, topicId, partition, baseOffset: last.baseOffset };
    const header = last.sizeBytes === 0 ? encodeSegmentHeader(identity) : NO_BYTES;
    const parts = sealedParts(header, batches);
    log.flushed.start(endOffset, sizeOfParts(parts));
    return this.#start(
      appendOfParts({ file: last.file, sync: true }, parts),
      () => this.#flushed(log, baseOffset, batches),
      // A partial write is truncated before the next write.
      () => log.flushed.finish(false),
    );
  }

  #start(
    operation: DiskStep,
    completed: () => void,
    wasFull: (() => void) | null = null,
  ): DiskOperation {
    this.#completed = completed;
    this.#wasFull = wasFull;
    // Spreading would join the parts of an append.
    return Object.assign(operation, { id: this.#parts.nextOperationId() });
  }
}

/** The bytes to append to a segment. Sealing changes only a batch's header, so long records are not copied. */
function sealedParts(header: Uint8Array, batches: readonly HeldBatch[]): readonly Uint8Array[] {
  const isLong = (sizeBytes: number): boolean =>
    sizeBytes - BATCH_HEADER_BYTES >= GATHERED_BYTES_MIN;
  const copiedBytes = batches.reduce(
    (sum, { sizeBytes }) => sum + (isLong(sizeBytes) ? BATCH_HEADER_BYTES : sizeBytes),
    header.length,
  );
  const writer = new GatheringWriter("big", copiedBytes);
  writer.bytes(header);
  for (const { bytes } of batches) {
    const position = writer.size;
    if (isLong(bytes.length)) {
      writer.bytes(bytes.subarray(0, BATCH_HEADER_BYTES));
      writer.borrow(bytes.subarray(BATCH_HEADER_BYTES));
    } else writer.bytes(bytes);
    sealBatch(writer.peek(), position);
  }
  return writer.parts();
}

/** Batches that overflow the topic's segment size do not wait, so that retention and compaction see the roll. */
function hasEnoughToFlush(
  log: ReplicaLog,
  { partitionFlushBytes }: Pick<BrokerConfig, "partitionFlushBytes">,
): boolean {
  const bytes = log.flushableBytes;
  if (bytes === 0) return false;
  return (
    bytes >= partitionFlushBytes || lastSegmentBytes(log) + bytes > log.flushed.segmentBytesMax
  );
}

/** The size of the batches in the last segment file. */
function lastSegmentBytes({ flushed }: ReplicaLog): number {
  const last = flushed.files.at(-1);
  return last === undefined ? 0 : Math.max(0, last.sizeBytes - last.headerBytes);
}

/**
 * The number of leading files that hold only deleted records. One non-empty file is always kept to preserve
 * the log end offset.
 */
function deletedFiles(log: ReplicaLog): number {
  const { flushed, group, logStartOffset } = log;
  const { snapshotSegmentsEnd } = flushed;
  const neededFrom = group > 0 ? Math.min(logStartOffset, snapshotSegmentsEnd - 1) : logStartOffset;
  const isKept = ({ baseOffset, endOffset }: PartitionFile): boolean =>
    baseOffset <= neededFrom && baseOffset < endOffset;
  return Math.max(0, flushed.files.findLastIndex(isKept));
}
