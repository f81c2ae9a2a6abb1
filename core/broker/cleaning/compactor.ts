import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { decodeRecordBatch } from "../../wire/index.ts";
import { wallClockMs } from "../clock.ts";
import type { PartitionFile } from "../replicas/flushedPart.ts";
import { isInternalTopic } from "../replicas/internalTopic.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { joinFlushed } from "../segments/joinedBatches.ts";
import type { SegmentReader } from "../segments/segmentReader.ts";
import type { CleaningContext } from "./cleaningContext.ts";
import type { ArrivalTimes } from "./arrivalTimes.ts";
import { Compaction } from "./compaction.ts";
import { SettledPart } from "./settledPart.ts";
import type { SegmentReplacer } from "./segmentReplacer.ts";
import { Tombstones } from "./tombstones.ts";
import type { TopicCleaning } from "./topicCleaning.ts";

/** The maximum number of disk reads between two ticks, which leaves the remaining time for clients. */
const READS_PER_TICK = 4;
/** A log in memory waits for no higher min.cleanable.dirty.ratio, so it at most doubles between compactions. */
const MEMORY_DIRTY_RATIO_MAX = 0.5;
/** Its segments are merged up to at least this size, because even an emptied segment takes space. */
const MEMORY_MERGED_BYTES_MIN = 1_024;

/**
 * Compacts this broker's logs (Kafka: LogCleaner), on leaders and followers alike. Replicas may differ in
 * which old records they still have, but they agree on the latest record of each key.
 */
export class Compactor {
  readonly #context: CleaningContext;
  readonly #reader: SegmentReader;
  readonly #replacer: SegmentReplacer;
  readonly #settled = new WeakMap<ReplicaLog, SettledPart>();
  /** See `Compaction.nextHorizonMs`. Unknown after a restart until new records trigger a compaction. */
  readonly #nextHorizonsMs = new WeakMap<ReplicaLog, number>();
  #current: Compaction | null = null;
  /** Returns false once the current compaction's log is gone or its topic's options have changed. */
  #isCurrentValid: () => boolean = () => false;
  /** Logs that were checked during the current compaction, each with a callback that starts compacting it. */
  readonly #waiting = new Map<ReplicaLog, () => void>();
  #readsLeft = 0;

  constructor(context: CleaningContext, reader: SegmentReader, replacer: SegmentReplacer) {
    this.#context = context;
    this.#reader = reader;
    this.#replacer = replacer;
  }

  /** The log that is being compacted. */
  get currentLog(): ReplicaLog | null {
    return this.#current?.log ?? null;
  }

  /** Continues the current compaction or starts the next one. */
  tick(): void {
    this.#readsLeft = READS_PER_TICK;
    this.#beginNext();
    this.#step();
    // Such a log has no disk reads whose completion would drive the other steps.
    while (this.#current !== null && isLargeInMemory(this.#current.log) && --this.#readsLeft > 0)
      this.#step();
  }

  /** Continues without waiting for a tick if a read has completed. */
  diskCompleted(): void {
    if (this.#readsLeft === 0 || this.#current?.hasRead !== true) return;
    this.#step();
    if (--this.#readsLeft > 0) this.#step();
  }

  /** Queues the log for compaction, which starts if enough of the log is dirty. */
  check(log: ReplicaLog, configured: TopicCleaning, times: ArrivalTimes): void {
    const cleaning = isLargeInMemory(log) ? withoutDelays(configured) : configured;
    if (!cleaning.isCompacted) return;
    const { state, partitions, wal } = this.#context;
    const topic = state.metadata.topics.get(log.topic);
    const isValid = (): boolean =>
      state.metadata.topics.get(log.topic) === topic && partitions.logs.get(log.key) === log;
    const settled = this.#mayJoin(log) ? this.#settledPartOf(log) : null;
    settled?.advance(wal);
    this.#waiting.set(log, () => {
      this.#isCurrentValid = isValid;
      if (isValid()) this.#begin(log, cleaning, times, settled?.endOffset ?? FIRST_OFFSET);
    });
    this.#beginNext();
  }

  #step(): void {
    const current = this.#current;
    if (current === null) return;
    const isOver = this.#isCurrentValid() ? current.step() : !current.isReplacing;
    if (!isOver) return;
    this.#nextHorizonsMs.set(current.log, current.nextHorizonMs);
    this.#current = null;
  }

  #beginNext(): void {
    for (const [log, begin] of this.#waiting) {
      if (this.#current !== null) return;
      this.#waiting.delete(log);
      begin();
    }
  }

  #begin(log: ReplicaLog, cleaning: TopicCleaning, times: ArrivalTimes, joinsBefore: Offset): void {
    // Until a truncation has been applied to the files, the checkpoint may be invalid.
    if (log.flushed.isCutOpen) return;
    const { clock, config, out, raftPartitions } = this.#context;
    const nowMs = wallClockMs(clock);
    const files = oldFiles(log, times, cleaning.minCompactionLagMs, nowMs);
    const [first, last] = [files[0], files.at(-1)];
    if (first === undefined || last === undefined) return;
    const { compactedTo } = log.flushed;
    const cleanEnd = offset(Math.min(Math.max(compactedTo, first.baseOffset), last.endOffset));
    const newBytes = log.bytesBetween(cleanEnd, last.endOffset);
    const allBytes = log.bytesBetween(first.baseOffset, last.endOffset);
    const dirtySinceMs = times.writtenAtMs(cleanEnd, log.timeAt(cleanEnd), nowMs);
    const isOverdue = dirtySinceMs < nowMs - cleaning.maxCompactionLagMs;
    const isEnough = isOverdue || newBytes >= allBytes * cleaning.minCleanableDirtyRatio;
    const keepsTombstones = (): boolean => this.#isFollowerCatchingUp(log, last.endOffset);
    const hasExpired = (this.#nextHorizonsMs.get(log) ?? Infinity) <= nowMs && !keepsTombstones();
    if (!hasExpired && (newBytes === 0 || !isEnough)) return;
    const { topic, partition } = log;
    const segmentBytes = Math.min(cleaning.segmentBytes, config.segmentBytesMax);
    this.#current = new Compaction({
      log,
      files,
      cleanEnd,
      joinsBefore,
      ...(isLargeInMemory(log) && {
        freesMemory: true,
        joinsFrom: this.#mayJoin(log) ? log.untruncatedFrom : Infinity,
      }),
      tombstones: new Tombstones(() => wallClockMs(clock), cleaning.deleteRetentionMs),
      keepsTombstones,
      segmentBytesMax: Math.max(segmentBytes, log.staysInMemory ? MEMORY_MERGED_BYTES_MIN : 0),
      reader: this.#reader,
      replacer: this.#replacer,
      decode: config.decodeBatch ?? decodeRecordBatch,
      replaced: (fromOffset, toOffset, segment) => {
        joinFlushed(log, config.producerCheckpointBytes, toOffset);
        // Without a snapshot, a restart would replay the group's entries and undo the compaction.
        raftPartitions.groups.get(log.key)?.snapshots.take();
        if (!out.wantsEvents) return;
        const { recordsBefore, recordsAfter, bytesBefore, bytesAfter } = segment;
        const counts = { recordsBefore, recordsAfter, bytesBefore, bytesAfter };
        const place = { topic, partition, fromOffset, toOffset };
        out.event({ kind: "segmentsCompacted", ...place, ...counts, removed: segment.removed });
      },
    });
  }

  /** Removing a tombstone would force such a follower to start over (`TombstoneRemoval`). */
  #isFollowerCatchingUp(log: ReplicaLog, end: Offset): boolean {
    const { clock, config, partitions, raftPartitions } = this.#context;
    if (raftPartitions.copies.has(log)) return true;
    const followers = partitions.led.get(log.key)?.followers.values() ?? [];
    return [...followers].some(
      ({ logEndOffset, fetchedAtUs }) =>
        logEndOffset < end && clock.nowUs - fetchedAtUs < config.replicaLagTimeMaxUs,
    );
  }

  /**
   * Whether empty batches may be merged, which they may not if a Raft snapshot depends on where segments end.
   * An unclean election never splits a merged batch (`ReplicaLog.truncationOffset`).
   */
  #mayJoin(log: ReplicaLog): boolean {
    // In other topics, one entry covers many batches, so a follower's position among them is unknown.
    return log.group === 0 && isInternalTopic(log.topic);
  }

  #settledPartOf(log: ReplicaLog): SettledPart {
    return cached(this.#settled, log, () => new SettledPart(log));
  }
}

/** Whether an internal topic's log has outgrown one segment, so that compaction must not wait to shrink it. */
export function isLargeInMemory(log: ReplicaLog): boolean {
  return (
    log.staysInMemory &&
    log.bytesBetween(log.firstOffset, log.logEndOffset) > log.flushed.segmentBytesMax
  );
}

/** Overrides the options that delay or disable compaction, which in Kafka cost disk space but no memory. */
function withoutDelays(cleaning: TopicCleaning): TopicCleaning {
  const minCleanableDirtyRatio = Math.min(cleaning.minCleanableDirtyRatio, MEMORY_DIRTY_RATIO_MAX);
  return { ...cleaning, isCompacted: true, minCompactionLagMs: 0, minCleanableDirtyRatio };
}

/**
 * The closed segments before the last stable offset, and before the first uncompacted record that is younger
 * than min.compaction.lag.ms.
 */
function oldFiles(
  { flushed, batches, lastStableOffset }: ReplicaLog,
  times: ArrivalTimes,
  lagMs: number,
  nowMs: number,
): readonly PartitionFile[] {
  const files = flushed.isSegmentOver ? flushed.files : flushed.files.slice(0, -1);
  const closed = files.filter(({ endOffset }) => endOffset <= lastStableOffset);
  if (lagMs === 0) return closed;
  const young = batches.find(
    ({ lastOffset, maxTimestampMs }) =>
      lastOffset >= flushed.compactedTo &&
      times.writtenAtMs(lastOffset, maxTimestampMs, nowMs) > nowMs - lagMs,
  );
  if (young === undefined) return closed;
  return closed.filter(({ endOffset }) => endOffset <= young.baseOffset);
}
