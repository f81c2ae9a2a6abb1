import { BATCH_HEADER_BYTES, ErrorCode, stampBatch } from "../../../wire/index.ts";
import type { BatchHeader } from "../../../wire/index.ts";
import { codecOf, NO_TIMESTAMP, scanRecords } from "../../../wire/recordBatch.ts";
import type { BrokerConfig } from "../../config.ts";

/** A topic's requirements for produced records (Kafka: LogValidator). */
export interface RecordRules {
  readonly needsKeys: boolean;
  /** The broker's time replaces the producer's timestamps, so the limits below do not apply. */
  readonly isLogAppendTime: boolean;
  /** How far a timestamp may be before and after the broker's time. */
  readonly beforeMaxMs: number;
  readonly afterMaxMs: number;
}

export interface Batch {
  readonly header: BatchHeader;
  readonly bytes: Uint8Array;
}

export interface Rejection {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

/**
 * `option` returns the value of a topic option, or undefined if Kafka's default applies. `clockLeadMs` is how
 * far the broker's clock is known to be ahead of the clients' clocks.
 */
export function recordRules(
  option: (name: string) => string | undefined,
  clockLeadMs = 0,
): RecordRules {
  const limit = (side: string): number => {
    const ms = Number(option(`message.timestamp.${side}.max.ms`) ?? Infinity);
    // The default is the largest 64-bit integer.
    return Number.isSafeInteger(ms) ? ms : Infinity;
  };
  // The older option provides the default for the two that replaced it (KIP-937).
  const limitOf = (side: string): number => limit(limit(side) < Infinity ? side : "difference");
  return {
    needsKeys: option("cleanup.policy")?.includes("compact") ?? false,
    isLogAppendTime: option("message.timestamp.type") === "LogAppendTime",
    beforeMaxMs: limitOf("before") + clockLeadMs,
    afterMaxMs: limitOf("after"),
  };
}

/** A few compressed kilobytes can expand to enough records and headers to exhaust a consumer's memory. */
const COMPRESSED_ITEMS_MAX = 2 ** 20;

/**
 * Checks every record and returns the batch to store. Retention and timestamp lookups rely on the maximum
 * timestamp, so it is recomputed instead of taken from the producer's header.
 */
export function applyRecordRules(
  batch: Batch,
  rules: RecordRules,
  nowMs: number,
  decompress: BrokerConfig["decompress"],
): Batch | Rejection {
  const { header, bytes } = batch;
  const codec = codecOf(header);
  let records = bytes.subarray(BATCH_HEADER_BYTES);
  if (codec !== 0) {
    if (decompress === undefined) return applyToHeader(batch, rules, nowMs);
    const result = decompress(codec, records);
    if (!result.ok) {
      const errorCode = result.isTooLarge ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD;
      return { errorCode, errorMessage: `The batch cannot be decompressed: ${result.message}.` };
    }
    records = result.bytes;
  }
  let maxTimestampMs = NO_TIMESTAMP;
  let itemCount = 0;
  let rejection: Rejection | null = null;
  const isWellFormed = scanRecords(header, records, (index, timestampMs, hasKey, headerCount) => {
    maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
    itemCount += 1 + headerCount;
    if (rules.needsKeys && !hasKey) rejection ??= missingKey(index);
    rejection ??= checkTimestamp(timestampMs, rules, nowMs);
  });
  if (!isWellFormed) {
    const errorMessage = `The batch does not contain ${header.recordCount} well-formed records.`;
    return { errorCode: ErrorCode.INVALID_RECORD, errorMessage };
  }
  if (codec !== 0 && itemCount > COMPRESSED_ITEMS_MAX) {
    const errorMessage = `The batch has ${itemCount} records and headers; the limit is ${COMPRESSED_ITEMS_MAX}. Send smaller batches.`;
    return { errorCode: ErrorCode.MESSAGE_TOO_LARGE, errorMessage };
  }
  return rejection ?? stamped(batch, rules, nowMs, maxTimestampMs);
}

/** A broker without codecs can check only the header of a compressed batch. */
function applyToHeader(batch: Batch, rules: RecordRules, nowMs: number): Batch | Rejection {
  const { firstTimestampMs, maxTimestampMs } = batch.header;
  return (
    checkTimestamp(firstTimestampMs, rules, nowMs) ??
    checkTimestamp(maxTimestampMs, rules, nowMs) ??
    stamped(batch, rules, nowMs, Math.max(firstTimestampMs, maxTimestampMs))
  );
}

/** Copies the batch only if its header has to change. */
function stamped(batch: Batch, rules: RecordRules, nowMs: number, maxTimestampMs: number): Batch {
  if (rules.isLogAppendTime) return stampBatch(batch.bytes, "LogAppendTime", nowMs);
  if (maxTimestampMs === batch.header.maxTimestampMs) return batch;
  return stampBatch(batch.bytes, "CreateTime", maxTimestampMs);
}

function checkTimestamp(timestampMs: number, rules: RecordRules, nowMs: number): Rejection | null {
  if (rules.isLogAppendTime || timestampMs === NO_TIMESTAMP) return null;
  const aheadMs = timestampMs - nowMs;
  if (aheadMs > rules.afterMaxMs) return outOfRange(timestampMs, nowMs, "after", rules.afterMaxMs);
  if (-aheadMs > rules.beforeMaxMs) {
    return outOfRange(timestampMs, nowMs, "before", rules.beforeMaxMs);
  }
  return Number.isSafeInteger(timestampMs) ? null : TIMESTAMP_TOO_LARGE;
}

const TIMESTAMP_TOO_LARGE: Rejection = {
  errorCode: ErrorCode.INVALID_TIMESTAMP,
  errorMessage: "A timestamp of the batch is beyond 2^53. Timestamps are milliseconds since 1970.",
};

function outOfRange(timestampMs: number, nowMs: number, side: string, maxMs: number): Rejection {
  return {
    errorCode: ErrorCode.INVALID_TIMESTAMP,
    errorMessage: `Timestamp ${timestampMs} is more than ${maxMs} ms ${side} the broker's time ${nowMs} (message.timestamp.${side}.max.ms).`,
  };
}

function missingKey(index: number): Rejection {
  const errorMessage = `Record ${index} of the batch has no key, which a compacted topic requires.`;
  return { errorCode: ErrorCode.INVALID_RECORD, errorMessage };
}
