/* The results of recovery, as data and as text. */
import { formatCount } from "../base/format.ts";

/** The amount of data that recovery read and truncated, for the host's log. */
export interface WalReport {
  readonly recordCount: number;
  readonly segmentCount: number;
  /** Size of the truncated torn tail; 0 if there was none. */
  readonly cutBytes: number;
  /** A readable summary. */
  readonly sentence: string;
}

/** The log is corrupt and must not be used: records that may have been acknowledged are unreadable. */
export interface WalDamaged {
  readonly outcome: "damaged";
  readonly segment: number;
  /** The unreadable record's expected sequence number; null if the segment itself is corrupt. */
  readonly recordNumber: number | null;
  readonly position: number;
  readonly reason: WalDamageReason;
  /** The number of valid records after that position. */
  readonly validRecordsAfter: number;
  /** A readable summary of the corruption and its consequence. */
  readonly sentence: string;
}

/** Why recovery rejected a log. Unlike a torn final write, none of these can be fixed by truncation. */
export type WalDamageReason =
  /** A later record proves that this one was durable. */
  | "durableRecordUnreadable"
  /** The record is unreadable and does not look like a torn write. */
  | "recordUnreadable"
  | "earlierSegmentUnreadable"
  | "segmentMissing"
  | "segmentHeaderWrong"
  /** The log belongs to another node. */
  | "otherNodesDisk"
  /** The checksums are correct, but the records are inconsistent. */
  | "recordWrong";

export function recoveredSentence(
  recordCount: number,
  segmentCount: number,
  cutBytes: number,
): string {
  if (segmentCount === 0) return "There is no log on this disk yet.";
  const found = `Recovered ${formatCount(recordCount, "record")} from ${formatCount(segmentCount, "segment")}`;
  if (cutBytes === 0) return `${found}; the log ends cleanly.`;
  return `${found}; truncated a torn tail of ${formatCount(cutBytes, "byte")} that was never synced.`;
}

export function damagedSentence(
  damage: Omit<WalDamaged, "outcome" | "sentence">,
  what: string,
): string {
  const { segment, recordNumber, position, reason, validRecordsAfter } = damage;
  const record = recordNumber === null ? "" : `, record ${recordNumber} (byte ${position})`;
  const mark =
    reason === "durableRecordUnreadable" ? ", and a later record says that it was durable" : "";
  return (
    `Segment ${segment}${record}: ${what}${mark}; ${follow(validRecordsAfter)}. ` +
    "This node does not serve or vote until it is repaired."
  );
}

function follow(validRecords: number): string {
  if (validRecords === 0) return "no valid record follows";
  return `${formatCount(validRecords, "valid record")} ${validRecords === 1 ? "follows" : "follow"}`;
}
