import { required } from "../base/assert.ts";
import { finish } from "../base/steps.ts";
import type { Steps } from "../base/steps.ts";
import type { DiskImage } from "./disk.ts";
import { LogScan, isValidLogStart } from "./logScan.ts";
import type { RecoveredRecord } from "./logScan.ts";
import { readRecord, readRecordHeader, RECORD_HEADER_BYTES } from "./recordFormat.ts";
import type { WalSegment } from "./segmentBuffer.ts";
import { FORMAT_VERSION, readSegmentHeader, segmentFileName } from "./segmentHeader.ts";
import { findReadableRecords, findSegmentFiles, isTornWrite } from "./tornTail.ts";
import type { SegmentFile, Unreadable } from "./tornTail.ts";
import { damagedSentence, recoveredSentence } from "./walReport.ts";
import type { WalDamaged, WalDamageReason, WalReport } from "./walReport.ts";
import { freshWal } from "./walStart.ts";
import type { WalIdentity, WalStart } from "./walStart.ts";

/**
 * Recovery reads the log of a restarted node and distinguishes torn writes from corruption.
 *
 * 1. Segments are numbered without gaps. The log starts with the segment that the newest logStart
 *    record names, or with segment 1. Files before it are leftovers of an interrupted removal; a
 *    missing file after it is corruption.
 * 2. The first unreadable position is treated as a torn tail and truncated if it is in the
 *    last segment, if no later record marks it as durable, and if it looks like an incomplete write:
 *    the file ends early, or one of its sectors reads as zeros. Valid records after it were written
 *    without a sync in between, so they are truncated too.
 * 3. Everything else is corruption. The data may have been acknowledged, so it is neither skipped nor truncated,
 *    and the node must not serve. In particular this applies to a complete record with a wrong
 *    checksum, even the last one, and to anything in an earlier segment, because a segment is synced
 *    completely before the next one is created.
 * 4. A last segment without a complete preamble counts as empty. It is truncated to nothing; the
 *    records that it carries are still in the segment before.
 * 5. Inconsistent records are corruption even with correct checksums: gaps in sequences or entries, a hard
 *    state that regresses, or a segment from another node or another of this node's disks.
 *
 * Recovery assumes that the disk writes sectors atomically. It cannot detect a disk that loses the
 * end of the log after a sync, because that looks like a torn write or a shorter log.
 */
export type WalRecovery = WalRecovered | WalDamaged;

/** A successful recovery. Pass `start` to a new `WalWriter`. */
export interface WalRecovered {
  /** "fresh" means that the disk has no log yet. */
  readonly outcome: "fresh" | "recovered";
  /** The disk generation stored in the log, or the identity's generation if there is no log. */
  readonly generation: number;
  readonly report: WalReport;
  /** The initial state for a WalWriter, which also truncates any torn tail. */
  readonly start: WalStart;
}

/**
 * Reads the log and passes every record to `visit` in append order. Corruption may be detected after some
 * records have already been visited.
 */
export function recoverWal(
  image: DiskImage,
  identity: WalIdentity,
  visit: (record: RecoveredRecord) => void,
): WalRecovery {
  return finish(readWal(image, identity, visit));
}

/** Like `recoverWal`, but yields periodically. */
export function* readWal(
  image: DiskImage,
  identity: WalIdentity,
  visit: (record: RecoveredRecord) => void,
): Steps<WalRecovery> {
  const files = findSegmentFiles(image);
  if (files.length === 0) return fresh(identity);
  const startSegment = logStartOf(files);
  const live = files.filter(({ segment }) => segment >= startSegment);
  const scan = new LogScan(identity, visit);
  const segments: WalSegment[] = [];
  for (const [at, file] of live.entries()) {
    const { segment } = file;
    const before = live[at - 1];
    if (before !== undefined && segment !== before.segment + 1) return missing(files, segment - 1);
    const firstSequence = scan.lastSequence + 1;
    const unreadable = yield* scan.read(file);
    if (unreadable !== null) {
      const isLast = at === live.length - 1;
      const reason = damageReason(file, unreadable, firstSequence, isLast);
      if (reason !== null) return damaged(files, segment, unreadable, reason);
    }
    const header = scan.completeHeader;
    segments.push({
      segment,
      file: file.file,
      firstSequence: header?.firstSequence ?? firstSequence,
      sizeBytes: header === null ? 0 : (unreadable?.position ?? file.bytes.length),
    });
  }
  // Checked last: if the newest segment is corrupt, its logStart record may explain the
  // missing segments.
  if (live[0]?.segment !== startSegment) return missing(files, startSegment, true);
  const leftovers = files.slice(0, files.length - live.length).map(({ file }) => file);
  return recovered(scan, segments, lastOf(live), leftovers);
}

/** The first segment of the log, according to the newest segment with a complete preamble. */
function logStartOf(files: readonly SegmentFile[]): number {
  for (const { segment, bytes } of files.toReversed()) {
    const start = readLogStart(segment, bytes);
    if (start !== null) return start;
  }
  return 1;
}

/**
 * Reads the log start that a segment declares. Returns null if the preamble is incomplete or the segment has
 * version 1, whose logs had only one segment.
 */
function readLogStart(segment: number, bytes: Uint8Array): number | null {
  const read = readSegmentHeader(bytes);
  if (!read.ok) return null;
  const place = { segment, version: read.header.version };
  let position = read.header.sizeBytes;
  let start: number | null = null;
  for (let left = 1; left > 0; left--) {
    const header = readRecordHeader(bytes, place, position);
    if (header === null) return null;
    const found = readRecord(bytes, place, position, header);
    if (found.kind !== "record") return null;
    if (start === null) {
      if (found.record.kind !== "logStart") return null;
      start = found.record.segment;
      left += found.record.carriedCount;
    }
    position += RECORD_HEADER_BYTES + header.payloadBytes;
  }
  return start !== null && isValidLogStart(start, segment) ? start : null;
}

/** Classifies an unreadable position. Returns the kind of corruption, or null for a torn tail. */
function damageReason(
  file: SegmentFile,
  unreadable: Unreadable,
  firstSequence: number,
  isLast: boolean,
): WalDamageReason | null {
  const { problem, recordNumber, next } = unreadable;
  if (problem !== "short" && problem !== "checksum") return problem;
  if (!isLast) return "earlierSegmentUnreadable";
  const { durableBefore } = findReadableRecords(file, next);
  // lesson half-a-write
  if (durableBefore >= (recordNumber ?? firstSequence)) return "durableRecordUnreadable";
  return isTornWrite(file.bytes, unreadable) ? null : "recordUnreadable";
}

function fresh(identity: WalIdentity): WalRecovered {
  const start = freshWal(identity);
  const sentence = recoveredSentence(0, 0, 0);
  const report = { recordCount: 0, segmentCount: 0, cutBytes: 0, sentence };
  return { outcome: "fresh", generation: start.generation, report, start };
}

function recovered(
  scan: LogScan,
  segments: readonly WalSegment[],
  lastFile: SegmentFile,
  leftovers: readonly string[],
): WalRecovered {
  const { recordCount, generation, lastSequence, index, completeHeader } = scan;
  const { segment, file, sizeBytes } = lastOf(segments);
  const cutBytes = lastFile.bytes.length - sizeBytes;
  const segmentCount = segments.length;
  const sentence = recoveredSentence(recordCount, segmentCount, cutBytes);
  return {
    outcome: "recovered",
    generation,
    report: { recordCount, segmentCount, cutBytes, sentence },
    start: {
      node: scan.node,
      generation,
      segment,
      file,
      exists: true,
      closed: completeHeader !== null && completeHeader.version < FORMAT_VERSION,
      sizeBytes,
      lastSequence,
      truncate: cutBytes === 0 ? null : { file, sizeBytes },
      segments,
      index,
      leftovers,
    },
  };
}

function lastOf<Segment>(segments: readonly Segment[]): Segment {
  return required(segments.at(-1), "a log that is not fresh must have a segment");
}

/**
 * A missing first segment may have been removed on purpose. In that case, the file that was actually lost is
 * the newest segment, which recorded the removal.
 */
function missing(files: readonly SegmentFile[], segment: number, isFirst = false): WalDamaged {
  const next = segmentFileName(lastOf(files).segment + 1);
  const what = `its file is missing (${segmentFileName(segment)}${isFirst ? `, or else the newest file, ${next}` : ""})`;
  const nowhere = { recordNumber: null, position: 0, next: 0, what };
  return damaged(files, segment, nowhere, "segmentMissing");
}

function damaged(
  files: readonly SegmentFile[],
  segment: number,
  place: Pick<Unreadable, "recordNumber" | "position" | "next" | "what">,
  reason: WalDamageReason,
): WalDamaged {
  let validRecordsAfter = 0;
  for (const file of files) {
    if (file.segment < segment) continue;
    const from = file.segment === segment ? place.next : 0;
    validRecordsAfter += findReadableRecords(file, from).validRecords;
  }
  const { recordNumber, position, what } = place;
  const found = { segment, recordNumber, position, reason, validRecordsAfter };
  return { outcome: "damaged", ...found, sentence: damagedSentence(found, what) };
}
