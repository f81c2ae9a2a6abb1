import { groupBy } from "../../base/maps.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { wallClockMs } from "../../broker/clock.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { encodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { ClientResponse } from "../../wire/index.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost, Program, TransactionalSettings, TransactionStep } from "../clientSide.ts";
import type { ProducerProbe } from "../clientProbe.ts";
import type { AcknowledgedRecord, CommittedOffset, TransactionRecord } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import type { NetworkClient } from "../networkClient.ts";
import { RetryingSender } from "./retryingSender.ts";
import type { CoordinatorRequest } from "./retryingSender.ts";

type StepOf<Kind> = Extract<TransactionStep, { kind: Kind }>;

/** The transaction in progress. */
interface Transaction {
  readonly record: TransactionRecord;
  /** Whether the coordinator may know of it, so that it needs an EndTxn request. */
  isStarted: boolean;
  /** After an error, the transaction can only be aborted. */
  hasFailed: boolean;
  readonly partitions: Set<PartitionKey>;
  /** Both enter the history when the commit succeeds. */
  readonly acknowledged: Omit<AcknowledgedRecord, "atUs">[];
  readonly offsets: Omit<CommittedOffset, "atUs">[];
}

/** The last versions before KIP-890 gave every transaction its own epoch. */
const OLDER_VERSIONS = { produce: 11, txnOffsetCommit: 4, endTxn: 4 } as const;

/**
 * A producer with a transactional id (KIP-98). It takes its steps in order, each once the previous one is
 * complete, and sends consecutive records together.
 *
 * With transaction version 1, it adds each partition to the transaction before it writes there, and keeps its
 * epoch. With version 2 (KIP-890), brokers add the partitions, and ending a transaction bumps the epoch.
 */
export class TransactionalProducer implements Program {
  /** Called when the producer is fenced, or gets another error from which it cannot recover. */
  onFatalError: () => void = () => {};
  readonly #settings: TransactionalSettings;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;
  readonly #sender: RetryingSender;
  readonly #isOlder: boolean;
  readonly #steps: TransactionStep[] = [];
  #state: ProducerProbe["state"] | "over" = "running";
  #isBusy = true;
  /** Whether the steps taken so far, including the queued ones, leave a transaction open. */
  #isInTransaction = false;
  #transaction: Transaction | null = null;
  #producerId = -1;
  #producerEpoch = -1;
  /** The next sequence number of each partition in this epoch. */
  readonly #sequences = new Map<PartitionKey, number>();
  /** See `TransactionRecord.isExposed`. */
  #isExposed = false;
  #topic = "";
  #acknowledgedCount = 0;
  #failedCount = 0;

  constructor(
    settings: TransactionalSettings,
    options: RunOptions,
    host: ClientHost,
    history: HistoryLog,
    network: NetworkClient,
  ) {
    this.#settings = settings;
    this.#options = options;
    this.#host = host;
    this.#history = history;
    this.#network = network;
    this.#isOlder = settings.transactionVersion === 1;
    if (this.#isOlder) network.maxVersions = OLDER_VERSIONS;
    this.#sender = new RetryingSender(settings.transactionalId, options, host, network);
    this.#sender.onTimeout = ({ api }) => {
      if (api === "endTxn" || api === "txnOffsetCommit") this.#isExposed = true;
    };
    this.#initProducerId();
  }

  get isOver(): boolean {
    return this.#state === "over";
  }

  get probe(): ProducerProbe {
    const { client, transactionalId } = this.#settings;
    const stepCount = this.#steps.length + Number(this.#isBusy);
    return {
      kind: "producer",
      client,
      topic: this.#topic,
      state: this.#state === "over" ? "stopping" : this.#state,
      producerId: this.#producerId,
      producerEpoch: this.#producerEpoch,
      queuedCount: this.#steps.filter(({ kind }) => kind === "produce").length,
      acknowledgedCount: this.#acknowledgedCount,
      failedCount: this.#failedCount,
      retryCount: this.#sender.retryCount,
      transactional: { transactionalId, isInTransaction: this.#isInTransaction, stepCount },
    };
  }

  take(...steps: readonly TransactionStep[]): void {
    this.#isInTransaction = steps.at(-1)!.kind !== "end";
    this.#steps.push(...steps);
    if (!this.#isBusy) this.#next();
  }

  /** A crashed producer leaves its transaction to the coordinator's timeout. Otherwise it aborts it. */
  stop(isCrash: boolean): void {
    if (isCrash || this.#state === "failed") return this.#close("over");
    this.#state = "stopping";
    if (this.#isInTransaction) this.take({ kind: "end", isCommit: false });
    else if (!this.#isBusy) this.#next();
  }

  #close(state: "failed" | "over"): void {
    this.#state = state;
    if (this.#transaction !== null) this.#transaction.record.outcome = "unknown";
    this.#transaction = null;
    this.#steps.length = 0;
    this.#isBusy = this.#isInTransaction = false;
    this.#network.closeAll();
  }

  #failFatally(): void {
    this.#close(this.#state === "stopping" ? "over" : "failed");
    this.onFatalError();
  }

  #next(): void {
    const step = this.#steps.shift();
    this.#isBusy = step !== undefined;
    if (step === undefined) return this.#state === "stopping" ? this.#close("over") : undefined;
    if (step.kind === "begin") return this.#begin();
    const transaction = this.#transaction!;
    if (step.kind === "end") return this.#end(transaction, step);
    if (transaction.hasFailed) {
      if (step.kind === "produce") this.#failedCount++;
      return this.#next();
    }
    if (step.kind === "sendOffsets") return this.#sendOffsets(transaction, step);
    const records = [step];
    while (this.#steps[0]?.kind === "produce") records.push(this.#steps.shift() as typeof step);
    this.#produce(transaction, records);
  }

  /** The first request fences earlier producers with the same id. A later one bumps the epoch (KIP-360). */
  #initProducerId(): void {
    const { timeoutMs: transactionTimeoutMs } = this.#settings;
    const request = { api: "initProducerId", ...this.#identity(), transactionTimeoutMs } as const;
    this.#sender.toCoordinator(request, (errorCode, response) => {
      if (errorCode !== ErrorCode.NONE) return this.#failFatally();
      this.#adoptEpoch(response);
      this.#next();
    });
  }

  #adoptEpoch(response: ClientResponse): void {
    if (response.api !== "initProducerId" && response.api !== "endTxn") return;
    const { producerId = -1, producerEpoch = -1 } = response;
    if (producerId === -1) return;
    this.#producerId = producerId;
    this.#producerEpoch = producerEpoch;
    this.#sequences.clear();
    this.#isExposed = false;
  }

  #begin(): void {
    const record: TransactionRecord = {
      client: this.#settings.client,
      ...this.#identity(),
      isExposed: this.#isExposed,
      transactionVersion: this.#settings.transactionVersion,
      batches: [],
      isCommitRequested: false,
      outcome: "open",
    };
    this.#history.transactions.push(record);
    const sent = { partitions: new Set<PartitionKey>(), acknowledged: [], offsets: [] };
    this.#transaction = { record, isStarted: false, hasFailed: false, ...sent };
    this.#next();
  }

  #produce(transaction: Transaction, records: readonly StepOf<"produce">[]): void {
    const batches = groupBy(records, ({ topic, partition }) => partitionKey(topic, partition));
    const partitions = [...batches]
      .filter(([key]) => !transaction.partitions.has(key))
      .map(([, [{ topic, partition }]]) => ({ topic, partition }));
    const request = { api: "addPartitionsToTxn", ...this.#identity(), partitions } as const;
    this.#add(transaction, partitions.length === 0 ? null : request, () => {
      let pendingCount = batches.size;
      for (const [key, batch] of batches) {
        transaction.partitions.add(key);
        this.#sendBatch(transaction, key, batch, () => {
          if (--pendingCount === 0) this.#next();
        });
      }
    });
  }

  #sendBatch(
    transaction: Transaction,
    key: PartitionKey,
    batch: readonly StepOf<"produce">[],
    then: () => void,
  ): void {
    const { client, transactionalId } = this.#settings;
    const { topic, partition, key: firstKey, value: firstValue } = batch[0]!;
    const baseSequence = this.#sequences.get(key) ?? 0;
    this.#sequences.set(key, baseSequence + batch.length);
    this.#topic = topic;
    const inputs = batch.flatMap(({ input }) => input ?? []);
    transaction.record.batches.push({ key, baseSequence, inputs });
    const records = encodeRecordBatch({
      ...this.#identity(),
      isTransactional: true,
      baseSequence,
      baseOffset: 0,
      leaderEpoch: -1,
      firstTimestampMs: wallClockMs(this.#host),
      records: batch.map((one) => ({ key: utf8Encode(one.key), value: utf8Encode(one.value) })),
    });
    const place = { topic, partition, acks: -1 } as const;
    const { produceTimeoutMs: timeoutMs } = this.#options;
    const partitions = [{ topic, partition, records }];
    const first = { key: firstKey, value: firstValue };
    this.#sender.toLeader(
      { api: "produce", transactionalId, acks: -1, timeoutMs, partitions },
      { kind: "produce", ...place, ...first, recordCount: batch.length, partitionCount: 1 },
      (stored) => {
        if (this.#transaction !== transaction) return;
        if (stored === null) {
          transaction.hasFailed = true;
          this.#failedCount += batch.length;
          return then();
        }
        this.#acknowledgedCount += batch.length;
        const common = { client, ...place, idempotent: true, requests: [stored.request] };
        for (const [at, { key, value }] of batch.entries()) {
          transaction.acknowledged.push({ ...common, offset: stored.baseOffset + at, key, value });
        }
        then();
      },
    );
  }

  #sendOffsets(transaction: Transaction, step: StepOf<"sendOffsets">): void {
    const { group, offsets, membership } = step;
    const { client } = this.#settings;
    const common = { ...this.#identity(), groupId: group };
    const partitions = offsets.map(({ offset, ...place }) => ({
      ...place,
      committedOffset: offset,
    }));
    this.#add(transaction, { api: "addOffsetsToTxn", ...common }, () => {
      const request = { api: "txnOffsetCommit", ...common, ...membership, partitions } as const;
      this.#request(transaction, request, () => {
        transaction.offsets.push(...offsets.map((one) => ({ client, group, ...one })));
        this.#next();
      });
    });
  }

  /** Only the older protocol sends the request, because brokers add partitions themselves in the newer one. */
  #add(transaction: Transaction, request: CoordinatorRequest | null, then: () => void): void {
    const added = (): void => {
      transaction.isStarted = true;
      then();
    };
    if (this.#isOlder && request !== null) this.#request(transaction, request, added);
    else added();
  }

  /** Calls `then` if the request succeeds, and otherwise continues with the next step. */
  #request(transaction: Transaction, request: CoordinatorRequest, then: () => void): void {
    this.#sender.toCoordinator(request, (errorCode) => {
      if (errorCode === ErrorCode.NONE) return then();
      if (errorCode === ErrorCode.PRODUCER_FENCED) return this.#failFatally();
      transaction.hasFailed = true;
      this.#next();
    });
  }

  #end(transaction: Transaction, { isCommit, onEnd }: StepOf<"end">): void {
    const { record, isStarted, hasFailed, acknowledged, offsets } = transaction;
    const committed = isCommit && !hasFailed;
    record.isCommitRequested = committed;
    const ended = (): void => {
      const { nowUs: atUs } = this.#host;
      record.outcome = committed ? "committed" : "aborted";
      this.#transaction = null;
      if (committed) {
        for (const one of acknowledged) this.#history.acknowledge({ ...one, atUs });
        for (const one of offsets) this.#history.commits.push({ ...one, atUs });
      }
      onEnd?.(committed);
      if (this.isOver) return;
      // A failed batch leaves a gap in its sequence, or may still arrive and join the next transaction.
      if (hasFailed && this.#isOlder) this.#initProducerId();
      else this.#next();
    };
    if (!isStarted) return ended();
    const request = { api: "endTxn", ...this.#identity(), committed } as const;
    this.#sender.toCoordinator(request, (errorCode, response) => {
      if (errorCode !== ErrorCode.NONE) return this.#failFatally();
      this.#adoptEpoch(response);
      ended();
    });
  }

  #identity() {
    const { transactionalId } = this.#settings;
    return { transactionalId, producerId: this.#producerId, producerEpoch: this.#producerEpoch };
  }
}
