import { ByteReader, ByteWriter } from "../base/bytes.ts";
import { crc32c } from "../base/crc32c.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";
import { listedFile } from "./disk.ts";
import type { DiskImage } from "./disk.ts";

/** A snapshot of a Raft group's state machine, with the group's configuration. */
export interface SnapshotFile {
  readonly group: number;
  /** Index and term of the last entry applied to `data`. */
  readonly index: Index;
  readonly term: Term;
  readonly members: SnapshotMembers;
  readonly data: Uint8Array;
}

/** Raft's ConfState. */
export interface SnapshotMembers {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly votersOutgoing: readonly NodeId[];
  readonly learnersNext: readonly NodeId[];
  readonly autoLeave: boolean;
}

/**
 * The format of a snapshot file. All numbers are little endian.
 *
 *   magic u32 | version u32 | group u32 | index i64 | term i64 | auto leave u8
 *   | voters | learners | outgoing voters | next learners, each as count u32 and ids i64
 *   | data length u32 | data | crc32c u32 of everything before it
 */
const VERSION = 1;
/** "CHSN" in little endian. */
const MAGIC = 0x4e53_4843;
const CRC_BYTES = 4;
export const SNAPSHOT_PIECE_BYTES = 8_388_608;

const FILE_NAME = /^snapshot-(\d{10})-(\d{20})\.snap(\.tmp)?$/;
const TEMPORARY_PART = 3;

export function snapshotFileName({ group, index }: Pick<SnapshotFile, "group" | "index">): string {
  return `snapshot-${String(group).padStart(10, "0")}-${String(index).padStart(20, "0")}.snap`;
}

/**
 * Snapshots are written under this name and then renamed, so a file with the final name is always complete.
 */
export function temporaryFileName(snapshot: Pick<SnapshotFile, "group" | "index">): string {
  return `${snapshotFileName(snapshot)}.tmp`;
}

/** Parses the group and index from a file name. Returns null unless it names a complete snapshot. */
export function snapshotOfFileName(file: string): Pick<SnapshotFile, "group" | "index"> | null {
  const name = FILE_NAME.exec(file);
  if (name === null || name[TEMPORARY_PART] !== undefined) return null;
  return { group: Number(name[1]), index: Number(name[2]) as Index };
}

/**
 * Yields the file in pieces, and returns the last one, so that copying and checksumming a large snapshot does not
 * delay a node's heartbeats.
 */
export function* encodeSnapshot(snapshot: SnapshotFile): Generator<Uint8Array, Uint8Array> {
  const { data } = snapshot;
  let crc = 0;
  for (let from = 0; ; from += SNAPSHOT_PIECE_BYTES) {
    const piece = data.subarray(from, from + SNAPSHOT_PIECE_BYTES);
    const writer = new ByteWriter("little", piece.length + 256);
    if (from === 0) writeHeader(writer, snapshot);
    writer.bytes(piece);
    crc = crc32c(writer.peek(), 0, writer.size, crc);
    if (from + piece.length === data.length) {
      writer.u32(crc);
      return writer.peek();
    }
    yield writer.peek();
  }
}

function writeHeader(
  writer: ByteWriter,
  { group, index, term, members, data }: SnapshotFile,
): void {
  writer.u32(MAGIC);
  writer.u32(VERSION);
  writer.u32(group);
  writer.i64(index);
  writer.i64(term);
  writer.u8(members.autoLeave ? 1 : 0);
  writeNodes(writer, members.voters);
  writeNodes(writer, members.learners);
  writeNodes(writer, members.votersOutgoing);
  writeNodes(writer, members.learnersNext);
  writer.u32(data.length);
}

/** Decodes a snapshot, or returns the reason it is invalid. The snapshot's data is a view into `bytes`. */
export function decodeSnapshot(bytes: Uint8Array): SnapshotFile | string {
  const end = bytes.length - CRC_BYTES;
  if (end < 0) return "the file is truncated";
  if (new ByteReader(bytes, "little", end).u32() !== crc32c(bytes, 0, end)) {
    return "its checksum is wrong";
  }
  const reader = new ByteReader(bytes, "little", 0, end);
  if (reader.u32() !== MAGIC) return "the file is not a snapshot";
  const version = reader.u32();
  if (version !== VERSION) return `unknown format version ${version}`;
  const group = reader.u32();
  const index = reader.i64() as Index;
  const term = reader.i64() as Term;
  const autoLeave = reader.u8() === 1;
  const voters = readNodes(reader);
  const learners = readNodes(reader);
  const votersOutgoing = readNodes(reader);
  const learnersNext = readNodes(reader);
  const data = reader.bytes(reader.u32());
  if (reader.failed || reader.remaining > 0) return "the file size does not match its contents";
  const members = { voters, learners, votersOutgoing, learnersNext, autoLeave };
  return { group, index, term, members, data };
}

/** The snapshot files found on a disk. */
export interface SnapshotsFound {
  /** Valid snapshots, with the highest index first. */
  readonly snapshots: readonly SnapshotFile[];
  /** Invalid snapshots. They are kept until a new one is saved. */
  readonly ignored: readonly { readonly file: string; readonly reason: string }[];
  /** Temporary files left by interrupted saves. */
  readonly leftovers: readonly string[];
}

/** Finds the snapshots of one group, or of all groups. Their data fields are views into the image. */
export function findSnapshots(image: DiskImage, group: number | null = null): SnapshotsFound {
  const snapshots: SnapshotFile[] = [];
  const ignored: { file: string; reason: string }[] = [];
  const leftovers: string[] = [];
  for (const file of image.keys()) {
    const name = FILE_NAME.exec(file);
    if (name === null || (group !== null && Number(name[1]) !== group)) continue;
    if (name[TEMPORARY_PART] !== undefined) {
      leftovers.push(file);
      continue;
    }
    const snapshot = decodeSnapshot(listedFile(image, file));
    if (typeof snapshot === "string") ignored.push({ file, reason: snapshot });
    else if (snapshotFileName(snapshot) === file) snapshots.push(snapshot);
    else ignored.push({ file, reason: "its group or index does not match its file name" });
  }
  snapshots.sort((a, b) => b.index - a.index);
  return { snapshots, ignored, leftovers };
}

function writeNodes(writer: ByteWriter, nodes: readonly NodeId[]): void {
  writer.u32(nodes.length);
  for (const node of nodes) writer.i64(node);
}

function readNodes(reader: ByteReader): NodeId[] {
  const nodes: NodeId[] = [];
  for (let left = reader.u32(); left > 0 && !reader.failed; left--) {
    nodes.push(reader.i64() as NodeId);
  }
  return nodes;
}
