/** The facts that the metadata records about the members of a partition's Raft group. */
import type { NodeId } from "../base/ids.ts";
import { originOf, targetOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, Founder, PartitionMetadata } from "./clusterMetadata.ts";

/**
 * The disks that the replicas had when they were assigned. Those are the current disks unless one has been
 * replaced since, which would have increased the partition epoch. The list is empty if they are unknown.
 */
export function foundersOf({ nodes }: ClusterMetadata, of: PartitionMetadata): readonly Founder[] {
  if (of.founders !== undefined) return of.founders;
  const disks = of.replicas.map((node) => ({ node, generation: nodes.get(node)?.generation ?? 0 }));
  return of.partitionEpoch > 0 && disks.some(({ generation }) => generation > 0) ? [] : disks;
}

/** The number of reassignments that have added a replica on this node. */
export function joinsOf({ joins }: PartitionMetadata, node: NodeId): number {
  return joins?.find((one) => one.node === node)?.count ?? 0;
}

/** Whether the group may have a single voter. */
export function mayVoteAlone(of: PartitionMetadata): boolean {
  return [originOf(of), ...(of.preparedVoters ?? [])].some(({ length }) => length === 1);
}

/** Whether the group may switch to the target of its reassignment. */
export function isPrepared(of: PartitionMetadata): boolean {
  return of.preparedVoters?.at(-1)?.join() === targetOf(of).join();
}

/**
 * The replicas that must all keep up before the group switches to its target: the added ones or, because a
 * smaller group has fewer to spare, the whole target of a reduction.
 */
export function awaitedReplicas(of: PartitionMetadata): readonly NodeId[] {
  const target = targetOf(of);
  if (target.length < originOf(of).length) return target;
  return target.filter((node) => of.addingReplicas.includes(node));
}
