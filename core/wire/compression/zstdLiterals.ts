import { check } from "./output.ts";
import { BackwardBits, readStateTable } from "./zstdBits.ts";
import type { Input } from "./zstdBits.ts";
import { BLOCK_BYTES_MAX, COMPRESSED, highestBit, RAW, REPEATED } from "./zstdTables.ts";

const CODE_BITS_MAX = 11;
const WEIGHTS_MAX = 255;
const FOUR_STREAMS_BYTES_MIN = 6;
const BAD_CODE = "invalid Huffman code";

/** Shared by all blocks, because a few bytes of input can fill it. */
let scratch: Uint8Array | undefined;

function literalsBuffer(size: number): Uint8Array {
  check(size <= BLOCK_BYTES_MAX, "a block has too many literals");
  return (scratch ??= new Uint8Array(BLOCK_BYTES_MAX)).subarray(0, size);
}

/** Decodes the literals of a frame's blocks (RFC 8878, 3.1.1.3.1). */
export class LiteralsDecoder {
  /** The last Huffman code: for every value of the next bits, a byte plus 256 times its code length. */
  #code: Uint16Array | null = null;

  /** The result is valid until the next call. */
  read(block: Input): Uint8Array {
    const first = block.number(1);
    const kind = first & 3;
    const format = (first >> 2) & 3;
    if (kind === RAW || kind === REPEATED) {
      const size =
        format % 2 === 0 ? first >> 3 : (first >> 4) + 16 * block.number((format + 1) / 2);
      if (kind === REPEATED) return literalsBuffer(size).fill(block.number(1));
      return block.bytes.subarray(block.skip(size), block.at);
    }
    const headerBytes = Math.max(format + 1, 2);
    const sizes = (first >> 4) + 16 * block.number(headerBytes);
    const sizeEnd = 2 ** (4 * headerBytes + 2);
    const input = block.take(Math.floor(sizes / sizeEnd));
    if (kind === COMPRESSED) this.#code = huffmanCode(readWeights(input));
    // Every literal takes at least one bit.
    check(sizes % sizeEnd <= 8 * input.remaining, "a block has too many literals");
    const literals = literalsBuffer(sizes % sizeEnd);
    const streamSizes = format === 0 ? [] : [input.number(2), input.number(2), input.number(2)];
    const share = Math.ceil(literals.length / 4);
    check(
      format === 0 || literals.length >= FOUR_STREAMS_BYTES_MIN,
      "too few literals for four streams",
    );
    streamSizes.forEach((size, at) => {
      this.#decode(input.take(size), literals.subarray(at * share, (at + 1) * share));
    });
    this.#decode(input, literals.subarray(streamSizes.length * share));
    return literals;
  }

  #decode(input: Input, literals: Uint8Array): void {
    const code = this.#code;
    check(code !== null, BAD_CODE);
    const bits = new BackwardBits(input);
    const bitCount = highestBit(code.length);
    for (let at = 0; at < literals.length; at++) {
      const entry = code[bits.peek(bitCount)]!;
      literals[at] = entry;
      bits.skip(entry >> 8);
    }
    check(bits.remaining === 0, "the literals do not match their size");
  }
}

/** The weights of all bytes but the last, either four bits each or from two interleaved states. */
function readWeights(input: Input): number[] {
  const header = input.number(1);
  if (header >= 128) {
    const start = input.skip((header - 126) >> 1);
    return Array.from({ length: header - 127 }, (_, at) => {
      return (input.bytes[start + (at >> 1)]! >> (at % 2 === 0 ? 4 : 0)) & 15;
    });
  }
  const stream = input.take(header);
  const table = readStateTable(stream, 6, CODE_BITS_MAX + 2);
  const bits = new BackwardBits(stream);
  const states = [bits.read(table.log), bits.read(table.log)];
  check(bits.remaining >= 0, BAD_CODE);
  const weights: number[] = [];
  for (let isLast = false, turn = 0; !isLast; turn ^= 1) {
    isLast = bits.remaining < 0;
    check(weights.push(table.symbols[states[turn]!]!) <= WEIGHTS_MAX, BAD_CODE);
    states[turn] = bits.nextState(table, states[turn]!);
  }
  return weights;
}

function huffmanCode(weights: number[]): Uint16Array {
  const sum = weights.reduce((total, weight) => total + ((1 << weight) >> 1), 0);
  const bitCount = highestBit(sum) + 1;
  // The last weight completes the sum to a power of two.
  const rest = (1 << bitCount) - sum;
  check(sum > 0 && bitCount <= CODE_BITS_MAX && (rest & (rest - 1)) === 0, BAD_CODE);
  weights.push(highestBit(rest) + 1);
  check(weights.includes(1), BAD_CODE);
  const code = new Uint16Array(1 << bitCount);
  for (let weight = 1, at = 0; weight <= bitCount; weight++) {
    for (let byte = weights.indexOf(weight); byte >= 0; byte = weights.indexOf(weight, byte + 1)) {
      code.fill(((bitCount + 1 - weight) << 8) | byte, at, (at += 1 << (weight - 1)));
    }
  }
  return code;
}
