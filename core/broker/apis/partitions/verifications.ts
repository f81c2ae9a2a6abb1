import { required } from "../../../base/assert.ts";
import type { LeaderEpoch } from "../../../base/ids.ts";
import { ErrorCode, errorName } from "../../../wire/index.ts";
import type { BatchHeader } from "../../../wire/index.ts";
import { wallClockMs } from "../../clock.ts";
import { EPOCH_GUARD } from "../../replicas/producerStates.ts";
import type { Guard } from "../../replicas/producerStates.ts";
import type { ReplicaLog } from "../../replicas/replicaLog.ts";
import type { ServingContext } from "../servingContext.ts";
import { ledLogFor } from "./ledLog.ts";
import { producerLimitRejection } from "./producerLimit.ts";
import type { Rejection } from "./producedBatch.ts";

/** A transactional batch for a partition that this broker leads. */
export interface UnverifiedBatch {
  readonly log: ReplicaLog;
  readonly leaderEpoch: LeaderEpoch;
  readonly header: BatchHeader;
  readonly transactionalId: string;
  readonly apiVersion: number;
  /** Appends the batch under this guard, or rejects it. Returns true if the batch was accepted. */
  readonly finish: (result: Guard | Rejection) => boolean;
}

/** From this version of Produce on, the leader adds the partition to the transaction (KIP-890). */
const ADDS_PARTITIONS_SINCE = 12;
const TRANSACTION_ABORTABLE_SINCE = 11;
/** Bounds the batches that wait for coordinators. Later ones get a retriable error. */
const WAITING_BYTES_MAX = 67_108_864;
/** Producers would react to these by looking for another coordinator, although the leader's is meant. */
const COORDINATOR_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NETWORK_EXCEPTION,
]);

/**
 * Holds back a transaction's first batch for a partition until the coordinator confirms that the partition is
 * part of the transaction. Otherwise no marker would ever follow the batch, and the last stable offset would
 * never pass it (KIP-890).
 */
export class Verifications {
  readonly #context: ServingContext;
  /** The batches that wait behind one that is being verified, by partition and producer. */
  readonly #queues = new Map<string, UnverifiedBatch[]>();
  #unsent: UnverifiedBatch[] = [];
  #waitingBytes = 0;

  constructor(context: ServingContext) {
    this.#context = context;
  }

  /**
   * Finishes the batch immediately if its transaction is open in the log. Otherwise, call `send`. `verified` is
   * the guard of the batch that this one was queued behind.
   */
  admit(batch: UnverifiedBatch, verified?: Guard): void {
    const { log, header } = batch;
    const { producers } = log;
    const key = keyOf(batch);
    const queue = this.#queues.get(key);
    if (verified === undefined && !producers.states.has(header.producerId)) {
      const overLimit = producerLimitRejection(this.#context, log.key, header.producerId);
      if (overLimit !== null) return void batch.finish(overLimit);
      this.#recordFirstBatch(batch);
    }
    const errorCode = this.#leadershipError(batch) ?? producers.checkEpoch(header);
    if (errorCode !== ErrorCode.NONE) return this.#reject(batch, errorCode);
    const isOpen = producers.transactions.isOpen(header.producerId, header.producerEpoch);
    if (queue === undefined && (isOpen || verified !== undefined)) {
      batch.finish(verified ?? log.logEndOffset);
      return;
    }
    if (this.#waitingBytes > WAITING_BYTES_MAX) {
      return this.#reject(batch, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
    this.#waitingBytes += header.sizeBytes;
    if (queue === undefined) this.#queues.set(key, []);
    (queue ?? this.#unsent).push(batch);
  }

  /** Sends one request for all new batches of a transaction. */
  send(): void {
    for (let [first] = this.#unsent; first !== undefined; [first] = this.#unsent) {
      const batches = this.#unsent.filter((batch) => isSameTransaction(batch, first));
      this.#unsent = this.#unsent.filter((batch) => !isSameTransaction(batch, first));
      const { transactionalId, apiVersion, header } = first;
      const { producerId, producerEpoch } = header;
      const verifyOnly = apiVersion < ADDS_PARTITIONS_SINCE;
      const guarded = batches.map((batch) => ({
        batch,
        guard: verifyOnly ? batch.log.logEndOffset : EPOCH_GUARD,
      }));
      const partitions = batches.map(({ log: { topic, partition } }) => ({ topic, partition }));
      const request = { transactionalId, producerId, producerEpoch, verifyOnly, partitions };
      this.#context.verifier.verify(request, (errorCodes) => {
        for (const [at, { batch, guard }] of guarded.entries()) {
          this.#verified(
            batch,
            required(errorCodes[at], "a verification must have a result for every partition"),
            guard,
          );
        }
        this.send();
      });
    }
  }

  #verified(batch: UnverifiedBatch, result: ErrorCode, guard: Guard): void {
    const key = keyOf(batch);
    const queue = required(
      this.#queues.get(key),
      "a batch that is being verified must have a queue",
    );
    this.#queues.delete(key);
    for (const { header } of [batch, ...queue]) this.#waitingBytes -= header.sizeBytes;
    const errorCode = this.#leadershipError(batch) ?? (result || this.#orderError(batch));
    if (errorCode !== ErrorCode.NONE) this.#reject(batch, errorCode);
    const isAccepted = errorCode === ErrorCode.NONE && batch.finish(guard);
    if (isAccepted) batch.log.producers.firstBatches.delete(batch.header.producerId);
    for (const next of queue) {
      const isSame = isSameTransaction(next, batch);
      // Asking again for each queued batch would multiply the time that an unavailable coordinator takes.
      if (isSame && isRetriable(result)) this.#reject(next, result);
      else this.admit(next, isSame && isAccepted ? guard : undefined);
    }
  }

  /**
   * A guard means nothing once the log may have been truncated or replaced, or while the new leader of a Raft
   * group has yet to apply the markers of earlier transactions.
   */
  #leadershipError({ log, leaderEpoch }: UnverifiedBatch): ErrorCode | null {
    const led = ledLogFor(this.#context, log.topic, log.partition, leaderEpoch);
    const isSame = typeof led !== "number" && led.log === log;
    const isReady = isSame && (log.group === 0 || led.isHighWatermarkKnown);
    return isReady ? null : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** A log accepts any sequence number from an unknown producer, even while an earlier batch is being retried. */
  #orderError({ log, header }: UnverifiedBatch): ErrorCode {
    const { states, firstBatches } = log.producers;
    const first = states.has(header.producerId) ? null : firstBatches.get(header.producerId);
    const overtakes =
      first?.producerEpoch === header.producerEpoch && first.baseSequence < header.baseSequence;
    return overtakes ? ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER : ErrorCode.NONE;
  }

  #recordFirstBatch({ log, header }: UnverifiedBatch): void {
    const { firstBatches } = log.producers;
    const { producerId, producerEpoch, baseSequence } = header;
    const known = firstBatches.get(producerId) ?? header;
    if ((producerEpoch - known.producerEpoch || known.baseSequence - baseSequence) < 0) return;
    const arrivedAtMs = wallClockMs(this.#context.clock);
    firstBatches.set(producerId, { producerEpoch, baseSequence, arrivedAtMs });
  }

  #reject({ finish, apiVersion }: UnverifiedBatch, errorCode: ErrorCode): void {
    finish(rejectionOf(errorCode, apiVersion));
  }
}

function keyOf({ log, header }: UnverifiedBatch): string {
  return `${log.topicId} ${log.key} ${header.producerId}`;
}

function isSameTransaction(one: UnverifiedBatch, other: UnverifiedBatch): boolean {
  return (
    one.transactionalId === other.transactionalId &&
    one.apiVersion === other.apiVersion &&
    one.header.producerId === other.header.producerId &&
    one.header.producerEpoch === other.header.producerEpoch
  );
}

function isRetriable(errorCode: ErrorCode): boolean {
  return COORDINATOR_ERRORS.has(errorCode) || errorCode === ErrorCode.CONCURRENT_TRANSACTIONS;
}

/** Translates a coordinator's error into one that this version of Produce can return. */
function rejectionOf(errorCode: ErrorCode, apiVersion: number): Rejection {
  if (errorCode === ErrorCode.TRANSACTION_ABORTABLE || errorCode === ErrorCode.INVALID_TXN_STATE) {
    return {
      errorCode: apiVersion < TRANSACTION_ABORTABLE_SINCE ? ErrorCode.INVALID_TXN_STATE : errorCode,
      errorMessage: "The partition is not part of an ongoing transaction. Abort the transaction.",
    };
  }
  const isUnderstood = apiVersion >= ADDS_PARTITIONS_SINCE && !COORDINATOR_ERRORS.has(errorCode);
  if (!isRetriable(errorCode) || isUnderstood) return { errorCode, errorMessage: null };
  const errorMessage = `The transaction's coordinator could not confirm the partition (${errorName(errorCode)}). Retry the request.`;
  return { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, errorMessage };
}
