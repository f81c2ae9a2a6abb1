import { assert } from "../../base/assert.ts";
import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { encodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { RecordBatchInput, RecordInput } from "../../wire/index.ts";
import { wallClockMs } from "../clock.ts";
import type { Clock } from "../clock.ts";
import type { Appended, CoordinatorTopic } from "./coordinatorTopic.ts";

/** The callbacks that wait for the replication of a batch. */
export interface Waiter {
  /** Called when the batch is committed, even after a timeout, and before `complete`. */
  readonly onCommit?: () => void;
  /** Called once, with the error for the client. */
  readonly complete?: ((errorCode: ErrorCode) => void) | undefined;
}

/** The producer of a batch that is part of a transaction. */
export type BatchProducer = Pick<
  RecordBatchInput,
  "producerId" | "producerEpoch" | "baseSequence" | "isTransactional"
>;

/** An appended batch that may not be replicated yet. */
interface OpenWrite {
  readonly lastOffset: Offset;
  readonly deadlineUs: number;
  readonly onCommit: Waiter["onCommit"];
  /** Cleared once the write has timed out. Its records may still be replicated. */
  complete: Waiter["complete"];
}

/** A coordinator's writes to one partition of its topic, while this broker leads it in one epoch. */
export class ShardLog {
  readonly partition: number;
  readonly leaderEpoch: LeaderEpoch;
  readonly #topic: CoordinatorTopic;
  readonly #clock: Clock;
  /** In log order. */
  #writes: OpenWrite[] = [];

  constructor(topic: CoordinatorTopic, clock: Clock, partition: number, leaderEpoch: LeaderEpoch) {
    this.#topic = topic;
    this.#clock = clock;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
  }

  /** Whether this broker still leads the partition in this epoch. */
  get isCurrent(): boolean {
    return this.#topic.read(this.partition)?.leaderEpoch === this.leaderEpoch;
  }

  /** Whether any write may not be replicated yet. */
  get isWriting(): boolean {
    return this.#writes.length > 0;
  }

  /** Appends records without waiting for their replication. */
  append(
    records: readonly RecordInput[],
    producer?: BatchProducer,
    bytesMax: number = this.#topic.batchBytesMax,
  ): Appended {
    const { leaderEpoch } = this;
    const firstTimestampMs = wallClockMs(this.#clock);
    const header = { baseOffset: 0, leaderEpoch, firstTimestampMs, ...producer };
    const batch = encodeRecordBatch({ ...header, records });
    // Tombstones are exempt, because a group with many offsets could otherwise never be deleted.
    if (batch.length > bytesMax && records.some(({ value }) => value !== null)) {
      return { ok: false, errorCode: ErrorCode.MESSAGE_TOO_LARGE };
    }
    const appended = this.#topic.append(this.partition, batch);
    const isSameEpoch = !appended.ok || appended.leaderEpoch === leaderEpoch;
    assert(isSameEpoch, "the shard must have been loaded in the current epoch");
    return appended;
  }

  /** Appends records and waits for their replication. Returns false if nothing was appended. */
  write(records: readonly RecordInput[], waiter: Waiter, producer?: BatchProducer): boolean {
    const appended = this.append(records, producer);
    if (appended.ok) this.track(appended.lastOffset, waiter);
    else waiter.complete?.(coordinatorError(appended.errorCode));
    return appended.ok;
  }

  /** Waits for the replication of the batch that was appended last. */
  track(lastOffset: Offset, { onCommit, complete }: Waiter): void {
    assert(
      lastOffset >= (this.#writes.at(-1)?.lastOffset ?? lastOffset),
      "writes must complete in log order",
    );
    const deadlineUs = this.#clock.nowUs + this.#topic.writeTimeoutUs;
    this.#writes.push({ lastOffset, deadlineUs, onCommit, complete });
  }

  /** Calls `complete` once all writes so far are replicated, so that a response can reveal their effect. */
  afterWrites(complete: (errorCode: ErrorCode) => void): void {
    const last = this.#writes.at(-1);
    if (last === undefined) complete(ErrorCode.NONE);
    else this.track(last.lastOffset, { complete });
  }

  /** Completes the writes whose result is known. */
  completeWrites(): void {
    for (let [write] = this.#writes; write !== undefined; [write] = this.#writes) {
      const result = this.#topic.resultOf(this.partition, this.leaderEpoch, write.lastOffset);
      if (result === null) return;
      this.#writes.shift();
      // With NOT_ENOUGH_REPLICAS_AFTER_APPEND the records are in the log, but cannot be acknowledged.
      if (result === ErrorCode.NONE || result === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND) {
        write.onCommit?.();
      }
      finish(write, coordinatorError(result));
    }
  }

  timeOutWrites(): void {
    const { nowUs } = this.#clock;
    if (nowUs < (this.#writes[0]?.deadlineUs ?? Number.POSITIVE_INFINITY)) return;
    for (const write of this.#writes) {
      if (nowUs >= write.deadlineUs) finish(write, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
    // Retries would otherwise pile up behind a stuck write.
    this.#writes = this.#writes.filter(({ onCommit, complete, lastOffset }, at, writes) => {
      return (onCommit ?? complete) !== undefined || lastOffset !== writes[at - 1]?.lastOffset;
    });
  }

  /** Fails all writes, because this broker no longer leads the partition. */
  unload(): void {
    for (const write of this.#writes.splice(0)) finish(write, ErrorCode.NOT_COORDINATOR);
  }
}

function finish(write: OpenWrite, errorCode: ErrorCode): void {
  const { complete } = write;
  write.complete = undefined;
  complete?.(errorCode);
}

/** The error that a client gets when a write to the coordinator's topic fails. */
function coordinatorError(errorCode: ErrorCode): ErrorCode {
  switch (errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return errorCode;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.LEADER_NOT_AVAILABLE:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}
