import type { NodeId } from "../base/ids.ts";
import { hasFullDisk, isAlive } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "./clusterMetadata.ts";
import type { DiskShortage, ReportDiskShortage } from "./command.ts";
import { changed, noOp } from "./commandApplied.ts";
import type { CommandApplied } from "./commandApplied.ts";
import { canCommit } from "./majority.ts";

const NO_SHORTAGE: DiskShortage = { isFull: false, groups: [] };

export function reportDiskShortage(
  state: ClusterMetadata,
  { node, isFull, groups }: ReportDiskShortage,
): CommandApplied {
  const current = state.nodes.get(node);
  if (current === undefined) return noOp(state, `node ${node} is unknown`);
  if (current.state === "removed") return noOp(state, `node ${node} has been removed`);
  const diskShortage = { isFull, groups };
  if (isReported(state, node, diskShortage))
    return noOp(state, `node ${node} has already reported this`);
  const { diskShortage: _before, ...rest } = current;
  const after = isFull || groups.length > 0 ? { ...rest, diskShortage } : rest;
  return changed({ ...state, nodes: new Map(state.nodes).set(node, after) });
}

/** Whether the metadata already has this state of a node's disk. */
export function isReported(state: ClusterMetadata, node: NodeId, actual: DiskShortage): boolean {
  const { isFull, groups } = shortageOf(state, node);
  return isFull === actual.isFull && groups.join() === actual.groups.join();
}

/** Whether a node's disk has no space for the records of a partition with this group, which is 0 in "isr" mode. */
export function lacksSpace(state: ClusterMetadata, node: NodeId, group: number): boolean {
  const { isFull, groups } = shortageOf(state, node);
  return isFull || groups.includes(group);
}

/** The voters with full disks, if a partition's Raft group can commit with them but not without. */
export function blockingDisks(
  state: ClusterMetadata,
  partition: PartitionMetadata,
): readonly NodeId[] {
  const full = partition.isr.filter((node) => hasFullDisk(state, node));
  if (full.length === 0 || partition.group === 0) return [];
  const isUp = (node: NodeId): boolean => isAlive(state, node);
  const isUsable = (node: NodeId): boolean => isUp(node) && !full.includes(node);
  return canCommit(state, partition, isUp) && !canCommit(state, partition, isUsable) ? full : [];
}

function shortageOf({ nodes }: ClusterMetadata, node: NodeId): DiskShortage {
  return nodes.get(node)?.diskShortage ?? NO_SHORTAGE;
}
