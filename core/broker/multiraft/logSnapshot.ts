import { assert } from "../../base/assert.ts";
import { readBatchHeader, splitBatches } from "../../wire/index.ts";
import { FIRST_OFFSET, storedBatch } from "../replicas/replicaLog.ts";
import type { HeldBatch, ReplicaLog } from "../replicas/replicaLog.ts";
import { encodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import type { PartitionSnapshot } from "../storage/partitionSnapshot.ts";

/** Encodes a `PartitionSnapshot` for the disk that has this log: of all that it holds, and of what follows. */
export function snapshotOfLog(
  log: ReplicaLog,
  producers: PartitionSnapshot["producers"],
  following: readonly HeldBatch[] = [],
): Uint8Array {
  const { firstOffset, flushedEndOffset, logEndOffset } = log;
  const held = log.read(flushedEndOffset, logEndOffset, Number.POSITIVE_INFINITY);
  if (held.kind !== "bytes") assert(false, `${log.key}: what is not flushed is in memory`);
  const segmentsEnd = flushedEndOffset > firstOffset ? flushedEndOffset : FIRST_OFFSET;
  const batches = [held.bytes, ...following.map(({ bytes }) => bytes)];
  return encodePartitionSnapshot(segmentsEnd, producers, batches);
}

/** The batches of a snapshot that the log does not have. */
export function lackedBatches(log: ReplicaLog, batches: Uint8Array): readonly HeldBatch[] {
  const split = splitBatches(batches);
  if (!split.ok) assert(false, `${log.key}: in a snapshot ${split.message}`);
  return split.batches
    .map((bytes) => storedBatch(readBatchHeader(bytes)!, bytes))
    .filter(({ baseOffset }) => baseOffset >= log.logEndOffset);
}
