import { assert, required } from "../../base/assert.ts";
import { leaderEpoch as asLeaderEpoch, NO_INDEX, NO_TERM, offset } from "../../base/ids.ts";
import type { Index, Offset, Term } from "../../base/ids.ts";
import type { Entry, Snapshot } from "../../raft/index.ts";
import { ErrorCode, readBatchHeader, rewriteBatchOffsets } from "../../wire/index.ts";
import type { BatchHeader } from "../../wire/index.ts";
import { isTransactional, readMarker } from "../../wire/recordBatch.ts";
import type { StateMachine } from "../consensus/stateMachine.ts";
import type { Outbox } from "../outbox.ts";
import { EPOCH_GUARD } from "../replicas/producerStates.ts";
import type { SequenceCheck } from "../replicas/producerStates.ts";
import { FIRST_OFFSET } from "../replicas/replicaLog.ts";
import { storedBatch, transactionPart } from "../replicas/storedBatch.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { decodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import type { IncomingCopy } from "./incomingCopy.ts";
import { logUpdate, snapshotOfLog } from "./logSnapshot.ts";
import { evictIfUnmarked, manyProducersBytes, readExpiryEntry } from "./producerEntries.ts";

/** A batch that was proposed to the partition's Raft group. */
export interface RaftProposal {
  readonly index: Index;
  readonly term: Term;
  /** Null until the entry is applied. */
  errorCode: ErrorCode | null;
  /** The offset of the first record; -1 until the entry is applied, or if the batch was rejected. */
  baseOffset: number;
}

/**
 * The state machine of a partition's Raft group, which is the partition's log. Each entry holds one batch as
 * the producer sent it. On apply, every replica assigns the same offsets and uses the entry's term as the
 * leader epoch. Retries are also detected on apply, so a batch that was proposed twice is stored once.
 *
 * Transactions are checked on apply too, because the leader's log lacks the entries that are not committed yet.
 * In a transactional entry, the otherwise unused base offset therefore holds the `Guard`.
 */
export class PartitionState implements StateMachine {
  readonly log: ReplicaLog;
  readonly copy: IncomingCopy;
  readonly #out: Outbox;
  readonly #sequenceOf: (index: Index) => number;
  #appliedIndex: Index = NO_INDEX;
  #appliedTerm: Term = NO_TERM;
  /** The size of the batches that were applied since the last snapshot. */
  #newBytes = 0;
  /** Whether this node leads the group. */
  isLeading = false;
  /** The records that this node has both proposed and appended, so that a replay counts none again. */
  ownRecordCount = 0;
  /** This leader's pending proposals, in index order. */
  #proposals: RaftProposal[] = [];

  /**
   * `log` holds the contents of the partition's segments, up to the offset where the group's snapshot takes
   * over. `sequenceOf` returns the sequence number of an entry's WAL record.
   */
  constructor(
    log: ReplicaLog,
    out: Outbox,
    sequenceOf: (index: Index) => number,
    copy: IncomingCopy,
  ) {
    this.log = log;
    this.copy = copy;
    this.#out = out;
    this.#sequenceOf = sequenceOf;
  }

  get appliedIndex(): Index {
    return this.#appliedIndex;
  }

  get appliedTerm(): Term {
    return this.#appliedTerm;
  }

  /** The oldest WAL record that holds an unflushed batch. */
  get neededSequence(): number {
    return this.log.neededSequence;
  }

  /**
   * Whether a snapshot would be at most half the size of the batches applied since the last one. A snapshot
   * contains all unflushed batches and all producers.
   */
  get isSnapshotSmall(): boolean {
    const { flushableBytes, producers } = this.log;
    return 2 * (flushableBytes + manyProducersBytes(producers)) <= this.#newBytes;
  }

  apply(entry: Entry): void {
    this.skip(entry);
    // A new leader appends an empty entry to commit the entries of earlier terms (Raft paper, section 8).
    if (entry.data.length === 0) return;
    const expiredEnd = readExpiryEntry(entry.data);
    if (expiredEnd !== null) return this.log.producers.expireBefore(expiredEnd);
    const header = readBatchHeader(entry.data);
    if (header === null)
      assert(false, `${this.log.key}: entry ${entry.index} is not a record batch`);
    const check = this.#check(header, entry.data);
    switch (check.kind) {
      case "refused":
        this.#decided(entry, check.errorCode, -1);
        return;
      case "duplicate":
        this.#decided(entry, ErrorCode.NONE, check.baseOffset);
        this.#emitDuplicate(entry, header.producerId, check.baseOffset);
        return;
      case "next":
        this.#append(entry, header);
        evictIfUnmarked(this.log.producers, header);
    }
  }

  #check(header: BatchHeader, bytes: Uint8Array): SequenceCheck {
    const { producers } = this.log;
    if (!isTransactional(header)) return producers.checkSequence(header);
    const guard = header.baseOffset;
    const marker = readMarker(bytes);
    if (marker === null) return producers.checkSequence({ ...header, guard });
    return producers.checkMarker({ ...header, ...marker }, guard === EPOCH_GUARD);
  }

  skip({ index, term }: Entry): void {
    if (index !== this.#appliedIndex + 1) {
      assert(false, `${this.log.key}: entry ${index} was applied after ${this.#appliedIndex}`);
    }
    this.#appliedIndex = index;
    this.#appliedTerm = term;
  }

  /** Encodes a `PartitionSnapshot` for this node's own disk. */
  encode(): Uint8Array {
    this.#newBytes = 0;
    return snapshotOfLog(this.log, this.log.producers.batches);
  }

  /**
   * Installs a newer snapshot. The log is already a prefix of it (Raft's State Machine Safety), so only the
   * missing batches are appended. See `logUpdate` for the exception.
   */
  restore({ metadata, data }: Snapshot): void {
    const { log } = this;
    assert(metadata.index > this.#appliedIndex, "a snapshot must be newer than the applied state");
    this.#appliedIndex = metadata.index;
    this.#appliedTerm = metadata.term;
    const snapshot = decodePartitionSnapshot(data);
    const { segmentsEnd, producers } = snapshot;
    this.copy.finish(snapshot);
    assert(segmentsEnd <= log.logEndOffset, `${log.key}: the snapshot must start within the log`);
    const { replacesLog, batches } = logUpdate(log, snapshot);
    if (replacesLog) {
      const { baseOffset } = required(batches[0], "a log must not be replaced by an empty one");
      const isLonger = (batches.at(-1)?.lastOffset ?? -1) >= log.logEndOffset;
      assert(isLonger, "a snapshot must not replace a log with a shorter one");
      // The snapshot is durable and self-contained, so the segments can be deleted immediately.
      log.truncate(FIRST_OFFSET, true);
      log.beginAt(baseOffset);
    }
    for (const batch of batches) log.append(batch);
    if (producers !== null) log.producers.restore(producers);
    this.#raiseHighWatermark();
  }

  /**
   * See `ProducerStates.overtakesFirstBatch`. This is checked on propose rather than on apply, because
   * earlier releases committed and acknowledged such batches.
   */
  overtakesFirstBatch(records: Uint8Array): boolean {
    const header = this.#proposals.length === 0 ? readBatchHeader(records) : null;
    return header !== null && this.log.producers.overtakesFirstBatch(header);
  }

  /** Tracks a batch that this leader has proposed. */
  proposed(index: Index, term: Term): RaftProposal {
    const proposal: RaftProposal = { index, term, errorCode: null, baseOffset: -1 };
    this.#proposals.push(proposal);
    return proposal;
  }

  /** Fails the pending proposals after a loss of leadership. They may still be committed. */
  leadershipLost(errorCode: ErrorCode): void {
    for (const proposal of this.#proposals) proposal.errorCode = errorCode;
    this.#proposals = [];
  }

  /**
   * The entry is committed, so a quorum has it on disk. min.insync.replicas has no effect in this
   * mode.
   */
  #append(entry: Entry, header: BatchHeader): void {
    const { log } = this;
    this.copy.discard();
    const baseOffset = log.logEndOffset;
    const lastOffset = offset(baseOffset + header.recordCount - 1);
    const leaderEpoch = asLeaderEpoch(entry.term);
    const bytes = rewriteBatchOffsets(entry.data, baseOffset, leaderEpoch);
    const stamped = { ...header, baseOffset, lastOffset, leaderEpoch };
    const batch = storedBatch(stamped, bytes, this.#sequenceOf(entry.index));
    log.append(batch);
    this.#newBytes += bytes.length;
    if (this.#proposals[0]?.index === entry.index) this.ownRecordCount += header.recordCount;
    this.#decided(entry, ErrorCode.NONE, baseOffset);
    if (this.#out.wantsEvents) {
      const { topic, topicId, partition } = log;
      const { isLeading: asLeader } = this;
      const place = { topic, topicId, partition, baseOffset, lastOffset, leaderEpoch };
      this.#out.event({
        kind: "recordsAppended",
        ...place,
        asLeader,
        ...transactionPart(batch),
        entry: { index: entry.index, term: entry.term },
      });
    }
    this.#raiseHighWatermark();
  }

  #raiseHighWatermark(): void {
    const { log } = this;
    log.makeDurable(Number.POSITIVE_INFINITY);
    const { highWatermark: from, logEndOffset: to } = log;
    if (!log.raiseHighWatermark(to) || !this.#out.wantsEvents) return;
    const { topic, partition } = log;
    const { isLeading: asLeader } = this;
    this.#out.event({ kind: "highWatermarkAdvanced", topic, partition, from, to, asLeader });
  }

  /** Completes the proposal for this entry, if this leader made it. */
  #decided({ index, term }: Entry, errorCode: ErrorCode, baseOffset: number): void {
    const proposal = this.#proposals[0];
    if (proposal?.index !== index) return;
    if (proposal.term !== term) assert(false, `${this.log.key}: a leader's log was replaced`);
    proposal.errorCode = errorCode;
    proposal.baseOffset = baseOffset;
    this.#proposals.shift();
  }

  #emitDuplicate({ index, term }: Entry, producerId: number, baseOffset: Offset): void {
    if (!this.#out.wantsEvents) return;
    const { topic, partition } = this.log;
    const entry = { index, term };
    this.#out.event({ kind: "duplicateFound", topic, partition, producerId, baseOffset, entry });
  }
}
