import { assert, required } from "../base/assert.ts";
import { sizeOfParts } from "../base/bytes.ts";
import { appendOfParts } from "./disk.ts";
import type { DiskCompletion, DiskError, DiskOperation } from "./disk.ts";
import type { WalRecord } from "./record.ts";
import { SegmentBuffer } from "./segmentBuffer.ts";
import type { WalSegment } from "./segmentBuffer.ts";
import { segmentOfFileName } from "./segmentHeader.ts";
import type { SegmentOwner } from "./segmentHeader.ts";
import type { WalIndex } from "./walIndex.ts";
import type { WalStart } from "./walStart.ts";

/** The segment size and the callbacks of a `WalWriter`. */
export interface WalWriterOptions {
  /** A new segment is started when the current one has reached this size. */
  readonly segmentBytesMax: number;
  /** Shared by all disk operations of a node. */
  readonly nextOperationId: () => number;
  /**
   * Returns the records that must survive the removal of older segments: for each group its last
   * hard state and its last snapshot record, with `installed` false because it must not replace the
   * log again. Called when a new segment starts, before the next record is appended.
   */
  readonly carryOver: () => readonly WalRecord[];
}

/** The disk operation in flight. */
export interface WalWrite {
  readonly kind: "create" | "append" | "truncate" | "sync" | "syncDirectory" | "remove";
  readonly id: number;
  readonly bytes: number;
  /** Greater than `lastSequence` if the operation contains no record. */
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly sync: boolean;
}

/** The effect of a disk completion on a `WalWriter`. Records up to `durableSequence` may be acknowledged. */
export type WalProgress =
  | { readonly outcome: "completed"; readonly operation: number; readonly durableSequence: number }
  /** No space left. Nothing is written until `retry`. */
  | { readonly outcome: "full"; readonly operation: number; readonly reason: string }
  /** The disk has failed. No further record will become durable. */
  | { readonly outcome: "failed"; readonly operation: number; readonly reason: string };

/** A write of records. Kept until it completes, so that it can be retried after the disk fills up. */
interface RecordWrite {
  readonly parts: readonly Uint8Array[];
  readonly firstSequence: number;
  readonly lastSequence: number;
  /** False while the file may contain a partial copy of this write. */
  isTruncated: boolean;
}

/**
 * The writer of a node's log. Records are appended to a buffer; when the disk is free, all buffered
 * records go out as one write with at most one sync (group commit). Only one operation is in flight
 * at a time. After an error no further operation is issued, because a failed sync may have lost
 * data that a later successful sync does not restore (Rebello et al., USENIX ATC 2020). Only a full
 * disk allows a retry.
 *
 * The log is divided into segments. A new segment is started when the current one is full, and when
 * old segments are released. Before it is written to, the previous segment and the name of the new
 * file are synced, so that only the last segment can be torn. Every segment starts with a preamble:
 * a logStart record and the carried records, which would otherwise exist only in older segments.
 */
export class WalWriter {
  readonly #owner: SegmentOwner;
  readonly #options: WalWriterOptions;
  readonly #index: WalIndex;
  /** Completely durable segments, oldest first. */
  #closed: WalSegment[];
  /** Segments that are not yet completely durable, oldest first. The last one is active. */
  readonly #open: SegmentBuffer[];
  /** True if the next record must start a new segment, whatever the size of the current one. */
  #mustRoll: boolean;
  #startSegment: number;
  /** Files to remove once `afterSequence`, the logStart record that releases them, is durable. */
  readonly #removals: { readonly file: string; readonly afterSequence: number }[] = [];
  #truncate: WalStart["truncate"];
  /** The write that is in flight or awaiting a retry. */
  #write: RecordWrite | null = null;
  #isFull = false;
  #isOnReserve = false;
  /** False after a write failed for lack of space, until `retry`. */
  #canRetry = true;
  // A record is buffered, then issued to the disk, and then durable, so durable <= issued <= last. The other
  // two counters note the caller's requests, and are also at most `#lastSequence`.
  /** The last record in the log, which may still be buffered. */
  #lastSequence: number;
  /** The last record that was handed to the disk. Moves back if the disk turns out to be full. */
  #issuedSequence: number;
  /** The last record that a completed sync covers. */
  #durableSequence: number;
  /** The last record that `requestSync` covers. Writes are synced until it is durable. */
  #syncSequence: number;
  /** The last record from `append` or from recovery. Only preambles follow it. */
  #appendedSequence: number;
  #inFlight: WalWrite | null = null;
  #failure: string | null = null;

  /** Continues the log from the `start` of `recoverWal`, or starts the one from `freshWal`. */
  constructor(start: WalStart, options: WalWriterOptions) {
    this.#owner = { node: start.node, generation: start.generation };
    this.#options = options;
    this.#index = start.index;
    this.#truncate = start.truncate;
    this.#lastSequence = start.lastSequence;
    this.#appendedSequence = start.lastSequence;
    this.#issuedSequence = start.lastSequence;
    this.#syncSequence = start.lastSequence;
    this.#durableSequence = start.lastSequence;
    this.#closed = start.segments.slice(0, -1);
    const last = start.segments.at(-1);
    assert(
      last !== undefined && last.segment === start.segment,
      "the last segment must be the current one",
    );
    const fileState = start.exists ? "durable" : "missing";
    this.#open = [new SegmentBuffer(last.segment, last.firstSequence, fileState, start.sizeBytes)];
    this.#mustRoll = start.closed;
    this.#startSegment = (start.segments[0] ?? last).segment;
    for (const file of start.leftovers) this.#removals.push({ file, afterSequence: 0 });
  }

  /** Records up to this sequence number survive a crash. */
  get durableSequence(): number {
    return this.#durableSequence;
  }

  /** Sequence number of the last appended record. */
  get lastSequence(): number {
    return this.#lastSequence;
  }

  /** The operation that awaits its completion; null while the disk is idle. */
  get inFlight(): WalWrite | null {
    return this.#inFlight;
  }

  /** Number of buffered bytes not yet handed to the disk. */
  get pendingBytes(): number {
    let bytes =
      this.#inFlight === null && this.#write !== null ? sizeOfParts(this.#write.parts) : 0;
    for (const segment of this.#open) bytes += segment.pendingBytes;
    return bytes;
  }

  /** Size of the log on disk, excluding segments that are awaiting removal. */
  get writtenBytes(): number {
    return sizeOf(this.segments) - this.pendingBytes;
  }

  /** The disk's error message; null if the disk has not failed. */
  get failure(): string | null {
    return this.#failure;
  }

  /** True after a write fails for lack of space, until a write succeeds. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Whether the disk is full except for the space reserved for metadata. */
  get isOnReserve(): boolean {
    return this.#isOnReserve;
  }

  /** Switching to the reserve closes the current segment, so that this segment can be released too. */
  set isOnReserve(isOnReserve: boolean) {
    if (isOnReserve && !this.#isOnReserve && this.#current.sizeBytes > 0) this.#roll();
    this.#isOnReserve = isOnReserve;
  }

  /** True while released segments are waiting to be removed. */
  get isReleasing(): boolean {
    return this.#removals.length > 0;
  }

  /** The segments of the log, oldest first. */
  get segments(): readonly WalSegment[] {
    const open = this.#open.filter(({ segment }) => segment >= this.#startSegment);
    return [...this.#closed, ...open.map((segment) => segment.toWalSegment())];
  }

  /** Total size of all segments except the current one. */
  get closedBytes(): number {
    return sizeOf(this.segments) - this.#current.sizeBytes;
  }

  /** Sequence number of the first record in the current segment. */
  get segmentStart(): number {
    return this.#current.firstSequence;
  }

  /** Finds the record that holds each valid entry of each group. */
  get index(): WalIndex {
    return this.#index;
  }

  /**
   * Appends a record and returns its sequence number. Sequence numbers start at 1 and have no gaps, even
   * across restarts.
   */
  append(record: WalRecord): number {
    assert(this.#failure === null, `append after the disk failed: ${this.#failure}`);
    const current = this.#current;
    if (current.sizeBytes === 0) this.#writePreamble(current);
    else if (this.#mustRoll || current.sizeBytes >= this.#options.segmentBytesMax) this.#roll();
    this.#appendedSequence = this.#append(record);
    return this.#appendedSequence;
  }

  /** Requests that all records appended so far become durable. */
  requestSync(): void {
    this.#syncSequence = this.#lastSequence;
  }

  /**
   * Releases all records before `sequence`. Segments that contain only such records are removed
   * once a new segment with a logStart record is durable. The segment directly before that new one
   * is always kept: it still contains the carried records in case the new segment is torn.
   */
  releaseBefore(sequence: number): void {
    const current = this.#current;
    const live = this.segments;
    const hasBegun = current.sizeBytes > 0;
    // Releasing nothing but preambles would only write another one, which the next call would release.
    if (this.#appendedSequence < (live[0]?.firstSequence ?? 0)) return;
    const candidates = hasBegun ? live : live.slice(0, -1);
    const released = candidates.findLastIndex(({ firstSequence }) => firstSequence <= sequence);
    if (released <= 0) return;
    const first = required(live[released], "the log must keep a segment");
    assert(first.firstSequence <= sequence, "a segment that is still needed must not be released");
    this.#startSegment = first.segment;
    this.#closed = this.#closed.filter(({ segment }) => segment >= this.#startSegment);
    if (hasBegun) this.#roll();
    else this.#writePreamble(current);
    this.requestSync();
    for (const { file } of live.slice(0, released)) {
      this.#removals.push({ file, afterSequence: this.#lastSequence });
    }
  }

  /** Resumes after the disk was full: truncates the file to its last complete write and retries. */
  retry(): void {
    this.#canRetry = true;
  }

  /** Returns the next disk operation, or null if one is in flight or there is nothing to do. */
  nextOperation(): DiskOperation | null {
    if (this.#inFlight !== null || this.#failure !== null || !this.#canRetry) return null;
    return this.#nextTruncate() ?? this.#nextRemoval() ?? this.#nextRetry() ?? this.#nextWrite();
  }

  /** Handles the completion of the operation in flight. */
  complete(completion: DiskCompletion): WalProgress {
    const write = this.#inFlight;
    assert(write !== null, `unexpected completion ${completion.id}: no operation is in flight`);
    assert(write.id === completion.id, `completion ${completion.id}, expected ${write.id}`);
    this.#inFlight = null;
    if (completion.error !== null) return this.#failed(write, completion.error);
    this.#completed(write);
    // A sync covers all earlier bytes of the file, including those of unsynced writes.
    if (write.sync) this.#durableSequence = write.lastSequence;
    assert(
      this.#durableSequence <= this.#lastSequence,
      "the durable sequence exceeds the last one",
    );
    return { outcome: "completed", operation: write.id, durableSequence: this.#durableSequence };
  }

  #completed({ kind }: WalWrite): void {
    const segment = this.#writing;
    if (kind === "create") segment.fileState = "notDurable";
    else if (kind === "syncDirectory") segment.fileState = "durable";
    else if (kind === "truncate" && this.#write !== null) this.#write.isTruncated = true;
    else if (kind === "append") {
      this.#write = null;
      this.#isFull = false;
    }
  }

  #failed(write: WalWrite, { kind, message }: DiskError): WalProgress {
    const isRetriable = write.kind === "append" || write.kind === "create";
    if (kind === "full" && isRetriable) {
      this.#isFull = true;
      this.#canRetry = false;
      this.#issuedSequence = write.firstSequence - 1;
      if (this.#write !== null) this.#write.isTruncated = false;
      return { outcome: "full", operation: write.id, reason: message };
    }
    this.#failure = message;
    return { outcome: "failed", operation: write.id, reason: message };
  }

  get #current(): SegmentBuffer {
    return required(this.#open[this.#open.length - 1], "the log must have an active segment");
  }

  /** The segment that the disk is working on. */
  get #writing(): SegmentBuffer {
    return required(this.#open[0], "the log must have an active segment");
  }

  #append(record: WalRecord): number {
    const sequence = this.#lastSequence + 1;
    this.#current.append(record, sequence);
    this.#index.append(record, sequence);
    this.#lastSequence = sequence;
    return sequence;
  }

  #roll(): void {
    const segment = this.#current.segment + 1;
    this.#mustRoll = false;
    this.#open.push(new SegmentBuffer(segment, this.#lastSequence + 1, "missing", 0));
    this.#writePreamble(this.#current);
  }

  #writePreamble(segment: SegmentBuffer): void {
    segment.writeHeader(this.#owner);
    const carried = this.#options.carryOver();
    const carriedCount = carried.length;
    this.#append({ kind: "logStart", segment: this.#startSegment, carriedCount });
    for (const record of carried) {
      const isInstalled = record.kind === "snapshot" && record.installed;
      assert(!isInstalled, "a carried snapshot record must not be marked as installed");
      this.#append(record);
    }
  }

  /**
   * Must be the first operation: records appended after a torn tail would be lost in the next
   * recovery.
   */
  #nextTruncate(): DiskOperation | null {
    const cut = this.#truncate;
    if (cut === null) return null;
    assert(this.#issuedSequence === this.#durableSequence, "a torn tail must be truncated first");
    this.#truncate = null;
    return { kind: "truncate", id: this.#start("truncate", 0, true), ...cut };
  }

  /**
   * A removal needs no directory sync. If a segment reappears after a crash, it precedes the start of the
   * log, so recovery removes it again.
   */
  #nextRemoval(): DiskOperation | null {
    const next = this.#removals[0];
    if (next === undefined || next.afterSequence > this.#durableSequence) return null;
    const segment = segmentOfFileName(next.file) ?? Infinity;
    assert(segment < this.#startSegment, "only segments before the log's start may be removed");
    assert(segment < this.#writing.segment, "a segment may be removed only after its last write");
    this.#removals.shift();
    return { kind: "remove", id: this.#start("remove", 0, false), file: next.file };
  }

  #nextRetry(): DiskOperation | null {
    const write = this.#write;
    if (write === null) return null;
    const { file, issuedBytes } = this.#writing;
    if (write.isTruncated) return this.#nextAppend(file, write);
    assert(write.firstSequence > this.#durableSequence, "durable records must not be truncated");
    const id = this.#start("truncate", 0, true);
    return { kind: "truncate", id, file, sizeBytes: issuedBytes - sizeOfParts(write.parts) };
  }

  /** Segments are written sequentially: each is durable before the next file is created. */
  #nextWrite(): DiskOperation | null {
    for (;;) {
      const segment = this.#writing;
      if (segment.sizeBytes === 0) return null;
      const { file } = segment;
      if (segment.fileState === "missing") {
        return { kind: "create", id: this.#start("create", 0, false), file };
      }
      if (segment.fileState === "notDurable") {
        return { kind: "syncDirectory", id: this.#start("syncDirectory", 0, false) };
      }
      if (segment.pendingBytes > 0) {
        const next = this.#open[1];
        this.#write = {
          parts: segment.take(this.#durableSequence),
          firstSequence: this.#issuedSequence + 1,
          lastSequence: next === undefined ? this.#lastSequence : next.firstSequence - 1,
          isTruncated: true,
        };
        return this.#nextAppend(file, this.#write);
      }
      const isDurable = this.#issuedSequence === this.#durableSequence;
      if (!isDurable && this.#wantsSync) {
        return { kind: "sync", id: this.#start("sync", 0, true), file };
      }
      if (this.#open.length === 1) return null;
      assert(isDurable, "a segment must be durable before the next one is created");
      this.#open.shift();
      if (segment.segment >= this.#startSegment) this.#closed.push(segment.toWalSegment());
    }
  }

  #nextAppend(file: string, { parts, firstSequence, lastSequence }: RecordWrite): DiskOperation {
    assert(firstSequence === this.#issuedSequence + 1, "records must be written without gaps");
    assert(
      this.#writing.fileState === "durable",
      "a segment's name must be durable before a write",
    );
    this.#issuedSequence = lastSequence;
    const sync = this.#wantsSync;
    const id = this.#start("append", sizeOfParts(parts), sync, firstSequence);
    return Object.assign(appendOfParts({ file, sync }, parts), { id });
  }

  /** True if a sync was requested or the segment is complete. */
  get #wantsSync(): boolean {
    return this.#open.length > 1 || this.#syncSequence > this.#durableSequence;
  }

  #start(
    kind: WalWrite["kind"],
    bytes: number,
    sync: boolean,
    firstSequence = this.#issuedSequence + 1,
  ): number {
    const id = this.#options.nextOperationId();
    this.#inFlight = { kind, id, bytes, firstSequence, lastSequence: this.#issuedSequence, sync };
    return id;
  }
}

function sizeOf(segments: readonly WalSegment[]): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}
