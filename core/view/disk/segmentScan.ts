import {
  FORMAT_VERSION,
  isTornWrite,
  readRecord,
  readRecordHeader,
  readSegmentHeader,
  RECORD_HEADER_BYTES,
  SEGMENT_HEADER_BYTES,
} from "../../wal/index.ts";
import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import type {
  FormatVersion,
  RecordHeader,
  RecordPlace,
  SegmentHeader,
  WalRecord,
} from "../../wal/index.ts";

/** A range of a log file, from `position` up to but not including `end`. */
export type Found = FoundHeader | FoundRecord | FoundUnreadable;

interface Place {
  readonly position: number;
  readonly end: number;
}
export interface FoundHeader extends Place {
  readonly kind: "header";
  readonly header: SegmentHeader;
}
export interface FoundRecord extends Place {
  readonly kind: "record";
  readonly version: FormatVersion;
  readonly header: RecordHeader;
  readonly record: WalRecord;
}
export interface FoundUnreadable extends Place {
  readonly kind: "unreadable";
  /** The sequence number that was expected at this position. */
  readonly sequence: number;
  readonly reason: string;
  /** Whether the bytes look like a torn write. */
  readonly isUnfinished: boolean;
}

/**
 * Reads a log file incrementally as it grows, and starts over after any other change. Unreadable bytes are
 * skipped, so the view also shows the records after a corrupted range.
 */
export class SegmentScan {
  readonly segment: number;
  #version = -1;
  /** Taken from the segment header. If the header is unreadable, the current version is assumed. */
  #place: RecordPlace;
  #position = 0;
  #sizeBytes = 0;
  #lastSequence = 0;
  #recordCount = 0;
  #end: FoundUnreadable | null = null;

  constructor(segment: number) {
    this.segment = segment;
    this.#place = { segment, version: FORMAT_VERSION };
  }

  /** The number of readable records. */
  get recordCount(): number {
    return this.#recordCount;
  }

  get lastSequence(): number {
    return this.#lastSequence;
  }

  /** The unreadable bytes at the end of the file, or null. */
  get end(): FoundUnreadable | null {
    return this.#end;
  }

  /**
   * Returns the items found since the last call, excluding an unreadable tail. If `isNew` is true, the file
   * was reread from the start and earlier items are invalid. `lastSequence` comes from the previous segment.
   */
  read(file: DiskFile, lastSequence: number): { isNew: boolean; found: readonly Found[] } {
    const isNew = file.version !== this.#version || file.sizeBytes < this.#sizeBytes;
    if (isNew) this.#startOver(file.version, lastSequence);
    if (file.sizeBytes === this.#sizeBytes) return { isNew, found: [] };
    this.#sizeBytes = file.sizeBytes;
    this.#end = null;
    const bytes = file.bytes.subarray(0, file.sizeBytes);
    const all: Found[] = [];
    while (this.#position < bytes.length) {
      const read = this.#position === 0 ? this.#readHeader(bytes) : this.#readRecord(bytes);
      const found = read.kind === "bad" ? this.#unreadable(bytes, read) : read;
      if (found.kind === "unreadable" && found.end === bytes.length) {
        this.#end = found;
        break;
      }
      all.push(found);
      this.#pass(found);
    }
    return { isNew, found: all };
  }

  #startOver(version: number, lastSequence: number): void {
    this.#version = version;
    this.#position = 0;
    this.#sizeBytes = 0;
    this.#lastSequence = lastSequence;
    this.#recordCount = 0;
    this.#end = null;
  }

  #pass(found: Found): void {
    this.#position = found.end;
    if (found.kind === "header") {
      this.#lastSequence = found.header.firstSequence - 1;
      this.#place = { segment: this.segment, version: found.header.version };
    }
    if (found.kind === "unreadable") this.#lastSequence = found.sequence;
    if (found.kind === "record") {
      this.#lastSequence = found.header.sequence;
      this.#recordCount++;
    }
  }

  #readHeader(bytes: Uint8Array): FoundHeader | Bad {
    const read = readSegmentHeader(bytes);
    if (!read.ok) return bad(read.problem, SEGMENT_HEADER_BYTES, read.reason);
    const { header } = read;
    return { kind: "header", position: 0, end: header.sizeBytes, header };
  }

  #readRecord(bytes: Uint8Array): FoundRecord | Bad {
    const position = this.#position;
    const payloadStart = position + RECORD_HEADER_BYTES;
    const header = readRecordHeader(bytes, this.#place, position);
    if (header === null) {
      return payloadStart > bytes.length
        ? bad("short", payloadStart, "its header is incomplete")
        : bad("checksum", payloadStart, "its header checksum does not match");
    }
    const end = payloadStart + header.payloadBytes;
    const read = readRecord(bytes, this.#place, position, header);
    if (read.kind !== "record") return bad(read.kind, end, REASONS[read.kind]);
    const { version } = this.#place;
    return { kind: "record", position, end, version, header, record: read.record };
  }

  #unreadable(bytes: Uint8Array, { problem, end, reason }: Bad): FoundUnreadable {
    const position = this.#position;
    const tried = { problem, position, end, next: position + 1, what: reason };
    return {
      kind: "unreadable",
      position,
      end: this.#nextRecord(bytes),
      sequence: this.#lastSequence + 1,
      reason,
      isUnfinished: isTornWrite(bytes, tried),
    };
  }

  /**
   * Returns the position of the next valid record header, or the end of the file. Checksums include the
   * position, so a valid header cannot be a copy inside a payload.
   */
  #nextRecord(bytes: Uint8Array): number {
    for (let at = this.#position + 1; at <= bytes.length - RECORD_HEADER_BYTES; at++) {
      if (readRecordHeader(bytes, this.#place, at) !== null) return at;
    }
    return bytes.length;
  }
}

/** Why the bytes at a position cannot be read, and where the record would end. */
interface Bad {
  readonly kind: "bad";
  readonly problem: "short" | "checksum" | "wrong";
  readonly end: number;
  readonly reason: string;
}

function bad(problem: Bad["problem"], end: number, reason: string): Bad {
  return { kind: "bad", problem, end, reason };
}

const REASONS = {
  short: "its payload is incomplete",
  checksum: "its payload checksum does not match",
  wrong: "its record kind is unknown",
};
