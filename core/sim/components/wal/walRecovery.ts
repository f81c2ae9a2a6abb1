/** Specifies the result of `recoverWal` in terms of the parts that were written, and of those that the files still hold. */
import { assert } from "../../../base/assert.ts";
import { equalBytes } from "../../../base/bytes.ts";
import { index, term } from "../../../base/ids.ts";
import { RECORD_HEADER_BYTES, recoverWal, segmentFileName } from "../../../wal/index.ts";
import type {
  DiskImage,
  RecoveredRecord,
  WalDamaged,
  WalDamageReason,
  WalRecovery,
  WalStart,
} from "../../../wal/index.ts";
import { readWal } from "../../../wal/recoverWal.ts";
import { damagedSentence, recoveredSentence } from "../../../wal/walReport.ts";
import { filesOf, OWNER, PlainLog } from "../../checkers/recovery/plainLog.ts";
import type { Part } from "../../checkers/recovery/plainLog.ts";
import { SECTOR_BYTES } from "../../disk/diskFiles.ts";
import { assertMatches } from "../componentRun.ts";

/** Returns the recovered log and the writer's start, or null if the files are corrupt. */
export function checkRecovery(
  { parts, segment: newest }: PlainLog,
  files: DiskImage,
  generation: number,
): [PlainLog, WalStart] | null {
  const visited: RecoveredRecord[] = [];
  const recovery = recoverWal(files, { ...OWNER, generation }, (one) => visited.push(one));
  const stored = parts.filter(({ file }) => files.has(file));
  const lost = stored.filter((part) => part.flaw || !isKept(part, files, part.bytes.length));
  const isWhole = ({ file }: Part): boolean =>
    !lost.some((one) => one.file === file && one.isPreamble);
  const logStart = stored.findLast(
    (one) => one.record?.kind === "logStart" && isWhole(one),
  )?.record;
  const start = logStart?.kind === "logStart" ? logStart.segment : 1;
  const segments = Array.from({ length: newest }, (_, at) => at + 1);
  const present = segments.filter((one) => files.has(segmentFileName(one)));
  const last = present.at(-1) ?? 1;
  const live = stored.filter(({ segment }) => segment >= start);
  const bad = lost.find(({ segment }) => segment >= start);
  const missing = segments.find((one) => one >= start && one < last && !present.includes(one));
  const validCount = (some: readonly Part[]): number =>
    some.filter((one) => one.record !== null && !lost.includes(one)).length;

  const damage = bad && corruptionAt(bad, live, files, last);
  if (damage) {
    const [{ segment, position, record, sequence }, reason] = damage;
    const validRecordsAfter = validCount(live.slice(live.indexOf(damage[0]) + 1));
    const recordNumber = record && sequence;
    return checkDamage(
      recovery,
      { segment, position, recordNumber, reason, validRecordsAfter },
      [],
    );
  }
  if (missing !== undefined) {
    const validRecordsAfter = validCount(live.filter(({ segment }) => segment > missing));
    const place = { segment: missing, position: 0, recordNumber: null };
    // The first segment may have been released by a newer one, which is the one that was lost.
    const suspects = missing === start ? [missing, last + 1] : [missing];
    return checkDamage(
      recovery,
      { ...place, reason: "segmentMissing", validRecordsAfter },
      suspects,
    );
  }

  // A segment without its whole preamble counts as empty.
  const cutAt = bad?.isPreamble ? live.find(({ file }) => file === bad.file) : bad;
  const isBeforeCut = (one: Part): boolean =>
    one.segment < last || (one.segment === last && one.position < (cutAt?.position ?? Infinity));
  const log = new PlainLog(present.length === 0 ? [] : parts.filter(isBeforeCut), start, last);
  const records = live.filter((one) => one.record !== null && isBeforeCut(one));
  const [file, sizeBytes] = [segmentFileName(last), log.sizeOf(last)];
  const cutBytes = (files.get(file)?.length ?? 0) - sizeBytes;
  const segmentCount = present.filter((one) => one >= start).length;
  const sentence = recoveredSentence(records.length, segmentCount, cutBytes);
  const hasOwner = live.some((one) => !one.record && one.version === 2 && !lost.includes(one));
  assertMatches("recovery", recovery, {
    outcome: segmentCount === 0 ? "fresh" : "recovered",
    generation: hasOwner ? OWNER.generation : generation,
    report: { recordCount: records.length, segmentCount, cutBytes, sentence },
    start: {
      truncate: cutBytes === 0 ? null : { file, sizeBytes },
      segments: log.segments,
      leftovers: present.filter((one) => one < start).map(segmentFileName),
    },
  });
  const due = records.map(({ sequence, segment, position, bytes, durableBefore, record }) => {
    return { sequence, segment, position, sizeBytes: bytes.length, durableBefore, record };
  });
  assertMatches("the recovered records", visited, due);
  return recovery.outcome === "damaged" ? null : [log, recovery.start];
}

/** An operator decides by this report what a repair would lose. Its sentence must name the `suspects`' files. */
function checkDamage(
  recovery: WalRecovery,
  due: Omit<WalDamaged, "outcome" | "sentence">,
  suspects: readonly number[],
): null {
  assertMatches("recovery", recovery, { outcome: "damaged", ...due });
  const { sentence } = recovery as WalDamaged;
  const isNamed = suspects.every((segment) => sentence.includes(segmentFileName(segment)));
  const isExplained = sentence.split(" ").length > damagedSentence(due, "").split(" ").length;
  assert(isNamed && isExplained, `recovery would omit the cause from "${sentence}"`);
  return null;
}

function isKept({ file, position, bytes }: Part, files: DiskImage, sizeBytes: number): boolean {
  const found = files.get(file)!.subarray(position, position + sizeBytes);
  return equalBytes(found, bytes.subarray(0, sizeBytes));
}

/** The part to report and the reason, given the first part that was lost. Returns null for a torn tail. */
function corruptionAt(
  bad: Part,
  live: readonly Part[],
  files: DiskImage,
  lastSegment: number,
): [Part, WalDamageReason] | null {
  const { segment, position, record, sequence } = bad;
  const bytes = files.get(bad.file)!;
  const later = live.slice(live.indexOf(bad) + 1);
  if (bad.flaw) return [bad, bad.flaw];
  if (segment < lastSegment) {
    if (bad.isPreamble || position < bytes.length) return [bad, "earlierSegmentUnreadable"];
    // Only the next header shows that whole records are missing.
    return [later.find((one) => one.segment > segment)!, "segmentHeaderWrong"];
  }
  const hasHeader = (one: Part): boolean => isKept(one, files, RECORD_HEADER_BYTES);
  if (later.some((one) => one.durableBefore >= sequence + (record ? 0 : 1) && hasHeader(one)))
    return [bad, "durableRecordUnreadable"];
  const end =
    position + (record === null || hasHeader(bad) ? bad.bytes.length : RECORD_HEADER_BYTES);
  for (let from = position; from < end; from = sectorEnd(from))
    if (bytes.subarray(from, sectorEnd(from)).every((byte) => byte === 0)) return null;
  return end > bytes.length ? null : [bad, "recordUnreadable"];
}

export function sectorEnd(position: number): number {
  return position - (position % SECTOR_BYTES) + SECTOR_BYTES;
}

/** A host does other work between the steps of a recovery, and each step has a cost. */
export function checkPauses(): void {
  const log = new PlainLog();
  const entry = { group: 0, term: term(1), entryType: "EntryNormal", context: null } as const;
  const data = new Uint8Array(16_384);
  log.startSegment([]);
  for (let at = 1; at <= 48; at++) log.add({ kind: "entry", index: index(at), ...entry, data }, 2);
  const { length } = [...readWal(filesOf(log.parts), OWNER, () => {})];
  assert(
    length >= 1 && length <= 12,
    `recovery would pause ${length} times in ${log.sizeOf(1)} bytes`,
  );
}
