import type { Offset } from "../../base/ids.ts";
import { NO_TIMESTAMP } from "../../wire/recordBatch.ts";
import { wallClockMs } from "../clock.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { TRANSACTION_DEFAULTS } from "../transactions/transactionConfig.ts";
import type { ArrivalStore } from "./arrivalStore.ts";
import type { CleaningContext } from "./cleaningContext.ts";

/**
 * Forgets the producers that have been idle for producer.id.expiration.ms. Their age counts from the arrival of
 * their last batch, because producers choose their timestamps.
 */
export class ProducerExpiry {
  readonly #context: CleaningContext;
  readonly #arrivals: ArrivalStore;
  readonly #expirationMs: number;
  readonly #intervalUs: number;
  /** The end of the batches that had expired by their timestamps when the broker started. */
  readonly #oldEnds = new WeakMap<ReplicaLog, Offset>();
  #nextCheckAtUs: number;

  constructor(context: CleaningContext, arrivals: ArrivalStore) {
    const { config, clock, partitions } = context;
    const {
      producerIdExpirationMs: expirationMs = TRANSACTION_DEFAULTS.producerIdExpirationMs,
      producerIdExpirationCheckIntervalMs:
        intervalMs = TRANSACTION_DEFAULTS.producerIdExpirationCheckIntervalMs,
    } = config;
    this.#context = context;
    this.#arrivals = arrivals;
    this.#expirationMs = expirationMs;
    this.#intervalUs = Math.min(intervalMs, expirationMs) * 1_000;
    this.#nextCheckAtUs = clock.nowUs + this.#intervalUs;
    const sinceMs = wallClockMs(clock) - expirationMs;
    for (const log of partitions.logs.values()) this.#oldEnds.set(log, oldEndOf(log, sinceMs));
  }

  get isDue(): boolean {
    return this.#context.clock.nowUs >= this.#nextCheckAtUs;
  }

  makeDue(): void {
    this.#nextCheckAtUs = this.#context.clock.nowUs;
  }

  /** The arrival times must have just been sampled, because older samples may describe truncated batches. */
  check(nowMs: number): void {
    const { clock, partitions, raftPartitions } = this.#context;
    this.#nextCheckAtUs = clock.nowUs + this.#intervalUs;
    const sinceMs = nowMs - this.#expirationMs;
    for (const log of partitions.logs.values()) {
      const { producers } = log;
      const times = this.#arrivals.of(log);
      // Exact arrival times are stored only for a log whose timestamps are unreliable.
      const oldEnd = times.isNeeded ? 0 : (this.#oldEnds.get(log) ?? 0);
      this.#oldEnds.delete(log);
      const end = producers.idleEnd(sinceMs, nowMs, (at) =>
        at < oldEnd ? -Infinity : times.writtenAtMs(at, NO_TIMESTAMP, nowMs),
      );
      if (end > 0 && log.group > 0) raftPartitions.expireProducers(log.key, end);
      else if (end > 0) producers.expireBefore(end);
      log.producerCheckpoint?.keepOnly(producers);
      for (const [producerId, { arrivedAtMs }] of producers.firstBatches) {
        if (arrivedAtMs <= sinceMs) producers.firstBatches.delete(producerId);
      }
    }
  }
}

/** The end of the flushed batches at the start of a log whose timestamps are all at most `sinceMs`. */
function oldEndOf({ batches, flushedEndOffset }: ReplicaLog, sinceMs: number): Offset {
  const past = batches.findIndex(
    ({ baseOffset, maxTimestampMs: ms }) =>
      baseOffset >= flushedEndOffset || ms < 0 || ms > sinceMs,
  );
  const last = past === -1 ? batches.at(-1) : batches[past - 1];
  return ((last?.lastOffset ?? -1) + 1) as Offset;
}
