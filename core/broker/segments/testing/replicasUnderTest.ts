import { equalBytes } from "../../../base/bytes.ts";
import { expect } from "vitest";
import { assert } from "../../../base/assert.ts";
import { nodeId, offset } from "../../../base/ids.ts";
import type { Offset } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import { partitionKey } from "../../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../../metadata/clusterMetadata.ts";
import type { DiskCompletion, DiskOperation } from "../../../wal/disk.ts";
import { recoverWal, WalWriter } from "../../../wal/index.ts";
import { PlainDisk } from "../../../wal/testing/plainDisk.ts";
import type { CrashOutcome } from "../../../wal/testing/plainDisk.ts";
import { encodeRecordBatch, readBatchHeader } from "../../../wire/index.ts";
import { SegmentReplacer } from "../../cleaning/segmentReplacer.ts";
import type { DiskUser } from "../../outbox.ts";
import { DiskQueue, Outbox } from "../../outbox.ts";
import { appendToReplica, restartReplica, truncateReplica } from "../../replicas/replica.ts";
import type { PartitionFile } from "../../replicas/flushedPart.ts";
import { ReplicaLog } from "../../replicas/replicaLog.ts";
import { storedBatch } from "../../replicas/storedBatch.ts";
import { RecoveredReplicas } from "../../storage/recoveredReplicas.ts";
import { storedBatches } from "../../testing/storedBatches.ts";
import { sealBatch } from "../segmentFile.ts";
import { PartitionChanges } from "../../replicas/partitionChanges.ts";
import { SegmentFlusher } from "../segmentFlusher.ts";
import { SegmentReader } from "../segmentReader.ts";

const NODE = nodeId(1);

/** The model of a partition's content. */
interface ModelLog {
  readonly topicId: string;
  /** Leading batches may be missing from the real log once they have been deleted. */
  readonly batches: readonly Uint8Array[];
}

interface Sizes {
  readonly segmentBytesMax: number;
  readonly partitionFlushBytes: number;
  readonly partitionMemoryBytes: number;
  readonly producerCheckpointBytes?: number;
}

/** A batch with this many records. `tag` makes its bytes unique. */
export function batchAt(base: number, records: number, epoch: number, tag: number, size = 1) {
  const value = new Uint8Array(size).fill(tag);
  return encodeRecordBatch({
    baseOffset: base,
    leaderEpoch: epoch,
    firstTimestampMs: 1000 + tag,
    records: Array.from({ length: records }, () => ({ key: null, value })),
  });
}

/** The batch as it is stored in a segment file. */
export function sealed(batch: Uint8Array): Uint8Array {
  const bytes = batch.slice();
  sealBatch(bytes, 0);
  return bytes;
}

export function idOf(number: number): string {
  return number.toString(16).padStart(8, "0").repeat(4);
}

/**
 * A node's replicas, WAL and disk, together with a model that records every replica's content after each WAL
 * record. After a power failure, all replicas must match the model at the last surviving WAL record,
 * regardless of what was flushed, truncated or removed in the meantime.
 */
export class ReplicasUnderTest {
  readonly disk = new PlainDisk();
  readonly counts = {
    crashes: 0,
    flushed: 0,
    cut: 0,
    files: 0,
    walRemoved: 0,
    read: 0,
    full: 0,
    begun: 0,
    /** Recovered segments whose index was complete. */
    indexed: 0,
    /** Recovered logs with a known compaction offset. */
    compacted: 0,
  };
  readonly #sizes: Sizes;
  readonly #out = new Outbox(false, 0);
  #partitions = {
    logs: new Map<PartitionKey, ReplicaLog>(),
    dropped: [] as ReplicaLog[],
    mayCompleteRequests: false,
    willAppend: () => {},
    changes: new PartitionChanges(),
  };
  #wal!: WalWriter;
  #flusher!: SegmentFlusher;
  #reader!: SegmentReader;
  #replacer!: SegmentReplacer;
  #queue = new DiskQueue({ nowUs: 0 });
  readonly #diskUsers: readonly DiskUser[] = [
    {
      nextOperation: () => this.#wal.nextOperation(),
      complete: (completion) => this.#walCompleted(completion),
    },
    {
      nextOperation: () => this.#flusher.nextOperation(),
      complete: (completion) => this.#flusherCompleted(completion),
    },
    {
      nextOperation: () => this.#reader.nextOperation(),
      complete: (completion) => this.#readerCompleted(completion),
    },
    {
      nextOperation: () => this.#flusher.indexes.nextOperation(),
      complete: (completion) => this.#flusher.indexes.complete(completion),
    },
    {
      nextOperation: () => this.#replacer.nextOperation(),
      complete: (completion) => this.#replacer.complete(completion),
    },
  ];
  /** The content of all replicas after each WAL record that changed one. */
  #history: {
    readonly sequence: number;
    readonly replicas: ReadonlyMap<PartitionKey, ModelLog>;
  }[] = [];
  /** The highest log start offset of each topic, as the metadata would store it. */
  readonly #deletedEnds = new Map<string, number>();
  /** The batches covered by each compaction, by topic ID. */
  readonly #compacted = new Map<string, (readonly Uint8Array[])[]>();
  #lastTag = 0;
  #lastId = 0;

  constructor(sizes: Sizes) {
    this.#sizes = sizes;
    this.#open();
  }

  get wal(): WalWriter {
    return this.#wal;
  }

  get flusher(): SegmentFlusher {
    return this.#flusher;
  }

  log(partition: number): ReplicaLog {
    const key = partitionKey("orders", partition);
    let log = this.#partitions.logs.get(key);
    if (log === undefined) {
      log = new ReplicaLog("orders", partition, idOf(++this.#lastId));
      this.#partitions.logs.set(key, log);
      this.#partitions.changes.track(log);
    }
    return log;
  }

  append(partition: number, records: number, size: number): void {
    const log = this.log(partition);
    const tag = ++this.#lastTag & 0xff;
    const epoch = Math.max(0, log.lastEpoch) + (tag % 5 === 0 ? 1 : 0);
    const bytes = batchAt(log.logEndOffset, records, epoch, tag, size);
    appendToReplica(this.#context(), log, storedBatch(readBatchHeader(bytes)!, bytes), true);
    this.#note(log, (plain) => [...plain, bytes]);
  }

  /** Commits this fraction of the durable batches. */
  commit(partition: number, share: number): void {
    const log = this.log(partition);
    const ends = log.batches.map(({ lastOffset }) => lastOffset + 1);
    const durable = ends.filter((end) => end <= log.durableEndOffset);
    const end = durable[Math.ceil(durable.length * share) - 1];
    if (end !== undefined) log.raiseHighWatermark(offset(end));
  }

  /** Truncates the log to this fraction of its records. */
  truncate(partition: number, share: number): void {
    const log = this.log(partition);
    const to = offset(Math.floor(log.logEndOffset * share));
    truncateReplica(this.#context(), log, to, true);
    this.#note(log, (plain) =>
      plain.filter((bytes) => readBatchHeader(bytes)!.lastOffset < log.logEndOffset),
    );
  }

  /** Deletes this fraction of the committed records. */
  deleteRecords(partition: number, share: number): void {
    const log = this.log(partition);
    this.#deleteBefore(log, Math.floor(log.highWatermark * share));
  }

  /** Restarts the log as if the leader had deleted all of its records and `gap` more. */
  restart(partition: number, gap: number): void {
    const log = this.log(partition);
    const to = offset(log.logEndOffset + gap);
    this.#deleteBefore(log, to);
    restartReplica(this.#context(), log, to);
    this.#note(log, () => []);
  }

  #deleteBefore(log: ReplicaLog, end: number): void {
    log.startAt(offset(end));
    const before = this.#deletedEnds.get(log.topicId) ?? 0;
    this.#deletedEnds.set(log.topicId, Math.max(before, end));
  }

  /**
   * Deletes and recreates the topic. `keepsId` simulates a partition that was only reassigned away and back.
   */
  replace(partition: number, keepsId: boolean): void {
    const before = this.log(partition);
    const { key, topic, topicId } = before;
    const id = keepsId ? topicId : idOf(++this.#lastId);
    const created = new ReplicaLog(topic, partition, id);
    this.#partitions.logs.set(key, created);
    this.#partitions.changes.track(created);
    this.#partitions.dropped.push(before);
    this.#flusher.takeRemovedReplicas();
    this.#note(this.log(partition), () => []);
  }

  /** Simulates a compaction of all segments that finds nothing to remove. */
  compact(partition: number): void {
    const log = this.log(partition);
    const { flushed, topicId, flushedEndOffset: end } = log;
    if (end <= flushed.compactedTo || flushed.isCutOpen) return;
    flushed.compactedTo = end;
    this.#replacer.saveCheckpoint(log);
    const batches = this.#history.at(-1)?.replicas.get(log.key)?.batches ?? [];
    const compacted = this.#compacted.get(topicId) ?? [];
    this.#compacted.set(topicId, [...compacted, before(batches, end)]);
  }

  tick(): void {
    this.#wal.retry();
    this.#flusher.tick();
  }

  /** Starts the next disk operation. `order` selects which component is polled first. */
  issue(order: number): DiskOperation | null {
    const users = this.#diskUsers;
    for (let at = 0; at < users.length; at++) {
      const operation = this.#queue.next(users[(at + order) % users.length]!);
      if (operation === null) continue;
      if (operation.kind === "remove" && operation.file.startsWith("wal")) this.counts.walRemoved++;
      if (operation.kind === "rename") this.counts.begun++;
      if (operation.kind === "create" && operation.file.startsWith("orders")) this.counts.files++;
      this.disk.start(operation);
      return operation;
    }
    return null;
  }

  /** The flusher's next operation, which the test must pass to `disk`. */
  nextFlusherOperation(): DiskOperation | null {
    return this.#queue.next(this.#diskUsers[1]!);
  }

  complete(): boolean {
    const completion = this.disk.finishNext();
    if (completion === null) return false;
    // `expect` is too slow to call for every disk operation.
    assert(this.#queue.complete(completion) === null, "a disk operation must not fail");
    return true;
  }

  /** Completes this many disk operations, or all of them, and returns the count. */
  settle(operations = Number.POSITIVE_INFINITY, order = 0): number {
    let count = 0;
    while (count < operations && (this.issue(order) !== null || this.complete())) {
      while (this.complete()) count++;
    }
    return count;
  }

  read(partition: number, from: Offset, maxBytes: number): Uint8Array {
    const log = this.log(partition);
    const ticket = this.#reader.request(log, from, log.logEndOffset, maxBytes);
    this.settle();
    if (ticket.result === "waiting") throw new Error("a read did not complete");
    return ticket.result;
  }

  /** Reads every batch, from memory or from disk. */
  readAll(): void {
    for (const log of this.#partitions.logs.values()) {
      const end = log.logEndOffset;
      for (let from = log.firstOffset; from < end;) {
        const ticket = this.#reader.request(log, from, end, 300);
        if (ticket.result === "waiting") this.settle();
        const { result } = ticket;
        if (result === "waiting") throw new Error("a read did not complete");
        if (from < log.firstOffset) {
          // The segment was removed during the read.
          from = log.firstOffset;
          continue;
        }
        const header = readBatchHeader(result)!;
        expect(header.baseOffset).toBe(from);
        for (let at = 0; at < result.length;) {
          const { sizeBytes, lastOffset } = readBatchHeader(result, at)!;
          at += sizeBytes;
          from = offset(lastOffset + 1);
        }
      }
    }
  }

  /** Drops the WAL records that no replica needs. */
  release(): void {
    let needed = this.#flusher.neededSequence;
    for (const log of this.#partitions.logs.values()) needed = Math.min(needed, log.neededSequence);
    this.#wal.releaseBefore(Math.min(needed, this.#wal.durableSequence + 1));
  }

  crash(outcome: CrashOutcome): void {
    const durable = this.#wal.durableSequence;
    this.disk.losePower(outcome);
    this.#open();
    const { lastSequence } = this.#wal;
    expect(lastSequence).toBeGreaterThanOrEqual(durable);
    const at = this.#history.findLastIndex(({ sequence }) => sequence <= lastSequence);
    this.#history = at < 0 ? [] : this.#history.slice(0, at + 1);
    const expected = this.#history.at(-1)?.replicas ?? new Map<PartitionKey, ModelLog>();
    for (const key of new Set([...expected.keys(), ...this.#partitions.logs.keys()])) {
      const found = this.#modelOf(key);
      const batches = expected.get(key)?.batches ?? [];
      const kept = found?.batches ?? [];
      expect(isSame(kept, batches.slice(batches.length - kept.length)), key).toBe(true);
      if (kept.length < batches.length) {
        const { firstOffset, topicId } = this.log(Number(key.at(-1)));
        expect(kept.length, key).toBeGreaterThan(0);
        expect(this.#deletedEnds.get(topicId) ?? 0, key).toBeGreaterThanOrEqual(firstOffset);
      }
      if (batches.length > 0) expect(found?.topicId, key).toBe(expected.get(key)?.topicId);
      const { topicId, flushed } = this.log(Number(key.at(-1)));
      const known = before(kept, flushed.compactedTo);
      if (known.length === 0) continue;
      const isCompacted = this.#compacted.get(topicId)?.some((compacted) => {
        const same = before(compacted, flushed.compactedTo);
        return isSame(known, same.slice(same.length - known.length));
      });
      expect(isCompacted, key).toBe(true);
      this.counts.compacted++;
    }
    this.#history = [{ sequence: lastSequence, replicas: expected }];
    this.counts.crashes++;
  }

  #modelOf(key: PartitionKey): ModelLog | null {
    const log = this.#partitions.logs.get(key);
    if (log === undefined) return null;
    expect(log.durableEndOffset).toBe(log.logEndOffset);
    return { topicId: log.topicId, batches: storedBatches(log, this.disk.image(), 300) };
  }

  #context() {
    return { wal: this.#wal, out: this.#out, partitions: this.#partitions, config: {} };
  }

  #note(
    { key, topicId }: ReplicaLog,
    change: (batches: readonly Uint8Array[]) => Uint8Array[],
  ): void {
    const replicas = new Map(this.#history.at(-1)?.replicas);
    const before = replicas.get(key);
    replicas.set(key, { topicId, batches: change(before?.batches ?? []) });
    this.#history.push({ sequence: this.#wal.lastSequence, replicas });
  }

  #walCompleted(completion: DiskCompletion): null {
    const progress = this.#wal.complete(completion);
    assert(progress.outcome !== "failed", "a WAL operation must not fail");
    if (progress.outcome !== "completed") return null;
    for (const log of this.#partitions.logs.values()) log.makeDurable(progress.durableSequence);
    return null;
  }

  #flusherCompleted(completion: DiskCompletion): string | null {
    const before = this.#flushedEnds();
    const reason = this.#flusher.complete(completion);
    if (this.#flushedEnds() > before) this.counts.flushed++;
    if (this.#flusher.isFull) this.counts.full++;
    return reason;
  }

  #readerCompleted(completion: DiskCompletion): string | null {
    this.counts.read++;
    return this.#reader.complete(completion);
  }

  #flushedEnds(): number {
    let ends = 0;
    for (const { flushedEndOffset } of this.#partitions.logs.values()) ends += flushedEndOffset;
    return ends;
  }

  #open(): void {
    const image = this.disk.image();
    const replicas = new RecoveredReplicas();
    const recovery = recoverWal(image, { node: NODE }, ({ record, sequence }) => {
      if (record.kind === "produce") replicas.produce(record, sequence);
      if (record.kind === "truncateReplica") replicas.truncate(record);
      if (record.kind === "openReplica") replicas.open(record);
    });
    if (recovery.outcome === "damaged") throw new Error(recovery.sentence);
    const { generation } = recovery;
    const found = finish(replicas.finish(image, { node: NODE, generation }));
    if (!found.ok) throw new Error(found.sentence);
    const { logs, leftovers } = found;
    const changes = new PartitionChanges();
    for (const log of logs.values()) changes.track(log);
    this.#partitions = { ...this.#partitions, logs, dropped: [], changes };
    this.#queue = new DiskQueue({ nowUs: 0 });
    const nextOperationId = this.#queue.nextId;
    const wal = new WalWriter(recovery.start, {
      segmentBytesMax: this.#sizes.segmentBytesMax,
      nextOperationId,
      carryOver: () => this.#flusher.carryOver(),
    });
    const partitions = this.#partitions;
    const owner = { node: NODE, generation };
    this.#wal = wal;
    this.#flusher = new SegmentFlusher({
      config: this.#sizes,
      owner,
      wal,
      partitions,
      out: this.#out,
      leftovers,
      nextOperationId,
      release: () => this.release(),
    });
    this.#reader = new SegmentReader(partitions, nextOperationId);
    this.#replacer = new SegmentReplacer(
      () => owner,
      nextOperationId,
      (files) => this.#flusher.remove(files),
    );
    for (const { flushed } of logs.values()) {
      if (flushed.isCutOpen) this.counts.cut++;
      const isIndexed = (file: PartitionFile) => !flushed.newIndexes.has(file) && !file.isCut;
      this.counts.indexed += flushed.files.filter(isIndexed).length;
    }
    this.counts.cut += leftovers.length;
  }
}

/** The batches that start before this offset. */
function before(batches: readonly Uint8Array[], end: Offset): readonly Uint8Array[] {
  return batches.filter((bytes) => readBatchHeader(bytes)!.baseOffset < end);
}

function isSame(some: readonly Uint8Array[], others: readonly Uint8Array[]): boolean {
  return some.length === others.length && some.every((bytes, at) => equalBytes(bytes, others[at]!));
}
