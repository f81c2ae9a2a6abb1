import { assert, required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { groupBy } from "../../base/maps.ts";
import { sum } from "../../base/numbers.ts";
import { BATCHES_KEPT, isMarker, sequencedPart } from "../replicas/producerStates.ts";
import type { SequencedBatch } from "../replicas/sequencedBatch.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch, StoredBatch } from "../replicas/storedBatch.ts";
import { packed } from "./producerBatches.ts";
import type { IndexEntry } from "./segmentIndexFile.ts";

/**
 * The maximum number of segment bytes that one entry covers, and therefore that a read scans to find its
 * offset.
 */
const JOINED_BYTES_MAX = 65_536;
/** The producer checkpoint advances in steps of this size, and stays at least one step behind. */
const CHECKPOINT_STEP_BYTES = 1_048_576;

/** Consecutive batches of one segment. */
type Run<Batch> = [Batch, ...Batch[]];

/** Splits consecutive batches into runs that can each be covered by one entry. */
function runsOf<Batch extends StoredBatch>(batches: readonly Batch[]): readonly Run<Batch>[] {
  const runs: Run<Batch>[] = [];
  let sizeBytes = 0;
  for (const batch of batches) {
    const isFull = sizeBytes + batch.sizeBytes > JOINED_BYTES_MAX;
    const run = runs.at(-1);
    if (run === undefined || isFull || !isSameKind(run[0], batch)) {
      runs.push([batch]);
      sizeBytes = 0;
    } else run.push(batch);
    sizeBytes += batch.sizeBytes;
  }
  return runs;
}

/** Retention must see batches without a timestamp, which the maximum of a mixed run would hide. */
function isSameKind(one: StoredBatch, other: StoredBatch): boolean {
  const isUntimed = ({ maxTimestampMs }: StoredBatch): boolean => maxTimestampMs < 0;
  return one.leaderEpoch === other.leaderEpoch && isUntimed(one) === isUntimed(other);
}

/** The entry that covers a run. */
export function entryOf(batches: readonly StoredBatch[]): StoredBatch {
  const [first, last] = [batches[0], batches.at(-1)];
  assert(first !== undefined && last !== undefined, "an entry must cover at least one batch");
  return {
    baseOffset: first.baseOffset,
    lastOffset: last.lastOffset,
    leaderEpoch: first.leaderEpoch,
    recordCount: sum(batches.map(({ recordCount }) => recordCount)),
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    maxTimestampMs: Math.max(...batches.map(({ maxTimestampMs }) => maxTimestampMs)),
    sizeBytes: sum(batches.map((batch) => batch.sizeBytes)),
    bytes: null,
    sequence: 0,
    producerBatches: summaryOf(batches.flatMap((one) => one.producerBatches ?? [one])),
  };
}

/** The entries of a segment's index for these consecutive batches. */
export function indexEntriesOf(batches: readonly HeldBatch[]): readonly IndexEntry[] {
  return runsOf(batches).map((run) => ({
    entry: entryOf(run),
    last: (run.at(-1) ?? run[0]).bytes,
  }));
}

/** The batches that have the same effect on `ProducerStates` as the whole run. */
function summaryOf(batches: readonly SequencedBatch[]): readonly SequencedBatch[] {
  const idempotent = batches.filter(({ producerId }) => producerId >= 0);
  const byProducer = groupBy(idempotent, ({ producerId }) => producerId);
  const kept = new Set([...byProducer.values()].flatMap(summaryOfProducer));
  return batches.filter((batch) => kept.has(batch)).map(sequencedPart);
}

/**
 * A producer's last batches and last marker, and its first marker, which may end a transaction from an earlier
 * run. The transaction of each of these is listed with its first batch and its marker.
 */
function summaryOfProducer(batches: readonly SequencedBatch[]): readonly SequencedBatch[] {
  const last = required(batches.at(-1), "a listed producer must have a batch");
  const sequenced = batches.filter(({ baseSequence }) => baseSequence >= 0).slice(-BATCHES_KEPT);
  const kept = new Set([
    ...sequenced.filter((one) => !one.transaction || one.producerEpoch === last.producerEpoch),
    batches.find(({ transaction }) => typeof transaction === "object") ?? last,
    batches.findLast(isMarker) ?? last,
    last,
  ]);
  let first: SequencedBatch | undefined;
  let isListed = false;
  for (const batch of batches) {
    if (batch.transaction === undefined) continue;
    first ??= batch;
    isListed ||= kept.has(batch);
    if (isListed) kept.add(first);
    if (batch.transaction === "data") continue;
    if (isListed) kept.add(batch);
    [first, isListed] = [undefined, false];
  }
  return [...kept];
}

/** Merges the entries of batches that are no longer in memory, and advances the log's `producerCheckpoint`. */
export function joinFlushed(
  log: ReplicaLog,
  checkpointStepBytes: number = CHECKPOINT_STEP_BYTES,
  before: Offset = log.logEndOffset,
): void {
  mergeEvicted(log, before);
  advanceCheckpoint(log, checkpointStepBytes);
}

/**
 * Merges the most recently evicted batches before an offset. Batches in different files are never merged,
 * because a batch's file position is computed from the sizes before it.
 */
function mergeEvicted(log: ReplicaLog, before: Offset): void {
  const { batches, flushed } = log;
  const baseOffsetOf = (at: number): Offset => batches[at]?.baseOffset ?? log.logEndOffset;
  let past = log.droppedCount;
  while (past > 0 && baseOffsetOf(past - 1) >= before) past--;
  let first = past;
  while (first > 0 && !("producerBatches" in (batches[first - 1] ?? {}))) first--;
  if (first === past) return;
  // The preceding entry may have room for more, unless it no longer lists its producers.
  if (first > 0 && baseOffsetOf(first - 1) >= (log.producerCheckpoint?.offset ?? 0)) first--;
  const dropped = batches.slice(first, past);
  const [from, end] = [baseOffsetOf(first), baseOffsetOf(past)];
  const files = flushed.files.filter((file) => file.endOffset > from && file.baseOffset < end);
  const joined = files.flatMap(({ baseOffset, endOffset }) =>
    runsOf(
      dropped.filter((batch) => batch.baseOffset >= baseOffset && batch.baseOffset < endOffset),
    ).map((run) =>
      packed(Object.assign(entryOf(run), { begunAtMs: log.timeAt(run[0].baseOffset) })),
    ),
  );
  log.merge(from, end, joined);
}

/** Takes at most one step, so that catching up after a restart cannot stall the broker. */
function advanceCheckpoint(log: ReplicaLog, stepBytes: number): void {
  const from = log.producerCheckpoint?.offset ?? log.firstOffset;
  const evictedEnd = log.batches[log.droppedCount]?.baseOffset ?? log.logEndOffset;
  if (log.bytesBetween(from, evictedEnd) < 2 * stepBytes) return;
  const step = log.read(from, evictedEnd, stepBytes);
  const last = step.kind === "onDisk" ? step.batches.at(-1) : undefined;
  if (last === undefined) return;
  const end = offset(last.lastOffset + 1);
  if (log.bytesBetween(end, evictedEnd) < stepBytes) return;
  log.requireCheckpoint(end);
}
