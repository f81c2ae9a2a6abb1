import { ByteReader, ByteWriter, int32At } from "../base/bytes.ts";
import { nodeId } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { newerRelease } from "./cluster.ts";

/**
 * A kind is stored as its position. "add" and "remove" carry an address, and so does "keep", which is an "add" that
 * also cancels a waiting removal. "upgrade" and "release" are maintenance. The last three need cluster version 2.
 */
const KINDS = ["command", "add", "remove", "keep", "upgrade", "release"] as const;

/** One run of a member's process, which is the client of §8 of the Raft paper. */
export interface Origin {
  readonly id: NodeId;
  /** Higher at each start of the member. */
  readonly start: number;
}

/** The content of a log entry. */
export interface Request extends Origin {
  readonly kind: (typeof KINDS)[number];
  /** Numbers the origin's requests from 1. A retry has the same number. */
  readonly serial: number;
  /** The serial that must be applied before this one, or 0. */
  readonly previous: number;
  /** The lowest serial whose result the origin still waits for. */
  readonly floor: number;
  readonly payload: Uint8Array;
}

/**
 * The format of an entry. All numbers are big endian.
 *
 *   "CHR1" | kind u8 | id u32 | start i64 | serial i64 | previous i64 | floor i64 | payload
 */
const MAGIC = 0x4348_5231;
export const REQUEST_HEADER_BYTES = 41;

export function writeRequest(writer: ByteWriter, request: Request): void {
  writer.u32(MAGIC);
  writer.u8(KINDS.indexOf(request.kind));
  writer.u32(request.id);
  writer.i64(request.start);
  writer.i64(request.serial);
  writer.i64(request.previous);
  writer.i64(request.floor);
  writer.bytes(request.payload);
}

export function encodeRequest(request: Request): Uint8Array {
  const writer = new ByteWriter("big", REQUEST_HEADER_BYTES + request.payload.length);
  writeRequest(writer, request);
  return writer.peek();
}

/**
 * Returns null for an entry that another program wrote.
 *
 * @throws ReplicationError if a later release wrote it.
 */
export function readRequest(data: Uint8Array): Request | null {
  if (data.length < REQUEST_HEADER_BYTES || int32At(data, 0) !== MAGIC) return null;
  const reader = new ByteReader(data, "big", 4);
  const kind = KINDS[reader.u8()];
  if (kind === undefined)
    throw newerRelease(`The log has an entry of the unknown kind ${data[4]}.`);
  return {
    kind,
    id: nodeId(reader.u32()),
    start: reader.i64(),
    serial: reader.i64(),
    previous: reader.i64(),
    floor: reader.i64(),
    payload: reader.bytes(reader.remaining),
  };
}
