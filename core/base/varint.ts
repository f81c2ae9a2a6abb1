import { assert } from "./assert.ts";
import type { ByteReader, ByteWriter } from "./bytes.ts";

/**
 * Kafka's signed varints: zigzag encoding (0, -1, 1, -2 become 0, 1, 2, 3), then seven bits per byte, least
 * significant first. This uses arithmetic because bitwise operators are limited to 32 bits and timestamps
 * need more.
 */
const VARINT_MAX = 2 ** 52 - 1;
const VARINT_MIN = -(2 ** 52);
/** Enough for every zigzag-encoded value below 2^53. */
const VARINT_BYTES_MAX = 8;

/** Appends a signed integer in zigzag encoding. Throws unless it is from -2^52 to 2^52 - 1. */
export function writeVarint(writer: ByteWriter, value: number): void {
  assert(
    Number.isInteger(value) && value >= VARINT_MIN && value <= VARINT_MAX,
    `cannot encode ${value} as a varint: not an integer in the supported range`,
  );
  writeUnsignedVarint(writer, zigzag(value));
}

/** The number of bytes that `writeVarint` writes. */
export function varintSize(value: number): number {
  let size = 1;
  for (let rest = zigzag(value); rest >= 0x80; rest = Math.floor(rest / 0x80)) size++;
  return size;
}

/** Reads a signed varint. A truncated or overlong value marks the reader as failed. */
export function readVarint(reader: ByteReader): number {
  return unzigzag(readUnsignedVarint(reader));
}

/** Writes an unsigned varint, as used by Kafka and Protocol Buffers. */
export function writeUnsignedVarint(writer: ByteWriter, value: number): void {
  let rest = value;
  while (rest >= 0x80) {
    writer.u8((rest % 0x80) + 0x80);
    rest = Math.floor(rest / 0x80);
  }
  writer.u8(rest);
}

/** Reads an unsigned varint. A truncated or overlong value marks the reader as failed. */
export function readUnsignedVarint(reader: ByteReader): number {
  // Most values have one byte, and need no floating-point arithmetic.
  const first = reader.u8();
  if (first < 0x80) return first;
  let value = first & 0x7f;
  let scale = 0x80;
  for (let count = 1; count < VARINT_BYTES_MAX; count++) {
    const byte = reader.u8();
    value += (byte & 0x7f) * scale;
    scale *= 0x80;
    if (byte >= 0x80) continue;
    if (Number.isSafeInteger(value)) return value;
    break;
  }
  reader.fail();
  return 0;
}

function zigzag(value: number): number {
  return value >= 0 ? value * 2 : -value * 2 - 1;
}

function unzigzag(value: number): number {
  if (value < 2 ** 30) return (value >> 1) ^ -(value & 1);
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}
