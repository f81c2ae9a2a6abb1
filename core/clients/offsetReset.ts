import { groupBy } from "../base/maps.ts";
import { nodeId } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { CoordinatorType, ErrorCode, isRetriable } from "../wire/index.ts";
import type { ClientRequest, ResponseOf } from "../wire/index.ts";
import type { OffsetResetSettings } from "./clientSide.ts";
import type { ConsumerFact } from "./consumer/consumerEvent.ts";
import type { RequestFacts } from "./history.ts";
import type { MetadataCache } from "./metadataCache.ts";
import type { ClientParts } from "./networkClient.ts";

/** The timestamps with which ListOffsets asks for either end of a log. */
const TIMESTAMPS = { earliest: -2, latest: -1 };

/**
 * Resets a group's offsets as `kafka-consumer-groups --reset-offsets` does: it lists the offsets of the topic's
 * partitions, and commits them as a non-member, which the coordinator allows only while the group is empty. After a
 * retriable error it starts over, until its deadline.
 */
export class OffsetReset {
  readonly #settings: OffsetResetSettings;
  readonly #parts: ClientParts;
  readonly #metadata: MetadataCache;
  readonly #operation: number;
  readonly #deadlineUs: number;
  #attempt = 0;
  #offsets: { readonly partition: number; readonly offset: number }[] = [];

  constructor(settings: OffsetResetSettings, metadata: MetadataCache, ...parts: ClientParts) {
    const [options, { nowUs }, history, { client }] = parts;
    const { group, topic } = settings;
    this.#settings = settings;
    this.#parts = parts;
    this.#metadata = metadata;
    this.#operation = history.startOperation(client, "resetOffsets", nowUs, {
      reset: { group, topic },
    });
    this.#deadlineUs = nowUs + options.clientDeliveryTimeoutUs;
  }

  start(): void {
    const { topic } = this.#settings;
    const part = { operation: this.#operation, attempt: ++this.#attempt };
    const onRefreshed = (hasResponse: boolean): void => {
      if (!hasResponse) return this.#retry(null);
      const length = this.#metadata.partitionCount(topic);
      if (length === 0) return this.#retry(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      const byLeader = groupBy(
        Array.from({ length }, (_, partition) => partition),
        (partition) => this.#metadata.leaderOf(topic, partition)?.node ?? null,
      );
      this.#offsets = [];
      this.#listOffsets([...byLeader]);
    };
    this.#metadata.refresh(topic, onRefreshed, part);
  }

  #listOffsets([first, ...others]: readonly [NodeId | null, readonly number[]][]): void {
    if (first === undefined) return this.#findCoordinator();
    const { topic, to } = this.#settings;
    const [leader, numbers] = first;
    if (leader === null) return this.#retry(ErrorCode.LEADER_NOT_AVAILABLE);
    const partitions = numbers.map((partition) => ({
      topic,
      partition,
      currentLeaderEpoch: this.#metadata.leaderOf(topic, partition)!.leaderEpoch,
      timestampMs: TIMESTAMPS[to],
    }));
    const request = { api: "listOffsets", replicaId: -1, partitions } as const;
    this.#send(leader, request, { kind: "listOffsets" }, ({ partitions: results }) => {
      if (this.#hasFailed(results)) return;
      this.#offsets.push(...results.map(({ partition, offset }) => ({ partition, offset })));
      this.#listOffsets(others);
    });
  }

  #findCoordinator(): void {
    const { group } = this.#settings;
    const api = "findCoordinator";
    const request = { api, keyType: CoordinatorType.GROUP, keys: [group] } as const;
    const facts = { kind: "group", api, group } as const;
    this.#send(this.#metadata.nextNode(), request, facts, ({ coordinators }) => {
      if (!this.#hasFailed(coordinators)) this.#commit(nodeId(coordinators[0]!.nodeId));
    });
  }

  #commit(coordinator: NodeId): void {
    const { group, topic, to } = this.#settings;
    const [, host, history, { client }] = this.#parts;
    const offsets = this.#offsets.toSorted((a, b) => a.partition - b.partition);
    const api = "offsetCommit";
    const partitions = offsets.map(({ partition, offset }) => ({
      topic,
      partition,
      committedOffset: offset,
      committedLeaderEpoch: -1 as const,
      metadata: "",
    }));
    const nonMember = { generationId: -1, memberId: "", groupInstanceId: null };
    const request = { api, groupId: group, ...nonMember, partitions } as const;
    this.#send(coordinator, request, { kind: "group", api, group }, (response) => {
      if (this.#hasFailed(response.partitions)) return;
      for (const one of offsets)
        history.commits.push({ client, group, topic, ...one, atUs: host.nowUs, isReset: true });
      this.#end("done", { kind: "offsetsReset", to, offsets });
    });
  }

  #send<Request extends ClientRequest>(
    node: NodeId,
    request: Request,
    facts: RequestFacts,
    onResponse: (response: ResponseOf<Request["api"]>) => void,
  ): void {
    const [, , , network] = this.#parts;
    network.send(
      node,
      request,
      facts,
      (reply) => {
        if (reply.kind === "answered") onResponse(reply.response as ResponseOf<Request["api"]>);
        else this.#retry(null);
      },
      { operation: this.#operation, attempt: this.#attempt },
    );
  }

  /** Handles the first error among the results, if there is one. */
  #hasFailed(results: readonly { readonly errorCode: ErrorCode }[]): boolean {
    const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed !== undefined) this.#retry(failed.errorCode);
    return failed !== undefined;
  }

  /** `errorCode` is null if a request got no response. */
  #retry(errorCode: ErrorCode | null): void {
    const [options, host] = this.#parts;
    if (host.nowUs >= this.#deadlineUs || (errorCode !== null && !isRetriable(errorCode)))
      return this.#end("gaveUp", { kind: "offsetResetFailed", errorCode });
    host.startTimer(options.clientRetryBackoffUs, () => {
      this.start();
      return true;
    });
  }

  #end(state: "done" | "gaveUp", fact: ConsumerFact): void {
    const { group, topic } = this.#settings;
    const [, host, history, { client }] = this.#parts;
    history.endOperation(this.#operation, state, host.nowUs);
    host.report({ ...fact, client, group, topic });
    host.report({ kind: "operationEnded", operation: this.#operation });
  }
}
