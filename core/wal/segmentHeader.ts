import { crc32c } from "../base/crc32c.ts";
import type { ByteWriter } from "../base/bytes.ts";
import { ByteReader } from "../base/bytes.ts";
import { nodeId } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";

/**
 * The header of a log file. All numbers are little endian.
 *
 *   version 2   magic u32 | version u32 | segment i64 | predecessor i64 | first sequence i64
 *               | node u32 | generation u32 | crc32c u32
 *   version 1   the same without node and generation
 */
export const SEGMENT_HEADER_BYTES = 44;
const VERSION_1_HEADER_BYTES = 36;

/** The version that is written. Version 1 can still be read. */
export const FORMAT_VERSION = 2;
/** The versions of the segment format that can be read. Version 2 adds the `SegmentOwner`. */
export type FormatVersion = 1 | 2;

/** "CHWL" in little endian. */
const MAGIC = 0x4c57_4843;
const VERSION_AT = 4;

/** The start of a segment file, which links it to the previous segment. */
export interface SegmentHeader {
  readonly version: FormatVersion;
  readonly segment: number;
  /** The previous segment; 0 if there is none. */
  readonly predecessor: number;
  readonly firstSequence: number;
  /** The node and disk that the log belongs to; null in version 1. */
  readonly owner: SegmentOwner | null;
  /** Size of this header, which is the position of the first record. */
  readonly sizeBytes: number;
}

/** Identifies the disk that a segment was written for, so that a node rejects another node's log. */
export interface SegmentOwner {
  readonly node: NodeId;
  /** 0 for a node's first disk, incremented for each replacement. */
  readonly generation: number;
}

const FILE_NAME = /^wal-(\d{20})\.log$/;

/** The name of a segment's file, padded so that the names sort in log order. */
export function segmentFileName(segment: number): string {
  return `wal-${String(segment).padStart(20, "0")}.log`;
}

/** The segment number in a file name; null if the file is not a log segment. */
export function segmentOfFileName(file: string): number | null {
  const digits = FILE_NAME.exec(file)?.[1];
  if (digits === undefined) return null;
  const segment = Number(digits);
  return Number.isSafeInteger(segment) && segment > 0 ? segment : null;
}

/** Appends a header of the current version. */
export function writeSegmentHeader(
  writer: ByteWriter,
  header: Pick<SegmentHeader, "segment" | "firstSequence"> & SegmentOwner,
): void {
  const start = writer.size;
  writer.u32(MAGIC);
  writer.u32(FORMAT_VERSION);
  writer.i64(header.segment);
  writer.i64(header.segment - 1);
  writer.i64(header.firstSequence);
  writer.u32(header.node);
  writer.u32(header.generation);
  writer.u32(crc32c(writer.peek(), start, writer.size));
}

/** A decoded header, or the reason why it is unreadable. */
export type SegmentHeaderRead =
  | { readonly ok: true; readonly header: SegmentHeader }
  | {
      readonly ok: false;
      /**
       * "short": the file ends within the header. "wrong": the checksum is correct, but this version cannot
       * read the header.
       */
      readonly problem: "short" | "checksum" | "wrong";
      readonly reason: string;
    };

/** Decodes the header at the start of a segment file, in any format version. Never throws. */
export function readSegmentHeader(bytes: Uint8Array): SegmentHeaderRead {
  const isVersion1 = bytes.length > VERSION_AT && bytes[VERSION_AT] === 1;
  const sizeBytes = isVersion1 ? VERSION_1_HEADER_BYTES : SEGMENT_HEADER_BYTES;
  if (bytes.length < sizeBytes) return invalid("short", "the segment header is truncated");
  const reader = new ByteReader(bytes, "little", 0, sizeBytes);
  const magic = reader.u32();
  const version = reader.u32();
  const segment = reader.i64();
  const predecessor = reader.i64();
  const firstSequence = reader.i64();
  const owner = isVersion1 ? null : { node: nodeId(reader.u32()), generation: reader.u32() };
  const crc = reader.u32();
  if (reader.failed || crc !== crc32c(bytes, 0, sizeBytes - 4)) {
    return invalid("checksum", "the segment header's checksum is wrong");
  }
  if (magic !== MAGIC) return invalid("wrong", "the file is not a log segment");
  if (version !== 1 && version !== 2) {
    return invalid("wrong", `unknown format version ${version}`);
  }
  return { ok: true, header: { version, segment, predecessor, firstSequence, owner, sizeBytes } };
}

function invalid(
  problem: "short" | "checksum" | "wrong",
  reason: string,
): Extract<SegmentHeaderRead, { ok: false }> {
  return { ok: false, problem, reason };
}
