/** Thrown when decompressed data would exceed its limit. */
export class TooLarge extends Error {}

/** Rejects malformed data. */
export function check(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new Error(problem);
}

export function checkSize(sizeBytes: number, declaredBytes: number): void {
  if (sizeBytes === declaredBytes) return;
  throw new Error(`expected ${declaredBytes} decompressed bytes, got ${sizeBytes}`);
}

/** A `DataView` throws on out-of-bounds reads, which the decoders rely on. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Below this length, a loop is faster than a call to `set` or `copyWithin`. */
const SHORT_BYTES = 32;

/** Batches of the usual sizes stay below this, and are decoded only once. */
const UNMEASURED_BYTES_MAX = 4 * 1024 * 1024;
/** A typical compression ratio. */
const EXPECTED_RATIO = 4;

/**
 * Returns the bytes that `decode` writes. A large result is first only measured, and then decoded again, so
 * that data which exceeds the limit is rejected before its memory is allocated.
 */
export function collect(
  compressedBytes: number,
  bytesMax: number,
  decode: (output: Output) => void,
): Uint8Array {
  const keptBytesMax = Math.min(bytesMax, UNMEASURED_BYTES_MAX);
  const expectedBytes = Math.min(EXPECTED_RATIO * compressedBytes, keptBytesMax);
  const first = new Output(bytesMax, expectedBytes, keptBytesMax);
  decode(first);
  if (first.isKept) return first.bytes;
  const second = new Output(first.size, first.size);
  decode(second);
  return second.bytes;
}

/** Collects decompressed bytes, and throws before a write would exceed the limit. */
export class Output {
  size = 0;
  /** False once the size has exceeded `keptBytesMax`. From then on, the bytes are only counted. */
  isKept = true;
  readonly #bytesMax: number;
  readonly #keptBytesMax: number;
  #buffer: Uint8Array;

  constructor(bytesMax: number, expectedBytes: number, keptBytesMax: number = bytesMax) {
    this.#bytesMax = bytesMax;
    this.#keptBytesMax = keptBytesMax;
    this.#buffer = new Uint8Array(expectedBytes);
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.size);
  }

  append(source: Uint8Array, start: number = 0, length: number = source.length): void {
    const buffer = this.reserve(length);
    const { size } = this;
    this.size += length;
    if (buffer === null) return;
    if (length > SHORT_BYTES) buffer.set(source.subarray(start, start + length), size);
    else for (let at = 0; at < length; at++) buffer[size + at] = source[start + at]!;
  }

  fill(byte: number, length: number): void {
    this.reserve(length)?.fill(byte, this.size, this.size + length);
    this.size += length;
  }

  /** Appends a copy of earlier output, which may overlap the bytes that it adds. */
  repeat(distance: number, length: number): void {
    const buffer = this.reserve(length);
    let at = this.size;
    const from = at - distance;
    const end = (this.size += length);
    if (buffer === null) return;
    if (length <= SHORT_BYTES) for (; at < end; at++) buffer[at] = buffer[at - distance]!;
    for (; at < end; at += at - from) buffer.copyWithin(at, from, Math.min(at, from + end - at));
  }

  /** Makes room for this many more bytes. Returns null if they are only counted. */
  reserve(length: number): Uint8Array | null {
    const needed = this.size + length;
    if (needed <= this.#buffer.length) return this.#buffer;
    if (needed > this.#bytesMax) throw new TooLarge();
    if (needed > this.#keptBytesMax) this.isKept = false;
    if (!this.isKept) return null;
    const grown = new Uint8Array(Math.min(Math.max(needed, 4 * this.size), this.#keptBytesMax));
    grown.set(this.bytes);
    return (this.#buffer = grown);
  }
}
