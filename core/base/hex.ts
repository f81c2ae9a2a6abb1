/** Encodes bytes as hex, two digits per byte. */
export function hexOf(bytes: Uint8Array): string {
  // `join` returns a flat string, while concatenation would keep every intermediate one in memory.
  return Array.from(bytes, (byte) => HEX[byte]).join("");
}

/** Encodes a 32-bit word, such as a checksum, as eight hex digits. */
export function hexWord(word: number): string {
  return (word >>> 0).toString(16).padStart(8, "0");
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
