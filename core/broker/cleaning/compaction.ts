import { assert, required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { splitBatches } from "../../wire/index.ts";
import type { BatchDecoded, BatchHeader, BatchRecord } from "../../wire/index.ts";
import { isControl, isTransactional } from "../../wire/recordBatch.ts";
import type { PartitionFile } from "../replicas/flushedPart.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import type { ReplicaLog, TombstoneRemoval } from "../replicas/replicaLog.ts";
import type { AbortedTransaction } from "../replicas/transactionIndex.ts";
import type { ReadTicket, SegmentReader } from "../segments/segmentReader.ts";
import { CompactedSegment } from "./compactedSegment.ts";
import { LatestRecords } from "./latestRecords.ts";
import type { SegmentReplacer } from "./segmentReplacer.ts";
import type { Tombstones } from "./tombstones.ts";

/** The number of bytes read and decoded per step, which is limited to keep the node responsive. */
const STEP_BYTES = 262_144;
/**
 * The memory limit for one compaction's key map. Records that do not fit are left for the next compaction.
 */
const KEYS_BYTES_MAX = 33_554_432;

export interface CompactionParts {
  readonly log: ReplicaLog;
  /** One or more contiguous closed segments, from the beginning of the log to at most its last stable offset. */
  readonly files: readonly PartitionFile[];
  /** Records before this offset have been compacted. */
  readonly cleanEnd: Offset;
  readonly tombstones: Tombstones;
  /** Whether expired tombstones must be kept for now. */
  readonly keepsTombstones: () => boolean;
  /** See `CompactionRules`. */
  readonly joinsBefore: Offset;
  readonly joinsFrom?: number;
  /** Whether tombstones and markers are removed without waiting for delete.retention.ms. */
  readonly freesMemory?: boolean;
  /** Segments are merged up to this size. */
  readonly segmentBytesMax: number;
  readonly reader: Pick<SegmentReader, "request">;
  readonly replacer: Pick<SegmentReplacer, "replace" | "saveCheckpoint">;
  readonly decode: (batch: Uint8Array) => BatchDecoded;
  /** Called after the segments in this offset range were replaced. */
  readonly replaced: (from: Offset, to: Offset, segment: CompactedSegment) => void;
}

/**
 * One compaction of a log (Kafka: Cleaner), run in small steps. It first finds the latest offset of each key
 * in the uncompacted part, and then rewrites the segments without the superseded records. Aborted records
 * are removed and supersede nothing. A marker outlives its transaction's records by delete.retention.ms, so
 * that a consumer or follower that has read them still finds it.
 */
export class Compaction {
  readonly #parts: CompactionParts;
  readonly #latest = new LatestRecords(KEYS_BYTES_MAX);
  /** The end offset of the last segment to compact. */
  readonly #endOffset: Offset;
  /** The next offset to read. */
  #at: Offset;
  #ticket: ReadTicket | null = null;
  /** The key map is complete up to this offset. */
  #knownTo: Offset;
  #isFinding = true;
  /** The segments that have not been rewritten yet. */
  #files: readonly PartitionFile[];
  #segment: CompactedSegment;
  #isReplacing = false;
  #hasUnreadable = false;
  /** The WAL sequence number of the log's most recent truncation when this compaction started. */
  readonly #cutSequence: number;
  /** This also changes when a Raft snapshot replaces the log. */
  #tombstoneRemoval: TombstoneRemoval;
  /** The offset after the last expired tombstone that `#segment` omits; 0 if there is none. */
  #expiredTo = FIRST_OFFSET;
  /** The aborted transactions that overlap the last read. */
  #aborted: readonly AbortedTransaction[] = [];
  /** For each producer with records since its last marker, whether any of them were kept. */
  readonly #keepsRecords = new Map<number, boolean>();

  constructor(parts: CompactionParts) {
    this.#parts = parts;
    this.#endOffset = required(parts.files.at(-1), "a compaction needs a segment").endOffset;
    this.#at = this.#knownTo = parts.cleanEnd;
    this.#files = parts.files;
    this.#segment = this.#newSegment();
    this.#cutSequence = parts.log.flushed.cutSequence;
    this.#tombstoneRemoval = parts.log.tombstoneRemoval;
  }

  get log(): ReplicaLog {
    return this.#parts.log;
  }

  /**
   * The earliest time at which another compaction could remove a tombstone; Infinity if none can be removed
   * until new records arrive.
   */
  get nextHorizonMs(): number {
    return this.#hasUnreadable ? Number.POSITIVE_INFINITY : this.#parts.tombstones.nextHorizonMs;
  }

  /** True while segments are being replaced, which must not be interrupted. */
  get isReplacing(): boolean {
    return this.#isReplacing;
  }

  /** True if the disk read for the next step has completed. */
  get hasRead(): boolean {
    return this.#ticket !== null && this.#ticket.result !== "waiting";
  }

  /** Runs one step. Returns true once the compaction has finished or was aborted. */
  step(): boolean {
    if (this.#isReplacing) return false;
    // Abort if the records scanned so far may have been replaced.
    const { flushed, tombstoneRemoval, producers, logStartOffset } = this.#parts.log;
    if (flushed.cutSequence !== this.#cutSequence) return true;
    if (tombstoneRemoval !== this.#tombstoneRemoval) return true;
    // Abort if an unclean election has removed a marker.
    const unstable = Math.max(producers.transactions.firstUnstableOffset, logStartOffset);
    if (unstable < this.#endOffset) return true;
    // Abort if the next records to read were deleted.
    if (this.#at < this.#parts.log.firstOffset) return true;
    if (!this.#isFinding) return this.#rewrite();
    this.#findLatest();
    return false;
  }

  #findLatest(): void {
    const end = this.#endOffset;
    const batches = this.#read(end);
    if (batches === null) return;
    for (const bytes of batches) {
      const decoded = this.#decode(bytes);
      if (!decoded.ok) this.#hasUnreadable = true;
      else if (isControl(decoded.batch.header)) continue;
      for (const { key, offset: at } of decoded.ok ? decoded.batch.records : []) {
        if (key !== null) this.#latest.add(key, at);
      }
    }
    this.#knownTo = this.#at;
    if (this.#at < end && !this.#latest.isFull) return;
    this.#isFinding = false;
    // In the meantime, retention may have removed the first segments and renamed the next one.
    const { flushed, firstOffset } = this.#parts.log;
    this.#files = flushed.files.filter(({ baseOffset }) => baseOffset < end);
    this.#at = firstOffset;
  }

  /** Returns true once there is nothing left to rewrite. */
  #rewrite(): boolean {
    const group = this.#nextGroup();
    const [first, last] = [group[0], group.at(-1)];
    if (first === undefined || last === undefined) {
      this.#finish();
      return true;
    }
    const batches = this.#read(last.endOffset);
    if (batches === null) return false;
    for (const bytes of batches) this.#add(bytes);
    if (this.#at < last.endOffset) return false;
    const segment = this.#segment;
    this.#files = this.#files.slice(group.length);
    this.#hasUnreadable ||= segment.hasUnreadable;
    this.#segment = this.#newSegment();
    const rewritten = segment.finish();
    if (!segment.isChanged && group.length === 1) return false;
    const { log, replacer, replaced } = this.#parts;
    this.#announceRemoval();
    this.#isReplacing = true;
    replacer.replace(log, group, rewritten, (isReplaced) => {
      this.#isReplacing = false;
      if (isReplaced) return replaced(first.baseOffset, last.endOffset, segment);
      // Skip the remaining segments, which may hold tombstones for the old values in this one.
      this.#files = [];
      this.#knownTo = FIRST_OFFSET;
    });
    return false;
  }

  #add(bytes: Uint8Array): void {
    const segment = this.#segment;
    const { recordsAfter } = segment;
    segment.add(bytes);
    const header = headerOf(bytes);
    const { producerId } = header;
    if (!isTransactional(header) || header.recordCount === 0) return;
    if (isControl(header)) this.#keepsRecords.delete(producerId);
    else if (this.#keepsRecords.get(producerId) !== true) {
      const isKept = segment.recordsAfter > recordsAfter || segment.hasUnreadable;
      this.#keepsRecords.set(producerId, isKept);
    }
  }

  /** Decodes a batch of the last read. An aborted batch appears to have no records. */
  #decode(bytes: Uint8Array): BatchDecoded {
    const header = this.#aborted.length === 0 ? null : headerOf(bytes);
    if (header === null || !isTransactional(header)) return this.#parts.decode(bytes);
    const { producerId, baseOffset: at } = header;
    const isAborted = this.#aborted.some(
      (one) => one.producerId === producerId && one.firstOffset <= at && at < one.lastOffset,
    );
    return isAborted ? { ok: true, batch: { header, records: [] } } : this.#parts.decode(bytes);
  }

  #announceRemoval(): void {
    if (this.#expiredTo === FIRST_OFFSET) return;
    this.log.noteTombstoneRemoval(this.#expiredTo);
    this.#tombstoneRemoval = this.log.tombstoneRemoval;
    this.#expiredTo = FIRST_OFFSET;
  }

  #finish(): void {
    const { log, replacer } = this.#parts;
    if (this.#knownTo <= log.flushed.compactedTo) return;
    log.flushed.compactedTo = this.#knownTo;
    replacer.saveCheckpoint(log);
  }

  /** The next segments that fit into one output segment and are covered by the key map. */
  #nextGroup(): readonly PartitionFile[] {
    const files = this.#files.filter(({ baseOffset }) => baseOffset < this.#knownTo);
    let sizeBytes = 0;
    const past = files.findIndex((file, at) => {
      sizeBytes += file.sizeBytes;
      return at > 0 && sizeBytes > this.#parts.segmentBytesMax;
    });
    return past === -1 ? files : files.slice(0, past);
  }

  #newSegment(): CompactedSegment {
    const { log, joinsBefore, joinsFrom = Infinity, tombstones } = this.#parts;
    return new CompactedSegment({
      decode: (bytes) => this.#decode(bytes),
      joinsBefore,
      joinsFrom,
      isKept: (record, header) => this.#isKept(record, header),
      newHorizonMs: (header, kept) =>
        header.baseOffset < this.#knownTo && !this.#endsKeptRecords(header)
          ? tombstones.newHorizonMs(header, kept)
          : null,
      isProducerState: (header) => log.producers.has(header),
    });
  }

  #isKept(record: BatchRecord, header: BatchHeader): boolean {
    const { key, value, offset: at } = record;
    const { log, tombstones, keepsTombstones, freesMemory = false } = this.#parts;
    if (key === null || this.#endsKeptRecords(header)) return true;
    const isMarker = isControl(header);
    // The marker's records were removed only now, so its delete horizon starts again.
    if (isMarker && this.#keepsRecords.has(header.producerId)) tombstones.superseded(at);
    const latest = isMarker ? -1 : this.#latest.offsetOf(key);
    if (latest > at) {
      tombstones.superseded(latest);
      return false;
    }
    if (value !== null && !isMarker) return true;
    // A producer's last marker still fences earlier coordinators.
    const isUnneeded = freesMemory && !log.producers.has(header);
    if (at >= this.#knownTo || !(isUnneeded || tombstones.isExpired(record, header))) return true;
    // The value that the tombstone deletes may be in an unreadable batch.
    if (this.#hasUnreadable || this.#segment.hasUnreadable || keepsTombstones()) return true;
    this.#expiredTo = offset(at + 1);
    return false;
  }

  #endsKeptRecords(header: BatchHeader): boolean {
    return isControl(header) && this.#keepsRecords.get(header.producerId) === true;
  }

  /** Returns the next batches before `end`, or null while a disk read is in progress. */
  #read(end: Offset): readonly Uint8Array[] | null {
    const { log, reader } = this.#parts;
    this.#ticket ??= reader.request(log, this.#at, end, STEP_BYTES);
    const { result, aborted = [] } = this.#ticket;
    if (result === "waiting") return null;
    this.#aborted = aborted;
    this.#ticket = null;
    const split = splitBatches(result);
    assert(split.ok, "a read must return only whole batches");
    const { batches } = split;
    const last = batches.at(-1);
    if (last !== undefined) this.#at = offset(headerOf(last).lastOffset + 1);
    return batches;
  }
}
