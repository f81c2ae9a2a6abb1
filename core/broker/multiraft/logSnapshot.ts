import { assert } from "../../base/assert.ts";
import { splitBatches } from "../../wire/index.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import { headerOf, isCompacted, storedBatch } from "../replicas/storedBatch.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { encodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import type { PartitionSnapshot } from "../storage/partitionSnapshot.ts";

/** Encodes a `PartitionSnapshot` for the local disk. It covers the whole log plus the `following` batches. */
export function snapshotOfLog(
  log: ReplicaLog,
  producers: PartitionSnapshot["producers"],
  following: readonly HeldBatch[] = [],
): Uint8Array {
  const { firstOffset, flushedEndOffset, logEndOffset } = log;
  const held = log.read(flushedEndOffset, logEndOffset, Number.POSITIVE_INFINITY);
  if (held.kind !== "bytes") assert(false, `${log.key}: unflushed batches must be in memory`);
  const segmentsEnd = flushedEndOffset > firstOffset ? flushedEndOffset : FIRST_OFFSET;
  const batches = [held.bytes, ...following.map(({ bytes }) => bytes)];
  return encodePartitionSnapshot(segmentsEnd, producers, batches, log.series);
}

/** Splits the records of a snapshot, or of a piece that precedes one. */
export function batchesOf({ key }: ReplicaLog, records: Uint8Array): readonly HeldBatch[] {
  const split = splitBatches(records);
  if (!split.ok) assert(false, `${key}: invalid batches in a snapshot: ${split.message}`);
  return split.batches.map((bytes) => storedBatch(headerOf(bytes), bytes));
}

/** How a snapshot changes a log. */
interface LogUpdate {
  /** True if the batches replace the log instead of being appended to it. */
  readonly replacesLog: boolean;
  readonly batches: readonly HeldBatch[];
}

/**
 * A self-contained snapshot replaces the log if the records that follow the log were deleted or compacted,
 * because they may have included tombstones for values that the log still contains.
 */
export function logUpdate(log: ReplicaLog, { segmentsEnd, batches }: PartitionSnapshot): LogUpdate {
  const all = batchesOf(log, batches);
  const missing = all.filter(({ baseOffset }) => baseOffset >= log.logEndOffset);
  const hasGap = missing[0] !== undefined && missing[0].baseOffset > log.logEndOffset;
  const replacesLog = hasGap || (segmentsEnd === FIRST_OFFSET && missing.some(isCompacted));
  return { replacesLog, batches: replacesLog ? all : missing };
}
