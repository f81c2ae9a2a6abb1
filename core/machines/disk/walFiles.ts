/** Finds the write-ahead log among a disk's files, for the faults and checks that aim at its records. */
import {
  FORMAT_VERSION,
  readRecordHeader,
  RECORD_HEADER_BYTES,
  SEGMENT_HEADER_BYTES,
  segmentOfFileName,
} from "../../wal/index.ts";
import type { RecordHeader } from "../../wal/index.ts";

export type PlacedRecord = RecordHeader & { readonly position: number };

export function isWal(name: string): boolean {
  return segmentOfFileName(name) !== null;
}

/** The records of a WAL segment, up to the first one with an invalid header. */
export function recordsOf(file: string, bytes: Uint8Array): PlacedRecord[] {
  const place = { segment: segmentOfFileName(file)!, version: FORMAT_VERSION } as const;
  const records: PlacedRecord[] = [];
  for (let position = SEGMENT_HEADER_BYTES; ;) {
    const header = readRecordHeader(bytes, place, position);
    if (header === null) return records;
    records.push({ ...header, position });
    position += RECORD_HEADER_BYTES + header.payloadBytes;
  }
}
