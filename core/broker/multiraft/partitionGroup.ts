import { leaderEpoch, NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import type { PartitionKey, PartitionMetadata } from "../../metadata/index.ts";
import type { RawNode } from "../../raft/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { CurrentLeader, QuiescentGroup } from "../../wire/index.ts";
import type { GroupReads } from "../consensus/groupReads.ts";
import type { OpenReady } from "../consensus/openReady.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import type { Snapshots } from "../consensus/snapshots.ts";
import { decodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { nodeOfMember } from "../consensus/memberId.ts";
import { GroupLeadership } from "./groupLeadership.ts";
import type { MemberSnapshots } from "./memberSnapshots.ts";
import type { PartitionState, RaftProposal } from "./partitionState.ts";
import { batchEntry } from "./producerEntries.ts";

/** The state of a quiescent member, in the ticks that `Quiescence` counts. */
export interface StoppedTimers {
  /** When the timers stopped or, on a follower, the leader last listed the group. */
  sinceTick: number;
  dueAtTick: number;
  /** How a leader lists the group to each follower's broker; null on a follower. */
  readonly followers: ReadonlyMap<NodeId, QuiescentGroup> | null;
}

/**
 * One partition's Raft group on this node.
 *
 * Only the leader serves reads and writes. As in Kafka, it does not confirm its leadership for each read. It
 * starts serving reads once it has applied an entry of its own term, because until then it may not know all
 * committed records. An isolated leader may serve stale records until CheckQuorum makes it step down. That takes
 * up to two election timeouts, which stretch while `GroupScheduler` skips ticks.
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
  /** The number of remaining ticks during which this node campaigns whenever the group has no leader. */
  campaignTicks = 0;
  /** Null unless the group is quiescent. */
  stoppedTimers: StoppedTimers | null = null;
  /** The tick of the last input other than a response to a heartbeat. */
  activeAtTick = 0;
  #leadership: GroupLeadership;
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
    this.#leadership = new GroupLeadership(loop);
  }

  /** Idle unless this node is the leader. */
  get leadership(): GroupLeadership {
    return this.#leadership;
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
      if (producers !== null) log.flushed.snapshotSegmentsEnd = segmentsEnd;
      log.noteChange();
    }
    const { logStartOffset, flushedEndOffset } = log;
    const end = log.flushed.snapshotSegmentsEnd;
    if (end <= logStartOffset && end < flushedEndOffset) this.snapshots.take();
  }

  /** Uses up one of the `campaignTicks`. */
  campaignAgain(): void {
    const { lead, role } = this.raft;
    this.campaignTicks = lead === NO_NODE ? this.campaignTicks - 1 : 0;
    // The other members may not have created the group yet when the first vote requests arrived.
    if (lead === NO_NODE && role !== "candidate") this.loop.timeOut();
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
    this.#leadership = new GroupLeadership(this.loop);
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
}
