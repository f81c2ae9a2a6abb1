import { viewOf } from "./output.ts";

/** Some literal bytes, followed by a repetition of earlier bytes. */
export interface Sequence {
  readonly literalStart: number;
  readonly literalBytes: number;
  readonly distance: number;
  readonly matchBytes: number;
}

export const MATCH_BYTES_MIN = 4;
/** The lz4 format requires literals at the end of a block, and that no match starts close to the end. */
export const LAST_LITERAL_BYTES = 5;
export const LAST_MATCH_BYTES = 12;
/** Only the end of a long match is indexed, which keeps repetitive data fast. */
const INDEXED_BYTES_MAX = 16;
const HASH_BITS = 14;

/**
 * Splits a block into sequences (LZ77), and returns them with the position of the remaining literals. Each
 * position is compared with up to `effort` earlier ones that have the same hash.
 */
export function findMatches(
  block: Uint8Array,
  effort: number,
): { readonly sequences: readonly Sequence[]; readonly restStart: number } {
  const view = viewOf(block);
  // Both hold positions plus one, so that 0 ends a chain.
  const latest = new Int32Array(1 << HASH_BITS);
  const previous = new Int32Array(block.length);
  const index = (at: number): void => {
    const hash = Math.imul(view.getInt32(at, true), 0x9e3779b1) >>> (32 - HASH_BITS);
    previous[at] = latest[hash]!;
    latest[hash] = at + 1;
  };
  const sequences: Sequence[] = [];
  const matchEnd = block.length - LAST_LITERAL_BYTES;
  let literalStart = 0;
  for (let at = 0; at <= block.length - LAST_MATCH_BYTES;) {
    index(at);
    let matchBytes = 0;
    let distance = 0;
    for (let from = previous[at]! - 1, left = effort; from >= 0 && left > 0; left--) {
      let length = 0;
      while (at + length < matchEnd && block[from + length] === block[at + length]) length++;
      if (length > matchBytes) {
        matchBytes = length;
        distance = at - from;
      }
      from = previous[from]! - 1;
    }
    if (matchBytes < MATCH_BYTES_MIN) {
      at++;
      continue;
    }
    sequences.push({ literalStart, literalBytes: at - literalStart, distance, matchBytes });
    literalStart = at + matchBytes;
    for (at = Math.max(at + 1, literalStart - INDEXED_BYTES_MAX); at < literalStart; at++)
      index(at);
  }
  return { sequences, restStart: literalStart };
}
