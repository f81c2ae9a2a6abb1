import type { NodeId } from "../../base/ids.ts";
import { CoordinatorType, ErrorCode, isRetriable } from "../../wire/index.ts";
import type { ClientRequest, ClientResponse, ProduceRequest } from "../../wire/index.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost } from "../clientSide.ts";
import type { RequestFacts, TransactionApi } from "../history.ts";
import { isInvalidMetadata, MetadataCache } from "../metadataCache.ts";
import type { NetworkClient } from "../networkClient.ts";

export type CoordinatorRequest = Extract<ClientRequest, { api: TransactionApi }>;

/** Sends a transactional producer's requests, and retries them through changes of leaders and coordinators. */
export class RetryingSender {
  /** Called when the client stops waiting for a request, which may still reach its broker later. */
  onTimeout: (request: CoordinatorRequest) => void = () => {};
  retryCount = 0;
  readonly #transactionalId: string;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #network: NetworkClient;
  readonly #metadata: MetadataCache;
  /** By key type and key. */
  readonly #coordinators = new Map<string, NodeId>();

  constructor(
    transactionalId: string,
    options: RunOptions,
    host: ClientHost,
    network: NetworkClient,
  ) {
    this.#transactionalId = transactionalId;
    this.#options = options;
    this.#host = host;
    this.#network = network;
    this.#metadata = new MetadataCache(options, host, network);
  }

  /** Has no deadline, because a producer that gave up would not know the state of its transaction. */
  toCoordinator(
    request: CoordinatorRequest,
    then: (errorCode: ErrorCode, response: ClientResponse) => void,
    startedAtUs: number = this.#host.nowUs,
  ): void {
    const [keyType, key] =
      request.api === "txnOffsetCommit"
        ? [CoordinatorType.GROUP, request.groupId]
        : [CoordinatorType.TRANSACTION, this.#transactionalId];
    const name = `${keyType} ${key}`;
    const again = (): void => this.toCoordinator(request, then, startedAtUs);
    const node = this.#coordinators.get(name);
    const sent =
      node === undefined ? ({ api: "findCoordinator", keyType, keys: [key] } as const) : request;
    const facts = {
      kind: "transaction",
      api: sent.api,
      transactionalId: this.#transactionalId,
    } as const;
    this.#network.send(node ?? this.#metadata.nextNode(), sent, facts, (reply) => {
      if (reply.kind !== "answered") {
        if (sent === request && reply.kind === "unanswered" && reply.reason === "timedOut")
          this.onTimeout(request);
        this.#coordinators.delete(name);
        return this.#retryLater(again);
      }
      const { response } = reply;
      if (response.api === "findCoordinator") {
        const { nodeId = -1 } = response.coordinators[0] ?? {};
        if (nodeId === -1) return this.#retryLater(again);
        this.#coordinators.set(name, nodeId);
        return again();
      }
      const errorCode = errorOf(response);
      if (!isRetriable(errorCode)) return then(errorCode, response);
      // A coordinator that is cut off from the other brokers never completes the earlier transaction.
      const isOverdue = this.#host.nowUs - startedAtUs > this.#options.clientRequestTimeoutUs;
      if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS || isOverdue) {
        this.#coordinators.delete(name);
      }
      this.#retryLater(again);
    });
  }

  /** Sends a request for one partition. `stored` is null if it failed, or if its time ran out. */
  toLeader(
    request: ProduceRequest,
    facts: RequestFacts,
    then: (stored: { readonly baseOffset: number; readonly request: number } | null) => void,
    deadlineUs = this.#host.nowUs + this.#options.clientDeliveryTimeoutUs,
  ): void {
    if (this.#host.nowUs > deadlineUs) return then(null);
    const { topic, partition } = request.partitions[0]!;
    const again = (): void => this.toLeader(request, facts, then, deadlineUs);
    const leader = this.#metadata.leaderOf(topic, partition);
    if (leader === undefined) return this.#metadata.refresh(topic, again);
    const id = this.#network.nextRequestId;
    this.#network.send(leader.node, request, facts, (reply) => {
      if (reply.kind === "answered" && reply.response.api === "produce") {
        const { errorCode, baseOffset } = reply.response.partitions[0]!;
        if (errorCode === ErrorCode.NONE) return then({ baseOffset, request: id });
        if (!isRetriable(errorCode)) return then(null);
        if (isInvalidMetadata(errorCode)) this.#metadata.forgetLeader(topic, partition);
      } else this.#metadata.forgetNode(leader.node);
      this.#retryLater(again);
    });
  }

  #retryLater(again: () => void): void {
    this.retryCount++;
    this.#host.startTimer(this.#options.clientRetryBackoffUs, () => {
      again();
      return true;
    });
  }
}

/** A partition that was not attempted only reflects the error of another. */
function errorOf(response: ClientResponse): ErrorCode {
  if (response.api !== "addPartitionsToTxn" && response.api !== "txnOffsetCommit")
    return "errorCode" in response ? (response.errorCode ?? ErrorCode.NONE) : ErrorCode.NONE;
  const failed = response.partitions.find(
    ({ errorCode }) =>
      errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED,
  );
  return failed?.errorCode ?? ErrorCode.NONE;
}
