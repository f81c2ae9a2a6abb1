import { required } from "../../base/assert.ts";
import { cached } from "../../base/maps.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { AddedPartitions } from "../../wire/index.ts";
import type { CoordinatorTopic } from "../coordinator/coordinatorTopic.ts";
import { partitionOfKey } from "../coordinator/partitionOfKey.ts";
import { Shards } from "../coordinator/shards.ts";
import type { Mismatch } from "../coordinator/shardState.ts";
import type { Deadline } from "../deadline.ts";
import type { Transaction } from "./transaction.ts";
import { TRANSACTION_DEFAULTS } from "./transactionConfig.ts";
import type { TransactionConfig } from "./transactionConfig.ts";
import { TransactionShard } from "./transactionShard.ts";
import type { ShardParts } from "./transactionShard.ts";
import { verifyPartitions } from "./transitions.ts";
import type { Environment, Outcome } from "./transitions.ts";

interface CoordinatorParts extends Omit<ShardParts, "resume"> {
  readonly topic: CoordinatorTopic;
  readonly config: TransactionConfig;
}

/** A request to change the state of a transactional id. */
export interface TransactionRequest {
  readonly transactionalId: string;
  readonly transition: (known: Transaction | undefined, environment: Environment) => Outcome;
  /** Whether the request may be held until the previous transaction has all its markers. */
  readonly mayWait: boolean;
  /** Called once. After a success, `transaction` is the replicated result. */
  readonly done: (errorCode: ErrorCode, transaction?: Transaction) => void;
}

interface HeldRequest {
  readonly request: TransactionRequest;
  readonly deadlineUs: number;
}

/** Kafka fails such a request immediately, which costs the client a backoff. Fixed because a retry loses nothing. */
const HOLD_US = 1_000_000;
/** The longest string that a record's key can hold. */
const ID_BYTES_MAX = 32_767;

const NO_MARKERS: ShardParts["markers"] = {
  start: (transaction, coordinatorEpoch, done) => {
    return { transaction, coordinatorEpoch, missing: new Map(), done };
  },
  stop: () => {},
};

/** Coordinates the transactional ids in the partitions of the state topic that this broker leads. */
export class TransactionCoordinator {
  readonly topic: CoordinatorTopic;
  readonly #parts: CoordinatorParts;
  readonly #shards: Shards<TransactionShard>;
  /** By transactional id, oldest first. */
  readonly #held = new Map<string, HeldRequest[]>();
  #expiredAtUs: number;

  constructor(parts: CoordinatorParts) {
    const { topic, clock, config } = parts;
    const { transactionalIdsBytesMax = TRANSACTION_DEFAULTS.transactionalIdsBytesMax } = config;
    this.topic = topic;
    this.#parts = parts;
    this.#expiredAtUs = clock.nowUs;
    const shardParts = { ...parts, resume: (id: string) => this.#resume(id) };
    const copyParts = { ...shardParts, markers: NO_MARKERS, emit: null };
    this.#shards = new Shards(topic, clock, (log, batches, isCopy) => {
      const bytesMax =
        transactionalIdsBytesMax / required(topic.partitionCount, "a led topic must exist");
      const shard = new TransactionShard(log, batches, bytesMax, isCopy ? copyParts : shardParts);
      if (isCopy) while (shard.isLoading) shard.load();
      return shard;
    });
  }

  /** The replicated state of the ids that this broker coordinates. */
  get all(): readonly Transaction[] {
    return [...this.#shards.loaded].flatMap((shard) => (shard.isLoading ? [] : shard.all));
  }

  /** An open transaction is aborted by the first periodic check after its timeout. */
  get deadlines(): readonly Deadline[] {
    const stepUs = Math.max(1, this.#checkIntervalUs);
    const nextUs = this.#expiredAtUs + stepUs;
    return [...this.#shards.loaded].flatMap((shard) =>
      shard.deadlines.map((one) => {
        const atUs = nextUs + Math.max(0, Math.ceil((one.atUs - nextUs) / stepUs)) * stepUs - 1;
        return { ...one, atUs, timeoutUs: one.timeoutUs + atUs - one.atUs };
      }),
    );
  }

  get #checkIntervalUs(): number {
    const { transactionAbortIntervalMs: intervalMs } = this.#parts.config;
    return (intervalMs ?? TRANSACTION_DEFAULTS.transactionAbortIntervalMs) * 1_000;
  }

  /** Every partition's shard, or the reason why this broker does not have it. */
  shards(): (TransactionShard | ErrorCode)[] {
    return Array.from({ length: this.topic.partitionCount ?? 0 }, (_, at) => this.#shard(at));
  }

  /** See `Shards.audit`. */
  audit(partition: number): Mismatch | null | undefined {
    const isLoading = [...this.#shards.loaded].some((shard) => shard.isLoading);
    return isLoading ? undefined : this.#shards.audit(partition);
  }

  /** The id's partition of the state topic; null until that topic exists. */
  partitionOf(transactionalId: string): number | null {
    const { partitionCount } = this.topic;
    return partitionCount === null ? null : partitionOfKey(transactionalId, partitionCount);
  }

  shardOf(transactionalId: string): TransactionShard | ErrorCode {
    if (!isValidId(transactionalId)) return ErrorCode.INVALID_REQUEST;
    const partition = this.partitionOf(transactionalId);
    return partition === null ? ErrorCode.NOT_COORDINATOR : this.#shard(partition);
  }

  /** Applies a transition, and responds once its result is replicated. */
  handle(
    request: TransactionRequest,
    deadlineUs: number = this.#parts.clock.nowUs + HOLD_US,
  ): void {
    const { transactionalId, transition, mayWait, done } = request;
    const shard = this.shardOf(transactionalId);
    if (typeof shard === "number") return done(shard);
    const known = shard.latest(transactionalId);
    const outcome = transition(known, this.#parts.environment);
    if (typeof outcome !== "number") {
      shard.write(outcome, (errorCode) => done(errorCode, outcome.next));
    } else if (mayWait && isTemporary(outcome) && this.#parts.clock.nowUs < deadlineUs) {
      cached(this.#held, transactionalId, () => []).push({ request, deadlineUs });
    } else if (isTemporary(outcome)) {
      done(outcome);
    } else {
      // Even a rejection must not reveal a state that a failover could undo.
      shard.afterWrites(transactionalId, (errorCode) => done(errorCode || outcome, known));
    }
  }

  /** Checks that the partitions are in the producer's open transaction. */
  verify(request: AddedPartitions, done: (errorCodes: readonly ErrorCode[]) => void): void {
    const { transactionalId, partitions } = request;
    const shard = this.shardOf(transactionalId);
    if (typeof shard === "number") return done(partitions.map(() => shard));
    const errorCodes = verifyPartitions(shard.latest(transactionalId), request);
    shard.afterWrites(transactionalId, (failure) => done(errorCodes.map((one) => failure || one)));
  }

  /** Completes the requests whose records have been replicated. */
  completePending(): void {
    this.#shards.completePending();
  }

  /** Tries all held requests again. */
  resumeAll(): void {
    for (const transactionalId of Array.from(this.#held.keys())) this.#resume(transactionalId);
  }

  /** Loads new shards and handles timeouts. `expiresNow` skips the wait for the next check of transactions. */
  tick(expiresNow: boolean): void {
    const { clock, config } = this.#parts;
    const expirationMs =
      config.transactionalIdExpirationMs ?? TRANSACTION_DEFAULTS.transactionalIdExpirationMs;
    const isDue = expiresNow || clock.nowUs >= this.#expiredAtUs + this.#checkIntervalUs;
    if (isDue) this.#expiredAtUs = clock.nowUs;
    for (const shard of this.#shards.loaded) {
      if (shard.isLoading && shard.log.isCurrent) shard.load();
    }
    for (const shard of this.shards()) {
      if (typeof shard === "number") continue;
      shard.log.timeOutWrites();
      if (isDue && shard.expire(expirationMs)) this.#expiredAtUs = Number.NEGATIVE_INFINITY;
    }
    this.resumeAll();
  }

  #shard(partition: number): TransactionShard | ErrorCode {
    const shard = this.#shards.get(partition);
    const isLoading = typeof shard !== "number" && shard.isLoading;
    return isLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : shard;
  }

  #resume(transactionalId: string): void {
    const held = this.#held.get(transactionalId) ?? [];
    this.#held.delete(transactionalId);
    for (const { request, deadlineUs } of held) this.handle(request, deadlineUs);
  }
}

/** The previous transaction lacks markers, or the broker lacks producer ids. */
function isTemporary(errorCode: ErrorCode): boolean {
  return (
    errorCode === ErrorCode.CONCURRENT_TRANSACTIONS ||
    errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  );
}

function isValidId(id: string): boolean {
  return id !== "" && (id.length * 3 <= ID_BYTES_MAX || utf8Encode(id).length <= ID_BYTES_MAX);
}
