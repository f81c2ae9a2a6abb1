/**
 * Derives a Raft group's next membership change from the committed metadata and the applied configuration, so
 * that a new leader picks up where the previous one left off.
 */
import type { Index, NodeId } from "../../base/ids.ts";
import { isAlive, isReassigning, originOf, targetOf } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { blockingDisks, lacksSpace } from "../../metadata/diskShortage.ts";
import { majorityOf } from "../../metadata/majority.ts";
import { awaitedReplicas, isPrepared, joinsOf } from "../../metadata/raftGroup.ts";
import type { ConfChangeSingle, RaftStatus } from "../../raft/index.ts";
import { memberId, nodeOfMember } from "../consensus/memberId.ts";

export type MembershipStep =
  | { readonly kind: "change"; readonly changes: readonly ConfChangeSingle[] }
  /** A change without effect, which shows who still stores entries: an idle group's progress can be of any age. */
  | { readonly kind: "probe" }
  /** The successors take turns, because the leader may be unable to reach one. */
  | { readonly kind: "transfer"; readonly to: readonly NodeId[] }
  /** A command for the metadata log. */
  | { readonly kind: "prepareVoters" | "completeReassignment" }
  | { readonly kind: "wait" | "none" };

/** The state from which a leader plans. */
export interface LeaderState {
  readonly metadata: ClusterMetadata;
  readonly partition: PartitionMetadata;
  readonly status: RaftStatus;
  /** The commit index at most one election timeout ago, which a member can reach under constant writes. */
  readonly recentCommit: Index;
  /** The voters when this leader proposed its last membership change; empty before the first. */
  readonly earlierVoters: readonly NodeId[];
  /** Whether that change was a probe, proposed in the current partition epoch. */
  readonly isProbed: boolean;
  /** Manual mode shows the paper's membership change, which neither probes nor checks the original replicas. */
  readonly isManual: boolean;
}

const WAIT: MembershipStep = { kind: "wait" };
const PROBE: MembershipStep = { kind: "probe" };

/** The newest member on a node, as far as this metadata knows. */
function memberOn({ nodes }: ClusterMetadata, partition: PartitionMetadata, node: NodeId): NodeId {
  return memberId(node, (nodes.get(node)?.generation ?? 0) + joinsOf(partition, node));
}

/** Whether a member's disk or replica is gone. It never returns, so even outdated metadata can be trusted. */
export function isObsolete(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  id: NodeId,
): boolean {
  const node = nodeOfMember(id);
  const newest = memberOn(metadata, partition, node);
  return id < newest || (id === newest && !partition.replicas.includes(node));
}

export function nextStep(state: LeaderState): MembershipStep {
  const { metadata, partition, status } = state;
  const { voters, learners, votersOutgoing } = status.confState;
  // Raft leaves a joint configuration without a proposal.
  if (status.pendingConfIndex > status.applied || votersOutgoing.length > 0) return WAIT;
  // Obsolete members leave first, because they make a quorum harder to reach.
  const gone = [...voters, ...learners].find(
    (id) => id !== status.id && isObsolete(metadata, partition, id),
  );
  if (gone !== undefined) return change("ConfChangeRemoveNode", gone);
  // Metadata that predates this term may lack a reassignment that an earlier leader has carried out.
  if (partition.leaderEpoch !== (status.term as number)) return WAIT;
  return restoreReplica(state) ?? move(state) ?? electPreferred(state) ?? rest(state);
}

/** A replica with a replaced disk joins as a learner, and votes once it keeps up with the log. */
function restoreReplica(state: LeaderState): MembershipStep | null {
  const { partition, status } = state;
  if (partition.preparedVoters !== undefined) return null;
  const { voters, learners } = status.confState;
  for (const id of membersOn(state, originOf(partition))) {
    if (voters.includes(id)) continue;
    if (!learners.includes(id)) return change("ConfChangeAddLearnerNode", id);
    if (!keepsUp(state, id)) continue;
    const promotion = change("ConfChangeAddNode", id);
    const needed = majorityOf(voters.length + 1);
    if (needed === majorityOf(voters.length)) return promotion;
    if ([...voters, id].filter((one) => keepsUp(state, one)).length >= needed)
      return afterProbe(state, promotion);
  }
  return null;
}

function move(state: LeaderState): MembershipStep | null {
  const { partition, status } = state;
  if (!isReassigning(partition)) return null;
  const { voters, learners } = status.confState;
  const target = targetOf(partition);
  const wanted = membersOn(state, target);
  const absent = wanted.find((id) => !voters.includes(id) && !learners.includes(id));
  if (absent !== undefined) return change("ConfChangeAddLearnerNode", absent);

  const ready = target.filter((node) => isReady(state, node));
  if (ready.length < majorityOf(target.length)) return null;
  const awaited = awaitedReplicas(partition).filter(
    (node) => !state.isManual || partition.addingReplicas.includes(node),
  );
  const areAwaitedReady = awaited.every((node) => ready.includes(node));
  if (!isPrepared(partition))
    return areAwaitedReady ? afterProbe(state, { kind: "prepareVoters" }) : null;

  // An original replica that is behind stays a learner, so that it cannot block a cancellation.
  const voting = target.filter(
    (node) => state.isManual || awaited.includes(node) || ready.includes(node),
  );
  const promoted = membersOn(state, voting).filter((id) => !voters.includes(id));
  const demoted = voters.filter((id) => !wanted.includes(id));
  const changes = [
    ...promoted.map((nodeId) => ({ type: "ConfChangeAddNode", nodeId }) as const),
    ...demoted.map((nodeId) => ({ type: "ConfChangeAddLearnerNode", nodeId }) as const),
  ];
  if (changes.length > 0)
    return areAwaitedReady ? afterProbe(state, { kind: "change", changes }) : null;
  if (!voters.includes(status.id)) return { kind: "transfer", to: membersOn(state, ready) };
  const leaving = learners.find((id) => !wanted.includes(id));
  if (leaving !== undefined) return change("ConfChangeRemoveNode", leaving);
  // A follower applies a change only once it knows that it is committed, which any later change proves.
  if (state.earlierVoters.join() !== voters.join()) return PROBE;
  return { kind: "completeReassignment" };
}

function electPreferred(state: LeaderState): MembershipStep | null {
  const { metadata, partition } = state;
  const { transferee } = partition;
  if (transferee === undefined || !isReady(state, transferee)) return null;
  return afterProbe(state, { kind: "transfer", to: [memberOn(metadata, partition, transferee)] });
}

function rest({ metadata, partition, status }: LeaderState): MembershipStep {
  if (isReassigning(partition) || partition.transferee !== undefined) return WAIT;
  const members = partition.replicas.map((node) => memberOn(metadata, partition, node));
  return members.every((id) => status.confState.voters.includes(id)) ? { kind: "none" } : WAIT;
}

/** Omits the nodes that have not started with their new disks yet. */
function membersOn({ metadata, partition }: LeaderState, nodes: readonly NodeId[]): NodeId[] {
  return nodes
    .filter((node) => metadata.nodes.get(node)?.state !== "removed")
    .map((node) => memberOn(metadata, partition, node));
}

function isReady(state: LeaderState, node: NodeId): boolean {
  const { metadata, partition } = state;
  return isAlive(metadata, node) && keepsUp(state, memberOn(metadata, partition, node));
}

/** Whether a member would not delay commits as a voter (thesis 4.2.1), and has the last change or probe. */
function keepsUp(state: LeaderState, member: NodeId): boolean {
  const { metadata, partition, status, recentCommit } = state;
  // A full disk stores a probe too. It may count only if full disks have already stopped the group.
  const isFull = lacksSpace(metadata, nodeOfMember(member), partition.group);
  if (isFull && blockingDisks(metadata, partition).length === 0) return false;
  const index = state.isManual ? recentCommit : Math.max(recentCommit, status.pendingConfIndex);
  return status.progress.some(
    (one) => one.id === member && one.state === "replicate" && one.match >= index,
  );
}

/** Delays a step that would block writes if the members it relies on had just died. */
function afterProbe({ isProbed, isManual }: LeaderState, step: MembershipStep): MembershipStep {
  return isProbed || isManual ? step : PROBE;
}

function change(type: ConfChangeSingle["type"], nodeId: NodeId): MembershipStep {
  return { kind: "change", changes: [{ type, nodeId }] };
}
