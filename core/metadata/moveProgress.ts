import { formatList } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import { isAlive, isReassigning, targetOf } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";
import { hasQuorum, possibleVoters } from "./majority.ts";
import { isPrepared } from "./raftGroup.ts";

/** Completes "The reassignment waits for ..."; null if the partition is not being reassigned. */
export function awaitedByMove(state: ClusterMetadata, of: PartitionMetadata): string | null {
  if (!isReassigning(of)) return null;
  const isUp = (node: NodeId): boolean => isAlive(state, node);
  const named = (nodes: readonly NodeId[]): string => formatList(nodes.map((node) => `n${node}`));
  if (of.group === 0 ? !isUp(of.leader) : !hasQuorum(state, of, isUp)) {
    const electable = of.group === 0 ? of.isr : possibleVoters(state, of).flat();
    const down = [...new Set(electable)].filter((node) => !isUp(node));
    const cause = down.length > 0 ? ` (down: ${named(down)})` : "";
    return `${of.group === 0 ? "a leader" : "a quorum"}${cause}`;
  }
  if (isPrepared(of)) return "the Raft group to change its voters";
  const behind = targetOf(of).filter((node) => !of.isr.includes(node) || !isUp(node));
  const added = behind.filter((node) => of.addingReplicas.includes(node));
  const awaited = added.length > 0 ? added : behind;
  if (awaited.length === 0) return of.group === 0 ? "the controller" : "the partition's leader";
  const down = awaited.filter((node) => !isUp(node));
  return down.length > 0 ? `${named(down)} to come online` : `${named(awaited)} to catch up`;
}
