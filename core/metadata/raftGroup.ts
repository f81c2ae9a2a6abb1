/** The facts that the metadata records about the members of a partition's Raft group. */
import type { NodeId } from "../base/ids.ts";
import { originOf, targetOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, Founder, PartitionMetadata } from "./clusterMetadata.ts";

/**
 * The disks that the replicas had when they were assigned. Those are the current disks unless one has been
 * replaced since, which would have increased the partition epoch. The list is empty if they are unknown.
 */
export function foundersOf(
  { nodes }: ClusterMetadata,
  partition: PartitionMetadata,
): readonly Founder[] {
  if (partition.founders !== undefined) return partition.founders;
  const disks = partition.replicas.map((node) => ({
    node,
    generation: nodes.get(node)?.generation ?? 0,
  }));
  return partition.partitionEpoch > 0 && disks.some(({ generation }) => generation > 0)
    ? []
    : disks;
}

/** The number of reassignments that have added a replica on this node. */
export function joinsOf({ joins }: PartitionMetadata, node: NodeId): number {
  return joins?.find((one) => one.node === node)?.count ?? 0;
}

/** Whether the group may have a single voter. */
export function mayVoteAlone(partition: PartitionMetadata): boolean {
  return [originOf(partition), ...(partition.preparedVoters ?? [])].some(
    ({ length }) => length === 1,
  );
}

/** Whether the group may switch to the target of its reassignment. */
export function isPrepared(partition: PartitionMetadata): boolean {
  return partition.preparedVoters?.at(-1)?.join() === targetOf(partition).join();
}

/**
 * The replicas that must all keep up before the group switches to its target: the added ones or, because a
 * smaller group has fewer to spare, the whole target of a reduction.
 */
export function awaitedReplicas(partition: PartitionMetadata): readonly NodeId[] {
  const target = targetOf(partition);
  if (target.length < originOf(partition).length) return target;
  return target.filter((node) => partition.addingReplicas.includes(node));
}
