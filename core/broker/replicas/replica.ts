import { assert } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { batchChecksum, rewriteBatchOffsets } from "../../wire/index.ts";
import type { BatchHeader } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerContext, PartitionsContext } from "../context.ts";
import type { LedPartition } from "./ledPartition.ts";
import { FIRST_OFFSET } from "./replicaLog.ts";
import { storedBatch } from "./storedBatch.ts";
import type { ReplicaLog } from "./replicaLog.ts";
import { transactionPart } from "./storedBatch.ts";
import type { HeldBatch } from "./storedBatch.ts";

/** For smaller batches, rereading the bytes is no slower than reusing their checksum. */
const CHECKED_BYTES_MIN = 2_048;

/** The broker components needed to change a replica's log. */
interface ReplicaContext extends Pick<BrokerContext, "wal" | "out"> {
  readonly partitions: Pick<PartitionsContext["partitions"], "mayCompleteRequests" | "willAppend">;
  readonly config: Pick<BrokerConfig, "shareBatch">;
}

/**
 * Appends a batch to a replica's log and the same bytes to the WAL. It always requests a sync,
 * because only durable records are served and acknowledged.
 */
export function appendToReplica(
  { wal, out, partitions, config }: ReplicaContext,
  log: ReplicaLog,
  batch: HeldBatch,
  asLeader: boolean,
): void {
  const { topic, partition } = log;
  const { baseOffset, lastOffset, leaderEpoch, recordCount } = batch;
  const bytes = config.shareBatch?.(batch.bytes) ?? batch.bytes;
  openInWal(wal, log);
  const sequence = wal.append({
    kind: "produce",
    topic,
    partition,
    baseOffset,
    lastOffset,
    recordCount,
    leaderEpoch,
    batch: bytes,
    ...(bytes.length >= CHECKED_BYTES_MIN && { checked: batchChecksum(bytes) }),
  });
  wal.requestSync();
  log.append({ ...batch, bytes, sequence });
  partitions.mayCompleteRequests = true;
  if (!out.wantsEvents) return;
  const { topicId } = log;
  out.event({
    kind: "recordsAppended",
    topic,
    topicId,
    partition,
    baseOffset,
    lastOffset,
    leaderEpoch,
    asLeader,
    ...transactionPart(batch),
  });
}

/** Appends a producer's batch at the leader, which assigns the offsets and the leader epoch. */
export function appendAsLeader(
  context: ReplicaContext,
  { log, leaderEpoch }: Pick<LedPartition, "log" | "leaderEpoch">,
  header: BatchHeader,
  records: Uint8Array,
): { readonly baseOffset: Offset; readonly lastOffset: Offset } {
  const baseOffset = log.logEndOffset;
  assert(baseOffset >= log.logStartOffset, "a leader must not append before the log start offset");
  const lastOffset = offset(baseOffset + header.recordCount - 1);
  const bytes = rewriteBatchOffsets(records, baseOffset, leaderEpoch);
  const stored = storedBatch({ ...header, baseOffset, lastOffset, leaderEpoch }, bytes);
  context.partitions.willAppend(log.key, header.recordCount);
  appendToReplica(context, log, stored, true);
  return { baseOffset, lastOffset };
}

/** The maximum number of batches in a "replicaTruncated" event. */
const REPORTED_BATCHES_MAX = 12;

/**
 * Truncates a follower's log to match its leader's. The truncation is recorded in the WAL, and the segment
 * files are truncated once that record is durable. See `ReplicaLog.truncate` for `losesCommitted`.
 */
export function truncateReplica(
  { wal, out }: Pick<ReplicaContext, "wal" | "out">,
  log: ReplicaLog,
  toOffset: Offset,
  losesCommitted = false,
  restartsAt?: Offset,
): void {
  const { topic, partition, logEndOffset: fromOffset, highWatermark } = log;
  assert(log.group === 0, "the log of a Raft group must not be truncated through the WAL");
  openInWal(wal, log);
  const newest = log.batches.slice(-REPORTED_BATCHES_MAX);
  const end = log.truncate(toOffset, losesCommitted);
  log.flushed.noteCut(wal.append({ kind: "truncateReplica", topic, partition, toOffset: end }));
  wal.requestSync();
  if (!out.wantsEvents) return;
  const isObsolete = restartsAt !== undefined && fromOffset <= restartsAt;
  const committedCount = isObsolete ? 0 : Math.max(0, highWatermark - end);
  const cut = {
    topic,
    partition,
    fromOffset,
    toOffset: end,
    committedCount,
    ...(isObsolete && { restartsAt }),
  };
  const batches = newest.flatMap(({ lastOffset, bytes }) =>
    lastOffset < end || bytes === null ? [] : [bytes],
  );
  out.event({ kind: "replicaTruncated", ...cut, batches });
}

/**
 * Restarts a follower's log at the leader's log start offset, because the leader has deleted the records that
 * the follower needs next. Only committed records are deleted. The new start is recorded in the WAL until a
 * segment exists: a batch that follows a truncation to 0 may have any offset.
 */
export function restartReplica(
  context: Pick<ReplicaContext, "wal" | "out">,
  log: ReplicaLog,
  firstOffset: Offset,
): void {
  truncateReplica(context, log, FIRST_OFFSET, true, firstOffset);
  log.beginAt(firstOffset);
  if (firstOffset > 0) log.flushed.noteBegin(context.wal.lastSequence);
}

/**
 * Records in the WAL which topic ID the following records belong to. Every new WAL segment repeats this
 * record (`SegmentFlusher.carryOver`) for as long as the log needs it.
 */
export function openInWal(wal: BrokerContext["wal"], log: ReplicaLog): void {
  if (log.flushed.isInWal) return;
  log.flushed.noteOpenedInWal();
  const { topic, partition, topicId } = log;
  wal.append({ kind: "openReplica", topic, partition, topicId });
}
