import { crc32c, setLongCrc32c } from "../../base/crc32c.ts";

/**
 * CRC-32C with WebAssembly's 16-byte XOR, because Node.js exposes no native CRC-32C.
 *
 * x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of the CRC polynomial, and stays one if all exponents
 * are multiplied by a power of two. The checksum therefore does not change if a byte is cleared and XORed
 * into the five bytes at these distances after it. Doing that from the front leaves only a short tail for
 * the table-driven algorithm.
 */
const DISTANCES = [144, 54, 39, 14, 0].map((exponent) => 2 * (209 - exponent));
const TAIL_BYTES = Math.max(...DISTANCES);
/** Small enough to stay in the processor's first-level cache. */
const WINDOW_BYTES = 16_384;
const VECTOR_BYTES = 16;

/** The memory holds the last bytes of the previous window, the window, and the tail. */
const WINDOW_AT = 1_024;
const TAIL_AT = 32_768;
/** The seed that starts the checksum's register at zero. */
const ZERO_REGISTER = 0xffff_ffff;

/**
 * XORs each byte from `at` to `end` with the five earlier bytes that affect it. They are looked up in a
 * stream whose byte at `source + TAIL_BYTES` corresponds to `at`. May write up to 15 bytes past `end`.
 */
type Fold = (at: number, end: number, source: number) => void;

/** The part of the WebAssembly API that is used here, which Node.js's types do not declare. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => {
    readonly exports: { readonly fold: Fold; readonly memory: { readonly buffer: ArrayBuffer } };
  };
};

/** Makes `crc32c` use SIMD for long inputs. Returns false if this engine or processor cannot. */
export function enableSimdCrc32c(): boolean {
  try {
    const { fold, memory } = new WebAssembly.Instance(new WebAssembly.Module(assemble())).exports;
    setLongCrc32c(checksumWith(fold, new Uint8Array(memory.buffer)));
    return true;
  } catch {
    return false;
  }
}

function checksumWith(fold: Fold, memory: Uint8Array) {
  const historyAt = WINDOW_AT - TAIL_BYTES;
  return (bytes: Uint8Array, start: number, end: number, seed: number): number => {
    const tailStart = end - TAIL_BYTES;
    memory.fill(0, historyAt, WINDOW_AT);
    for (let from = start; from < tailStart; from += WINDOW_BYTES) {
      const sizeBytes = Math.min(WINDOW_BYTES, tailStart - from);
      memory.set(new Uint8Array(bytes.buffer, bytes.byteOffset + from, sizeBytes), WINDOW_AT);
      // XORing the register's initial value into the first four bytes has the same effect as seeding it.
      if (from === start)
        for (let at = 0; at < 4; at++) memory[WINDOW_AT + at]! ^= ~seed >> (8 * at);
      fold(WINDOW_AT, WINDOW_AT + sizeBytes, historyAt);
      memory.copyWithin(historyAt, historyAt + sizeBytes, WINDOW_AT + sizeBytes);
    }
    // The bytes of the tail are not cleared, so they do not affect each other.
    memory.fill(0, WINDOW_AT, WINDOW_AT + TAIL_BYTES);
    memory.set(bytes.subarray(tailStart, end), TAIL_AT);
    fold(TAIL_AT, TAIL_AT + TAIL_BYTES, historyAt);
    return crc32c(memory, TAIL_AT, TAIL_AT + TAIL_BYTES, ZERO_REGISTER);
  };
}

/** A module in WebAssembly's binary format that exports `fold` and one page of memory. */
function assemble(): Uint8Array {
  const [AT, END, SOURCE] = [0, 1, 2];
  const I32 = 0x7f;
  const [loop, repeatIf, end] = [[0x03, 0x40], [0x0d, 0], [0x0b]];
  const [add, isLess, xor, store] = [[0x6a], [0x49], [0xfd, 0x51], [0xfd, 0x0b, 0, 0]];
  // Two bytes of LEB128 fit every number in this module.
  const number = (value: number): number[] => [0x80 | (value & 0x7f), value >> 7];
  const sized = (bytes: readonly number[]): number[] => [...number(bytes.length), ...bytes];
  const name = (text: string): number[] => sized([...Buffer.from(text)]);
  const get = (local: number): number[] => [0x20, local];
  const set = (local: number): number[] => [0x21, local];
  const constant = (value: number): number[] => [0x41, ...number(value)];
  const load = (offset: number): number[] => [0xfd, 0x00, 0, ...number(offset)];
  const instructions = [
    loop,
    [get(AT), get(AT), load(0)],
    DISTANCES.map((distance) => [get(SOURCE), load(TAIL_BYTES - distance), xor]),
    store,
    [AT, SOURCE].map((local) => [get(local), constant(VECTOR_BYTES), add, set(local)]),
    [get(AT), get(END), isLess, repeatIf],
    end,
    end,
  ].flat(3);
  // Each section has an id, a size, and the number of its entries.
  const header = [...Buffer.from("\0asm"), 1, 0, 0, 0];
  const types = [1, ...sized([1, 0x60, 3, I32, I32, I32, 0])];
  const functions = [3, ...sized([1, 0])];
  const memories = [5, ...sized([1, 0, 1])];
  const exported = [7, ...sized([2, ...name("fold"), 0, 0, ...name("memory"), 2, 0])];
  const code = [10, ...sized([1, ...sized([0, ...instructions])])];
  return Uint8Array.from([header, types, functions, memories, exported, code].flat());
}
