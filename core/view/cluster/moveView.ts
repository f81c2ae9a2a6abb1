import type { NodeId } from "../../base/ids.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import { originOf, targetOf } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { awaitedByMove } from "../../metadata/moveProgress.ts";
import type { MoveView } from "../model/partition.ts";
import { nodeName } from "../narration/richText.ts";
import type { ProcessSource } from "../source.ts";
import { loopOf } from "./followedGroup.ts";

const names = (members: readonly NodeId[]): string[] => members.map(nodeOfMember).map(nodeName);

/** Null unless the partition is being reassigned. */
export function moveView(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  processes: readonly ProcessSource[],
): MoveView | null {
  const waitsFor = awaitedByMove(metadata, partition);
  if (waitsFor === null) return null;
  const [origin, target] = [names(originOf(partition)), names(targetOf(partition))];
  const move = { origin, target, waitsFor, isCanceled: origin.join() === target.join() };
  if (partition.group === 0) return move;
  const [newest] = processes
    .flatMap(({ broker }) => loopOf(broker, partition) ?? [])
    .filter(({ confState }) => confState.voters.length > 0)
    .sort((a, b) => b.raft.status().applied - a.raft.status().applied);
  // Real brokers report only the metadata.
  const {
    voters = partition.isr,
    learners = partition.replicas.filter((node) => !partition.isr.includes(node)),
    votersOutgoing = [],
  } = newest?.confState ?? {};
  return {
    ...move,
    members: { voters: names(voters), oldVoters: names(votersOutgoing), learners: names(learners) },
  };
}
