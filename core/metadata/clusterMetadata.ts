import type { LeaderEpoch, NodeId, Offset, PartitionEpoch } from "../base/ids.ts";
import type { DiskShortage, GroupHash, PartitionTarget, SeenEpochs } from "./command.ts";
import type { OtherOptions } from "./otherOptionChanges.ts";
import { indexBy } from "./table.ts";
import type { TopicConfig } from "./topicOptions.ts";

/** The state that the metadata log replicates. Immutable: applying a command returns a new value. */
export interface ClusterMetadata {
  readonly nodes: ReadonlyMap<NodeId, NodeMetadata>;
  readonly topics: ReadonlyMap<string, TopicMetadata>;
  /** Keyed by `partitionKey(topic, partition)`, in creation order. */
  readonly partitions: ReadonlyMap<PartitionKey, PartitionMetadata>;
  /** The lowest producer ID not yet allocated to a broker. */
  readonly nextProducerId: number;
  /** The next Raft group number to assign to a partition. Group 0 is the metadata log. */
  readonly nextGroup: number;
  /** Absent until a broker has registered a disk ID. */
  readonly clusterId?: string;
  /** The configs that clients have set on brokers and groups, keyed by resource. Absent if there are none. */
  readonly dynamicConfigs?: Readonly<Record<string, OtherOptions>>;
  /** Absent in version 1; see `metadataVersionOf`. */
  readonly metadataVersion?: number;
}

/** A broker's membership and registration. The entry remains after the broker is removed. */
export interface NodeMetadata {
  readonly node: NodeId;
  readonly address: string;
  /** The node's disk generation. Messages from earlier generations are ignored (KIP-853). */
  readonly generation: number;
  /** Only members can be in an ISR. A "joining" node is a learner that is catching up. */
  readonly state: "member" | "removed" | "joining";
  /** Incremented each time the broker registers; 0 before its first registration. */
  readonly brokerEpoch: number;
  /**
   * The broker's start time in this epoch, in microseconds on its own clock; -1 if it has never registered.
   */
  readonly incarnation: number;
  /** True if the broker's session has expired, so that it cannot become a leader or join an ISR. */
  readonly isFenced: boolean;
  /** The broker's rack (broker.rack) at its last registration, if any. */
  readonly rack?: string;
  /** The broker's inter-broker address at its last registration. */
  readonly peerAddress?: string;
  /** Each listener's client address, as in "A://a:1,B://b:2". Absent if all of them advertise `address`. */
  readonly listeners?: string;
  /** ID of the only disk accepted for this generation. */
  readonly diskId?: string;
  /** See `RemoveNode`. Present only while the node is removed. */
  readonly isReplacing?: boolean;
  /** Absent while the broker's disk has enough space. */
  readonly diskShortage?: DiskShortage;
}

/** The address for clients that have connected to a listener of this name, on any broker. */
export function advertisedAddress(
  { address, listeners }: NodeMetadata,
  listener: string | undefined,
): string {
  if (listener === undefined) return address;
  const prefix = `${listener}://`;
  const entry = listeners?.split(",").find((one) => one.startsWith(prefix));
  return entry?.slice(prefix.length) ?? address;
}

/** A topic's identity and configs. Its partitions are in `ClusterMetadata.partitions`. */
export interface TopicMetadata {
  readonly topic: string;
  /** The topic ID as 32 hex digits. */
  readonly topicId: string;
  readonly partitionCount: number;
  /** The replication factor at creation. A reassignment can change it; see `replicationFactorOf`. */
  readonly replicationFactor: number;
  /** See `CreateTopic`. */
  readonly assignment: readonly (readonly NodeId[])[] | null;
  readonly config: TopicConfig;
  /** Absent if none of these options is set. */
  readonly otherOptions?: OtherOptions;
  readonly groupHash?: GroupHash;
  /** The served partition count when partitions were last added; see `servedPartitionCount`. */
  readonly grownFrom?: number;
}

/** A partition's replicas, leader and ISR, as committed by the controller. */
export interface PartitionMetadata {
  readonly topic: string;
  readonly partition: number;
  /** In order of preference; `replicas[0]` is the preferred leader. */
  readonly replicas: readonly NodeId[];
  /** The replicas that a reassignment is adding and removing. `replicas` includes both until it completes. */
  readonly addingReplicas: readonly NodeId[];
  readonly removingReplicas: readonly NodeId[];
  /** The partition's Raft group number; 0 in "isr" mode. */
  readonly group: number;
  /** 0 while the partition is offline. */
  readonly leader: NodeId;
  readonly leaderEpoch: LeaderEpoch;
  /**
   * The in-sync replicas, in the order of `replicas`. Never empty, and always includes the leader, if any.
   * In "raft" mode these are the voters, even if they are behind; see `inSyncOf`.
   */
  readonly isr: readonly NodeId[];
  /**
   * The eligible leader replicas (KIP-966), in the order of `replicas`. They left an ISR that has been below its
   * minimum ever since, so they have every committed record. Absent if there are none.
   */
  readonly eligible?: readonly NodeId[];
  readonly partitionEpoch: PartitionEpoch;
  /** The first readable offset. Absent if no record has been deleted. */
  readonly logStartOffset?: Offset;
  /**
   * The latest leader epoch that may have started with an unclean election, in which case committed records
   * from earlier epochs may have been lost. Absent if none was recorded.
   */
  readonly uncleanEpoch?: LeaderEpoch;
  /** The latest leader epoch that started with a forced election; see `SetPartitionLeader.isForced`. */
  readonly forcedEpoch?: LeaderEpoch;
  /** In "raft" mode, the replicas on removed nodes that are known to have left the group. */
  readonly departed?: readonly NodeId[];
  /** In "raft" mode, the group's first members. Absent until a reassignment changes `replicas`. */
  readonly founders?: readonly Founder[];
  /** In "raft" mode, how often reassignments have added each node, including nodes that have left again. */
  readonly joins?: readonly { readonly node: NodeId; readonly count: number }[];
  /**
   * In "raft" mode, the targets to which the group may have switched during this reassignment, oldest first.
   * Their replicas stay until it completes, even if it is canceled.
   */
  readonly preparedVoters?: readonly (readonly NodeId[])[];
  /**
   * In "raft" mode, the voters that the leader last reported: two sets in a joint configuration. Absent while
   * `replicas` implies the same majority.
   */
  readonly voters?: readonly (readonly NodeId[])[];
  /** In "raft" mode, the voters that lack entries which were committed an election timeout ago. Never empty. */
  readonly lagging?: readonly NodeId[];
  /** In "raft" mode, the replica to which the current leader should transfer its leadership. */
  readonly transferee?: NodeId;
}

/** A disk with which a partition's Raft group was created. */
export type Founder = Pick<NodeMetadata, "node" | "generation">;

/** "orders-1" for partition 1 of topic "orders", as Kafka prints it. */
export type PartitionKey = string & { readonly __partitionKey?: never };

/** The key of a partition in `ClusterMetadata.partitions`, such as "orders-0". */
export function partitionKey(topic: string, partition: number): PartitionKey {
  return `${topic}-${partition}`;
}

/** The keys of a topic's partitions, including those that have no replicas yet. */
export function partitionKeysOf(topic: TopicMetadata | undefined): PartitionKey[] {
  if (topic === undefined) return [];
  return Array.from({ length: topic.partitionCount }, (_, at) => partitionKey(topic.topic, at));
}

/** The epochs that a command expects; it has no effect if they have changed (KIP-497). */
export function seenEpochs(current: PartitionMetadata): PartitionTarget & SeenEpochs {
  const { topic, partition, leaderEpoch, partitionEpoch } = current;
  return { topic, partition, leaderEpoch, partitionEpoch };
}

/** Returns the replicas that a partition will have once its reassignment completes. */
export function targetOf({ replicas, removingReplicas }: PartitionMetadata): readonly NodeId[] {
  if (removingReplicas.length === 0) return replicas;
  return replicas.filter((replica) => !removingReplicas.includes(replica));
}

/** Returns the replicas that a partition has again if its reassignment is canceled. */
export function originOf({ replicas, addingReplicas }: PartitionMetadata): readonly NodeId[] {
  return replicas.filter((replica) => !addingReplicas.includes(replica));
}

/** Whether a reassignment is still adding or removing replicas. */
export function isReassigning(partition: PartitionMetadata): boolean {
  return (
    partition.addingReplicas.length + partition.removingReplicas.length > 0 ||
    partition.preparedVoters !== undefined
  );
}

/** As in Kafka, partition 0 determines the replication factor of a topic and of its new partitions. */
export function replicationFactorOf({ partitions }: ClusterMetadata, topic: TopicMetadata): number {
  const first = partitions.get(partitionKey(topic.topic, 0));
  return first === undefined ? topic.replicationFactor : targetOf(first).length;
}

/**
 * The number of partitions that clients may see. Kafka creates partitions together with their leaders,
 * whereas this takes several commands, so a new topic has none until all its partitions have a leader.
 */
export function servedPartitionCount(state: ClusterMetadata, topicMetadata: TopicMetadata): number {
  const { topic, partitionCount, grownFrom = 0 } = topicMetadata;
  for (let partition = partitionCount - 1; partition >= grownFrom; partition--) {
    const known = state.partitions.get(partitionKey(topic, partition));
    if (known === undefined || isElectingFirstLeader(state, known)) return grownFrom;
  }
  return partitionCount;
}

/** Whether a new partition's Raft group is about to report its first leader. */
export function isElectingFirstLeader(
  state: ClusterMetadata,
  partition: PartitionMetadata,
): boolean {
  return (
    partition.group > 0 &&
    partition.leaderEpoch === 0 &&
    isMajorityAlive(state, originOf(partition))
  );
}

/** Whether more than half of `nodes` pass `isAlive`. False for an empty list. */
export function isMajorityAlive(state: ClusterMetadata, nodes: readonly NodeId[]): boolean {
  return 2 * nodes.filter((node) => isAlive(state, node)).length > nodes.length;
}

/** Checks Kafka's naming rules for topics. Topic names are also used in file names. */
export function isTopicName(topic: string): boolean {
  return /^[a-zA-Z0-9._-]{1,249}$/.test(topic) && topic !== "." && topic !== "..";
}

/** Whether the topic is internal to the brokers, like the offsets topic. */
export function isInternalTopic(topic: string): boolean {
  return topic.startsWith("__");
}

const topicsWithId = indexBy<TopicMetadata>(({ topicId }) => topicId);

/** Finds a topic by its 32 hex digits. The lookup is cached per map, so `topics` must not be modified. */
export function topicOfId(
  topics: ClusterMetadata["topics"],
  topicId: string,
): TopicMetadata | undefined {
  return topicsWithId(topics, topicId).at(-1);
}

/** Names the items that have only a topic id. An unknown id gets a name that no topic can have. */
export function withTopicNames<Item extends { readonly topic: string; readonly topicId?: string }>(
  topics: ClusterMetadata["topics"],
  items: readonly Item[],
): readonly Item[] {
  return items.map((item) => {
    const { topic, topicId } = item;
    if (topic !== "" || topicId === undefined) return item;
    return { ...item, topic: topicOfId(topics, topicId)?.topic ?? `<${topicId}>` };
  });
}

/**
 * Whether a name refers to the same topic in both states, rather than to one that was deleted and recreated.
 */
export function isSameTopic(
  before: ClusterMetadata,
  after: ClusterMetadata,
  topic: string,
): boolean {
  return before.topics.get(topic)?.topicId === after.topics.get(topic)?.topicId;
}

/** The ID of topics created before topic IDs existed (Kafka's zero UUID). */
export const NO_TOPIC_ID = "0".repeat(32);

export function isTopicId(topicId: string): boolean {
  return /^[0-9a-f]{32}$/.test(topicId);
}

/** The state before the first command. `applyCommand` never modifies it. */
export const EMPTY_METADATA: ClusterMetadata = {
  nodes: new Map(),
  topics: new Map(),
  partitions: new Map(),
  nextProducerId: 0,
  nextGroup: 1,
};

/** Whether a node is a member, and can therefore host replicas. */
export function isMember({ nodes }: ClusterMetadata, node: NodeId): boolean {
  return nodes.get(node)?.state === "member";
}

/** Whether a node is an unfenced member, and can therefore be a leader. */
export function isAlive(state: ClusterMetadata, node: NodeId): boolean {
  return isMember(state, node) && state.nodes.get(node)?.isFenced === false;
}

/** The replicas that count as in sync: the ISR or, in "raft" mode, the live voters that can store the next record. */
export function inSyncOf(state: ClusterMetadata, partition: PartitionMetadata): readonly NodeId[] {
  const { group, isr, lagging = [] } = partition;
  if (group === 0) return isr;
  return isr.filter(
    (node) => isAlive(state, node) && !lagging.includes(node) && !hasFullDisk(state, node),
  );
}

/** Whether a node has reported that it stores no records. */
export function hasFullDisk({ nodes }: ClusterMetadata, node: NodeId): boolean {
  return nodes.get(node)?.diskShortage?.isFull === true;
}

/** Returns the IDs of all members in ascending order. */
export function memberIds(state: ClusterMetadata): NodeId[] {
  return [...state.nodes.keys()].filter((node) => isMember(state, node)).sort((a, b) => a - b);
}

/** Returns the IDs of all unfenced members in ascending order. */
export function aliveIds(state: ClusterMetadata): NodeId[] {
  return memberIds(state).filter((node) => isAlive(state, node));
}
