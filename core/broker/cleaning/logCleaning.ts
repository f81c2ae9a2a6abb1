import { assert } from "../../base/assert.ts";
import { crc32c } from "../../base/crc32c.ts";
import { cached } from "../../base/maps.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { EMPTY_METADATA, partitionKeysOf } from "../../metadata/clusterMetadata.ts";
import type {
  ClusterMetadata,
  PartitionKey,
  TopicMetadata,
} from "../../metadata/clusterMetadata.ts";
import { changedRows } from "../../metadata/table.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import { wallClockMs } from "../clock.ts";
import type { DiskUser } from "../outbox.ts";
import type { Busy } from "../replicas/partitionChanges.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { SegmentFlusher } from "../segments/segmentFlusher.ts";
import type { SegmentReader } from "../segments/segmentReader.ts";
import type { SegmentOwner } from "../segments/storedSegments.ts";
import type { CleaningContext } from "./cleaningContext.ts";
import { ArrivalStore } from "./arrivalStore.ts";
import type { ArrivalTimes } from "./arrivalTimes.ts";
import { Compactor, isLargeInMemory } from "./compactor.ts";
import { DiskReserve } from "./diskReserve.ts";
import { openSegmentStart } from "./logSegments.ts";
import { ProducerExpiry } from "./producerExpiry.ts";
import { ReserveMode } from "./reserveMode.ts";
import { RetentionKeeper } from "./retentionKeeper.ts";
import { SegmentReplacer } from "./segmentReplacer.ts";
import { topicCleaning } from "./topicCleaning.ts";
import type { TopicCleaning } from "./topicCleaning.ts";

/** A change to a log that is due but not complete. */
export interface CleaningWork {
  readonly key: PartitionKey;
  readonly task: "segment roll" | "compaction" | "retention";
}

/** Returns null if retention and compaction are disabled. */
export function createCleaning(
  context: CleaningContext,
  reader: SegmentReader,
  flusher: SegmentFlusher,
  nextOperationId: () => number,
): LogCleaning | null {
  const { logRetentionCheckIntervalMs: intervalMs } = context.config;
  if (intervalMs === undefined) return null;
  return new LogCleaning(context, intervalMs, reader, flusher, nextOperationId);
}

/** The active segments of an internal topic share this size, because its logs stay in memory until compaction. */
const INTERNAL_SEGMENTS_BYTES = 1_572_864;
/**
 * How often those logs are checked once they have outgrown a segment. Fixed because a check interrupts
 * nothing.
 */
const MEMORY_CHECK_INTERVAL_US = 250_000;

/** Applies each topic's retention and compaction settings to its logs. */
export class LogCleaning implements DiskUser {
  readonly #context: CleaningContext;
  readonly #intervalUs: number;
  readonly #backoffUs: number;
  readonly #retention: RetentionKeeper;
  readonly #compactor: Compactor;
  /** For the internal topics, which would grow in memory while they waited for a large log. */
  readonly #memoryCompactor: Compactor;
  readonly #largeInMemory: Busy<ReplicaLog>;
  readonly #changedLogs: Busy<ReplicaLog>;
  readonly #arrivals: ArrivalStore;
  readonly #producers: ProducerExpiry;
  readonly #reserve: DiskReserve | null = null;
  readonly #reserveMode: ReserveMode;
  /** In order of priority. */
  readonly #diskUsers: readonly DiskUser[];
  /** The component whose disk operation is in flight. */
  #diskUser: DiskUser | null = null;
  #cleanings = new WeakMap<TopicMetadata, TopicCleaning>();
  /** The broker defaults that `#cleanings` was derived from. */
  #topicDefaults: object | undefined;
  /** The metadata as of the last tick. */
  #metadata: ClusterMetadata = EMPTY_METADATA;
  #wasOnReserve = false;
  #nextCheckAtUs: number;
  #nextCompactionCheckAtUs: number;
  #nextMemoryCheckAtUs = 0;
  #unfinished: CleaningWork[] = [];

  constructor(
    context: CleaningContext,
    intervalMs: number,
    reader: SegmentReader,
    flusher: SegmentFlusher,
    nextOperationId: () => number,
  ) {
    const { config, clock, out, wal, partitions } = context;
    const { reservedDiskBytesMax: bytesMax } = config;
    const owner = (): SegmentOwner => ({ node: config.id, generation: out.generation });
    const newReplacer = (): SegmentReplacer =>
      new SegmentReplacer(owner, nextOperationId, (files) => flusher.remove(files));
    const [compacting, freeing, emptying] = [newReplacer(), newReplacer(), newReplacer()];
    const isFull = (): boolean => wal.isFull || flusher.isFull;
    this.#context = context;
    this.#intervalUs = intervalMs * 1_000;
    this.#nextCheckAtUs = clock.nowUs + this.#intervalUs;
    this.#backoffUs = (config.logCleanerBackoffMs ?? Infinity) * 1_000;
    this.#nextCompactionCheckAtUs = clock.nowUs + this.#backoffUs;
    this.#retention = new RetentionKeeper(context);
    this.#compactor = new Compactor(context, reader, compacting);
    this.#memoryCompactor = new Compactor(context, reader, freeing);
    this.#largeInMemory = partitions.changes.watch(partitions.logs, isLargeInMemory);
    this.#changedLogs = partitions.changes.watch(partitions.logs, (_, hasChanged) => hasChanged);
    this.#arrivals = new ArrivalStore(partitions.logs, config, nextOperationId);
    this.#producers = new ProducerExpiry(context, this.#arrivals);
    if (bytesMax !== undefined) {
      const flushedBytes = partitions.changes.sum(partitions.logs, segmentBytes);
      const storedBytes = (): number => wal.writtenBytes + flushedBytes();
      const parts = { clock, wal, bytesMax, storedBytes, isFull, nextOperationId };
      this.#reserve = new DiskReserve(parts);
    }
    this.#reserveMode = new ReserveMode(context, emptying);
    const diskUsers = [emptying, freeing, compacting, this.#reserve, this.#arrivals];
    this.#diskUsers = diskUsers.filter((user) => user !== null);
  }

  tick(): void {
    const { clock, state, partitions, wal } = this.#context;
    if (state.metadata !== this.#metadata) this.#updateSegmentSizes();
    this.#reserve?.tick();
    this.#reserveMode.tick();
    this.#compactor.tick();
    this.#memoryCompactor.tick();
    if (wal.isOnReserve && !this.#wasOnReserve) this.#nextCheckAtUs = clock.nowUs;
    this.#wasOnReserve = wal.isOnReserve;
    const nowMs = wallClockMs(clock);
    if (!this.#arrivals.start(nowMs)) return;
    const isRetentionDue = clock.nowUs >= this.#nextCheckAtUs;
    const isDue = isRetentionDue || this.#producers.isDue;
    if (!isDue && clock.nowUs < this.#nextCompactionCheckAtUs) return this.#checkMemory();
    if (isRetentionDue) this.#nextCheckAtUs = clock.nowUs + this.#intervalUs;
    this.#nextCompactionCheckAtUs = clock.nowUs + this.#backoffUs;
    this.#arrivals.sample(nowMs);
    if (this.#producers.isDue) this.#producers.check(nowMs);
    this.#unfinished = [];
    for (const log of partitions.logs.values()) this.#check(log, nowMs, isRetentionDue);
    for (const { currentLog: compacted } of [this.#compactor, this.#memoryCompactor]) {
      if (compacted !== null) this.#unfinished.push({ key: compacted.key, task: "compaction" });
    }
  }

  #updateSegmentSizes(): void {
    const { state, partitions } = this.#context;
    const [before, { topics, dynamicConfigs }] = [this.#metadata, state.metadata];
    this.#metadata = state.metadata;
    const ofChangedTopics = changedRows(before.topics, topics)
      .flatMap(([, old, topic]) => partitionKeysOf(topic ?? old))
      .flatMap((key) => partitions.logs.get(key) ?? []);
    const changed = [...this.#changedLogs(), ...ofChangedTopics];
    const hasNewDefaults = dynamicConfigs !== before.dynamicConfigs;
    for (const log of hasNewDefaults ? partitions.logs.values() : changed) {
      const bytesMax = this.#cleaningOf(log)?.segmentBytes ?? Number.POSITIVE_INFINITY;
      if (bytesMax !== log.flushed.segmentBytesMax) log.noteChange();
      log.flushed.segmentBytesMax = bytesMax;
    }
  }

  /** See `DiskReserve.lend`. */
  lendReserve(sizeBytes: number): boolean {
    return this.#reserve?.lend(sizeBytes) ?? false;
  }

  checkNow(): void {
    this.#producers.makeDue();
    this.#nextCheckAtUs = this.#context.clock.nowUs;
    this.tick();
  }

  /** As of the last check. */
  get unfinished(): readonly CleaningWork[] {
    return this.#unfinished;
  }

  diskCompleted(): void {
    this.#compactor.diskCompleted();
    this.#memoryCompactor.diskCompleted();
  }

  nextOperation(): DiskOperation | null {
    if (this.#diskUser !== null) return null;
    for (const user of this.#diskUsers) {
      const operation = user.nextOperation();
      if (operation === null) continue;
      this.#diskUser = user;
      return operation;
    }
    return null;
  }

  complete(completion: DiskCompletion): string | null {
    const user = this.#diskUser;
    assert(user !== null, "no disk operation is in flight");
    this.#diskUser = null;
    return user.complete(completion);
  }

  #checkMemory(): void {
    const { clock } = this.#context;
    if (clock.nowUs < this.#nextMemoryCheckAtUs) return;
    this.#nextMemoryCheckAtUs = clock.nowUs + MEMORY_CHECK_INTERVAL_US;
    for (const log of this.#largeInMemory()) {
      const cleaning = this.#cleaningOf(log);
      if (cleaning !== undefined)
        this.#memoryCompactor.check(log, cleaning, this.#arrivals.of(log));
    }
  }

  #check(log: ReplicaLog, nowMs: number, isRetentionDue: boolean): void {
    const cleaning = this.#cleaningOf(log);
    const partition = this.#context.state.metadata.partitions.get(log.key);
    if (cleaning === undefined || partition === undefined) return;
    const times = this.#arrivals.of(log);
    const { key } = log;
    if (endOldSegment(log, cleaning, times, nowMs)) {
      this.#unfinished.push({ key, task: "segment roll" });
    }
    const compactor = log.staysInMemory ? this.#memoryCompactor : this.#compactor;
    compactor.check(log, cleaning, times);
    if (isRetentionDue && this.#retention.check(partition, log, cleaning, times)) {
      this.#unfinished.push({ key, task: "retention" });
    }
  }

  /** Returns undefined if the log's topic was deleted. */
  #cleaningOf({ topic, topicId, staysInMemory }: ReplicaLog): TopicCleaning | undefined {
    const { config, state } = this.#context;
    const known = state.metadata.topics.get(topic);
    if (known?.topicId !== topicId) return undefined;
    if (this.#topicDefaults !== config.topicDefaults) this.#cleanings = new WeakMap();
    this.#topicDefaults = config.topicDefaults;
    return cached(this.#cleanings, known, () => {
      const cleaning = topicCleaning(known, config);
      if (!staysInMemory) return cleaning;
      const share = Math.ceil(INTERNAL_SEGMENTS_BYTES / known.partitionCount);
      return { ...cleaning, segmentBytes: Math.min(cleaning.segmentBytes, share) };
    });
  }
}

/**
 * Rolls the active segment after segment.ms, or sooner if max.compaction.lag.ms requires it. Returns true if
 * a roll is under way.
 */
function endOldSegment(
  log: ReplicaLog,
  { segmentMs, segmentJitterMs = 0, isCompacted, maxCompactionLagMs }: TopicCleaning,
  times: ArrivalTimes,
  nowMs: number,
): boolean {
  const from = openSegmentStart(log);
  // The jitter depends only on the segment, so it is the same at every check.
  const share = segmentJitterMs === 0 ? 0 : crc32c(utf8Encode(`${log.key} ${from}`)) / 2 ** 32;
  const rollMs = segmentMs - share * Math.min(segmentJitterMs, segmentMs);
  const ageMsMax = isCompacted ? Math.min(rollMs, maxCompactionLagMs) : rollMs;
  if (nowMs - times.writtenAtMs(from, log.timeAt(from), nowMs) <= ageMsMax) return false;
  if (from < log.flushedEndOffset) log.flushed.closeSegment();
  else if (log.flushed.flushesTo !== log.highWatermark) {
    log.flushed.flushesTo = log.highWatermark;
    log.noteChange();
  }
  return from < log.highWatermark;
}

function segmentBytes(log: ReplicaLog): number {
  return log.bytesBetween(log.firstOffset, log.flushedEndOffset);
}
