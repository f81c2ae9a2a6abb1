import { constants, gunzipSync, gzipSync } from "node:zlib";
import type { BrokerConfig } from "../../broker/index.ts";
import { compress, decodeCompressedBatch, decompress } from "../../wire/codecs.ts";
import { decompressWith } from "../../wire/compression/codec.ts";
import type { Codec } from "../../wire/compression/codec.ts";
import { decompressGzip } from "../../wire/compression/gzip.ts";
import { DECOMPRESSED_BYTES_MAX, GZIP } from "../../wire/recordBatch.ts";

const ZLIB: Codec = {
  name: "gzip",
  compress: (bytes, level = constants.Z_DEFAULT_COMPRESSION) => gzipSync(bytes, { level }),
  decompress: (bytes, bytesMax) => decompressGzip(bytes, bytesMax, inflate),
};

/** With one spare byte in the only chunk, zlib neither allocates a second one nor copies the result. */
function inflate(bytes: Uint8Array, sizeBytes: number): Uint8Array {
  const chunkSize = Math.max(sizeBytes + 1, constants.Z_MIN_CHUNK);
  const inflated = gunzipSync(bytes, { chunkSize, maxOutputLength: Math.max(sizeBytes, 1) });
  // A plain array keeps the code that scans the records monomorphic.
  return new Uint8Array(inflated.buffer, inflated.byteOffset, inflated.length);
}

/**
 * The compression codecs, to spread over a `BrokerConfig`. They use Node's zlib for gzip, which is several times
 * faster than `/wire/codecs` but may compress to other bytes, so do not use them in a run that must replay.
 */
export const NATIVE_CODECS: Required<
  Pick<BrokerConfig, "compress" | "decompress" | "decodeBatch">
> = {
  decodeBatch: decodeCompressedBatch,
  compress: (codec, bytes, level) =>
    codec === GZIP ? ZLIB.compress(bytes, level) : compress(codec, bytes, level),
  decompress: (codec, bytes, bytesMax = DECOMPRESSED_BYTES_MAX) =>
    codec === GZIP ? decompressWith(ZLIB, bytes, bytesMax) : decompress(codec, bytes, bytesMax),
};
