import { assert } from "../../base/assert.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { TransactionPartition, WriteTxnMarkersResponse } from "../../wire/index.ts";
import type { OrderedMarkers } from "../../wire/interBroker.ts";
import type { BrokerCalls } from "./brokerCalls.ts";
import type { Transaction } from "./transaction.ts";
import type { TransactionEvent } from "./transactionEvent.ts";
import { isEnding } from "./transitions.ts";

/** The markers of one transaction that are not known to be replicated. */
export interface Markers {
  readonly transaction: Transaction;
  readonly coordinatorEpoch: number;
  /** The latest attempt for each partition; null if another one is due. */
  readonly missing: Map<TransactionPartition, Attempt | null>;
  /** Returns false to be called again on the next tick. */
  readonly done: () => boolean;
}

/** One WriteTxnMarkers request. */
interface Attempt {
  readonly to: NodeId;
  readonly partitions: Map<Markers, TransactionPartition[]>;
  readonly leaderEpochs: OrderedMarkers["leaderEpochs"][number][];
  /** Whether it got a response or timed out. Markers that are still missing are retried on the next tick. */
  hasEnded: boolean;
}

interface MarkerSenderParts {
  readonly self: NodeId;
  readonly metadata: () => ClusterMetadata;
  readonly calls: Pick<BrokerCalls, "call">;
  readonly emit: ((event: TransactionEvent) => void) | null;
}

/** Sends markers to the partition leaders, one request per broker, until each marker is replicated. */
export class MarkerSender {
  readonly #parts: MarkerSenderParts;
  readonly #all = new Set<Markers>();
  /** The markers that `run` must look at. */
  readonly #due = new Set<Markers>();

  constructor(parts: MarkerSenderParts) {
    this.#parts = parts;
  }

  get isDue(): boolean {
    return this.#due.size > 0;
  }

  /** Calls `done` once all markers are replicated, and never if this coordinator has been fenced. */
  start(transaction: Transaction, coordinatorEpoch: number, done: () => boolean): Markers {
    const missing = new Map(transaction.partitions.map((partition) => [partition, null]));
    const markers: Markers = { transaction, coordinatorEpoch, missing, done };
    this.#all.add(markers);
    this.#due.add(markers);
    return markers;
  }

  stop(markers: Markers): void {
    this.#all.delete(markers);
    this.#due.delete(markers);
  }

  /** Retries failed attempts, and those whose broker no longer leads the partition. */
  tick(): void {
    const { partitions } = this.#parts.metadata();
    for (const markers of this.#all) {
      this.#due.add(markers);
      for (const [one, attempt] of markers.missing) {
        const leader = partitions.get(partitionKey(one.topic, one.partition))?.leader;
        if (attempt?.hasEnded || attempt?.to !== leader) markers.missing.set(one, null);
      }
    }
  }

  /** Returns false if there was nothing to do. */
  run(): boolean {
    if (!this.isDue) return false;
    const attempts = new Map<NodeId, Attempt>();
    for (const markers of this.#due) {
      this.#due.delete(markers);
      this.#plan(markers, attempts);
      if (markers.missing.size === 0 && markers.done()) this.stop(markers);
    }
    for (const attempt of attempts.values()) this.#send(attempt);
    return true;
  }

  #plan(markers: Markers, attempts: Map<NodeId, Attempt>): void {
    const metadata = this.#parts.metadata();
    for (const [one, latest] of markers.missing) {
      if (latest !== null) continue;
      // The partition existed when it was added, so its topic has been deleted.
      if (!hasPartition(metadata, one)) markers.missing.delete(one);
      const known = metadata.partitions.get(partitionKey(one.topic, one.partition));
      if (known === undefined || known.leader === NO_NODE) continue;
      const { leader: to, leaderEpoch } = known;
      const attempt: Attempt = attempts.get(to) ?? {
        to,
        partitions: new Map(),
        leaderEpochs: [],
        hasEnded: false,
      };
      attempts.set(to, attempt);
      cached(attempt.partitions, markers, () => []).push(one);
      attempt.leaderEpochs.push({ ...one, leaderEpoch });
      markers.missing.set(one, attempt);
    }
  }

  #send(attempt: Attempt): void {
    const { self, metadata, calls, emit } = this.#parts;
    const { to, leaderEpochs } = attempt;
    const markers = Array.from(
      attempt.partitions,
      ([{ transaction, coordinatorEpoch }, partitions]) => {
        const {
          transactionalId,
          producerId,
          producerEpoch,
          version: transactionVersion,
        } = transaction;
        assert(isEnding(transaction), "Markers are sent only for a decided transaction.");
        const committed = transaction.state === "PrepareCommit";
        emit?.({ kind: "markersSent", to, transactionalId, committed, partitions });
        return {
          producerId,
          producerEpoch,
          committed,
          partitions,
          coordinatorEpoch,
          transactionVersion,
        };
      },
    );
    const brokerEpoch = metadata().nodes.get(self)?.brokerEpoch ?? 0;
    const request: OrderedMarkers = { api: "writeTxnMarkers", markers, brokerEpoch, leaderEpochs };
    calls.call(to, request, (response) => this.#responded(attempt, response));
  }

  #responded(attempt: Attempt, response: WriteTxnMarkersResponse | null): void {
    attempt.hasEnded = true;
    for (const [at, [markers, partitions]] of [...attempt.partitions].entries()) {
      const results = response?.markers[at]?.partitions ?? [];
      // A newer coordinator has written to the partition, and it finishes the transaction.
      if (results.some(({ errorCode }) => errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED)) {
        this.stop(markers);
      }
      for (const [index, one] of partitions.entries()) {
        // A later attempt could still arrive during the producer's next transaction, so only the latest counts.
        const isLatest = markers.missing.get(one) === attempt;
        if (isLatest && isWritten(results[index]?.errorCode)) markers.missing.delete(one);
      }
      if (markers.missing.size === 0 && this.#all.has(markers)) this.#due.add(markers);
    }
  }
}

export function hasPartition({ topics }: ClusterMetadata, one: TransactionPartition): boolean {
  return one.partition >= 0 && one.partition < (topics.get(one.topic)?.partitionCount ?? 0);
}

/** A partition can only know a later epoch if an earlier attempt has ended the transaction. */
function isWritten(errorCode: ErrorCode | undefined): boolean {
  return errorCode === ErrorCode.NONE || errorCode === ErrorCode.INVALID_PRODUCER_EPOCH;
}
