import type { NodeId } from "../../base/ids.ts";
import { CoordinatorType, ErrorCode, isRetriable } from "../../wire/index.ts";
import type { ClientRequest, ClientResponse } from "../../wire/index.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost } from "../clientSide.ts";
import type { TransactionApi } from "../history.ts";
import { LeaderSender } from "../leaderSender.ts";
import type { NetworkClient } from "../networkClient.ts";

export type CoordinatorRequest = Extract<ClientRequest, { api: TransactionApi }>;

/** Sends a transactional producer's requests, and retries them through changes of leaders and coordinators. */
export class RetryingSender extends LeaderSender {
  /** Called when the client stops waiting for a request, which may still reach its broker later. */
  onTimeout: (request: CoordinatorRequest) => void = () => {};
  readonly #transactionalId: string;
  /** By key type and key. */
  readonly #coordinators = new Map<string, NodeId>();

  constructor(
    transactionalId: string,
    options: RunOptions,
    host: ClientHost,
    network: NetworkClient,
  ) {
    super(options, host, network);
    this.#transactionalId = transactionalId;
  }

  /** Has no deadline, because a producer that gave up would not know the state of its transaction. */
  toCoordinator(
    request: CoordinatorRequest,
    then: (errorCode: ErrorCode, response: ClientResponse) => void,
    startedAtUs: number = this.host.nowUs,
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
    this.network.send(node ?? this.metadata.nextNode(), sent, facts, (reply) => {
      if (reply.kind !== "answered") {
        if (sent === request && reply.kind === "unanswered" && reply.reason === "timedOut")
          this.onTimeout(request);
        this.#coordinators.delete(name);
        return this.retryLater(again);
      }
      const { response } = reply;
      if (response.api === "findCoordinator") {
        const { nodeId = -1 } = response.coordinators[0] ?? {};
        if (nodeId === -1) return this.retryLater(again);
        this.#coordinators.set(name, nodeId);
        return again();
      }
      const errorCode = errorOf(response);
      if (!isRetriable(errorCode)) return then(errorCode, response);
      // A coordinator that is cut off from the other brokers never completes the earlier transaction.
      const isOverdue = this.host.nowUs - startedAtUs > this.options.clientRequestTimeoutUs;
      if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS || isOverdue) {
        this.#coordinators.delete(name);
      }
      this.retryLater(again);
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
