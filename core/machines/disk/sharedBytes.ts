import { copyBytes, int32At } from "../../base/bytes.ts";

/**
 * Only recent data needs to be remembered, because all replicas store the same bytes at about the same time.
 */
const LATEST_BYTES = 2_097_152;

/**
 * Deduplicates byte arrays, so that a world holds replicated data in memory only once. Shared arrays must not
 * be modified.
 */
export class SharedBytes {
  #latest = new Map<number, Uint8Array>();
  #latestBytes = 0;
  #before = this.#latest;

  /** Returns an existing equal array if there is one, and otherwise registers this one. */
  share(bytes: Uint8Array): Uint8Array {
    const key = sampleHash(bytes);
    const known = this.#latest.get(key) ?? this.#before.get(key);
    if (known !== undefined && areEqual(known, bytes)) return known;
    if (this.#latestBytes > LATEST_BYTES) {
      this.#before = this.#latest;
      this.#latest = new Map();
      this.#latestBytes = 0;
    }
    // Copy the bytes if they are a view, which would otherwise keep its whole buffer alive.
    const own = bytes.length === bytes.buffer.byteLength ? bytes : copyBytes(bytes);
    this.#latest.set(key, own);
    this.#latestBytes += own.length;
    return own;
  }
}

/** A store that may deduplicate byte arrays. */
export interface Sharing {
  /** Returns an equal array, which must not be modified. */
  share(bytes: Uint8Array): Uint8Array;
}

/**
 * A cheap hash that samples only a few words, because each read is a cache miss. The first sample is a record
 * batch's CRC.
 */
function sampleHash(bytes: Uint8Array): number {
  const stepBytes = Math.max(256, bytes.length >> 6);
  let key = 0;
  for (let at = 17; at + 4 <= bytes.length; at += stepBytes) {
    key = Math.imul(key, 31) + int32At(bytes, at);
  }
  return key | 0;
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one === other) return true;
  const { length } = one;
  if (length !== other.length) return false;
  if (one.buffer === other.buffer && one.byteOffset === other.byteOffset) return true;
  const words = dataView(one);
  const others = dataView(other);
  let at = 0;
  // Four words at a time are four times as fast, and every replicated byte passes through here.
  for (const end = length - 15; at < end; at += 16) {
    const difference =
      (words.getInt32(at, true) ^ others.getInt32(at, true)) |
      (words.getInt32(at + 4, true) ^ others.getInt32(at + 4, true)) |
      (words.getInt32(at + 8, true) ^ others.getInt32(at + 8, true)) |
      (words.getInt32(at + 12, true) ^ others.getInt32(at + 12, true));
    if (difference !== 0) return false;
  }
  while (at < length && one[at] === other[at]) at++;
  return at === length;
}

function dataView({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
