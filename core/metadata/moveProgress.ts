import { formatList } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import { inSyncOf, isAlive, isReassigning, targetOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";
import { blockingDisks, lacksSpace } from "./diskShortage.ts";
import { canCommit, votersOf } from "./majority.ts";
import { awaitedReplicas, isPrepared } from "./raftGroup.ts";
import { rateConfigOf, throttleLimits } from "./throttleLimits.ts";

/** Completes "The reassignment waits for ..."; null if the partition is not being reassigned. */
export function awaitedByMove(state: ClusterMetadata, partition: PartitionMetadata): string | null {
  if (!isReassigning(partition)) return null;
  const full = blockingDisks(state, partition);
  const cause =
    full.length > 0 ? ` (full ${full.length > 1 ? "disks" : "disk"}: ${named(full)})` : "";
  return `${nextAwaited(state, partition)}${cause}`;
}

function named(nodes: readonly NodeId[]): string {
  return formatList(nodes.map((node) => `n${node}`));
}

/** Names the lowest rate of each replica that is throttled, which a member of the ISR never is. */
function throttlesOf(
  state: ClusterMetadata,
  partition: PartitionMetadata,
  nodes: readonly NodeId[],
): string {
  const limits = nodes
    .filter((node) => !partition.isr.includes(node))
    .flatMap((node) => throttleLimits(state, partition, partition.leader, node).slice(0, 1))
    .map(({ side, node, rate }) => `${rateConfigOf(side)}=${rate} on ${named([node])}`);
  return limits.length > 0 ? ` (throttled: ${formatList([...new Set(limits)])})` : "";
}

function nextAwaited(state: ClusterMetadata, partition: PartitionMetadata): string {
  const isUp = (node: NodeId): boolean => isAlive(state, node);
  if (partition.group === 0 ? !isUp(partition.leader) : !canCommit(state, partition, isUp)) {
    const electable = partition.group === 0 ? partition.isr : votersOf(state, partition).flat();
    const down = [...new Set(electable)].filter((node) => !isUp(node));
    const cause = down.length > 0 ? ` (down: ${named(down)})` : "";
    return `${partition.group === 0 ? "a leader" : "a quorum"}${cause}`;
  }
  const behind = targetOf(partition).filter(
    (node) => !inSyncOf(state, partition).includes(node) || !isUp(node),
  );
  const required = awaitedReplicas(partition).filter((node) => behind.includes(node));
  const awaited = required.length > 0 ? required : behind;
  const down = awaited.filter((node) => !isUp(node));
  if (down.length > 0) return `${named(down)} to come online`;
  const short = awaited.filter((node) => lacksSpace(state, node, partition.group));
  if (short.length > 0)
    return `space on the full ${short.length > 1 ? "disks" : "disk"} of ${named(short)}`;
  const isAnyLagging = awaited.some((node) => partition.lagging?.includes(node));
  if (isPrepared(partition) && !isAnyLagging) return "the Raft group to change its voters";
  if (awaited.length > 0)
    return `${named(awaited)} to catch up${throttlesOf(state, partition, awaited)}`;
  return partition.group === 0 ? "the controller" : "the partition's leader";
}
