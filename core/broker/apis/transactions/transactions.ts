import { NO_NODE } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { ErrorCode, errorResponse } from "../../../wire/index.ts";
import type { AddedPartitions, ClientRequest, Response } from "../../../wire/index.ts";
import type { OrderedMarkers } from "../../../wire/interBroker.ts";
import { wallClockMs } from "../../clock.ts";
import type { Topics } from "../../controller/topics.ts";
import type { Origin } from "../../outbox.ts";
import { TRANSACTIONS_TOPIC } from "../../replicas/internalTopic.ts";
import { BrokerCalls } from "../../transactions/brokerCalls.ts";
import { MarkerSender } from "../../transactions/markerSender.ts";
import { TransactionCoordinator } from "../../transactions/transactionCoordinator.ts";
import type { TransactionEvent } from "../../transactions/transactionEvent.ts";
import type { Verifier } from "../servingContext.ts";
import type { InitProducerId } from "../initProducerId.ts";
import { InternalLog } from "../internalLog.ts";
import { lookUpLeadership } from "../partitions/leadership.ts";
import type { ServingContext } from "../servingContext.ts";

/** Connects the transaction coordinator to its topic and to the other brokers. Created on first use. */
export class Transactions implements Verifier {
  readonly coordinator: TransactionCoordinator;
  readonly #context: ServingContext;
  readonly #handle: (origin: Origin, request: ClientRequest) => void;
  readonly #calls: BrokerCalls;
  readonly #markers: MarkerSender;
  /** The newest WriteTxnMarkers request from each broker. */
  readonly #newest = new Map<NodeId, { brokerEpoch: number; correlationId: number }>();

  constructor(
    context: ServingContext,
    topics: Topics,
    producerIds: InitProducerId,
    handle: (origin: Origin, request: ClientRequest) => void,
  ) {
    const { config, clock, out, state } = context;
    const emit = out.wantsEvents ? (event: TransactionEvent) => out.event(event) : null;
    const calls = new BrokerCalls(context, handle);
    const markers = new MarkerSender({
      self: config.id,
      metadata: () => state.metadata,
      calls,
      emit,
    });
    const resume = (): void => calls.defer(() => this.coordinator.resumeAll());
    const environment = {
      get nowMs() {
        return wallClockMs(clock);
      },
      newProducerId: () => producerIds.take(resume),
    };
    const topic = new TransactionsLog(context, topics);
    this.coordinator = new TransactionCoordinator({
      topic,
      config,
      clock,
      environment,
      markers,
      emit,
    });
    this.#context = context;
    this.#handle = handle;
    this.#calls = calls;
    this.#markers = markers;
  }

  /** Whether `run` has work that does not depend on a partition's progress. */
  get isDue(): boolean {
    return this.#calls.isDue || this.#markers.isDue;
  }

  /** Returns true if other components may have work as a result. */
  run(): boolean {
    this.coordinator.completePending();
    const hasSent = this.#markers.run();
    return this.#calls.run() || hasSent;
  }

  tick(expiresNow: boolean): void {
    this.coordinator.tick(expiresNow);
    this.#calls.tick();
    this.#markers.tick();
  }

  responded(correlationId: number, response: Response): void {
    this.#calls.responded(correlationId, response);
  }

  verify(request: AddedPartitions, done: (errorCodes: readonly ErrorCode[]) => void): void {
    const { coordinator } = this;
    const finish = (errorCode: ErrorCode): void => done(request.partitions.map(() => errorCode));
    if (request.verifyOnly && this.#context.config.transactionPartitionVerification === false) {
      return this.#calls.defer(() => finish(ErrorCode.NONE));
    }
    const partition = coordinator.partitionOf(request.transactionalId);
    const leader =
      partition === null ? NO_NODE : (coordinator.topic.leaderOf(partition)?.leader ?? NO_NODE);
    if (leader === NO_NODE)
      return this.#calls.defer(() => finish(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    const call = {
      api: "addPartitionsToTxn",
      transactionalId: "",
      partitions: [],
      transactions: [request],
    } as const;
    // One request per transaction, because the coordinator may hold one without delaying the others.
    this.#calls.call(leader, call, (response) => {
      const results = response?.transactions?.[0]?.partitions;
      if (results?.length !== request.partitions.length) return finish(ErrorCode.NETWORK_EXCEPTION);
      done(results.map(({ errorCode }) => verificationError(errorCode)));
    });
  }

  /**
   * Rejects markers that a later request may have overtaken. In the older protocol, a delayed copy of a marker
   * would end the producer's next transaction. The coordinator sends any that are still missing again.
   */
  markersReceived(origin: Origin & { readonly kind: "peer" }, request: OrderedMarkers): void {
    const { out, leadershipSources } = this.#context;
    const { from, correlationId } = origin;
    const { brokerEpoch, leaderEpochs } = request;
    const newest = this.#newest.get(from) ?? { brokerEpoch: -1, correlationId };
    const isNewest = (brokerEpoch - newest.brokerEpoch || correlationId - newest.correlationId) > 0;
    if (isNewest) this.#newest.set(from, { brokerEpoch, correlationId });
    const isCurrent = leaderEpochs.every(({ topic, partition, leaderEpoch }) => {
      return (
        leaderEpoch >= (lookUpLeadership(leadershipSources, topic, partition)?.leaderEpoch ?? 0)
      );
    });
    if (isNewest && isCurrent) this.#handle(origin, request);
    else out.respond(origin, errorResponse(request, ErrorCode.FENCED_LEADER_EPOCH));
  }
}

class TransactionsLog extends InternalLog {
  constructor(context: ServingContext, topics: Topics) {
    super(TRANSACTIONS_TOPIC, context, topics);
  }

  /** A transaction could never end if max.message.bytes rejected its last record. */
  override get batchBytesMax(): number {
    return Number.POSITIVE_INFINITY;
  }
}

function verificationError(errorCode: ErrorCode): ErrorCode {
  if (errorCode === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH;
  // The coordinator has not seen a new topic yet.
  const isEarly =
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
    errorCode === ErrorCode.OPERATION_NOT_ATTEMPTED;
  return isEarly ? ErrorCode.COORDINATOR_NOT_AVAILABLE : errorCode;
}
