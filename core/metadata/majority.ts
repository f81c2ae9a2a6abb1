import type { NodeId } from "../base/ids.ts";
import { originOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";

/** The smallest majority of this many voters. */
export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** Whether the nodes that count are a majority of every set of voters. */
export function isQuorum(
  sets: readonly (readonly NodeId[])[],
  counts: (node: NodeId) => boolean,
): boolean {
  return sets.every((voters) => voters.filter(counts).length >= majorityOf(voters.length));
}

/**
 * The sets of nodes that may be the voters of a partition's Raft group. There are several while a
 * reassignment changes them. Only the nodes in the ISR are known to be voters.
 */
export function possibleVoters(
  { nodes }: ClusterMetadata,
  partition: PartitionMetadata,
): NodeId[][] {
  const { departed = [], preparedVoters = [] } = partition;
  return [originOf(partition), ...preparedVoters].map((voters) =>
    voters.filter((node) => !departed.includes(node) || nodes.get(node)?.state !== "removed"),
  );
}

/** Whether the available nodes are a majority of every set of voters that the Raft group may have. */
export function hasQuorum(
  state: ClusterMetadata,
  partition: PartitionMetadata,
  isAvailable: (node: NodeId) => boolean,
): boolean {
  return isQuorum(possibleVoters(state, partition), isAvailable);
}

/** The sets of voters that the group's leader last reported, or else those that the group may have. */
export function votersOf(
  state: ClusterMetadata,
  partition: PartitionMetadata,
): readonly (readonly NodeId[])[] {
  return partition.voters ?? possibleVoters(state, partition);
}

/**
 * Whether the available nodes can commit a record in the group as last reported. A decision that must be safe
 * during a change of voters needs `hasQuorum` instead.
 */
export function canCommit(
  state: ClusterMetadata,
  partition: PartitionMetadata,
  isAvailable: (node: NodeId) => boolean,
): boolean {
  const known = knownVoters(partition);
  return isQuorum(votersOf(state, partition), (node) => isAvailable(node) && known.includes(node));
}

/** The replicas whose votes count. Without a report, the ISR may lack voters that a move has promoted. */
export function knownVoters(partition: PartitionMetadata): readonly NodeId[] {
  const isUnreported = partition.voters === undefined && partition.preparedVoters !== undefined;
  return isUnreported ? partition.replicas : partition.isr;
}

/** Whether a node follows the metadata log as a learner that is never promoted, like an observer in KRaft. */
export function isObserver(
  { controllerCount = Infinity }: { readonly controllerCount?: number | undefined },
  node: number,
): boolean {
  return node > controllerCount;
}
