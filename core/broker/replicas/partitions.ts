import { NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import { partitionKey, partitionKeysOf } from "../../metadata/clusterMetadata.ts";
import type {
  ClusterMetadata,
  PartitionKey,
  PartitionMetadata,
  TopicMetadata,
} from "../../metadata/clusterMetadata.ts";
import { joinsOf } from "../../metadata/raftGroup.ts";
import type { Clock } from "../clock.ts";
import type { Outbox } from "../outbox.ts";
import { LedPartition } from "./ledPartition.ts";
import { PartitionChanges } from "./partitionChanges.ts";
import type { Busy } from "./partitionChanges.ts";
import { FIRST_OFFSET, ReplicaLog } from "./replicaLog.ts";

/** A partition that this broker fetches from its leader. */
export interface FollowedPartition {
  readonly metadata: PartitionMetadata;
  readonly log: ReplicaLog;
}

/** Runs the Raft groups of partitions in "raft" mode. */
export interface RaftRoles {
  /** Called with the new metadata of a partition that has a replica on this node. */
  changed(metadata: PartitionMetadata, log: ReplicaLog): void;
  /** Called when this node no longer has a replica of the partition. */
  removed(key: PartitionKey): void;
  /** Called for a partition that has no replica on this node. */
  movedAway(metadata: PartitionMetadata): void;
}

const NO_NODES: readonly NodeId[] = [];

/**
 * This broker's replicas, and whether it leads or follows each. Roles change only when a metadata
 * command is applied.
 */
export class Partitions {
  readonly logs: Map<PartitionKey, ReplicaLog>;
  readonly #led = new Map<PartitionKey, LedPartition>();
  readonly #followedLogs = new Map<NodeId, Map<ReplicaLog, FollowedPartition>>();
  /** The same partitions as lists. A removal or an update empties this map, and the next read fills it. */
  readonly #followed = new Map<NodeId, FollowedPartition[]>();
  readonly #epochsFollowed = new Map<NodeId, number>();
  readonly #ledBeforeRestart = new Map<PartitionKey, PartitionMetadata>();
  readonly #known = new Map<PartitionKey, PartitionMetadata>();
  readonly changes = new PartitionChanges();
  /** The logs whose last records are not durable yet. */
  readonly unsynced: Busy<ReplicaLog>;
  /** The led partitions that have records above the high watermark. */
  readonly uncommitted: Busy<LedPartition> = this.changes.watch(
    this.#led,
    ({ log }) => log.highWatermark < log.logEndOffset,
  );
  /** Set whenever a pending request may have become completable. `changes` determines which ones. */
  mayCompleteRequests = false;
  /** See `Broker.appendedRecordCount`. */
  appendedRecordCount = 0;
  /** The time of each follower's last fetch of any partition. Empty unless full fetches are rare. */
  readonly lastFetchAtUs = new Map<NodeId, number>();
  /** True once a consumer has read from a partition that this broker follows. */
  hasFollowerReads = false;
  /** The logs of removed replicas, until `SegmentFlusher` takes them. */
  readonly dropped: ReplicaLog[] = [];
  /** Null until `Serving` sets it. */
  raft: RaftRoles | null = null;
  /** See `ProducerStates.mayContinue`. */
  mayContinue: ((producerId: number) => boolean) | undefined;
  readonly #self: NodeId;
  /** The last entry that an earlier incarnation of this broker may have applied. */
  readonly #recoveredIndex: Index;
  /** Identifies this incarnation in the metadata. `BrokerLifecycle` raises it if an earlier one used a higher value. */
  incarnation: number;
  #isCaughtUp = false;
  /** The last entry or snapshot that was applied completely. */
  #appliedIndex = NO_INDEX;
  /** False until the metadata has reached the generation of this node's disk. */
  readonly #canVote: () => boolean;
  readonly #clock: Clock;
  readonly #out: Outbox;

  constructor(
    self: NodeId,
    logs: Map<PartitionKey, ReplicaLog>,
    recoveredIndex: Index,
    canVote: () => boolean,
    clock: Clock,
    out: Outbox,
    incarnation: number = clock.nowUs,
  ) {
    this.#self = self;
    this.logs = logs;
    for (const log of logs.values()) this.changes.track(log);
    this.unsynced = this.changes.watch(logs, (log) => log.durableEndOffset < log.logEndOffset);
    this.#recoveredIndex = recoveredIndex;
    this.incarnation = incarnation;
    this.#isCaughtUp = recoveredIndex === NO_INDEX;
    this.#canVote = canVote;
    this.#clock = clock;
    this.#out = out;
  }

  get led(): ReadonlyMap<PartitionKey, LedPartition> {
    return this.#led;
  }

  /** The partitions that this broker fetches, by leader. */
  get followed(): ReadonlyMap<NodeId, readonly FollowedPartition[]> {
    if (this.#followed.size < this.#followedLogs.size) {
      for (const [leader, all] of this.#followedLogs) this.#followed.set(leader, [...all.values()]);
    }
    return this.#followed;
  }

  /** The number of this leader's epochs, over all partitions, that this broker has followed so far. */
  epochsFollowed(leader: NodeId): number {
    return this.#epochsFollowed.get(leader) ?? 0;
  }

  /** Undefined unless this broker fetches the partition. */
  followedOf(key: PartitionKey): FollowedPartition | undefined {
    const metadata = this.#known.get(key);
    const log = this.logs.get(key);
    if (!this.#isCaughtUp || log === undefined || metadata?.group !== 0) return undefined;
    const hasOtherLeader = metadata.leader !== this.#self && metadata.leader !== NO_NODE;
    return hasOtherLeader ? { metadata, log } : undefined;
  }

  /**
   * Partitions that this broker led before it restarted and that have no other leader yet. The broker has
   * lost its pending ISR proposals and its latest high watermark, so it requests a new leader epoch before
   * leading them again (compare KIP-841 and KIP-903).
   */
  get ledBeforeRestart(): ReadonlyMap<PartitionKey, PartitionMetadata> {
    return this.#ledBeforeRestart;
  }

  /** The oldest WAL record that any replica still needs. */
  get neededSequence(): number {
    let needed = Number.POSITIVE_INFINITY;
    for (const log of this.logs.values()) needed = Math.min(needed, log.neededSequence);
    return needed;
  }

  /** Called before the leader appends. An in-sync follower that has omitted the partition was caught up at its last fetch. */
  willAppend(key: PartitionKey, recordCount: number): void {
    this.appendedRecordCount += recordCount;
    const led = this.#led.get(key);
    for (const [replica, atUs] of this.lastFetchAtUs) {
      const progress = led?.metadata.isr.includes(replica) ? led.followers.get(replica) : undefined;
      if (progress === undefined || progress.logEndOffset !== led?.log.logEndOffset) continue;
      progress.caughtUpAtUs = Math.max(progress.caughtUpAtUs, atUs);
    }
  }

  /** Called when the WAL is durable up to this sequence number. */
  makeDurable(sequence: number): void {
    for (const log of this.unsynced()) {
      if (!log.makeDurable(sequence)) continue;
      this.mayCompleteRequests = true;
      if (!this.#out.wantsEvents) continue;
      const { topic, partition, durableEndOffset: toOffset } = log;
      this.#out.event({ kind: "recordsDurable", topic, partition, toOffset });
    }
  }

  /** Called with a partition's new metadata. `index` is the entry that changed it, or null for a snapshot. */
  changed(metadata: PartitionMetadata, topic: TopicMetadata, index: Index | null): void {
    const key = partitionKey(metadata.topic, metadata.partition);
    this.changes.note(key);
    if (!this.#canVote()) return;
    const before = this.#known.get(key);
    this.#known.set(key, metadata);
    this.#emitChanges(before, metadata, topic.topicId);
    if (this.#isCaughtUp) this.#takeRole(key, before, metadata, topic, index);
  }

  /** Called when the partition's topic was deleted. */
  removed({ topic, partition }: PartitionMetadata): void {
    const key = partitionKey(topic, partition);
    const before = this.#known.get(key);
    this.#known.delete(key);
    this.changes.note(key);
    if (this.#isCaughtUp && this.logs.has(key)) this.#drop(key, before);
  }

  /**
   * Called once all entries up to `index` are applied. After a restart, the broker takes no role until it has
   * applied everything that an earlier incarnation may have applied, because older metadata does not describe
   * the newer data on its disk and could make it delete an in-sync log. It has caught up when it reaches the
   * end of the recovered log or applies this incarnation's registration, which is later in the log.
   */
  applied(metadata: ClusterMetadata, index: Index): void {
    this.#appliedIndex = index;
    if (this.#isCaughtUp) return;
    const isRegistered = metadata.nodes.get(this.#self)?.incarnation === this.incarnation;
    if (index < this.#recoveredIndex && !isRegistered) return;
    this.#isCaughtUp = true;
    this.#dropStrays(metadata);
    if (!this.#canVote()) return;
    for (const [key, partition] of metadata.partitions) {
      const topic = metadata.topics.get(partition.topic);
      if (topic !== undefined) this.#takeRole(key, undefined, partition, topic, null);
    }
  }

  /** Applies a changed topic configuration to the partitions that this broker leads. */
  configured(topic: TopicMetadata): void {
    for (const key of partitionKeysOf(topic)) {
      const led = this.#led.get(key);
      if (led === undefined) continue;
      const before = led.minInsyncReplicas;
      led.topic = topic;
      // A lower minimum may let the high watermark advance.
      if (led.minInsyncReplicas !== before) this.mayCompleteRequests = true;
    }
  }

  /** Whether an earlier incarnation of this broker may have applied the entry at `index`. */
  isFromEarlierIncarnation(index: Index): boolean {
    // A new disk replays the entries that its predecessor applied.
    return !this.#isCaughtUp || index <= this.#recoveredIndex || !this.#canVote();
  }

  /**
   * Deletes the logs of deleted topics, and of partitions that were reassigned to other brokers.
   */
  #dropStrays({ topics, partitions }: ClusterMetadata): void {
    for (const [key, log] of this.logs) {
      const isKept = partitions.get(key)?.replicas.includes(this.#self) ?? false;
      if (isKept && topics.get(log.topic)?.topicId === log.topicId) continue;
      this.#drop(key, undefined);
    }
  }

  #takeRole(
    key: PartitionKey,
    before: PartitionMetadata | undefined,
    metadata: PartitionMetadata,
    topic: TopicMetadata,
    index: Index | null,
  ): void {
    if (!metadata.replicas.includes(this.#self)) {
      if (this.logs.has(key)) this.#drop(key, before);
      return this.raft?.movedAway(metadata);
    }
    // A snapshot may skip the removal of a replica that was then added again.
    const hasRejoined = before && joinsOf(before, this.#self) !== joinsOf(metadata, this.#self);
    if (hasRejoined && this.logs.has(key)) this.#drop(key, before);
    this.mayCompleteRequests = true;
    const log = this.#log(key, metadata, topic.topicId);
    log.startAt(metadata.logStartOffset ?? FIRST_OFFSET);
    if (metadata.group > 0) this.raft?.changed(metadata, log);
    else if (before !== undefined && before.leaderEpoch === metadata.leaderEpoch) {
      this.#sameEpoch(key, before, metadata, log);
    } else {
      this.#newEpoch(key, before, metadata, log, topic, index);
    }
  }

  /** Removes the replica and its log. */
  #drop(key: PartitionKey, before: PartitionMetadata | undefined): void {
    this.mayCompleteRequests = true;
    this.#led.delete(key);
    this.#ledBeforeRestart.delete(key);
    const log = this.logs.get(key);
    if (before !== undefined && log !== undefined) this.#unfollow(before.leader, log);
    this.raft?.removed(key);
    if (log === undefined) return;
    this.logs.delete(key);
    this.changes.note(key);
    this.dropped.push(log);
  }

  #sameEpoch(
    key: PartitionKey,
    before: PartitionMetadata,
    metadata: PartitionMetadata,
    log: ReplicaLog,
  ): void {
    if (this.#ledBeforeRestart.has(key)) this.#ledBeforeRestart.set(key, metadata);
    this.#led.get(key)?.committed(metadata, this.#clock.nowUs);
    if (metadata.leader === this.#self) return;
    if (!before.replicas.includes(this.#self)) return this.#follow(metadata, log);
    const followed = this.#followedLogs.get(metadata.leader);
    if (followed?.has(log) !== true) return;
    followed.set(log, { metadata, log });
    this.#followed.clear();
  }

  #newEpoch(
    key: PartitionKey,
    before: PartitionMetadata | undefined,
    metadata: PartitionMetadata,
    log: ReplicaLog,
    topic: TopicMetadata,
    index: Index | null,
  ): void {
    // A known partition's new epoch in a snapshot began after the last applied entry.
    const earliestIndex =
      index ?? (before === undefined ? null : ((this.#appliedIndex + 1) as Index));
    // A snapshot may skip the epochs of other leaders.
    const isUnbroken = index !== null || metadata.replicas.length === 1;
    const ledBefore = isUnbroken ? (this.#led.get(key) ?? null) : null;
    this.#led.delete(key);
    this.#ledBeforeRestart.delete(key);
    if (before !== undefined) this.#unfollow(before.leader, log);
    if (metadata.leader !== this.#self) {
      this.#follow(metadata, log);
    } else if (this.#mayHaveLed(earliestIndex) && metadata.replicas.length > 1) {
      this.#ledBeforeRestart.set(key, metadata);
    } else {
      const { nowUs } = this.#clock;
      const led = new LedPartition(metadata, topic, log, nowUs, ledBefore);
      led.rank = this.changes.nextRank();
      this.#led.set(key, led);
    }
    this.changes.note(key);
  }

  /**
   * Whether an earlier incarnation may have been the leader in an epoch that began at this entry or later. If
   * the entry is unknown, assume it was.
   */
  #mayHaveLed(index: Index | null): boolean {
    return index === null || this.isFromEarlierIncarnation(index);
  }

  #follow(metadata: PartitionMetadata, log: ReplicaLog): void {
    if (metadata.leader === NO_NODE) return;
    this.#epochsFollowed.set(metadata.leader, this.epochsFollowed(metadata.leader) + 1);
    const followed = this.#followedLogs.get(metadata.leader) ?? new Map();
    const one = { metadata, log };
    this.#followedLogs.set(metadata.leader, followed.set(log, one));
    this.#followed.get(metadata.leader)?.push(one);
  }

  #unfollow(leader: NodeId, log: ReplicaLog): void {
    const followed = this.#followedLogs.get(leader);
    if (followed?.delete(log) !== true) return;
    if (followed.size === 0) this.#followedLogs.delete(leader);
    this.#followed.clear();
  }

  /**
   * Returns or creates a partition's log. An existing log may belong to a deleted topic with the same name,
   * since a snapshot does not record the deletion.
   */
  #log(key: PartitionKey, { topic, partition }: PartitionMetadata, topicId: string): ReplicaLog {
    let log = this.logs.get(key);
    if (log !== undefined && log.topicId !== topicId) {
      this.#drop(key, undefined);
      log = undefined;
    }
    if (log === undefined) {
      log = new ReplicaLog(topic, partition, topicId);
      this.logs.set(key, log);
      this.changes.track(log);
    }
    log.producers.mayContinue = this.mayContinue;
    return log;
  }

  #emitChanges(
    before: PartitionMetadata | undefined,
    after: PartitionMetadata,
    topicId: string,
  ): void {
    if (!this.#out.wantsEvents) return;
    const { topic, partition, leaderEpoch } = after;
    if (before?.leaderEpoch !== leaderEpoch) {
      const from = before?.leader ?? NO_NODE;
      const to = after.leader;
      const logEndOffset = this.logs.get(partitionKey(topic, partition))?.logEndOffset ?? 0;
      const change = { from, to, leaderEpoch, logEndOffset };
      this.#out.event({ kind: "partitionLeaderChanged", topic, topicId, partition, ...change });
    }
    const { logStartOffset: start = FIRST_OFFSET } = after;
    const startBefore = before?.logStartOffset ?? FIRST_OFFSET;
    if (before !== undefined && start > startBefore && after.replicas.includes(this.#self)) {
      const moved = { topic, partition, from: startBefore, to: start };
      this.#out.event({ kind: "logStartMoved", ...moved });
    }
    const from = before?.isr ?? NO_NODES;
    if (from.join() !== after.isr.join()) {
      this.#out.event({ kind: "isrChanged", topic, partition, from, to: after.isr });
    }
    const { eligible = NO_NODES } = after;
    if (eligible.join() !== (before?.eligible ?? NO_NODES).join())
      this.#out.event({ kind: "eligibleChanged", topic, partition, to: eligible });
  }
}
