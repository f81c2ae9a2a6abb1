import { ByteWriter } from "../../base/bytes.ts";
import { xxHash32 } from "./checksums.ts";
import { findMatches, LAST_LITERAL_BYTES, LAST_MATCH_BYTES, MATCH_BYTES_MIN } from "./matches.ts";
import { check, checkSize, collect, viewOf } from "./output.ts";
import type { Output } from "./output.ts";

/** The lz4 frame format. */
const MAGIC = 0x184d2204;
/** Set in a block's size field if the block is not compressed. */
const STORED = 0x8000_0000;
/** Version 1 with independent blocks of up to 64 KiB, and the checksum of that descriptor. */
const DESCRIPTOR = Uint8Array.of(0x60, 0x40, 0x82);
const BLOCK_BYTES = 65_536;
/** A length of this value continues in the following bytes. */
const LONG = 15;
const LATE_MATCH = "a match is too close to the end of its block";

export function compressLz4(bytes: Uint8Array, level: number = 9): Uint8Array {
  const writer = new ByteWriter("little", 256);
  writer.u32(MAGIC);
  writer.bytes(DESCRIPTOR);
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = bytes.subarray(at, at + BLOCK_BYTES);
    const compressed = compressBlock(block, level);
    const isSmaller = compressed.length < block.length;
    writer.u32(isSmaller ? compressed.length : STORED + block.length);
    writer.bytes(isSmaller ? compressed : block);
  }
  writer.u32(0);
  return writer.take();
}

function compressBlock(block: Uint8Array, level: number): Uint8Array {
  const writer = new ByteWriter("little", block.length);
  const writeLength = (length: number): void => {
    for (let rest = length - LONG; rest >= 0; rest -= 0xff) writer.u8(Math.min(rest, 0xff));
  };
  const writeLiterals = (start: number, length: number, matchCode: number): void => {
    writer.u8((Math.min(length, LONG) << 4) | Math.min(matchCode, LONG));
    writeLength(length);
    writer.bytes(block.subarray(start, start + length));
  };
  const { sequences, restStart } = findMatches(block, level);
  for (const { literalStart, literalBytes, distance, matchBytes } of sequences) {
    writeLiterals(literalStart, literalBytes, matchBytes - MATCH_BYTES_MIN);
    writer.u16(distance);
    writeLength(matchBytes - MATCH_BYTES_MIN);
  }
  writeLiterals(restStart, block.length - restStart, 0);
  return writer.peek();
}

/** Like Kafka, ignores any bytes after the first frame. */
export function decompressLz4(bytes: Uint8Array, bytesMax: number): Uint8Array {
  return collect(bytes.length, bytesMax, (output) => readFrame(bytes, output));
}

function readFrame(bytes: Uint8Array, output: Output): void {
  const view = viewOf(bytes);
  check(view.getUint32(0, true) === MAGIC, "invalid magic number");
  const flags = view.getUint8(4);
  const sizeCode = view.getUint8(5);
  check((flags & 0xc3) === 0x40 && (sizeCode & 0xcf) === 0x40, "unsupported frame descriptor");
  const blockBytesMax = 1 << (8 + 2 * (sizeCode >> 4));
  const hasSize = (flags & 0x08) !== 0;
  let at = hasSize ? 14 : 6;
  const descriptorSum = (xxHash32(bytes.subarray(4, at)) >> 8) & 0xff;
  check(view.getUint8(at++) === descriptorSum, "checksum mismatch");
  const verify = (summed: Uint8Array): void => {
    check(view.getUint32(at, true) === xxHash32(summed), "checksum mismatch");
    at += 4;
  };
  let hasEmptyBlock = false;
  for (let size = view.getUint32(at, true); size !== 0; size = view.getUint32(at, true)) {
    const start = at + 4;
    at = start + (size % STORED);
    check(at <= bytes.length, "a block is truncated");
    const block = bytes.subarray(start, at);
    const blockStart = output.size;
    if (size >= STORED) output.append(block);
    else decompressBlock(block, output, (flags & 0x20) === 0 ? 0 : blockStart, blockBytesMax);
    const blockBytes = Math.max(block.length, output.size - blockStart);
    check(blockBytes <= blockBytesMax, "a block exceeds the maximum block size");
    // Kafka's consumers take an empty block for the end of the frame.
    if (output.size === blockStart) hasEmptyBlock = true;
    else check(!hasEmptyBlock, "content follows an empty block");
    if ((flags & 0x10) !== 0) verify(block);
  }
  at += 4;
  if ((flags & 0x04) !== 0 && output.isKept) verify(output.bytes);
  // The reference implementation takes a size of 0 for unknown.
  if (hasSize) checkSize(output.size, Number(view.getBigUint64(6, true)) || output.size);
}

/** Matches may refer to the output from `windowStart` onward. */
function decompressBlock(
  block: Uint8Array,
  output: Output,
  windowStart: number,
  blockBytesMax: number,
): void {
  const matchStartMax = output.size + blockBytesMax - LAST_MATCH_BYTES;
  let at = 0;
  const readLength = (code: number): number => {
    let length = code;
    for (let byte = code === LONG ? 0xff : 0; byte === 0xff; length += byte) {
      byte = block[at++] ?? 0;
    }
    return length;
  };
  for (let hasMatch = false; ; hasMatch = true) {
    const token = block[at++] ?? 0;
    const literalBytes = readLength(token >> 4);
    check(at + literalBytes <= block.length, "a block does not end with literals");
    output.append(block, at, literalBytes);
    at += literalBytes;
    // Decoders that copy whole words rely on the format's margins at the end of a block.
    if (at === block.length) {
      return check(!hasMatch || literalBytes >= LAST_LITERAL_BYTES, LATE_MATCH);
    }
    check(output.size <= matchStartMax, LATE_MATCH);
    const distance = block[at++]! | (block[at++]! << 8);
    check(distance > 0, "a match has the distance 0");
    check(distance <= output.size - windowStart, "invalid match distance");
    output.repeat(distance, readLength(token & LONG) + MATCH_BYTES_MIN);
  }
}
