import type { NodeId } from "../../base/ids.ts";
import type { ClientRequest, ClientResponse, FetchPartitionResponse } from "../../wire/index.ts";
import type { TransactionRecord } from "../../clients/history.ts";
import type { Breach, Waiver } from "../checker.ts";
import type { CommittedBatch } from "../partition/committedBatches.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import type { ReplicaStep } from "../partition/replicaWatch.ts";
import type { PendingGoal } from "../progress/pendingGoals.ts";
import {
  ATOMIC,
  EXACTLY_ONCE,
  FENCED,
  STABLE_OFFSET_ADVANCES,
  TRANSACTION_RULES,
} from "../rules.ts";
import { Atomicity } from "./atomicity.ts";
import type { TransactionProblem } from "./atomicity.ts";
import { ExactlyOnce } from "./exactlyOnce.ts";
import { checkAbortedIndex, checkCommittedRead, checkStableOffset } from "./isolation.ts";

export interface ClusterHistory {
  /** The simulated producers' transactions. */
  readonly sentTransactions: readonly TransactionRecord[];
  /** False after an unclean election, which may lose any record, marker or decision. */
  readonly isClean: boolean;
  readonly haltsAtAnomaly: boolean;
  historyOf(key: string): PartitionHistory | undefined;
}

/** The progress of the checks through one partition's committed batches. */
interface Watch {
  checkedCount: number;
  /** The highest epoch among the markers of each producer ID. */
  readonly epochs: Map<number, number>;
  readonly exactlyOnce: ExactlyOnce;
}

const LATE_REQUEST = "a delayed request in the older transaction protocol (KAFKA-17754)";

/**
 * Checks transactions against the committed batches, the responses to clients and the simulated producers'
 * history. It reads nothing from a transaction coordinator.
 */
export class TransactionRules {
  readonly #cluster: ClusterHistory;
  readonly #watches = new Map<PartitionHistory, Watch>();
  readonly #atomicity = new Atomicity();
  /** The highest epoch that InitProducerId has returned for each producer ID. */
  readonly #epochs = new Map<number, number>();
  readonly #timeoutsMs = new Map<number, number>();
  /** The producers for which a client wrote a marker itself, as kafka-transactions does. */
  readonly #overridden = new Set<number>();
  readonly #anomalies: Waiver[] = [];

  constructor(cluster: ClusterHistory) {
    this.#cluster = cluster;
  }

  /** Includes the known anomalies that have occurred. */
  get waivers(): readonly Waiver[] {
    if (this.#cluster.isClean || this.#watches.size === 0) return this.#anomalies;
    return TRANSACTION_RULES.map(({ name }) => ({ rule: name, partition: "the cluster" }));
  }

  /** Checks a replica of a partition with transactions, whose log or role has changed. */
  check(step: ReplicaStep): Breach | null {
    const { history } = step;
    const watch = this.#watches.get(history) ?? {
      checkedCount: 0,
      epochs: new Map(),
      exactlyOnce: new ExactlyOnce(history.key),
    };
    this.#watches.set(history, watch);
    if (!this.#cluster.isClean) return null;
    let breach: Breach | null = null;
    while (watch.checkedCount < history.committed.length) {
      const batch = history.committed[watch.checkedCount++]!;
      const { producerId, producerEpoch } = batch.batch;
      if (batch.marker !== undefined) raise(watch.epochs, producerId, producerEpoch);
      if (batch.transaction === undefined || this.#overridden.has(producerId)) continue;
      const found =
        batch.marker === undefined
          ? this.#checkData(history.key, batch, watch)
          : this.#checkMarker(history.key, batch, watch);
      breach ??= found;
    }
    return breach ?? checkStableOffset(step) ?? checkAbortedIndex(step);
  }

  /** Checks the outcomes that simulated producers have learned since the last call. */
  checkResponses(): Breach | null {
    return this.#cluster.isClean ? this.#atomicityBreach(this.#atomicity.checkResponses()) : null;
  }

  /** Checks the response to a read_committed fetch. */
  fetched(
    by: NodeId,
    history: PartitionHistory,
    fetchOffset: number,
    response: FetchPartitionResponse,
  ): Breach | null {
    return this.#cluster.isClean ? checkCommittedRead(by, history, fetchOffset, response) : null;
  }

  /** Called when a client's request reaches a broker, and again with its response. */
  observe(request: ClientRequest, response: ClientResponse | null): void {
    if (request.api === "writeTxnMarkers")
      for (const { producerId } of request.markers) this.#overridden.add(producerId);
    if (request.api !== "initProducerId" || response?.api !== "initProducerId") return;
    if (request.transactionalId === null || response.producerId < 0) return;
    raise(this.#epochs, response.producerId, response.producerEpoch);
    raise(this.#timeoutsMs, response.producerId, request.transactionTimeoutMs);
  }

  /** The open transactions, each of which must end at the first check after its timeout. */
  goals(abortIntervalMs: number): readonly PendingGoal[] {
    if (!this.#cluster.isClean) return [];
    return [...this.#watches.keys()].flatMap(({ key, isOver, openTransactions }) =>
      [...(isOver ? [] : openTransactions.values())].map(({ producerId, firstOffset }) => ({
        rule: { ...STABLE_OFFSET_ADVANCES, isLiveness: true },
        text: `The transaction of producer ${producerId} at offset ${firstOffset} of ${key} has stayed open`,
        partition: key,
        position: firstOffset,
        graceUs: ((this.#timeoutsMs.get(producerId) ?? Infinity) + abortIntervalMs) * 1_000,
      })),
    );
  }

  #checkData(
    key: string,
    committed: CommittedBatch,
    { exactlyOnce, epochs }: Watch,
  ): Breach | null {
    const { producerId, producerEpoch, baseSequence, baseOffset } = committed.batch;
    const isThis = (one: TransactionRecord["batches"][number]): boolean =>
      one.key === key && one.baseSequence === baseSequence;
    const sent = this.#cluster.sentTransactions.findLast(
      (one) => isSameProducer(one, committed.batch) && one.batches.some(isThis),
    );
    if (sent !== undefined) {
      this.#atomicity.written(committed.transaction!, sent);
      exactlyOnce.written(committed, sent.batches.find(isThis)!.inputs);
    }
    const epoch = Math.max(this.#epochs.get(producerId) ?? 0, epochs.get(producerId) ?? 0);
    if (producerEpoch >= epoch) return null;
    const text = `Producer ${producerId} wrote offset ${baseOffset} of ${key} in epoch ${producerEpoch}, after epoch ${epoch} had fenced it.`;
    return { rule: FENCED, text, partition: key, position: baseOffset };
  }

  #checkMarker(
    key: string,
    { batch, transaction }: CommittedBatch,
    { exactlyOnce }: Watch,
  ): Breach | null {
    const torn = this.#atomicity.ended({ key, logged: transaction! }, batch.producerEpoch);
    const evidence = exactlyOnce.check((input) => this.#cluster.historyOf(input));
    const breach = this.#atomicityBreach(torn);
    if (breach !== null || evidence === null) return breach;
    const exposed = this.#cluster.sentTransactions.find(
      (one) => one.isExposed && one.batches.some((each) => each.key === key),
    );
    return exposed === undefined
      ? { rule: EXACTLY_ONCE, ...evidence }
      : this.#noteAnomaly({ rule: EXACTLY_ONCE, ...evidence }, exposed);
  }

  #atomicityBreach(problem: TransactionProblem | null): Breach | null {
    if (problem === null) return null;
    const { sent, ...evidence } = problem;
    return sent?.isExposed
      ? this.#noteAnomaly({ rule: ATOMIC, ...evidence }, sent)
      : { rule: ATOMIC, ...evidence };
  }

  /**
   * Kafka has the same anomaly, so it is reported as a waiver, and the run continues. A search halts if the
   * producer asked for KIP-890's protocol and the broker responded in the older one.
   */
  #noteAnomaly(
    breach: Breach,
    { transactionalId, transactionVersion }: TransactionRecord,
  ): Breach | null {
    if (transactionVersion === 2 && this.#cluster.haltsAtAnomaly)
      return { ...breach, isAnomaly: true };
    const { name } = breach.rule;
    const partition = `the transactional id ${transactionalId}`;
    if (!this.#anomalies.some((one) => one.rule === name && one.partition === partition))
      this.#anomalies.push({ rule: name, partition, cause: LATE_REQUEST });
    return null;
  }
}

function raise(values: Map<number, number>, producerId: number, value: number): void {
  values.set(producerId, Math.max(value, values.get(producerId) ?? 0));
}

type Producer = Pick<TransactionRecord, "producerId" | "producerEpoch">;

const isSameProducer = (a: Producer, b: Producer): boolean =>
  a.producerId === b.producerId && a.producerEpoch === b.producerEpoch;
