import { NO_BYTES } from "../../base/bytes.ts";
import { leaderEpoch, NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { isAlive, isMember, isReassigning } from "../../metadata/index.ts";
import type {
  ClusterMetadata,
  MetadataCommand,
  PartitionKey,
  PartitionMetadata,
  ReportPartitionLeader,
} from "../../metadata/index.ts";
import { hasQuorum, possibleVoters } from "../../metadata/majority.ts";
import type { RawNode } from "../../raft/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { CurrentLeader } from "../../wire/index.ts";
import type { GroupReads } from "../consensus/groupReads.ts";
import type { BrokerConfig } from "../config.ts";
import type { OpenReady } from "../consensus/openReady.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import type { Snapshots } from "../consensus/snapshots.ts";
import { decodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { nodeOfMember } from "../consensus/memberId.ts";
import { transferRetryUs } from "../timeouts.ts";
import { isObsolete, nextStep } from "./membershipPlan.ts";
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
  /** Null in the Workshop drafts of earlier releases. */
  readonly reads: GroupReads | null;
  metadata: PartitionMetadata;
  /** True while the group is in the run queue. */
  isQueued = false;
  /** True while the group has an open Ready and is in the waiting list. */
  isWaiting = false;
  /** The number of remaining ticks during which this node campaigns whenever the group has no leader. */
  campaignTicks = 0;
  /** False if the group's membership may differ from what the metadata specifies. */
  areMembersCurrent = false;
  /** When this node last proposed a metadata command as the leader. */
  reportedAtUs = Number.NEGATIVE_INFINITY;
  /** When a membership change was last proposed. */
  #changedAtUs = Number.NEGATIVE_INFINITY;
  /** The earliest time for this leader's next transfer; null until one is needed. */
  #transferAtUs: number | null = null;
  #transferCount = 0;
  /** See `LeaderState.recentCommit`. */
  #recent = { commit: NO_INDEX, atUs: Number.NEGATIVE_INFINITY };
  #earlierVoters: readonly NodeId[] = [];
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
    reads: GroupReads | null = null,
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
    this.#transferAtUs = null;
    this.#transferCount = 0;
    this.#earlierVoters = [];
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
    const { voters, votersOutgoing, learners } = this.loop.confState;
    // A leader that is leaving stays in the ISR until it has handed over.
    const current = [...voters, ...votersOutgoing, this.raft.id]
      .filter((id) => !isObsolete(metadata, known, id))
      .map(nodeOfMember);
    const isr = replicas.filter((node) => isMember(metadata, node) && current.includes(node));
    const present = [...voters, ...votersOutgoing, ...learners].map(nodeOfMember);
    const departed = replicas.filter(
      (node) => metadata.nodes.get(node)?.state === "removed" && !present.includes(node),
    );
    const counted = possibleVoters(metadata, known).flat();
    // A departure needs its own entry only once the controller could miss a majority because of it.
    const isMiscounted =
      departed.some((node) => counted.includes(node)) &&
      !hasQuorum(metadata, known, (node) => isr.includes(node) && isAlive(metadata, node));
    const epoch = leaderEpoch(this.raft.term);
    if (known.leaderEpoch === epoch && isr.join() === known.isr.join() && !isMiscounted)
      return null;
    const place = { topic, partition, leader: nodeOfMember(this.raft.id), leaderEpoch: epoch };
    const isImplied = isr.length === replicas.length && known.founders === undefined;
    const members = !isImplied && { isr, departed, partitionEpoch };
    return { kind: "reportPartitionLeader", ...place, ...members };
  }

  /**
   * Takes the next step that brings the group's members and leader in line with the metadata. Returns the
   * command to propose if that step is one of the metadata log.
   */
  changeMembers(
    metadata: ClusterMetadata,
    nowUs: number,
    { tickUs, electionTicks, proposalRetryUs }: BrokerConfig,
  ): MetadataCommand | null {
    const { metadata: partition, loop } = this;
    const status = this.raft.status();
    const electionUs = electionTicks * tickUs;
    if (nowUs - this.#recent.atUs >= electionUs)
      this.#recent = { commit: status.commit, atUs: nowUs };
    const step = nextStep({
      metadata,
      partition,
      status,
      recentCommit: this.#recent.commit,
      earlierVoters: this.#earlierVoters,
    });
    this.areMembersCurrent = step.kind === "none";
    switch (step.kind) {
      case "change":
        // Stored runs depend on this pause between the steps that replace a disk.
        if (!isReassigning(partition) && nowUs - this.#changedAtUs < proposalRetryUs) return null;
        if (
          loop.proposeConfChange({ transition: "auto", changes: step.changes, context: NO_BYTES })
        )
          this.#earlierVoters = status.confState.voters;
        this.#changedAtUs = nowUs;
        return null;
      case "transfer":
        // The successor cannot campaign until it has applied the last membership change.
        this.#transferAtUs ??= nowUs + tickUs / 2;
        if (nowUs < this.#transferAtUs) return null;
        loop.transferLeadership(step.to[this.#transferCount++ % step.to.length]);
        this.#transferAtUs = nowUs + transferRetryUs({ tickUs, electionTicks });
        return null;
      case "prepareVoters":
      case "completeReassignment":
        return this.dueReport(metadata) === null
          ? { kind: step.kind, ...seenEpochs(partition) }
          : null;
      default:
        return null;
    }
  }
}
