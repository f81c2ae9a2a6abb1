import type { RunOptions } from "../machines/options/runOptions.ts";
import { ErrorCode, isRetriable } from "../wire/index.ts";
import type { ProduceRequest } from "../wire/index.ts";
import type { ClientHost } from "./clientSide.ts";
import type { RequestFacts } from "./history.ts";
import { isInvalidMetadata, MetadataCache } from "./metadataCache.ts";
import type { NetworkClient } from "./networkClient.ts";

/** Sends produce requests one at a time, and retries them through changes of leaders. */
export class LeaderSender {
  retryCount = 0;
  protected readonly options: RunOptions;
  protected readonly host: ClientHost;
  protected readonly network: NetworkClient;
  protected readonly metadata: MetadataCache;

  constructor(options: RunOptions, host: ClientHost, network: NetworkClient) {
    this.options = options;
    this.host = host;
    this.network = network;
    this.metadata = new MetadataCache(options, host, network);
  }

  /** Sends a request for one partition. `stored` is null if it failed, or if its time ran out. */
  toLeader(
    request: ProduceRequest,
    facts: RequestFacts,
    then: (stored: { readonly baseOffset: number; readonly request: number } | null) => void,
    deadlineUs = this.host.nowUs + this.options.clientDeliveryTimeoutUs,
  ): void {
    if (this.network.isClosed) return;
    if (this.host.nowUs > deadlineUs) return then(null);
    const { topic, partition } = request.partitions[0]!;
    const again = (): void => this.toLeader(request, facts, then, deadlineUs);
    const leader = this.metadata.leaderOf(topic, partition);
    if (leader === undefined) return this.metadata.refresh(topic, again);
    const id = this.network.nextRequestId;
    this.network.send(leader.node, request, facts, (reply) => {
      if (reply.kind === "answered" && reply.response.api === "produce") {
        const { errorCode, baseOffset } = reply.response.partitions[0]!;
        if (errorCode === ErrorCode.NONE) return then({ baseOffset, request: id });
        if (!isRetriable(errorCode)) return then(null);
        if (isInvalidMetadata(errorCode)) this.metadata.forgetLeader(topic, partition);
      } else this.metadata.forgetNode(leader.node);
      this.retryLater(again);
    });
  }

  protected retryLater(again: () => void): void {
    this.retryCount++;
    this.host.startTimer(this.options.clientRetryBackoffUs, () => {
      again();
      return true;
    });
  }
}
