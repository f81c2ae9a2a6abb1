import { compressGzip, decompressGzip } from "./gzip.ts";
import { compressLz4, decompressLz4 } from "./lz4.ts";
import { TooLarge } from "./output.ts";
import { compressSnappy, decompressSnappy } from "./snappy.ts";
import { decompressZstd } from "./zstdDecoder.ts";
import { compressZstd } from "./zstdEncoder.ts";

/** The uncompressed bytes, or an error. `isTooLarge` means that the output would exceed the caller's limit. */
export type Decompressed =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly message: string; readonly isTooLarge?: true };

export interface Codec {
  readonly name: string;
  readonly compress: (bytes: Uint8Array, level?: number) => Uint8Array;
  /** Throws `TooLarge` before the output exceeds `bytesMax`, and any other error for malformed data. */
  readonly decompress: (bytes: Uint8Array, bytesMax: number) => Uint8Array;
}

/** By their number in a batch's attributes. They give the same results in Node.js and in a browser. */
export const CODECS: readonly Codec[] = [
  { name: "none", compress: (bytes) => bytes, decompress: (bytes) => bytes },
  { name: "gzip", compress: compressGzip, decompress: decompressGzip },
  { name: "snappy", compress: compressSnappy, decompress: decompressSnappy },
  { name: "lz4", compress: compressLz4, decompress: decompressLz4 },
  { name: "zstd", compress: compressZstd, decompress: decompressZstd },
];

export function decompressWith(codec: Codec, bytes: Uint8Array, bytesMax: number): Decompressed {
  try {
    return { ok: true, bytes: codec.decompress(bytes, bytesMax) };
  } catch (error) {
    if (error instanceof TooLarge) {
      const message = `the ${codec.name} data expands to more than ${bytesMax} bytes`;
      return { ok: false, message, isTooLarge: true };
    }
    // The text of an out-of-bounds read depends on the JavaScript engine.
    const reason = error instanceof RangeError ? "invalid length" : (error as Error).message;
    return { ok: false, message: `the ${codec.name} data is malformed: ${reason}` };
  }
}
