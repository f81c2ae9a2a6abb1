import { assert, required } from "../../base/assert.ts";
import { NO_BYTES } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { NO_TOPIC_ID, partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { FlushedPart } from "./flushedPart.ts";
import { staysInMemory } from "./internalTopic.ts";
import { ProducerCheckpoint } from "./producerCheckpoint.ts";
import { ProducerStates } from "./producerStates.ts";
import type { SequencedBatch } from "./sequencedBatch.ts";
import { isCompacted, joinHeldBatches, startsBefore, withoutBytes } from "./storedBatch.ts";
import type { HeldBatch, StoredBatch } from "./storedBatch.ts";
import type { AbortedTransaction } from "./transactionIndex.ts";

/**
 * Tombstones before `endOffset` may have been removed from a log. A replica that ends before that offset may
 * still hold the deleted values, so it must copy the log from the start. Each removal creates a new object.
 */
export interface TombstoneRemoval {
  readonly endOffset: Offset;
}

/** The end of a leader epoch in a log: the first offset of a later epoch. */
export interface EpochEnd {
  /** The highest epoch in the log that does not exceed the requested one; -1 if there is none. */
  readonly epoch: LeaderEpoch | -1;
  readonly endOffset: Offset;
}

/** The first offset that was written in a leader epoch (KIP-101). */
export interface EpochStart {
  readonly epoch: LeaderEpoch;
  readonly startOffset: Offset;
}

/** The start of a log from which nothing has been deleted. */
export const FIRST_OFFSET: Offset = offset(0);

/** The result of a read: either the bytes or their location on disk. */
export type LogRead = (
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  | {
      readonly kind: "onDisk";
      readonly file: string;
      readonly position: number;
      readonly sizeBytes: number;
      /** The batches expected at that location. */
      readonly batches: readonly StoredBatch[];
    }
) & {
  /** The indexed aborted transactions that overlap the batches; absent if there are none. */
  readonly aborted?: readonly AbortedTransaction[];
};

/** The size of the batches that a read returns. */
export function sizeOfRead(read: LogRead): number {
  return read.kind === "bytes" ? read.bytes.length : read.sizeBytes;
}

/**
 * One partition's log on one node. Followers fetch up to its log end offset, and consumers up to its high
 * watermark. Only the broker calls the methods that change it.
 *
 * A prefix of the batches is also in the partition's segment files (`flushed`), and the oldest of those may
 * no longer be in memory. The other batches are stored only in the node's WAL or in a snapshot of the Raft
 * group that replicates the log.
 */
export class ReplicaLog {
  /** The topic's name. A deleted and recreated topic has the same name, but a new log. */
  readonly topic: string;
  /** The partition's number within the topic, starting at 0. */
  readonly partition: number;
  /** Distinguishes the topic from a recreated one with the same name. */
  readonly topicId: string;
  /** The partition's name, such as "orders-0". */
  readonly key: PartitionKey;
  /** The last batches and the transactions of idempotent producers. */
  readonly producers: ProducerStates = new ProducerStates(
    () => this.#logEndOffset === 0,
    () => this.firstOffset > 0,
  );
  /** The prefix that is also in segment files. */
  readonly flushed: FlushedPart;
  readonly #batches: StoredBatch[] = [];
  /** The byte position of each batch, followed by the end position of the last one. */
  readonly #positions: number[] = [0];
  /** The start offset of each leader epoch, oldest first (Kafka's leader epoch cache). */
  readonly #epochs: EpochStart[] = [];
  #droppedCount = 0;
  #group: number;
  #series: number;
  #incoming: ReplicaLog | null = null;
  #producerCheckpoint: ProducerCheckpoint | null = null;
  #rank = 0;
  #onChange = (): void => {};

  // The offsets have this order, and only a truncation lowers one of them:
  //
  //   firstOffset <= flushedEndOffset <= highWatermark, durableEndOffset <= logEndOffset
  //   storedHighWatermark <= highWatermark
  //   untruncatedFrom, tombstoneRemoval.endOffset <= logEndOffset
  //
  // A follower may learn of a commit before its own fsync, so the high watermark may pass the durable end.
  #logEndOffset = FIRST_OFFSET;
  #durableEndOffset = FIRST_OFFSET;
  #highWatermark = FIRST_OFFSET;
  #storedHighWatermark = FIRST_OFFSET;
  #isHighWatermarkRestored = false;
  #untruncatedFrom = FIRST_OFFSET;
  #tombstoneRemoval: TombstoneRemoval = { endOffset: FIRST_OFFSET };
  /** At least `firstOffset` once the metadata is applied, and past the log end on a replica that lags far enough. */
  #logStartOffset = FIRST_OFFSET;
  /** The log start offset in the metadata. */
  #deletedTo = FIRST_OFFSET;
  /** See `expireTo`. */
  #expiredTo = FIRST_OFFSET;

  constructor(
    topic: string,
    partition: number,
    topicId: string = NO_TOPIC_ID,
    { group = 0, series = 0 }: { readonly group?: number; readonly series?: number } = {},
  ) {
    this.topic = topic;
    this.partition = partition;
    this.topicId = topicId;
    this.key = partitionKey(topic, partition);
    this.flushed = new FlushedPart(this);
    this.#group = group;
    this.#series = series;
  }

  /** The number of the Raft group that replicates the log; 0 in "isr" mode. It is part of the files' names. */
  get group(): number {
    return this.#group;
  }

  set group(group: number) {
    if (this.#group > 0 && group !== this.#group && this.#batches.length > 0)
      this.#fail(`a log with records must stay in Raft group ${this.#group}`);
    this.#group = group;
  }

  /** Distinguishes the segment files from those of a log that this one has replaced, or will replace. */
  get series(): number {
    return this.#series;
  }

  /** The records that are being copied from the group's leader, and are not part of this log yet. */
  get incoming(): ReplicaLog | null {
    return this.#incoming;
  }

  /** Null until the log is large enough to need one (see `joinFlushed`). */
  get producerCheckpoint(): ProducerCheckpoint | null {
    return this.#producerCheckpoint;
  }

  /** The log's place in the order of the broker's replicas. */
  get rank(): number {
    return this.#rank;
  }

  /** The batches in offset order, whose `bytes` are null if they are only on disk. The array is live. */
  get batches(): readonly StoredBatch[] {
    return this.#batches;
  }

  /** The number of batches at the start of the log whose bytes are no longer in memory. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  /** The first stored offset. Deleted records keep their space until their whole segment can be removed. */
  get firstOffset(): Offset {
    return this.#batches[0]?.baseOffset ?? this.#logEndOffset;
  }

  /** The first offset that clients can read. The metadata determines which records are deleted. */
  get logStartOffset(): Offset {
    return this.#logStartOffset;
  }

  /** The offset of the next record (Kafka: LEO). */
  get logEndOffset(): Offset {
    return this.#logEndOffset;
  }

  /** Everything below this offset survives a crash of this node. */
  get durableEndOffset(): Offset {
    return this.#durableEndOffset;
  }

  /**
   * After a restart it starts at its last stored value, which may be some seconds old, and is then relearned from
   * the leader or the followers.
   */
  get highWatermark(): Offset {
    return this.#highWatermark;
  }

  /** True from a restart until replication has confirmed the high watermark that the disk had. */
  get isHighWatermarkRestored(): boolean {
    return this.#isHighWatermarkRestored;
  }

  /** The high watermark that was last written to the WAL, or recovered from it. */
  get storedHighWatermark(): Offset {
    return this.#storedHighWatermark;
  }

  /** Recovery cuts the segments at a truncation that is still in the WAL, but never after this offset. */
  get untruncatedFrom(): Offset {
    return this.#untruncatedFrom;
  }

  /** Not persisted, so any compacted batch that is recovered or replicated is assumed to have held a tombstone. */
  get tombstoneRemoval(): TombstoneRemoval {
    return this.#tombstoneRemoval;
  }

  /** Consumers that read only committed transactions may fetch up to this offset (Kafka: LSO). */
  get lastStableOffset(): Offset {
    const unstable = Math.max(this.producers.transactions.firstUnstableOffset, this.logStartOffset);
    return unstable < this.#highWatermark ? offset(unstable) : this.#highWatermark;
  }

  /** Everything below this offset is in the partition's segment files or was deleted. */
  get flushedEndOffset(): Offset {
    return this.flushed.endOffset;
  }

  /** The leader epoch of the last record; -1 in an empty log. */
  get lastEpoch(): LeaderEpoch | -1 {
    return this.#epochs.at(-1)?.epoch ?? -1;
  }

  /** The oldest WAL record that this log needs; Infinity if it needs none. */
  get neededSequence(): number {
    return this.flushed.neededSequence;
  }

  /** Gives the log its rank, and reports its changes to `onChange`. */
  track(rank: number, onChange: () => void): void {
    if (this.#rank !== 0) this.#fail("a log must belong to one broker");
    this.#rank = rank;
    this.#onChange = onChange;
    onChange();
  }

  /** Wakes the requests and the background work that depend on this partition. */
  noteChange(): void {
    this.#onChange();
  }

  /** Sets the log start offset. Records before it count as deleted. */
  startAt(logStartOffset: Offset): void {
    this.#deletedTo = logStartOffset;
    this.#updateLogStart();
  }

  #updateLogStart(): void {
    this.#logStartOffset = offset(Math.max(this.#deletedTo, this.#expiredTo, this.firstOffset));
    this.#forgetDeletedTransactions();
    this.noteChange();
  }

  /**
   * A follower may have received an emptied batch in place of a marker, if its leader had deleted all of the
   * transaction's records. A Raft group's snapshot lists the open transactions instead.
   */
  #forgetDeletedTransactions(): void {
    const { transactions } = this.producers;
    if (transactions.open.size === 0 || this.group > 0) return;
    transactions.forgetBefore(Math.min(this.logStartOffset, this.tombstoneRemoval.endOffset - 1));
  }

  /** Advances the log start offset ahead of the metadata, which a full disk may be unable to store. */
  expireTo(logStartOffset: Offset): void {
    this.#expiredTo = logStartOffset;
    this.#updateLogStart();
  }

  /** Moves the start of an empty log to this offset. Everything before it counts as deleted. */
  beginAt(at: Offset): void {
    assert(
      this.#batches.length === 0,
      `${this.key}: only an empty log can be restarted at another offset`,
    );
    this.#logEndOffset = this.#durableEndOffset = this.#highWatermark = at;
    this.#updateLogStart();
  }

  /** Adds a batch that starts at `logEndOffset`, without writing it to disk. */
  append(batch: StoredBatch): void {
    const { baseOffset, lastOffset, leaderEpoch, sequence } = batch;
    const { lastEpoch } = this;
    if (baseOffset !== this.logEndOffset) this.#fail("offsets must be contiguous");
    if (lastOffset < baseOffset) this.#fail("a batch has at least one record");
    if (leaderEpoch < lastEpoch) this.#fail("leader epochs never decrease");
    this.#positions.push(this.#sizeBytes + batch.sizeBytes);
    this.#batches.push(batch);
    this.#logEndOffset = offset(lastOffset + 1);
    if (leaderEpoch !== lastEpoch) {
      this.#epochs.push({ epoch: leaderEpoch, startOffset: baseOffset });
    }
    if (sequence === 0) this.#durableEndOffset = this.logEndOffset;
    if (batch.bytes === null) this.#droppedCount = this.#batches.length;
    this.producers.appended(batch);
    this.noteChange();
    if (!isCompacted(batch)) return;
    this.noteTombstoneRemoval(this.logEndOffset);
    this.#forgetDeletedTransactions();
  }

  /** Called before tombstones below `end` disappear from the log. */
  noteTombstoneRemoval(end: Offset): void {
    if (end > this.#logEndOffset) this.#fail("a removed tombstone must be inside the log");
    this.#tombstoneRemoval = { endOffset: offset(Math.max(end, this.#tombstoneRemoval.endOffset)) };
  }

  /** Keeps a copy from the group's leader beside this log. */
  attachCopy(copy: ReplicaLog): void {
    if (this.#incoming !== null) this.#fail("a log has at most one incoming copy");
    if (copy.key !== this.key) this.#fail(`a copy of ${copy.key} belongs to another log`);
    this.#incoming = copy;
  }

  /** Removes the incoming copy, and returns it; null if there is none. */
  detachCopy(): ReplicaLog | null {
    const copy = this.#incoming;
    this.#incoming = null;
    return copy;
  }

  /** Makes the incoming copy part of the log, and returns the files that it replaces; null if it continues them. */
  adoptCopy(): readonly string[] | null {
    const copy = this.#incoming ?? this.#fail("there is no copy to adopt");
    if (copy.flushedEndOffset !== copy.logEndOffset) this.#fail("a copy must be in its segments");
    const replaced = copy.series === this.#series ? null : this.flushed.takeFiles();
    if (replaced !== null) {
      this.truncate(FIRST_OFFSET, true);
      this.beginAt(copy.firstOffset);
      this.#series = copy.series;
    }
    // Only a prefix of a log can be evicted.
    this.dropFromMemory(0);
    for (const batch of copy.batches) this.append(batch);
    this.flushed.recover([...this.flushed.files, ...copy.flushed.files], copy.logEndOffset);
    // The entries before the copy's checkpoint no longer list their producers.
    this.#producerCheckpoint = copy.producerCheckpoint ?? this.#producerCheckpoint;
    this.producers.transactions.continueWith(copy.producers.transactions, copy.firstOffset);
    this.producers.restore(copy.producers.batches);
    this.#incoming = null;
    return replaced;
  }

  /** Builds the message only on failure, because building it for every batch would dominate `append`. */
  #fail(what: string): never {
    assert(false, `${this.key}: ${what}`);
  }

  /** Called when the WAL is durable up to `sequence`. Returns true if the durable end offset advanced. */
  makeDurable(sequence: number): boolean {
    const last = this.#batches.findLast((batch) => batch.sequence <= sequence);
    if (last === undefined || last.lastOffset < this.#durableEndOffset) return false;
    this.#durableEndOffset = offset(last.lastOffset + 1);
    this.noteChange();
    return true;
  }

  /** Sets the high watermark of a recovered log. */
  restoreHighWatermark(to: Offset): void {
    this.raiseHighWatermark(to);
    this.#storedHighWatermark = to;
    this.#isHighWatermarkRestored = true;
  }

  /** Sets the offset of a recovered log's last truncation that is still in the WAL. */
  restoreTruncation(to: Offset): void {
    this.#untruncatedFrom = to;
  }

  /** Called when the current high watermark has been appended to the WAL. */
  noteHighWatermarkStored(): void {
    this.#storedHighWatermark = this.#highWatermark;
  }

  /** Returns true if the high watermark advanced. It never decreases and never passes the log end offset. */
  raiseHighWatermark(to: Offset): boolean {
    if (to >= this.#highWatermark) this.#isHighWatermarkRestored = false;
    if (to <= this.#highWatermark) return false;
    assert(to <= this.logEndOffset, `${this.key}: the high watermark must be inside the log`);
    this.#highWatermark = to;
    this.producers.transactions.replicatedTo(to);
    this.noteChange();
    return true;
  }

  /**
   * Removes all batches from `to` onward and returns the new log end offset, which is 0 if no batch is left.
   * Removing committed records requires `losesCommitted`, which is set after an unclean election or when the
   * log is deleted.
   */
  truncate(to: Offset, losesCommitted = false): Offset {
    if (to < this.#highWatermark && !losesCommitted) {
      const what = `records below the high watermark ${this.#highWatermark}`;
      assert(false, `${this.key}: truncation to ${to} would lose ${what}`);
    }
    const batches = this.#batches;
    batches.length = this.#batchAt(to);
    this.#positions.length = batches.length + 1;
    this.#logEndOffset = offset((batches.at(-1)?.lastOffset ?? -1) + 1);
    this.#droppedCount = Math.min(this.#droppedCount, batches.length);
    const end = this.logEndOffset;
    this.#untruncatedFrom = end;
    this.flushed.cut(end);
    while ((this.#epochs.at(-1)?.startOffset ?? -1) >= end) this.#epochs.pop();
    if (this.#durableEndOffset > end) this.#durableEndOffset = end;
    if (this.#highWatermark > end) this.#highWatermark = end;
    if (this.#storedHighWatermark > end) this.#storedHighWatermark = end;
    if (this.#expiredTo > end) this.#expiredTo = end;
    if (this.tombstoneRemoval.endOffset > end) this.#tombstoneRemoval = { endOffset: end };
    if (batches.length === 0) this.#producerCheckpoint = null;
    const start = this.producerCheckpoint?.truncate(end);
    this.producers.rebuild(batches.slice(this.#batchAt(start?.offset ?? 0)), start);
    this.producers.transactions.replicatedTo(this.#highWatermark);
    // After an unclean election, new records may take offsets that this replica had deleted.
    this.#updateLogStart();
    return end;
  }

  /**
   * The offset to truncate to in order to remove the records from `to` onward. If compaction may have dropped
   * earlier records in favor of those, the whole log must be replicated again.
   */
  truncationOffset(to: Offset): Offset {
    if (to < this.#highWatermark && this.#batches.some(isCompacted)) return FIRST_OFFSET;
    return this.producerCheckpoint?.truncationOffset(to) ?? to;
  }

  /**
   * Replaces the flushed batches between two offsets, either with their compacted form, which covers the same
   * offsets, or with nothing when segments at the start of the log are deleted.
   */
  replace(from: Offset, end: Offset, by: readonly StoredBatch[]): void {
    // These batches may include the marker of a transaction that is open at the checkpoint.
    this.checkpointProducers(end);
    this.merge(from, end, by);
  }

  /** Replaces the flushed batches between two offsets with entries that cover the same batches. */
  merge(from: Offset, end: Offset, by: readonly StoredBatch[]): void {
    this.#checkReplacement(from, end, by);
    if (from < (this.producerCheckpoint?.offset ?? 0)) this.checkpointProducers(end);
    this.producerCheckpoint?.forgetBetween(from, end, this.firstOffset);
    const batches = this.#batches;
    const heldFrom = batches[this.#droppedCount]?.baseOffset ?? this.logEndOffset;
    const at = this.#batchAt(from);
    const kept = by.map((batch) =>
      batch.baseOffset < heldFrom && batch.bytes !== null ? withoutBytes(batch) : batch,
    );
    const moved = kept.concat(batches.slice(this.#batchAt(end)));
    const positions = this.#positions;
    batches.length = at;
    positions.length = at + 1;
    // A segment may have more batches than `splice` accepts as arguments.
    for (const batch of moved) {
      positions.push(this.#sizeBytes + batch.sizeBytes);
      batches.push(batch);
    }
    while ((this.#epochs[1]?.startOffset ?? Infinity) <= this.firstOffset) this.#epochs.shift();
    this.producers.transactions.keepOnly(from, end, by);
    this.#droppedCount = this.#batchAt(heldFrom);
    // Compaction may have merged the last evicted batch with later ones.
    if ((batches[this.#droppedCount]?.baseOffset ?? heldFrom) < heldFrom) this.#droppedCount++;
    this.noteChange();
  }

  #checkReplacement(from: Offset, end: Offset, by: readonly StoredBatch[]): void {
    let next: number = by[0]?.baseOffset ?? end;
    if (next !== from && from !== this.firstOffset) this.#fail("only a prefix may be dropped");
    for (const { baseOffset, lastOffset } of by) {
      if (baseOffset !== next) this.#fail("offsets must be contiguous");
      next = lastOffset + 1;
    }
    if (next !== end) this.#fail("a replacement must end where the replaced batches end");
  }

  /** Like `checkpointProducers`, but creates the checkpoint if the log has none. */
  requireCheckpoint(end: Offset): void {
    this.#producerCheckpoint ??= new ProducerCheckpoint();
    this.checkpointProducers(end);
  }

  /** Advances `producerCheckpoint`, if there is one, and drops the `producerBatches` that it has passed. */
  checkpointProducers(end: Offset): void {
    const checkpoint = this.producerCheckpoint;
    if (checkpoint === null || checkpoint.offset >= end) return;
    const first = this.#batchAt(checkpoint.offset);
    const entries = this.#batches.slice(first, this.#batchAt(end));
    if (entries.length === 0) return;
    this.producers.transactions.keepOnly(checkpoint.offset, end, entries);
    checkpoint.advance(entries);
    this.noteChange();
    for (const [at, entry] of entries.entries()) {
      if ("producerBatches" in entry)
        this.#batches[first + at] = { ...entry, producerBatches: NONE };
    }
  }

  /**
   * The end offset of `epoch` in this log (KIP-101, KIP-279): the start of the next epoch, or the log end
   * offset for the latest epoch.
   */
  endOfEpoch(epoch: LeaderEpoch): EpochEnd {
    let endOffset = this.logEndOffset;
    for (let at = this.#epochs.length - 1; at >= 0; at--) {
      const start = required(this.#epochs[at], "a leader epoch must have a start offset");
      if (start.epoch <= epoch) return { epoch: start.epoch, endOffset };
      endOffset = start.startOffset;
    }
    return { epoch: -1, endOffset: FIRST_OFFSET };
  }

  /**
   * The end offset of `epoch` as reported to clients. As in Kafka, an epoch without readable records ends at
   * the log start offset, whether or not its segments have been removed.
   */
  readableEndOfEpoch(epoch: LeaderEpoch): EpochEnd {
    const end = this.endOfEpoch(epoch);
    const isDeleted = this.logStartOffset > 0 && end.endOffset <= this.logStartOffset;
    return isDeleted ? { epoch, endOffset: this.logStartOffset } : end;
  }

  /** The first offset of each leader epoch in the log, oldest first. */
  epochStarts(): readonly EpochStart[] {
    return this.#epochs;
  }

  /** Whether this offset is the log end or could be the start of a batch. */
  isBoundary(at: Offset): boolean {
    const batch = this.#batches[this.#batchAt(at)];
    return batch === undefined || batch.baseOffset === at || batch.producerBatches !== undefined;
  }

  /** The WAL sequence number of the batch at this offset; 0 if there is none. */
  sequenceAt(at: Offset): number {
    return this.#batches[this.#batchAt(at)]?.sequence ?? 0;
  }

  /** The size of the batches from the one that contains `from` up to offset `end`. */
  bytesBetween(from: Offset, end: Offset): number {
    const first = this.#batchAt(from);
    const past = this.#batchAt(end);
    return past <= first ? 0 : this.#positionOf(past) - this.#positionOf(first);
  }

  /**
   * Reads whole batches between two offsets, up to about `maxBytes` but at least one if any exists. A read
   * stops at the boundary between disk and memory, or between two segment files. On disk, it includes an entry that
   * covers batches on both sides of `end`.
   */
  read(from: Offset, end: Offset, maxBytes: number): LogRead {
    const first = this.#batchAt(from);
    const start = this.#positionOf(first);
    const isDropped = first < this.#droppedCount;
    const file = isDropped ? this.flushed.fileAt(this.#entry(first).baseOffset) : null;
    const most =
      file === null
        ? this.#batches.length
        : Math.min(this.#droppedCount, this.#batchAt(file.endOffset));
    let past = first;
    while (past < most && startsBefore(this.#entry(past), from, end)) {
      if (past > first && this.#positionOf(past + 1) - start > maxBytes) break;
      past++;
    }
    if (past === first) return NOTHING;
    const batches = this.#batches.slice(first, past);
    const aborted = this.producers.transactions.abortedBetween(
      from,
      this.#entry(past - 1).lastOffset + 1,
    );
    const found = aborted.length > 0 && { aborted };
    if (file === null) return { kind: "bytes", bytes: joinHeldBatches(batches), ...found };
    const sizeBytes = this.#positionOf(past) - start;
    const position =
      file.headerBytes + this.bytesBetween(file.baseOffset, this.#entry(first).baseOffset);
    return { kind: "onDisk", file: file.file, position, sizeBytes, batches, ...found };
  }

  /** True only for internal topics, which a new coordinator loads in full. */
  get staysInMemory(): boolean {
    return staysInMemory(this.topic);
  }

  /** Evicts flushed batches from memory that are more than `memoryBytesMax` from the end of the log. */
  dropFromMemory(memoryBytesMax: number): void {
    if (this.staysInMemory) return;
    const keptFrom = this.#sizeBytes - memoryBytesMax;
    const flushed = this.#batchAt(this.flushedEndOffset);
    while (this.#droppedCount < flushed) {
      const at = this.#droppedCount;
      if (this.#positionOf(at) >= keptFrom) return;
      this.#batches[at] = withoutBytes(this.#entry(at));
      this.#droppedCount++;
    }
  }

  /** The size of the batches that can be flushed now. */
  get flushableBytes(): number {
    return this.bytesBetween(this.flushedEndOffset, this.#flushableEnd);
  }

  /** The next batches to flush: up to about `bytesMax`, but at least one. */
  nextFlush(bytesMax: number): readonly HeldBatch[] {
    const first = this.#batchAt(this.flushedEndOffset);
    const most = this.#batchAt(this.#flushableEnd);
    const start = this.#positionOf(first);
    let past = first + 1;
    assert(past <= most, `${this.key}: no batch to flush`);
    while (past < most && this.#positionOf(past + 1) - start <= bytesMax) past++;
    // Unflushed batches are always in memory.
    return this.#batches.slice(first, past) as HeldBatch[];
  }

  /**
   * Only committed, durable batches are flushed, so a segment never holds records that a leader may still
   * truncate.
   */
  get #flushableEnd(): Offset {
    return offset(Math.min(this.#highWatermark, this.#durableEndOffset));
  }

  /** The timestamp of the first batch at or after this offset; Infinity if there is none. */
  timeAt(from: Offset): number {
    const batch = this.#batches[this.#batchAt(from)];
    return batch?.begunAtMs ?? batch?.maxTimestampMs ?? Number.POSITIVE_INFINITY;
  }

  /**
   * The first batch below `end` that has a record with this timestamp or a later one; null if there is none.
   */
  batchSince(timestampMs: number, end: Offset): StoredBatch | null {
    return this.#readable(end).find((batch) => batch.maxTimestampMs >= timestampMs) ?? null;
  }

  /** The first batch below `end` with the maximum timestamp; null in an empty log. */
  batchWithMaxTimestamp(end: Offset): StoredBatch | null {
    const batches = this.#readable(end);
    const latestMs = batches.reduce((ms, batch) => Math.max(ms, batch.maxTimestampMs), -Infinity);
    return this.batchSince(latestMs, end);
  }

  #readable(end: Offset): readonly StoredBatch[] {
    return this.#batches.slice(this.#batchAt(this.logStartOffset), this.#batchAt(end));
  }

  get #sizeBytes(): number {
    return this.#positionOf(this.#batches.length);
  }

  /** The batch with this array index. */
  #entry(at: number): StoredBatch {
    return required(this.#batches[at], "a batch index must be inside the log");
  }

  /** The byte position of the batch with this array index, or of the log's end. */
  #positionOf(at: number): number {
    return required(this.#positions[at], "every batch must have a position");
  }

  /** The array index of the batch that contains offset `at`, or of the next batch. */
  #batchAt(at: number): number {
    let low = 0;
    let high = this.#batches.length;
    if (at >= this.#logEndOffset) return high;
    // Fast path: this is the most common lookup when all flushed batches have been evicted.
    if (this.#batches[this.#droppedCount]?.baseOffset === at) return this.#droppedCount;
    // The checkers look up both ends of the log after every step.
    if (at <= (this.#batches[0]?.lastOffset ?? -1)) return 0;
    if (at >= (this.#batches[high - 1]?.baseOffset ?? Infinity)) return high - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entry(middle).lastOffset < at) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

const NONE: readonly SequencedBatch[] = [];
const NOTHING: LogRead = { kind: "bytes", bytes: NO_BYTES };
