import type { NodeId } from "../base/ids.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";

/** The smallest majority of this many voters. */
export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** The nodes that may be voters in a partition's Raft group. Only those in its ISR are known to be. */
export function possibleVoters(
  { nodes }: ClusterMetadata,
  { replicas, departed = [] }: PartitionMetadata,
): NodeId[] {
  return replicas.filter(
    (node) => !departed.includes(node) || nodes.get(node)?.state !== "removed",
  );
}
