import type { OpenReplicaRecord } from "../../wal/index.ts";
import type { PartitionsContext } from "../context.ts";
import type { Busy } from "./partitionChanges.ts";
import type { ReplicaLog } from "./replicaLog.ts";

/** Kafka's replica.high.watermark.checkpoint.interval.ms. Fixed because nothing waits for it. */
const INTERVAL_US = 5_000_000;

/**
 * Stores the high watermarks that have advanced, so that a restarted leader can serve its committed records
 * even while its ISR is too small to commit them again.
 *
 * Each is a WAL record. It follows the batches that it covers, and precedes any later truncation or deletion, so
 * recovery cannot apply it to other records.
 */
export class HighWatermarkStore {
  readonly #context: PartitionsContext;
  readonly #unstored: Busy<ReplicaLog>;
  /** Null while all high watermarks are stored. */
  #dueAtUs: number | null = null;
  #lastSequence = 0;

  constructor(context: PartitionsContext) {
    const { changes, logs } = context.partitions;
    this.#context = context;
    this.#unstored = changes.watch(logs, isUnstored);
  }

  /** Whether everything that `store` has written survives a crash. */
  get isDurable(): boolean {
    return this.#context.wal.durableSequence >= this.#lastSequence;
  }

  tick(): void {
    const { nowUs } = this.#context.clock;
    if (this.#dueAtUs === null && this.#unstored().length > 0) this.#dueAtUs = nowUs + INTERVAL_US;
    if (this.#dueAtUs !== null && nowUs >= this.#dueAtUs) this.store();
  }

  store(): void {
    const { wal } = this.#context;
    // The space that is left is for the metadata.
    if (wal.isFull || wal.isOnReserve) return;
    this.#dueAtUs = null;
    for (const log of this.#unstored()) {
      this.#lastSequence = wal.append(highWatermarkRecord(log));
      log.noteHighWatermarkStored();
      wal.requestSync();
    }
  }
}

/** A Raft group stores its commit index instead, and the end of the segments shows that they are committed. */
function isUnstored(log: ReplicaLog): boolean {
  if (log.group > 0) return false;
  return log.highWatermark > Math.max(log.storedHighWatermark, log.flushedEndOffset);
}

/** The log must have a committed batch, because recovery requires it to reach this offset. */
export function highWatermarkRecord(log: ReplicaLog): OpenReplicaRecord {
  const { topic, partition, topicId, highWatermark } = log;
  return { kind: "openReplica", topic, partition, topicId, highWatermark };
}
