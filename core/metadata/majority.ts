import type { NodeId } from "../base/ids.ts";
import { originOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";

/** The smallest majority of this many voters. */
export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * The sets of nodes that may be the voters of a partition's Raft group. There are several while a
 * reassignment changes them. Only the nodes in the ISR are known to be voters.
 */
export function possibleVoters({ nodes }: ClusterMetadata, of: PartitionMetadata): NodeId[][] {
  const { departed = [], preparedVoters = [] } = of;
  return [originOf(of), ...preparedVoters].map((voters) =>
    voters.filter((node) => !departed.includes(node) || nodes.get(node)?.state !== "removed"),
  );
}

/** Whether the available nodes are a majority of every set of voters that the Raft group may have. */
export function hasQuorum(
  state: ClusterMetadata,
  of: PartitionMetadata,
  isAvailable: (node: NodeId) => boolean,
): boolean {
  return possibleVoters(state, of).every(
    (voters) => voters.filter(isAvailable).length >= majorityOf(voters.length),
  );
}
