/**
 * Compression and decompression of record batches.
 *
 * @module
 */

import { assert } from "../base/assert.ts";
import { CODECS, decompressWith } from "./compression/codec.ts";
import type { Decompressed } from "./compression/codec.ts";
import {
  BATCH_HEADER_BYTES,
  codecOf,
  decodeRecords,
  DECOMPRESSED_BYTES_MAX,
  validateStoredBatch,
} from "./recordBatch.ts";
import type { BatchDecoded } from "./recordBatch.ts";

export type { Decompressed };

/**
 * Like `decodeRecordBatch`, but for every codec. The offset of a malformed record refers to the decompressed
 * bytes.
 */
export function decodeCompressedBatch(
  batch: Uint8Array,
  bytesMax: number = DECOMPRESSED_BYTES_MAX,
): BatchDecoded {
  const validated = validateStoredBatch(batch);
  if (!validated.ok) return validated;
  const { header } = validated;
  const records = decompress(codecOf(header), batch.subarray(BATCH_HEADER_BYTES), bytesMax);
  if (!records.ok) return { ok: false, offset: BATCH_HEADER_BYTES, message: records.message };
  return decodeRecords(header, records.bytes);
}

/**
 * `codec` comes from a batch's attributes. The input may be untrusted: decompression stops before the output
 * exceeds `bytesMax`.
 */
export function decompress(
  codec: number,
  bytes: Uint8Array,
  bytesMax: number = DECOMPRESSED_BYTES_MAX,
): Decompressed {
  const known = CODECS[codec];
  if (known === undefined) return { ok: false, message: `unknown compression codec ${codec}` };
  return decompressWith(known, bytes, bytesMax);
}

/** Compresses the records of a batch. `level` has the range and default of Kafka's `compression.*.level`. */
export function compress(codec: number, bytes: Uint8Array, level?: number): Uint8Array {
  const known = CODECS[codec];
  assert(known !== undefined, `unknown compression codec ${codec}`);
  return known.compress(bytes, level);
}
