import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import type { Steps } from "../base/steps.ts";
import type { HardStateRecord, WalRecord } from "./record.ts";
import { readRecord, readRecordHeader, RECORD_HEADER_BYTES } from "./recordFormat.ts";
import type { RecordHeader } from "./recordFormat.ts";
import { readSegmentHeader, SEGMENT_HEADER_BYTES } from "./segmentHeader.ts";
import type { SegmentHeader } from "./segmentHeader.ts";
import type { SegmentFile, Unreadable } from "./tornTail.ts";
import { WalIndex } from "./walIndex.ts";
import type { WalIdentity } from "./walStart.ts";

/** Number of bytes to read before yielding. */
const STEP_BYTES = 262_144;

/** A log record found during recovery. Its byte fields are views into the file. */
export interface RecoveredRecord {
  readonly sequence: number;
  readonly segment: number;
  /** File offset of the record's header. `sizeBytes` covers the header and the payload. */
  readonly position: number;
  readonly sizeBytes: number;
  readonly durableBefore: number;
  readonly record: WalRecord;
}

/**
 * Reads a log segment by segment and checks its consistency. A segment's preamble (the logStart record and
 * the carried records after it) is emitted either completely or not at all.
 */
export class LogScan {
  readonly index = new WalIndex();
  readonly #identity: WalIdentity;
  readonly #visit: (record: RecoveredRecord) => void;
  readonly #hardStates = new Map<number, HardStateRecord>();
  /** Null until read from a segment header. */
  #generation: number | null = null;
  /** Header of the current segment; null if it is unreadable. */
  #header: SegmentHeader | null = null;
  #lastSequence: number | null = null;
  #recordCount = 0;
  /** Preamble records, buffered until all `#preambleCount` of them have been read. */
  #preamble: RecoveredRecord[] = [];
  #preambleCount = 0;

  constructor(identity: WalIdentity, visit: (record: RecoveredRecord) => void) {
    this.#identity = identity;
    this.#visit = visit;
  }

  /** Sequence number of the last record emitted. Sequence numbers have no gaps. */
  get lastSequence(): number {
    return this.#lastSequence ?? 0;
  }

  get recordCount(): number {
    return this.#recordCount;
  }

  get node(): NodeId {
    return this.#identity.node;
  }

  get generation(): number {
    return this.#generation ?? this.#identity.generation ?? 0;
  }

  /** Header of the current segment; null until its preamble is complete. */
  get completeHeader(): SegmentHeader | null {
    return this.#preambleCount === 0 ? this.#header : null;
  }

  /**
   * Reads the records of the next segment. Returns where and why reading stopped, or null if it reached the
   * end of the file.
   */
  *read({ segment, bytes }: SegmentFile): Steps<Unreadable | null> {
    this.#header = null;
    const read = readSegmentHeader(bytes);
    if (!read.ok) {
      const problem = read.problem === "wrong" ? "segmentHeaderWrong" : read.problem;
      return headerUnreadable(problem, read.reason, 1);
    }
    const { header } = read;
    const mismatch = this.#segmentMismatch(header, segment);
    if (mismatch !== null) return mismatch;
    this.#header = header;
    this.#lastSequence ??= header.firstSequence - 1;
    this.#preambleCount = header.version === 1 ? 0 : 1;
    let position = header.sizeBytes;
    for (let pauseAt = STEP_BYTES; position < bytes.length;) {
      const next = this.#readRecord(bytes, header, position);
      if (typeof next !== "number") return next;
      position = next;
      if (position < pauseAt) continue;
      pauseAt = position + STEP_BYTES;
      yield;
    }
    return this.#preambleCount === 0
      ? null
      : this.#unreadable("short", position, position, INCOMPLETE);
  }

  #segmentMismatch(header: SegmentHeader, segment: number): Unreadable | null {
    const { node } = this.#identity;
    const { owner, firstSequence, sizeBytes } = header;
    if (owner !== null && owner.node !== node) {
      const what = `the log was written by node ${owner.node}, but this is node ${node}`;
      return headerUnreadable("otherNodesDisk", what, sizeBytes);
    }
    const isFirst = this.#lastSequence === null;
    const expected = isFirst && segment > 1 ? firstSequence : this.lastSequence + 1;
    const isInPlace = header.segment === segment && header.predecessor === segment - 1;
    const generation = owner?.generation ?? this.#generation;
    const isSameDisk = this.#generation === null || generation === this.#generation;
    if (!isInPlace || firstSequence !== expected || !isSameDisk) {
      const what = "the segment's header does not match its position in the log";
      return headerUnreadable("segmentHeaderWrong", what, sizeBytes);
    }
    this.#generation = generation;
    return null;
  }

  /** Reads one record. Returns the position after it, or why it is unreadable. */
  #readRecord(bytes: Uint8Array, place: SegmentHeader, position: number): number | Unreadable {
    const header = readRecordHeader(bytes, place, position);
    if (header === null) {
      const end = position + RECORD_HEADER_BYTES;
      const problem = end > bytes.length ? "short" : "checksum";
      return this.#unreadable(problem, position, end, PROBLEM_TEXT[problem], position + 1);
    }
    const sizeBytes = RECORD_HEADER_BYTES + header.payloadBytes;
    const end = position + sizeBytes;
    const read = readRecord(bytes, place, position, header);
    if (read.kind !== "record") {
      const problem = read.kind === "wrong" ? "recordWrong" : read.kind;
      return this.#unreadable(problem, position, end, PROBLEM_TEXT[read.kind]);
    }
    const { record } = read;
    const mismatch = this.#recordMismatch(header, record, place, position);
    if (mismatch !== null) return this.#unreadable("recordWrong", position, end, mismatch);
    const { sequence, durableBefore } = header;
    const { segment } = place;
    this.#take({ sequence, segment, position, sizeBytes, durableBefore, record });
    return end;
  }

  #take(found: RecoveredRecord): void {
    if (this.#preambleCount === 0) return this.#emit(found);
    this.#preamble.push(found);
    const { record } = found;
    if (record.kind === "logStart") this.#preambleCount += record.carriedCount;
    if (this.#preamble.length < this.#preambleCount) return;
    this.#preambleCount = 0;
    for (const each of this.#preamble) this.#emit(each);
    this.#preamble = [];
  }

  #emit(found: RecoveredRecord): void {
    const { record, sequence } = found;
    this.#lastSequence = sequence;
    this.#recordCount++;
    this.index.append(record, sequence);
    if (record.kind === "hardState") this.#hardStates.set(record.group, record);
    // An empty snapshot drops the group, which the node may later join as a new member.
    if (record.kind === "snapshot" && record.installed && record.index === 0)
      this.#hardStates.delete(record.group);
    this.#visit(found);
  }

  get #nextSequence(): number {
    return this.lastSequence + this.#preamble.length + 1;
  }

  /** Returns why an intact record is inconsistent with the preceding log, or null if it is consistent. */
  #recordMismatch(
    { sequence, durableBefore }: RecordHeader,
    record: WalRecord,
    place: SegmentHeader,
    position: number,
  ): string | null {
    if (sequence !== this.#nextSequence) return `unexpected sequence number ${sequence}`;
    if (durableBefore < 0 || durableBefore >= sequence) {
      return `invalid durable-before mark ${durableBefore}`;
    }
    const beginsSegment = place.version > 1 && position === place.sizeBytes;
    if (beginsSegment !== (record.kind === "logStart")) {
      return beginsSegment
        ? "a segment must start with a logStart record"
        : "a logStart record must start a segment";
    }
    if (record.kind === "logStart" && !isValidLogStart(record.segment, place.segment)) {
      return `the log cannot start with segment ${record.segment}`;
    }
    if (record.kind === "hardState") return this.#hardStateRegression(record);
    if (record.kind !== "entry" || this.index.accepts(record.group, record.index)) return null;
    const last = this.index.lastIndex(record.group);
    return `entry ${record.index} leaves a gap after entry ${last}`;
  }

  /** Terms and commit indexes never decrease, and a vote is final within its term. */
  #hardStateRegression({ group, term, vote, commit }: HardStateRecord): string | null {
    const before = this.#hardStates.get(group);
    if (before === undefined) return null;
    if (term < before.term) return `the term went back from ${before.term} to ${term}`;
    if (commit < before.commit)
      return `the commit index went back from ${before.commit} to ${commit}`;
    const keepsVote = term > before.term || before.vote === NO_NODE || vote === before.vote;
    return keepsVote ? null : `the vote in term ${term} changed from ${before.vote} to ${vote}`;
  }

  #unreadable(
    problem: Unreadable["problem"],
    position: number,
    end: number,
    what: string,
    next = end,
  ): Unreadable {
    return { problem, recordNumber: this.#nextSequence, position, end, next, what };
  }
}

/**
 * Whether `segment` may declare `start` as the first segment of the log. Only segment 1 may refer to itself:
 * a later segment could be torn, so its predecessor must keep a copy of the carried records.
 */
export function isValidLogStart(start: number, segment: number): boolean {
  return start >= 1 && start <= Math.max(1, segment - 1);
}

const PROBLEM_TEXT = {
  short: "the file ends in the middle of the record",
  checksum: "its checksum is wrong",
  wrong: "this version cannot decode it",
};
const INCOMPLETE = "the file ends before this record";

function headerUnreadable(problem: Unreadable["problem"], what: string, next: number): Unreadable {
  return { problem, recordNumber: null, position: 0, end: SEGMENT_HEADER_BYTES, next, what };
}
