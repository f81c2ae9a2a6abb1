import { NO_BYTES } from "../../base/bytes.ts";
import { leaderEpoch, NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import { isAlive, isMember } from "../../metadata/index.ts";
import type {
  ClusterMetadata,
  PartitionKey,
  PartitionMetadata,
  ReportPartitionLeader,
} from "../../metadata/index.ts";
import { majorityOf, possibleVoters } from "../../metadata/majority.ts";
import type { ConfChangeSingle, RawNode } from "../../raft/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { CurrentLeader } from "../../wire/index.ts";
import type { GroupReads } from "../consensus/groupReads.ts";
import type { OpenReady } from "../consensus/openReady.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import type { Snapshots } from "../consensus/snapshots.ts";
import { decodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { memberId, nodeOfMember } from "../consensus/memberId.ts";
import type { MemberSnapshots } from "./memberSnapshots.ts";
import type { PartitionState, RaftProposal } from "./partitionState.ts";
import { batchEntry } from "./producerEntries.ts";

/**
 * One partition's Raft group on this node.
 *
 * Only the leader serves reads and writes. As in Kafka, it does not confirm its leadership for each read. It
 * starts serving reads once it has applied an entry of its own term, because until then it may not know all
 * committed records. An isolated leader may serve stale records until CheckQuorum makes it step down, at most
 * one election timeout later.
 */
export class PartitionGroup {
  readonly key: PartitionKey;
  readonly group: number;
  readonly loop: ReadyLoop;
  readonly snapshots: Snapshots;
  readonly memberSnapshots: MemberSnapshots;
  readonly state: PartitionState;
  readonly reads: GroupReads;
  metadata: PartitionMetadata;
  /** True while the group is in the run queue. */
  isQueued = false;
  /** True while the group has an open Ready and is in the waiting list. */
  isWaiting = false;
  /** The number of remaining ticks during which this node campaigns whenever the group has no leader. */
  campaignTicks = 0;
  /** False if the group's membership may differ from what the metadata specifies. */
  areMembersCurrent = false;
  /** When this node last reported its leadership to the metadata. */
  reportedAtUs = Number.NEGATIVE_INFINITY;
  /** When a membership change was last proposed. */
  #changedAtUs = Number.NEGATIVE_INFINITY;
  #leader: NodeId = NO_NODE;
  #term: Term;
  /** The index of the last snapshot that was used to release segments. */
  #releasedIndex: Index = NO_INDEX;

  constructor(
    metadata: PartitionMetadata,
    key: PartitionKey,
    loop: ReadyLoop,
    snapshots: Snapshots,
    memberSnapshots: MemberSnapshots,
    state: PartitionState,
    reads: GroupReads,
  ) {
    this.key = key;
    this.group = metadata.group;
    this.metadata = metadata;
    this.loop = loop;
    this.snapshots = snapshots;
    this.memberSnapshots = memberSnapshots;
    this.state = state;
    this.reads = reads;
    this.#term = loop.raft.term;
  }

  get raft(): RawNode {
    return this.loop.raft;
  }

  get openReady(): OpenReady | null {
    return this.loop.openReady;
  }

  get isReadable(): boolean {
    return this.loop.isActiveLeader;
  }

  /**
   * True if Raft has accepted a snapshot from the leader that has not been applied to the partition's log
   * yet.
   */
  get isRestoring(): boolean {
    return this.raft.firstIndex > this.state.appliedIndex + 1;
  }

  /**
   * Releases segments of deleted records that the snapshot does not need, and takes a new snapshot if that
   * would release more.
   */
  releaseSegments(): void {
    const { log } = this.state;
    if (log.logStartOffset === log.firstOffset || this.isRestoring) return;
    const { metadata, data } = this.loop.storage.snapshot();
    if (metadata.index > this.#releasedIndex) {
      this.#releasedIndex = metadata.index;
      const { segmentsEnd, producers } = decodePartitionSnapshot(data);
      if (producers !== null) log.snapshotSegmentsEnd = segmentsEnd;
    }
    const { snapshotSegmentsEnd: end, logStartOffset, flushedEndOffset } = log;
    if (end <= logStartOffset && end < flushedEndOffset) this.snapshots.take();
  }

  /** The new leader, or null if it has not changed since the last call. */
  takeLeaderChange(): CurrentLeader | null {
    const { lead, term, role } = this.raft;
    if (lead === this.#leader && term === this.#term) return null;
    this.#leader = lead;
    this.#term = term;
    this.state.isLeading = role === "leader";
    // Proposals of an earlier term can no longer be acknowledged here.
    this.state.leadershipLost(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.areMembersCurrent = false;
    this.reportedAtUs = Number.NEGATIVE_INFINITY;
    return { leaderId: nodeOfMember(lead), leaderEpoch: leaderEpoch(term) };
  }

  propose(records: Uint8Array): RaftProposal | ErrorCode {
    const { raft, state } = this;
    if (state.overtakesFirstBatch(records)) {
      // A new leader may still have to apply the first batch.
      const { OUT_OF_ORDER_SEQUENCE_NUMBER, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
      return this.isReadable ? OUT_OF_ORDER_SEQUENCE_NUMBER : NOT_LEADER_OR_FOLLOWER;
    }
    const entry = batchEntry(records, state.log.producers, raft.lastIndex - state.appliedIndex);
    // A leader drops proposals while it transfers its leadership.
    if (raft.role !== "leader" || !this.loop.propose(entry)) {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    return state.proposed(raft.lastIndex, raft.term);
  }

  /** The command that records this node's leadership and the group's voters; null if the metadata is up to date. */
  dueReport(metadata: ClusterMetadata): ReportPartitionLeader | null {
    const known = metadata.partitions.get(this.key);
    if (known === undefined || known.leaderEpoch > this.raft.term) return null;
    const { topic, partition, replicas, partitionEpoch } = known;
    const { voters, learners } = this.loop.confState;
    const isr = replicas.filter(
      (node) => isMember(metadata, node) && voters.includes(this.#memberOn(node, metadata)),
    );
    const present = [...voters, ...learners].map(nodeOfMember);
    const departed = replicas.filter(
      (node) => metadata.nodes.get(node)?.state === "removed" && !present.includes(node),
    );
    const counted = possibleVoters(metadata, known);
    // A departure needs its own entry only once the controller could miss a majority because of it.
    const isMiscounted =
      departed.some((node) => counted.includes(node)) &&
      isr.filter((node) => isAlive(metadata, node)).length < majorityOf(counted.length);
    const epoch = leaderEpoch(this.raft.term);
    if (known.leaderEpoch === epoch && isr.join() === known.isr.join() && !isMiscounted)
      return null;
    const place = { topic, partition, leader: nodeOfMember(this.raft.id), leaderEpoch: epoch };
    const members = isr.length < replicas.length && { isr, departed, partitionEpoch };
    return { kind: "reportPartitionLeader", ...place, ...members };
  }

  /**
   * Proposes the next membership change that brings the group in line with the replicas' current disks. Each
   * step is derived from the committed state, so a new leader picks up where the previous one left off.
   */
  changeMembers(metadata: ClusterMetadata, nowUs: number, retryUs: number): void {
    const step = this.#nextStep(metadata);
    this.areMembersCurrent = step === "none";
    if (typeof step === "string" || nowUs - this.#changedAtUs < retryUs) return;
    const { applied, pendingConfIndex } = this.raft.status();
    if (pendingConfIndex > applied) return;
    this.loop.proposeConfChange({ transition: "auto", changes: [step], context: NO_BYTES });
    this.#changedAtUs = nowUs;
  }

  /**
   * Removed members leave first, because they make a quorum harder to reach. New members join as learners and
   * are promoted later.
   */
  #nextStep(metadata: ClusterMetadata): ConfChangeSingle | "wait" | "none" {
    const { voters, learners } = this.loop.confState;
    const wanted = this.metadata.replicas.map((node) => this.#memberOn(node, metadata));
    const isGone = (id: NodeId): boolean => !wanted.includes(id) && id !== this.raft.id;
    const gone = voters.find(isGone) ?? learners.find(isGone);
    if (gone !== undefined) return { type: "ConfChangeRemoveNode", nodeId: gone };
    const missing = wanted.filter((id) => !voters.includes(id));
    for (const nodeId of missing) {
      // The node has not started with its new disk yet.
      if (metadata.nodes.get(nodeOfMember(nodeId))?.state === "removed") continue;
      if (!learners.includes(nodeId)) return { type: "ConfChangeAddLearnerNode", nodeId };
      if (this.#hasCaughtUp(nodeId)) return { type: "ConfChangeAddNode", nodeId };
    }
    return missing.length === 0 ? "none" : "wait";
  }

  /** The member on a node's newest disk, which the group may know before this node's metadata does. */
  #memberOn(node: NodeId, { nodes }: ClusterMetadata): NodeId {
    const { voters, learners } = this.loop.confState;
    const members = [...voters, ...learners].filter((id) => nodeOfMember(id) === node);
    return Math.max(memberId(node, nodes.get(node)?.generation ?? 0), ...members) as NodeId;
  }

  /** Whether the member has all committed entries, so that it would not delay commits as a voter. */
  #hasCaughtUp(member: NodeId): boolean {
    const { progress, commit } = this.raft.status();
    return progress.some(
      ({ id, match, state }) => id === member && state === "replicate" && match >= commit,
    );
  }
}
