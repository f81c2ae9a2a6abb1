import { required } from "../../base/assert.ts";
import { decodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { Clock } from "../clock.ts";
import type { ShardLog } from "../coordinator/shardLog.ts";
import type { ShardState } from "../coordinator/shardState.ts";
import type { Deadline } from "../deadline.ts";
import type { Markers, MarkerSender } from "./markerSender.ts";
import type { Transaction, TransactionCause } from "./transaction.ts";
import type { TransactionEvent } from "./transactionEvent.ts";
import { decodeTransaction, encodeTransaction } from "./transactionRecord.ts";
import { abortAndFence, complete, isEnding } from "./transitions.ts";
import type { Change, Environment } from "./transitions.ts";

export interface ShardParts {
  readonly clock: Clock;
  readonly environment: Environment;
  readonly markers: Pick<MarkerSender, "start" | "stop">;
  /** Called when the requests that wait for this id's markers can continue. */
  readonly resume: (transactionalId: string) => void;
  readonly emit: ((event: TransactionEvent) => void) | null;
}

interface Entry {
  /** The last appended state. Transitions start from it, and their responses wait for its replication. */
  latest: Transaction;
  /** The last replicated state. */
  committed: Transaction | null;
  /** The monotonic time at which the open transaction times out, in case the wall clock is set back. */
  deadlineUs: number;
  markers: Markers | null;
}

/** The estimated memory of an entry, without its id. */
const ENTRY_BYTES = 300;
/** The most ids that one tick removes, so that it cannot stall the broker. */
const EXPIRED_IDS_MAX = 2_000;
/** The most batches that one tick loads, for the same reason. */
const LOADED_BATCHES_MAX = 4_000;

/** The transactional ids in one partition of the state topic, while this broker leads it in one epoch. */
export class TransactionShard {
  readonly log: ShardLog;
  readonly #parts: ShardParts;
  readonly #bytesMax: number;
  /** Least recently changed first. */
  readonly #entries = new Map<string, Entry>();
  /** The batches that remain to be loaded, newest first. */
  readonly #unloaded: Uint8Array[];
  #bytes = 0;

  /** All of `batches` must be committed. A long log needs further calls of `load`. */
  constructor(log: ShardLog, batches: Iterable<Uint8Array>, bytesMax: number, parts: ShardParts) {
    this.log = log;
    this.#parts = parts;
    this.#bytesMax = bytesMax;
    this.#unloaded = Array.from(batches).reverse();
    this.load();
  }

  /** While true, the state is incomplete and must not be used. */
  get isLoading(): boolean {
    return this.#unloaded.length > 0;
  }

  /** Loads the next batches. After the last one, the shard resumes the markers that its predecessor was sending. */
  load(): void {
    const { log } = this;
    const parts = this.#parts;
    for (const batch of this.#unloaded.splice(-LOADED_BATCHES_MAX).reverse()) {
      const decoded = decodeRecordBatch(batch);
      for (const record of decoded.ok ? decoded.batch.records : []) {
        const value = decodeTransaction(record);
        if (typeof value === "string") this.#remove(value);
        else if (value !== null) this.#put(value).committed = value;
      }
    }
    if (this.isLoading) return;
    const { partition, leaderEpoch } = log;
    const transactionCount = this.#entries.size;
    parts.emit?.({ kind: "transactionsLoaded", partition, leaderEpoch, transactionCount });
    // lesson transactions, 3 lines
    for (const entry of this.#entries.values()) {
      if (!isIdle(entry.latest)) this.#committed(entry, entry.latest, "load");
    }
  }

  get state(): ShardState {
    const state = new Map<string, object>([["the shard", { sizeBytes: this.#bytes }]]);
    for (const [id, { latest, committed, markers }] of this.#entries) {
      const sendsMarkers = markers !== null;
      state.set(`transactional id ${JSON.stringify(id)}`, { latest, committed, sendsMarkers });
    }
    return state;
  }

  /** The replicated state of every id. */
  get all(): Transaction[] {
    return [...this.#entries.keys()].flatMap((id) => this.describe(id) ?? []);
  }

  get deadlines(): Deadline[] {
    return [...this.#entries].flatMap(([transactionalId, { latest, deadlineUs: atUs }]) =>
      latest.state === "Ongoing"
        ? { kind: "transaction", transactionalId, atUs, timeoutUs: latest.timeoutMs * 1_000 }
        : [],
    );
  }

  /** The replicated state of an id. Once a transaction has ended, it lists only the missing markers. */
  describe(transactionalId: string): Transaction | null {
    const { committed = null, markers = null } = this.#entries.get(transactionalId) ?? {};
    if (committed === null || markers === null) return committed;
    return { ...committed, partitions: [...markers.missing.keys()] };
  }

  latest(transactionalId: string): Transaction | undefined {
    return this.#entries.get(transactionalId)?.latest;
  }

  /** Calls `done` once the latest state of the id is replicated. */
  afterWrites(transactionalId: string, done: (errorCode: ErrorCode) => void): void {
    const entry = this.#entries.get(transactionalId);
    if (entry?.latest === entry?.committed) done(ErrorCode.NONE);
    else this.log.afterWrites(done);
  }

  /** Appends a change, and calls `done` once it is replicated or has failed. Returns false if it was rejected. */
  write({ next, cause }: Change, done?: (errorCode: ErrorCode) => void): boolean {
    // Forgetting another id to make room would stop fencing its zombies.
    if (!this.#entries.has(next.transactionalId) && this.#bytes >= this.#bytesMax) {
      done?.(ErrorCode.POLICY_VIOLATION);
      return false;
    }
    let entry: Entry | null = null;
    const onCommit = (): void =>
      this.#committed(required(entry, "a written transactional id must be known"), next, cause);
    if (!this.log.write([encodeTransaction(next)], { onCommit, complete: done })) return false;
    if (next.state === "Dead") entry = this.#remove(next.transactionalId);
    else entry = this.#put(next);
    return true;
  }

  /**
   * Aborts the transactions that have timed out, and removes the ids that have been idle for too long. Returns
   * true if more ids are due than one call removes.
   */
  expire(expirationMs: number): boolean {
    const { clock, environment } = this.#parts;
    const { nowMs } = environment;
    let left = EXPIRED_IDS_MAX;
    for (const { latest, deadlineUs } of this.#entries.values()) {
      if (latest.state === "Ongoing") {
        if (nowMs <= latest.startedAtMs + latest.timeoutMs && clock.nowUs <= deadlineUs) continue;
        const outcome = abortAndFence(latest, "timeout", environment);
        if (typeof outcome !== "number") this.write(outcome);
      } else if (isIdle(latest) && nowMs >= latest.updatedAtMs + expirationMs && left-- > 0) {
        this.write({ next: { ...latest, state: "Dead" }, cause: "expiry" });
      }
    }
    return left < 0;
  }

  unload(): void {
    for (const { markers } of this.#entries.values()) {
      if (markers !== null) this.#parts.markers.stop(markers);
    }
    this.log.unload();
    this.#parts.emit?.({ kind: "transactionsUnloaded", partition: this.log.partition });
  }

  #committed(entry: Entry, transaction: Transaction, cause: TransactionCause): void {
    const { markers, emit } = this.#parts;
    const { transactionalId, producerId, producerEpoch, state, partitions } = transaction;
    emit?.({
      kind: "transactionChanged",
      transactionalId,
      producerId,
      producerEpoch,
      state,
      partitions,
      cause,
    });
    entry.committed = transaction;
    entry.markers = isEnding(transaction)
      ? markers.start(transaction, this.log.leaderEpoch, () => this.#complete(transaction))
      : null;
  }

  /** The next transaction need not wait for this record, because its own first record follows it in the log. */
  #complete(transaction: Transaction): boolean {
    const isAppended =
      this.log.isCurrent && this.write(complete(transaction, this.#parts.environment));
    if (isAppended) this.#parts.resume(transaction.transactionalId);
    return isAppended;
  }

  #put(latest: Transaction): Entry {
    const { transactionalId, timeoutMs } = latest;
    const known = this.#remove(transactionalId);
    const entry = known ?? { latest, committed: null, deadlineUs: 0, markers: null };
    if (known?.latest.state !== "Ongoing")
      entry.deadlineUs = this.#parts.clock.nowUs + timeoutMs * 1_000;
    entry.latest = latest;
    this.#entries.set(transactionalId, entry);
    this.#bytes += entrySizeBytes(transactionalId);
    return entry;
  }

  #remove(transactionalId: string): Entry | null {
    const entry = this.#entries.get(transactionalId) ?? null;
    if (this.#entries.delete(transactionalId)) this.#bytes -= entrySizeBytes(transactionalId);
    return entry;
  }
}

function isIdle(transaction: Transaction): boolean {
  return transaction.state !== "Ongoing" && !isEnding(transaction);
}

function entrySizeBytes(transactionalId: string): number {
  return ENTRY_BYTES + 2 * transactionalId.length;
}
