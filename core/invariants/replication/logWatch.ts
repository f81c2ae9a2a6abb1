import type { Broker, ReplicaLog } from "../../broker/index.ts";
import { isInternalTopic } from "../../broker/replicas/internalTopic.ts";
import type { StoredBatch } from "../../broker/replicas/storedBatch.ts";
import { readBatchHeader } from "../../wire/index.ts";
import type { Chance } from "../../base/chance.ts";
import type { Disk } from "../../machines/disk/disk.ts";
import { isCompacted, positionIn } from "../partition/committedBatches.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import { LOGS_BOUNDED, LOGS_FOLLOW_LEADER, PERSIST_FIRST, RECOVERY_COMPLETE } from "../rules.ts";
import { entryAt } from "./logFacts.ts";
import type { Fail } from "./logFacts.ts";
import { playFuture } from "./logFutures.ts";
import { queryLog } from "./logQueries.ts";
import { ProducerWatch } from "./producerWatch.ts";

/** Only this many of a log's last entries and files are compared, so that the cost does not grow with the log. */
const WINDOW = 16;
const HEADER_FIELDS = [
  "baseOffset",
  "lastOffset",
  "leaderEpoch",
  "recordCount",
  "producerId",
  "producerEpoch",
  "baseSequence",
  "maxTimestampMs",
  "sizeBytes",
] as const;

/** The surroundings of one incarnation of a broker. */
export interface Machine {
  readonly broker: Broker;
  readonly disk: Disk;
  readonly fail: Fail;
  readonly chance: Chance;
  /** Whether the run pays for the checks that are too slow for the page. */
  readonly checksSpecifications: boolean;
  /** The simulated time. */
  nowMs(): number;
  /** Whether a producer that has been idle since this time may have expired. */
  readonly mayHaveExpired: (atMs: number) => boolean;
}

/** Bytes in a segment file that a truncation has made obsolete. */
interface StaleBytes {
  readonly file: string;
  readonly keptBytes: number;
  /** The truncation is one of these WAL records. */
  readonly sequences: readonly [first: number, last: number];
}

/** Checks what a replica derives from its batches: its indexes, its segment files and the WAL records that it keeps. */
export class LogWatch {
  readonly log: ReplicaLog;
  readonly #machine: Machine;
  readonly #history: PartitionHistory;
  readonly #producers: ProducerWatch;
  /** The log after the previous step. */
  #end: number;
  #last: StoredBatch | undefined;
  #entryCount = -1;
  #highWatermark = 0;
  #hasJustChanged = false;
  #producerCount = 0;
  #checkpoint = 0;
  #sequence = 0;
  #files: ReplicaLog["flushed"]["files"];
  /** The files when they were last compared with the disk. */
  #storedFiles: object | null = null;
  #wasCut = false;
  #stale: readonly StaleBytes[] = [];
  /** The WAL record that restarted the log at an offset that no file records yet. */
  #restartSequence = Infinity;

  constructor(log: ReplicaLog, history: PartitionHistory, machine: Machine) {
    this.log = log;
    this.#history = history;
    this.#machine = machine;
    this.#producers = new ProducerWatch(log, machine.mayHaveExpired, machine.fail);
    this.#end = log.logEndOffset;
    this.#files = log.flushed.files;
  }

  get hasStaleFiles(): boolean {
    return this.#stale.length > 0;
  }

  /** Returns true if the log or its files have changed. */
  stepped(): boolean {
    const { batches, logEndOffset, producers, flushed } = this.log;
    const isLogChanged =
      logEndOffset !== this.#end ||
      batches.at(-1) !== this.#last ||
      batches.length !== this.#entryCount;
    if (isLogChanged) this.#logChanged();
    else if (producers.states.size !== this.#producerCount) this.#checkProducers();
    const isChanged = isLogChanged || flushed.files !== this.#files;
    if (this.log.group === 0 && (isChanged || this.#stale.length > 0)) this.#checkKeptRecords();
    this.#hasJustChanged = isChanged || this.log.highWatermark !== this.#highWatermark;
    this.#highWatermark = this.log.highWatermark;
    this.#end = logEndOffset;
    this.#last = batches.at(-1);
    this.#entryCount = batches.length;
    this.#producerCount = producers.states.size;
    this.#checkpoint = this.log.producerCheckpoint?.offset ?? 0;
    this.#sequence = this.#machine.broker.wal!.lastSequence;
    this.#files = flushed.files;
    return isChanged;
  }

  /** Called on a tick at which the broker has nothing to write. */
  checkIdle(): void {
    // The broker looks for work only once per tick.
    if (this.#hasJustChanged) return;
    const { log } = this;
    const { broker, disk, fail } = this.#machine;
    const { key, flushed, firstOffset, flushedEndOffset, logEndOffset, neededSequence } = log;
    const { partitionFlushBytes, partitionMemoryBytes } = broker.config;
    const kept = (what: string): void =>
      fail(LOGS_BOUNDED, key, `keeps ${what} of ${key} needlessly`);
    const committedEnd =
      log.highWatermark < log.durableEndOffset ? log.highWatermark : log.durableEndOffset;
    if (log.bytesBetween(flushedEndOffset, committedEnd) > partitionFlushBytes)
      kept("unflushed batches");
    const second = log.batches[log.droppedCount + 1]?.baseOffset ?? logEndOffset;
    const isEvictable = second < flushedEndOffset && !isInternalTopic(log.topic);
    if (isEvictable && log.bytesBetween(second, logEndOffset) > partitionMemoryBytes)
      kept("batches in memory");
    const isWritten = flushedEndOffset > firstOffset && flushed.files.at(-1)!.sizeBytes > 0;
    const unflushed = entryAt(log, flushedEndOffset)?.sequence ?? Infinity;
    if (
      log.group === 0 &&
      (isWritten || (logEndOffset === 0 && !this.#wasCut)) &&
      neededSequence < unflushed
    )
      kept(`WAL record ${neededSequence}`);
    if (flushed.files === this.#storedFiles) return;
    this.#storedFiles = flushed.files;
    let next: number = flushedEndOffset;
    for (const { file, baseOffset, endOffset, headerBytes } of flushed.files
      .slice(-WINDOW)
      .reverse()) {
      const sizeBytes =
        baseOffset < endOffset ? headerBytes + log.bytesBetween(baseOffset, endOffset) : 0;
      if (Math.max(baseOffset, endOffset) !== next || disk.syncedBytes(file) !== sizeBytes) {
        const text = `should have offsets ${baseOffset} to ${next} of ${key} in ${file}, but expects ${sizeBytes} bytes up to offset ${endOffset} there, and has synced ${disk.syncedBytes(file)}`;
        fail(RECOVERY_COMPLETE, key, text, baseOffset);
      }
      next = baseOffset;
    }
  }

  #logChanged(): void {
    const { log } = this;
    const { batches, logEndOffset } = log;
    const next = entryAt(log, this.#end);
    const isEmptied = batches.length === 0 && this.#entryCount !== -1;
    const isCut =
      logEndOffset < this.#end ||
      isEmptied ||
      (next !== undefined && next.baseOffset !== this.#end);
    if (isCut) {
      const isDerived = this.#history.wasCompacted || logEndOffset < this.#checkpoint;
      if (isEmptied || isDerived || log.group > 0) this.#producers.restart();
      else this.#producers.truncated();
      this.#noteCut();
    } else {
      // A batch that another broker has appended may be of any age.
      const isOwn = this.#machine.broker.led.has(log.key);
      this.#producers.appended(this.#end, isOwn ? this.#machine.nowMs() : -Infinity);
      const isRewritten = positionIn(batches, this.#end) !== this.#entryCount || next === undefined;
      if (isRewritten && !this.#wasCut && log.group === 0) this.#producers.checkListed();
    }
    this.#checkProducers();
    this.#checkIndexes();
    if (!this.#machine.checksSpecifications) return;
    queryLog(log, this.#machine);
    playFuture(log, this.#machine);
  }

  #checkProducers(): void {
    const hasSnapshots = this.log.group > 0;
    if (hasSnapshots && this.#machine.checksSpecifications) this.#producers.checkRestored();
    // A snapshot lists batches that compaction has removed from the log.
    if (hasSnapshots && this.#history.wasCompacted) this.#producers.restart();
    else this.#producers.check();
  }

  #checkIndexes(): void {
    const { log } = this;
    const { key, batches, logEndOffset, droppedCount } = log;
    const tombstonesEnd = log.tombstoneRemoval.endOffset;
    const wrong = (what: string, at: number): void =>
      this.#machine.fail(
        LOGS_FOLLOW_LEADER,
        key,
        `has indexed the wrong ${what} for offset ${at} of ${key}`,
        at,
      );
    if (logEndOffset !== (batches.at(-1)?.lastOffset ?? logEndOffset - 1) + 1)
      wrong("log end", logEndOffset);
    if (log.lastEpoch !== (batches.at(-1)?.leaderEpoch ?? -1)) wrong("leader epoch", logEndOffset);
    if (batches[droppedCount]?.bytes === null || batches[droppedCount - 1]?.bytes)
      wrong("start of its memory", batches[droppedCount]?.baseOffset ?? logEndOffset);
    if (Math.max(log.flushed.compactedTo, log.untruncatedFrom, tombstonesEnd) > logEndOffset)
      wrong("compaction or truncation", logEndOffset);
    let epochEnd: number = logEndOffset;
    for (let at = batches.length - 1; at >= Math.max(0, batches.length - WINDOW); at--) {
      const entry = batches[at]!;
      const { baseOffset, lastOffset, leaderEpoch, sizeBytes, bytes } = entry;
      if (leaderEpoch !== batches[at + 1]?.leaderEpoch) {
        epochEnd = lastOffset + 1;
        const indexed = log.endOfEpoch(leaderEpoch);
        if (indexed.epoch !== leaderEpoch || indexed.endOffset !== epochEnd)
          wrong("leader epoch", lastOffset);
      }
      if (log.bytesBetween(baseOffset, batches[at + 1]?.baseOffset ?? logEndOffset) !== sizeBytes)
        wrong("size", baseOffset);
      const header = bytes !== null && baseOffset >= this.#end ? readBatchHeader(bytes) : null;
      const field = header && HEADER_FIELDS.find((name) => header[name] !== entry[name]);
      if (field) wrong(field, baseOffset);
      if (header && isCompacted(entry) && tombstonesEnd <= lastOffset)
        wrong("compaction", baseOffset);
    }
  }

  #noteCut(): void {
    const { log } = this;
    const { disk, broker } = this.#machine;
    const { lastSequence } = broker.wal!;
    this.#wasCut = true;
    if (log.group > 0) return;
    const isEmpty = log.batches.length === 0;
    if (isEmpty) this.#restartSequence = log.firstOffset > 0 ? lastSequence : Infinity;
    const sequences = [this.#sequence + 1, lastSequence] as const;
    const stale = this.#files
      .filter(({ endOffset }) => isEmpty || endOffset > log.logEndOffset)
      .map(({ file, baseOffset, headerBytes }) => {
        const batchBytes = log.bytesBetween(baseOffset, log.logEndOffset);
        return { file, keptBytes: batchBytes && headerBytes + batchBytes, sequences };
      });
    // An earlier truncation may already allow the same cut.
    const isNew = ({ file, keptBytes }: StaleBytes): boolean =>
      disk.syncedBytes(file) > keptBytes &&
      !this.#stale.some((earlier) => earlier.file === file && earlier.keptBytes <= keptBytes);
    this.#stale = [...this.#stale, ...stale.filter(isNew)];
  }

  /** The WAL must keep a record until the files show its effect, and must not lose a truncation that they show. */
  #checkKeptRecords(): void {
    const { log } = this;
    const { disk, broker, fail } = this.#machine;
    const { key, flushedEndOffset, neededSequence } = log;
    if (flushedEndOffset > log.firstOffset) this.#restartSequence = Infinity;
    this.#stale = this.#stale.filter(({ file, keptBytes, sequences: [first] }) => {
      if (disk.syncedBytes(file) > keptBytes) return true;
      if (broker.wal!.durableSequence < first && !this.#history.wasCompacted)
        fail(PERSIST_FIRST, key, `has cut ${file} before the truncation of ${key} was durable`);
      return false;
    });
    const needed = Math.min(
      entryAt(log, flushedEndOffset)?.sequence || Infinity,
      this.#stale[0]?.sequences[1] ?? Infinity,
      this.#restartSequence,
    );
    if (neededSequence <= needed) return;
    const text = `would release WAL record ${needed}, but the segment files of ${key} do not show its effect yet`;
    fail(RECOVERY_COMPLETE, key, text, flushedEndOffset);
  }
}
