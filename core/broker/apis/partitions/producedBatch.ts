import { BATCH_HEADER_BYTES, ErrorCode } from "../../../wire/index.ts";
import { readBatchHeader, validateStoredBatch } from "../../../wire/index.ts";
import type { BatchHeader, ProduceRequest } from "../../../wire/index.ts";
import { COMPRESSION_MASK, CRC_START, LENGTH_AT } from "../../../wire/recordBatch.ts";
import { LENGTH_END, MAGIC, TRANSACTIONAL, ZSTD } from "../../../wire/recordBatch.ts";

const MAGIC_AT = 16;
/** The lower byte of the attributes. */
const FLAGS_AT = 22;
/** Attributes that a producer must not set: delete horizon and control batch. */
const NOT_FOR_PRODUCERS = 0x60;
const TIMESTAMPS_AT = [27, 35];
/** The size of the smallest message in any format. */
const SIZE_BYTES_MIN = 26;
/** From this version on, a partition's records must be exactly one batch in the current format. */
const ONE_BATCH_SINCE = 3;
const ZSTD_SINCE = 7;

/** The error that fails all partitions of a request, or null. */
export function requestErrorOf({ transactionalId, partitions }: ProduceRequest): ErrorCode | null {
  let first: BatchHeader | undefined;
  for (const { records } of partitions) {
    if (records === null) continue;
    if (batchSizeAt(records, 0) === "corrupt") return ErrorCode.CORRUPT_MESSAGE;
    const header = transactionalHeaderOf(records);
    if (header === null) continue;
    if (transactionalId === null) return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    if (header.producerId < 0) continue;
    first ??= header;
    if (header.producerId !== first.producerId || header.producerEpoch !== first.producerEpoch) {
      return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }
  }
  return null;
}

/** The unvalidated header of a partition's first batch; null unless that batch is transactional. */
export function transactionalHeaderOf(records: Uint8Array | null): BatchHeader | null {
  if (records?.[MAGIC_AT] !== MAGIC || (flagsOf(records) & TRANSACTIONAL) === 0) return null;
  return typeof batchSizeAt(records, 0) === "number" ? readBatchHeader(records) : null;
}

/** Returns the one batch in a partition's records. Like Kafka, it ignores an incomplete batch after it. */
export function onlyBatchOf(records: Uint8Array, apiVersion: number): Uint8Array | ErrorCode {
  const sizeBytes = batchSizeAt(records, 0);
  if (typeof sizeBytes !== "number") return ErrorCode.INVALID_RECORD;
  if (records[MAGIC_AT] !== MAGIC) {
    const isOldClient = apiVersion < ONE_BATCH_SINCE;
    return isOldClient ? ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT : ErrorCode.INVALID_RECORD;
  }
  if (apiVersion < ZSTD_SINCE && (flagsOf(records) & COMPRESSION_MASK) === ZSTD) {
    return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
  }
  if (sizeBytes === records.length) return records;
  const next = batchSizeAt(records, sizeBytes);
  if (next === "incomplete") return records.subarray(0, sizeBytes);
  return next === "corrupt" ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.INVALID_RECORD;
}

function flagsOf(batch: Uint8Array): number {
  return batch[FLAGS_AT] ?? 0;
}

function batchSizeAt(records: Uint8Array, start: number): number | "incomplete" | "corrupt" {
  const remaining = records.length - start;
  if (remaining < LENGTH_END) return "incomplete";
  let length = 0;
  for (let at = LENGTH_AT; at < LENGTH_END; at++)
    length = (length << 8) | (records[start + at] ?? 0);
  const sizeBytes = length + LENGTH_END;
  if (sizeBytes < SIZE_BYTES_MIN || (records[start + MAGIC_AT] ?? 0) > MAGIC) return "corrupt";
  return sizeBytes > remaining ? "incomplete" : sizeBytes;
}

/**
 * Returns the header of a producer's batch, or the error that Kafka would return. `applyRecordRules` checks
 * the records.
 */
export function checkProducedBatch(batch: Uint8Array, bytesMax: number): BatchHeader | ErrorCode {
  for (let at = 0; at < LENGTH_AT; at++) if (batch[at] !== 0) return ErrorCode.INVALID_RECORD;
  if (batch.length > bytesMax) return ErrorCode.MESSAGE_TOO_LARGE;
  const validated = validateStoredBatch(batch);
  if (!validated.ok) {
    if (batch.length >= BATCH_HEADER_BYTES && readBatchHeader(batch) === null) {
      return hasHugeTimestamp(batch) ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD;
    }
    const isUnknownCodec = validated.offset === CRC_START;
    return isUnknownCodec ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.CORRUPT_MESSAGE;
  }
  const { header } = validated;
  const { attributes, producerId, baseSequence, recordCount, lastOffset } = header;
  if (recordCount < 1 || recordCount !== lastOffset + 1) return ErrorCode.INVALID_RECORD;
  if ((attributes & NOT_FOR_PRODUCERS) !== 0) return ErrorCode.INVALID_RECORD;
  if (producerId >= 0 && baseSequence < 0) return ErrorCode.INVALID_RECORD;
  // Each record uses an offset, even if this broker cannot decompress the batch to count them.
  return recordCount <= bytesMax ? header : ErrorCode.INVALID_RECORD;
}

/** Detects timestamps above 2^53, such as those in nanoseconds. */
function hasHugeTimestamp({ buffer, byteOffset }: Uint8Array): boolean {
  const view = new DataView(buffer, byteOffset);
  return TIMESTAMPS_AT.some((at) => !Number.isSafeInteger(Number(view.getBigInt64(at))));
}
