import { nodeId } from "../base/ids.ts";
import type { LeaderEpoch, NodeId } from "../base/ids.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import { ErrorCode, NO_TOPIC_ID } from "../wire/index.ts";
import type { CurrentLeader, MetadataResponse } from "../wire/index.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { ClientHost } from "./clientSide.ts";
import type { Attempt, NetworkClient } from "./networkClient.ts";

interface KnownLeader {
  readonly node: NodeId;
  /** -1 if the response version has no leader epoch. */
  readonly leaderEpoch: LeaderEpoch | -1;
}

/** Called after a refresh. If no broker responded, the cache is unchanged. */
type Refreshed = (hasResponse: boolean) => void;

/** The errors after which a client refreshes its metadata (Kafka: InvalidMetadataException). */
const INVALID_METADATA: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);

export function isInvalidMetadata(errorCode: ErrorCode): boolean {
  return INVALID_METADATA.has(errorCode);
}

/**
 * A client's cache of leaders, topic IDs, partition counts and the controller. It is refreshed when an error
 * shows that it is stale. Refreshes go to the brokers round-robin.
 */
export class MetadataCache {
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #network: NetworkClient;
  readonly #leaders = new Map<PartitionKey, KnownLeader>();
  readonly #partitionCounts = new Map<string, number>();
  readonly #topicIds = new Map<string, string>();
  #brokers: readonly NodeId[];
  #controller: NodeId | null = null;
  #lastQueried = -1;
  /** The topics included in every refresh. */
  readonly #wanted = new Set<string>();
  /** Callbacks for the refresh in flight. */
  #onRefreshed: Refreshed[] = [];
  #isRefreshing = false;
  #mayRefreshAtUs = 0;

  constructor(options: RunOptions, host: ClientHost, network: NetworkClient) {
    this.#options = options;
    this.#host = host;
    this.#network = network;
    this.#brokers = Array.from({ length: options.nodeCount }, (_, i) => nodeId(i + 1));
  }

  leaderOf(topic: string, partition: number): KnownLeader | undefined {
    return this.#leaders.get(partitionKey(topic, partition));
  }

  /** Returns 0 if the topic is unknown. */
  partitionCount(topic: string): number {
    return this.#partitionCounts.get(topic) ?? 0;
  }

  topicId(topic: string): string {
    return this.#topicIds.get(topic) ?? NO_TOPIC_ID;
  }

  get controller(): NodeId | null {
    return this.#controller;
  }

  learnController(node: NodeId): void {
    this.#controller = node;
  }

  forgetController(): void {
    this.#controller = null;
  }

  forgetLeader(topic: string, partition: number): void {
    this.#leaders.delete(partitionKey(topic, partition));
  }

  /** Forgets a topic that was deleted or recreated with a new ID. */
  forgetTopic(topic: string): void {
    this.#partitionCounts.delete(topic);
    this.#topicIds.delete(topic);
    for (const key of this.#leaders.keys()) {
      if (key.slice(0, key.lastIndexOf("-")) === topic) this.#leaders.delete(key);
    }
  }

  /** Forgets an unresponsive node, whose partitions may have new leaders. */
  forgetNode(node: NodeId): void {
    if (this.#controller === node) this.#controller = null;
    for (const [key, leader] of this.#leaders) if (leader.node === node) this.#leaders.delete(key);
  }

  /**
   * Applies a leader hint from an error response (KIP-951), which saves a refresh. Returns true if the hint
   * was newer.
   */
  learnLeader(topic: string, partition: number, hint: CurrentLeader | null): boolean {
    if (hint === null || hint.leaderId <= 0) return false;
    const known = this.leaderOf(topic, partition);
    if (known !== undefined && hint.leaderEpoch <= known.leaderEpoch) return false;
    const { leaderId: node, leaderEpoch } = hint;
    this.#leaders.set(partitionKey(topic, partition), { node, leaderEpoch });
    return true;
  }

  /**
   * Picks brokers round-robin, but not a silent one: a real client would use a connection that is known to
   * work, whereas a simulated client keeps no idle connections alive.
   */
  nextNode(): NodeId {
    let node = this.#advance();
    for (let left = this.#brokers.length - 1; left > 0 && this.#host.isSilent(node); left--) {
      node = this.#advance();
    }
    return node;
  }

  #advance(): NodeId {
    this.#lastQueried = (this.#lastQueried + 1) % this.#brokers.length;
    return this.#brokers[this.#lastQueried] ?? nodeId(1);
  }

  /** Adds topics to every later refresh. */
  want(topics: readonly string[]): void {
    for (const topic of topics) this.#wanted.add(topic);
  }

  /**
   * Requests metadata for `topic` and all previously requested topics, and calls `then` when the request
   * ends. Only one request is in flight at a time, and requests are spaced by the retry backoff.
   */
  refresh(topic: string | null, then: Refreshed, part?: Attempt): void {
    if (topic !== null) this.#wanted.add(topic);
    this.#onRefreshed.push(then);
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    const waitUs = this.#mayRefreshAtUs - this.#host.nowUs;
    if (waitUs <= 0) return this.#send(part);
    this.#host.startTimer(waitUs, () => {
      this.#send(part);
      return true;
    });
  }

  #send(part?: Attempt): void {
    const topics = [...this.#wanted].map((topic) => ({ topic, topicId: NO_TOPIC_ID }));
    const { autoCreateTopics: allowAutoTopicCreation } = this.#options;
    const request = { api: "metadata", topics, allowAutoTopicCreation } as const;
    const node = this.nextNode();
    this.#mayRefreshAtUs = this.#host.nowUs + this.#options.clientRetryBackoffUs;
    const onReply: Parameters<NetworkClient["send"]>[3] = (reply) => {
      this.#isRefreshing = false;
      const hasMetadata = reply.kind === "answered" && reply.response.api === "metadata";
      if (hasMetadata && reply.response.api === "metadata") this.#learn(reply.response);
      else this.forgetNode(node);
      const callbacks = this.#onRefreshed;
      this.#onRefreshed = [];
      for (const callback of callbacks) callback(hasMetadata);
    };
    this.#network.send(node, request, { kind: "metadata" }, onReply, part);
  }

  #learn({ brokers, controllerId, topics }: MetadataResponse): void {
    if (brokers.length > 0) {
      this.#brokers = brokers.map((broker) => broker.nodeId).sort((a, b) => a - b);
    }
    this.#controller = controllerId > 0 ? nodeId(controllerId) : null;
    for (const { topic, topicId, errorCode, partitions } of topics) {
      if (topic === null) continue;
      if (errorCode !== ErrorCode.NONE) {
        this.forgetTopic(topic);
        continue;
      }
      const before = this.#topicIds.get(topic);
      if (before !== undefined && before !== topicId) this.forgetTopic(topic);
      this.#topicIds.set(topic, topicId);
      this.#partitionCounts.set(topic, partitions.length);
      for (const { partition, leaderId, leaderEpoch } of partitions) {
        const key = partitionKey(topic, partition);
        const known = this.#leaders.get(key);
        // A broker's stale metadata must not replace a newer leader (KIP-320).
        const isOlder =
          known !== undefined && leaderEpoch !== -1 && leaderEpoch < known.leaderEpoch;
        if (isOlder) continue;
        if (leaderId > 0) this.#leaders.set(key, { node: nodeId(leaderId), leaderEpoch });
        else this.#leaders.delete(key);
      }
    }
  }
}
