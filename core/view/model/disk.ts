import type { DiskFaults } from "../../machines/disk/diskFaults.ts";
import type { WalRecordKind } from "../../wal/index.ts";
import type { Tone } from "./text.ts";

/**
 * One node's disk: durable data, unsynced data and faults. The view decodes the current bytes, whereas the
 * node reads its log only at startup.
 */
export interface DiskView {
  readonly node: string;
  /** The log segments, oldest first. The last one is active. */
  readonly segments: readonly SegmentView[];
  /** The size at which the log rolls to a new segment. */
  readonly segmentBytesMax: number;
  /** The number of earlier segments that were removed after a snapshot. */
  readonly removedSegmentCount: number;
  /** All other files, such as complete and partial snapshots. */
  readonly otherFiles: readonly DiskFileView[];
  /** The last `DISK_ITEMS_MAX` items in the log, oldest first. */
  readonly items: readonly DiskItemView[];
  /** The number of readable records before `items`. */
  readonly earlierCount: number;
  /** The first unreadable part of the log; null if everything is readable. */
  readonly unreadable: DiskItemView | null;
  /** Null unless requested with `LookedAt.cutAt`. */
  readonly cut: DiskCutView | null;
  /** The most important fact about this disk. */
  readonly note: { readonly text: string; readonly tone: Tone };
  readonly faults: DiskFaults;
  /** The node has hit a disk-full error and is waiting for space. */
  readonly isFull: boolean;
  readonly sizeBytes: number;
  /** The number of durable bytes. */
  readonly durableBytes: number;
}

export const DISK_ITEMS_MAX = 40;

/** A file, consisting of durable bytes, then bytes falsely reported as synced, then unsynced bytes. */
export interface DiskFileView {
  readonly id: string;
  readonly file: string;
  readonly sizeBytes: number;
  readonly durableBytes: number;
  /** The number of bytes that a lying fsync reported as synced. */
  readonly liedBytes: number;
  /** Whether the file's directory entry survives a power loss. */
  readonly isNameDurable: boolean;
  /** A label such as "snapshot up to 120". */
  readonly text: string;
  /** Set for a file of a partition, such as "orders-0". */
  readonly partition?: string;
}

export interface SegmentView extends DiskFileView {
  readonly segment: number;
  /** The number of readable records. */
  readonly recordCount: number;
}

/** The result of recovery after a hypothetical power loss while the last segment was being written. */
export interface DiskCutView {
  /** The number of bytes of that segment that reached the disk. */
  readonly atByte: number;
  /** The number of records recovered from the whole log. */
  readonly recordCount: number;
  /** The sequence number of the last recovered record; 0 if none. */
  readonly lastSequence: number;
  /** The size of the partially written record. */
  readonly tornBytes: number;
  /** Why recovery fails or cannot be simulated; null if it succeeds. */
  readonly problem: string | null;
}

/** A log record, a segment header, or a range of unreadable bytes. */
export interface DiskItemView {
  readonly id: string;
  readonly kind: WalRecordKind | "segmentHeader" | "torn" | "damaged";
  /** The record's sequence number, even if it is unreadable; 0 for a segment header. */
  readonly sequence: number;
  readonly segment: number;
  readonly file: string;
  /** The item's byte offset in its file. */
  readonly position: number;
  readonly sizeBytes: number;
  /** The Raft index for an entry; 0 otherwise. */
  readonly index: number;
  /** The term stored in the record; 0 if none. */
  readonly term: number;
  /** A label such as "entry 12 of term 3: n1 leads orders-1". */
  readonly text: string;
  /** The highlight id of the related object. */
  readonly ref: string | null;
  /** "lied" means that a lying fsync reported the item as synced. */
  readonly state: "durable" | "lied" | "cache";
  /** The length of the item's durable prefix. */
  readonly durableBytes: number;
}

/** The raw bytes of an item on a disk. `hiddenBytes` counts those that `hex` omits. */
export interface DiskBytesView {
  /** The first `DISK_BYTES_MAX` bytes, in hex. */
  readonly hex: string;
  readonly hiddenBytes: number;
  /** Contiguous fields, in order; empty for unreadable bytes. */
  readonly fields: readonly DiskFieldView[];
}

export const DISK_BYTES_MAX = 256;

/** A range of bytes in a `DiskBytesView`, with its decoded value. */
export interface DiskFieldView {
  readonly name: string;
  /** Relative to the start of the item. */
  readonly position: number;
  readonly sizeBytes: number;
  readonly value: string;
  /** Whether the field belongs to the record's framing or to a kind of payload. */
  readonly role: "frame" | "checksum" | "term" | "vote" | "raft" | "client" | "snapshot";
}
