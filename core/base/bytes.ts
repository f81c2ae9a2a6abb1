import { assert } from "./assert.ts";

/** Byte order: Kafka's protocol is big endian, the WAL is little endian. */
export type Endian = "big" | "little";

/**
 * Copies the bytes from `start` to `end`. Unlike `slice`, this makes a real copy even for a Node.js `Buffer`.
 */
export function copyBytes(bytes: Uint8Array, start?: number, end?: number): Uint8Array {
  return new Uint8Array(bytes.subarray(start, end));
}

const INITIAL_BYTES = 128;
const TWO_TO_32 = 2 ** 32;

interface NodeBuffer {
  allocUnsafeSlow(sizeBytes: number): Uint8Array;
  from(bytes: Uint8Array): Uint8Array;
}

/** Node.js can allocate memory without clearing it, and keeps a pool for short arrays. */
const nodeBuffer = (globalThis as { Buffer?: NodeBuffer }).Buffer;
const UNINITIALIZED_BYTES_MIN = 4_096;

/** An array with arbitrary contents, which the caller must overwrite. Clearing it costs as much as a copy. */
export function uninitializedBytes(sizeBytes: number): Uint8Array {
  if (nodeBuffer === undefined || sizeBytes < UNINITIALIZED_BYTES_MIN) {
    return new Uint8Array(sizeBytes);
  }
  const { buffer, byteOffset } = nodeBuffer.allocUnsafeSlow(sizeBytes);
  return new Uint8Array(buffer, byteOffset, sizeBytes);
}

/** A copy that may share its `ArrayBuffer` with others, which is faster for a short-lived array. */
export function pooledCopy(bytes: Uint8Array): Uint8Array {
  return nodeBuffer?.from(bytes) ?? copyBytes(bytes);
}

export function sizeOfParts(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** Concatenates the parts into a new array. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const all = uninitializedBytes(sizeOfParts(parts));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

export function equalBytes(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}

/** Reads four bytes without a `DataView`, which costs more to create than a short message takes to read. */
export function int32At(bytes: Uint8Array, at: number, littleEndian: boolean = false): number {
  return littleEndian
    ? bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
    : (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

/** A growable buffer for encoding values. Writing an out-of-range value throws an InvariantError. */
export class ByteWriter {
  readonly #littleEndian: boolean;
  #bytes: Uint8Array;
  #view: DataView;
  #size = 0;

  constructor(endian: Endian, initialBytes: number = INITIAL_BYTES) {
    this.#littleEndian = endian === "little";
    this.#bytes = new Uint8Array(initialBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }

  /** Number of bytes written since the last `take`. */
  get size(): number {
    return this.#size;
  }

  /** Appends an integer from 0 to 255. */
  u8(value: number): void {
    assertInteger(value, 0, 0xff);
    const at = this.#claim(1);
    this.#view.setUint8(at, value);
  }

  /** Appends an integer from -128 to 127. */
  i8(value: number): void {
    assertInteger(value, -0x80, 0x7f);
    const at = this.#claim(1);
    this.#view.setInt8(at, value);
  }

  /** Appends an unsigned integer as two bytes. */
  u16(value: number): void {
    assertInteger(value, 0, 0xffff);
    const at = this.#claim(2);
    this.#view.setUint16(at, value, this.#littleEndian);
  }

  /** Appends a signed integer as two bytes. */
  i16(value: number): void {
    assertInteger(value, -0x8000, 0x7fff);
    const at = this.#claim(2);
    this.#view.setInt16(at, value, this.#littleEndian);
  }

  /** Appends an unsigned integer as four bytes. */
  u32(value: number): void {
    assertInteger(value, 0, 0xffff_ffff);
    const at = this.#claim(4);
    this.#view.setUint32(at, value, this.#littleEndian);
  }

  /** Appends a signed integer as four bytes. */
  i32(value: number): void {
    assertInteger(value, -0x8000_0000, 0x7fff_ffff);
    const at = this.#claim(4);
    this.#view.setInt32(at, value, this.#littleEndian);
  }

  /**
   * Writes a signed 64-bit integer. Only safe integers are supported, since IDs, offsets and times are
   * numbers.
   */
  i64(value: number): void {
    this.#setI64(this.#claim(8), value);
  }

  /** Appends a copy of the bytes, without a length prefix. */
  bytes(value: Uint8Array): void {
    const at = this.#claim(value.length);
    this.#bytes.set(value, at);
  }

  /** Like `bytes`, for a value that will not change. A `GatheringWriter` references it instead of copying it. */
  borrow(value: Uint8Array): void {
    this.bytes(value);
  }

  /** Overwrites the u32 at `at`. Used to fill in lengths and checksums afterward. */
  patchU32(at: number, value: number): void {
    this.#assertWritten(at, 4);
    assertInteger(value, 0, 0xffff_ffff);
    this.#view.setUint32(at, value, this.#littleEndian);
  }

  /** Overwrites eight bytes that were already written, starting at position `at`. */
  patchI64(at: number, value: number): void {
    this.#assertWritten(at, 8);
    this.#setI64(at, value);
  }

  /** The bytes written so far, without copying: valid until the next write or `take`. */
  peek(): Uint8Array {
    return this.#bytes.subarray(0, this.#size);
  }

  /** Like `peek`, but returns the bytes as one or more chunks. */
  parts(): readonly [Uint8Array, ...Uint8Array[]] {
    return [this.peek()];
  }

  /** Creates an empty writer of the same kind, for encoding length-prefixed data. */
  fresh(): ByteWriter {
    return new ByteWriter(this.#littleEndian ? "little" : "big");
  }

  /** Returns a copy of the bytes written and resets the writer. */
  take(): Uint8Array {
    const taken = this.#bytes.slice(0, this.#size);
    this.clear();
    return taken;
  }

  /** Discards the bytes written, and keeps the buffer. */
  clear(): void {
    this.#size = 0;
  }

  /** Builds the message only on failure, because every record of the log is patched. */
  #assertWritten(at: number, byteCount: number): void {
    if (at + byteCount > this.#size)
      assert(false, `patch at ${at} is beyond the ${this.#size} bytes written`);
  }

  #setI64(at: number, value: number): void {
    assertInteger(value, Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
    const high = Math.floor(value / TWO_TO_32);
    const low = value - high * TWO_TO_32;
    this.#view.setInt32(this.#littleEndian ? at + 4 : at, high, this.#littleEndian);
    this.#view.setUint32(this.#littleEndian ? at : at + 4, low, this.#littleEndian);
  }

  /** May reallocate `#bytes` and `#view`, so call it before using them. */
  #claim(byteCount: number): number {
    const at = this.#size;
    const needed = at + byteCount;
    if (needed > this.#bytes.length) this.#grow(needed);
    this.#size = needed;
    return at;
  }

  #grow(needed: number): void {
    const grown = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#size));
    this.#bytes = grown;
    this.#view = new DataView(grown.buffer);
  }
}

/**
 * Decodes untrusted bytes. Reading past the end returns 0 or an empty array and sets `failed` permanently, so
 * a parser can read a whole structure and check once.
 */
export class ByteReader {
  readonly #littleEndian: boolean;
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #position: number;
  #failed = false;

  constructor(bytes: Uint8Array, endian: Endian, start: number = 0, end: number = bytes.length) {
    assert(start >= 0 && start <= end && end <= bytes.length, "reader range is out of bounds");
    this.#littleEndian = endian === "little";
    this.#bytes = bytes;
    this.#position = start;
    this.#end = end;
  }

  get position(): number {
    return this.#position;
  }

  get remaining(): number {
    return this.#end - this.#position;
  }

  /** True after reading past the end or reading an unsupported number. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Reads an integer from 0 to 255. */
  u8(): number {
    const at = this.#claim(1);
    return at < 0 ? 0 : this.#bytes[at]!;
  }

  /** Reads an integer from -128 to 127. */
  i8(): number {
    return (this.u8() << 24) >> 24;
  }

  /** Reads two bytes as an unsigned integer. */
  u16(): number {
    const at = this.#claim(2);
    if (at < 0) return 0;
    const bytes = this.#bytes;
    return this.#littleEndian
      ? bytes[at]! | (bytes[at + 1]! << 8)
      : (bytes[at]! << 8) | bytes[at + 1]!;
  }

  /** Reads two bytes as a signed integer. */
  i16(): number {
    return (this.u16() << 16) >> 16;
  }

  /** Reads four bytes as an unsigned integer. */
  u32(): number {
    return this.i32() >>> 0;
  }

  /** Reads four bytes as a signed integer. */
  i32(): number {
    const at = this.#claim(4);
    return at < 0 ? 0 : int32At(this.#bytes, at, this.#littleEndian);
  }

  /** Reads eight bytes as a signed integer. A value that is not a safe integer returns 0 and sets `failed`. */
  i64(): number {
    const at = this.#claim(8);
    if (at < 0) return 0;
    const high = int32At(this.#bytes, this.#littleEndian ? at + 4 : at, this.#littleEndian);
    const low = int32At(this.#bytes, this.#littleEndian ? at : at + 4, this.#littleEndian);
    // Fast path: small integers are not allocated on the heap.
    if (high === low >> 31) return low;
    const value = high * TWO_TO_32 + (low >>> 0);
    if (Number.isSafeInteger(value)) return value;
    this.fail();
    return 0;
  }

  /** Returns a view of the underlying bytes, not a copy. */
  bytes(byteCount: number): Uint8Array {
    const at = this.#claim(byteCount);
    return at < 0 ? NO_BYTES : this.#bytes.subarray(at, at + byteCount);
  }

  /** Skips bytes without the cost of creating a view. */
  skip(byteCount: number): void {
    this.#claim(byteCount);
  }

  /** Marks the reader as failed. Parsers call this to reject a value. */
  fail(): void {
    this.#failed = true;
    this.#position = this.#end;
  }

  #claim(byteCount: number): number {
    if (byteCount < 0 || byteCount > this.#end - this.#position) {
      this.fail();
      return -1;
    }
    const at = this.#position;
    this.#position = at + byteCount;
    return at;
  }
}

export const NO_BYTES: Uint8Array = new Uint8Array(0);

function assertInteger(value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  assert(false, `${value} is not an integer from ${min} to ${max}`);
}
