import { assert } from "../base/assert.ts";
import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { wallClockMs } from "../broker/clock.ts";

/** Records of one partition that are sent together. */
export interface Batch {
  readonly partition: number;
  readonly records: GeneratedRecord[];
  readonly createdAtUs: number;
  /** The wall-clock creation time, which retries preserve. */
  readonly timestampMs: number;
  /** The number of times the batch has been sent. */
  attempts: number;
  /** The IDs of the requests in which it was sent. */
  requests: readonly number[];
  /** The earliest time of the next attempt. */
  notBeforeUs: number;
  /** -1 until the batch is first sent. Retries preserve it, so that the broker can detect duplicates. */
  baseSequence: number;
  producerEpoch: number;
  /** An attempt got no response, or an error that a broker can also return after it has appended the batch. */
  mayBeInLog?: true;
}
interface GeneratedRecord {
  readonly key: string | null;
  readonly value: string;
}

/** Sequences wrap around after 2^31 - 1. */
const SEQUENCES = 0x8000_0000;

/**
 * A producer's queued and in-flight batches for one partition (Kafka's RecordAccumulator), and their sequence
 * numbers if it is idempotent (Kafka's TransactionManager).
 *
 * A batch keeps its sequence number across retries, so that the broker can detect duplicates. If a batch
 * fails or the broker loses its producer state, sequence numbers restart in a higher producer epoch once
 * nothing is in flight (KIP-360).
 */
export class PartitionAccumulator {
  readonly partition: number;
  /** The batches that are waiting to be sent, in log order. */
  readonly queue: Batch[] = [];
  readonly inFlight: Batch[] = [];
  readonly #batchRecords: number;
  readonly #isIdempotent: boolean;
  #epoch: number;
  #nextSequence = 0;
  #lastAckedSequence = -1;
  /** True while it is unknown whether a failed batch reached the log. */
  #hasUnresolvedSequence = false;
  #isEpochBumpRequired = false;
  #sentTo: NodeId = NO_NODE;

  /** `producerEpoch` is null for a producer that is not idempotent. */
  constructor(partition: number, batchRecords: number, producerEpoch: number | null) {
    this.partition = partition;
    this.#batchRecords = batchRecords;
    this.#isIdempotent = producerEpoch !== null;
    this.#epoch = producerEpoch ?? -1;
  }

  get isEmpty(): boolean {
    return this.queue.length === 0 && this.inFlight.length === 0;
  }

  /** Returns true if the record started a new batch. */
  add(record: GeneratedRecord, nowUs: number, wallOffsetUs = 0): boolean {
    const last = this.queue.at(-1);
    if (last !== undefined && last.attempts === 0 && last.records.length < this.#batchRecords) {
      last.records.push(record);
      return false;
    }
    this.queue.push({
      partition: this.partition,
      records: [record],
      createdAtUs: nowUs,
      timestampMs: wallClockMs({ nowUs, wallOffsetUs }),
      attempts: 0,
      requests: [],
      notBeforeUs: 0,
      baseSequence: -1,
      producerEpoch: -1,
    });
    return true;
  }

  /** The next batch if it may be sent now. `bumpEpoch` returns a higher producer epoch. */
  next(nowUs: number, bumpEpoch: () => number): Batch | null {
    if (this.#isIdempotent) this.#resolveSequences(bumpEpoch);
    const [first] = this.queue;
    if (first === undefined || first.notBeforeUs > nowUs) return null;
    if (!this.#isIdempotent) return first;
    const isNew = first.baseSequence === -1;
    if (this.#isEpochBumpRequired || (this.#hasUnresolvedSequence && isNew)) return null;
    // A retried batch must reach the log before later ones.
    return isNew || this.inFlight.every((one) => one.baseSequence > first.baseSequence)
      ? first
      : null;
  }

  /**
   * Holds back batches for a new leader while others are in flight to the old one. The new leader may have no
   * state for this producer, and would then accept any initial sequence number.
   */
  maySendTo(node: NodeId): boolean {
    return !this.#isIdempotent || this.inFlight.length === 0 || this.#sentTo === node;
  }

  /** Marks the first queued batch as in flight to this node. */
  send(node: NodeId): void {
    this.#sentTo = node;
    const batch = this.queue.shift();
    assert(batch !== undefined, "the queue must not be empty");
    if (this.#isIdempotent && batch.baseSequence === -1) this.#assignSequence(batch);
    batch.attempts++;
    this.inFlight.push(batch);
  }

  /** Completes a batch that was acknowledged or needs no response (acks=0). */
  acknowledged(batch: Batch): void {
    this.#removeInFlight(batch);
    this.#lastAckedSequence = batch.baseSequence + batch.records.length - 1;
  }

  /** Requeues the batch in sequence order. */
  retry(batch: Batch, notBeforeUs: number): void {
    this.#removeInFlight(batch);
    batch.notBeforeUs = notBeforeUs;
    const isLater = (one: Batch): boolean =>
      one.baseSequence === -1 || one.baseSequence > batch.baseSequence;
    const at = this.#isIdempotent ? this.queue.findIndex(isLater) : 0;
    this.queue.splice(at === -1 ? this.queue.length : at, 0, batch);
  }

  /**
   * Handles OUT_OF_ORDER_SEQUENCE_NUMBER and UNKNOWN_PRODUCER_ID, which are expected while an earlier batch
   * awaits a retry. Otherwise the broker has lost its producer state, and the epoch must be bumped.
   */
  outOfOrder(batch: Batch, notBeforeUs: number): void {
    const isNext = batch.baseSequence === this.#lastAckedSequence + 1;
    if (this.#hasUnresolvedSequence || isNext) this.#isEpochBumpRequired = true;
    this.retry(batch, notBeforeUs);
  }

  /**
   * The batches that must fail before a pending epoch bump. With a new sequence number, the broker could not
   * recognize them as duplicates of an attempt that reached the log.
   */
  unsafeToResequence(): readonly Batch[] {
    if (!this.#isEpochBumpRequired || this.inFlight.length > 0) return [];
    return this.queue.filter(({ mayBeInLog }) => mayBeInLog);
  }

  /** Fails the batch permanently. */
  fail(batch: Batch): void {
    if (this.inFlight.includes(batch)) this.#removeInFlight(batch);
    else this.queue.splice(this.queue.indexOf(batch), 1);
    if (this.#isIdempotent && batch.baseSequence !== -1) this.#hasUnresolvedSequence = true;
  }

  /** Once nothing is in flight, restarts sequences in a new epoch if a failed batch left a gap. */
  #resolveSequences(bumpEpoch: () => number): void {
    if (!this.#hasUnresolvedSequence && !this.#isEpochBumpRequired) return;
    if (this.inFlight.length > 0) return;
    const isTracked = this.queue.some(({ baseSequence }) => baseSequence !== -1);
    if (!this.#isEpochBumpRequired && isTracked) return;
    if (!this.#isEpochBumpRequired && this.#nextSequence === this.#lastAckedSequence + 1) {
      this.#hasUnresolvedSequence = false;
      return;
    }
    this.#hasUnresolvedSequence = false;
    this.#isEpochBumpRequired = false;
    this.#epoch = bumpEpoch();
    this.#nextSequence = 0;
    this.#lastAckedSequence = -1;
    for (const batch of this.queue) if (batch.baseSequence !== -1) this.#assignSequence(batch);
  }

  #assignSequence(batch: Batch): void {
    batch.baseSequence = this.#nextSequence;
    batch.producerEpoch = this.#epoch;
    this.#nextSequence = (this.#nextSequence + batch.records.length) % SEQUENCES;
  }

  #removeInFlight(batch: Batch): void {
    const at = this.inFlight.indexOf(batch);
    assert(at >= 0, "the batch was in flight");
    this.inFlight.splice(at, 1);
  }
}
