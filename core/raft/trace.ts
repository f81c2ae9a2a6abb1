import type { Index, NodeId, Term } from "../base/ids.ts";
import type { ConfChangeV2 } from "./membership/confChange.ts";
import type { ConfState, Message, MessageType } from "./message.ts";
import type { Role } from "./role.ts";

/**
 * Receives a node's events as they happen. Without a receiver no events are created. Events are plain
 * immutable records, so they may be kept, compared or serialized; traceText.ts formats them as etcd's log
 * lines.
 */
export interface RaftTrace {
  /** Called synchronously in the middle of a step, so it must not call the node. */
  event(event: RaftEvent): void;
  /** Also receives the decisions for which etcd has no log line, in order with the events. */
  detail?(detail: RaftDetail): void;
}

/** A decision of a node, as data. `describeTrace` turns it into a log line. */
export type RaftEvent =
  | RoleEvent
  | TermEvent
  | ElectionEvent
  | ProposalEvent
  | ReplicationEvent
  | SnapshotEvent
  | LogEvent
  | TransferEvent
  | MembershipEvent
  | ReadEvent;

/** Anything that a `RaftTrace` receives. */
export type RaftDecision = RaftEvent | RaftDetail;

/** A decision that etcd does not log, with the values that the node compared. */
export type RaftDetail =
  /** The message has the node's term, has the future term of a pre-vote, or comes from a deposed leader. */
  | At<
      "termMatched" | "futureTermAllowed" | "staleLeaderRejected",
      { term: Term; messageTerm: Term }
    >
  /** The node's role has no use for the message, which is usually a late response. */
  | At<"messageIgnored", { role: Role }>
  /** Nothing but the logs can keep the node from voting. `vote` is its vote in the requested term. */
  | At<"voteAvailable", { vote: NodeId; term: Term }>
  /** A candidate heard from the winner of its term, or a follower handled a heartbeat. */
  | At<"leaderFound" | "heartbeatAccepted", { from: NodeId; term: Term }>
  | At<"appendAccepted", { index: Index; logTerm: Term }>
  /** The append starts below the commit index, so the node only reports that index. */
  | At<"appendOutdated", { index: Index; commit: Index }>
  | At<"entriesMissing", { firstIndex: Index; lastIndex: Index }>
  /** A follower compared its commit index, which was `previous`, with the leader's. */
  | At<"commitFollowed", { leaderCommit: Index; previous: Index; commit: Index }>
  | At<"ackCounted" | "ackOutdated", { from: NodeId; index: Index; match: Index }>
  | At<"nextIndexLowered" | "rejectionOutdated", { from: NodeId; index: Index; next: Index }>
  /** After a heartbeat response, the leader sends an append or has nothing to send. */
  | At<"followerProbed" | "followerUpToDate", { from: NodeId; match: Index; lastIndex: Index }>
  /** `index` is the last entry on a quorum. Its commit is withheld if `entryTerm` is not the leader's term. */
  | At<
      "commitAdvanced" | "commitWithheld" | "commitUnchanged",
      { index: Index; entryTerm: Term; term: Term; previous: Index }
    >
  /** The message leaves with the next Ready. */
  | At<"messageQueued", { message: Message }>;

/** Builds an event type for each of the given kinds; `node` is the node that reports the event. */
export type At<Kind extends string, Fields = unknown> = Kind extends string
  ? { readonly kind: Kind; readonly node: NodeId } & Readonly<Fields>
  : never;

/** Role changes (Raft paper, figure 4). */
export type RoleEvent =
  /** The node was created from its storage. */
  | At<
      "started",
      {
        voters: readonly NodeId[];
        term: Term;
        commit: Index;
        applied: Index;
        lastIndex: Index;
        lastTerm: Term;
      }
    >
  | At<"becameFollower" | "becamePreCandidate" | "becameCandidate" | "becameLeader", { term: Term }>
  /** A leader had no active quorum for an election timeout (CheckQuorum, thesis 6.2). */
  | At<"lostQuorum">
  /** MsgForgetLeader: a follower forgot its leader. */
  | At<"leaderForgotten", { term: Term; lead: NodeId }>
  /** The node did not campaign, because a leader's lease may still depend on it. */
  | At<"campaignDuringLease", { term: Term }>
  /** MsgForgetLeader was ignored, because lease-based reads depend on the leader's lease. */
  | At<"forgetLeaderIgnored">;

/** A message from another term, `messageTerm` (Raft paper, section 5.1). */
export type TermEvent =
  | At<
      "higherTermReceived" | "lowerTermIgnored",
      { term: Term; type: MessageType; from: NodeId; messageTerm: Term }
    >
  /** Entries reached the disk, but the term has since changed, so they may have been replaced. */
  | At<"lowerTermAppendIgnored", { term: Term; messageTerm: Term }>;

/** A vote request, and the state of the voter (Raft paper, section 5.4.1). */
export interface VoteRequest {
  readonly type: MessageType;
  readonly from: NodeId;
  /** The term for which the vote is requested. */
  readonly messageTerm: Term;
  /** Last entry of the candidate's log. */
  readonly candidateTerm: Term;
  readonly candidateIndex: Index;
  /** The voter's last entry, vote and term. */
  readonly lastTerm: Term;
  readonly lastIndex: Index;
  readonly vote: NodeId;
  readonly term: Term;
}

/** Why a node rejected a vote request. "leaderStillHeard" means that it knows the leader of that term. */
export type VoteRejection =
  | "staleTerm"
  | "alreadyVoted"
  | "leaderStillHeard"
  | "logNotUpToDate"
  | "lowerPriority";

/** Leader election (Raft paper, section 5.2). */
export type ElectionEvent =
  | At<"electionStarted", { term: Term }>
  /**
   * The node did not start an election: it is the leader, it is not a voter, or it has an unapplied
   * membership change.
   */
  | At<"hupIgnored" | "campaignUnpromotable">
  | At<"campaignPendingConfChange", { term: Term }>
  /** The node won a pre-vote but is no longer promotable. As in etcd, it campaigns anyway. */
  | At<"campaignedUnpromotable">
  | At<
      "voteRequested",
      { type: MessageType; to: NodeId; term: Term; lastTerm: Term; lastIndex: Index }
    >
  | At<"voteCast", VoteRequest>
  | At<"voteRejected", VoteRequest & { reason: VoteRejection }>
  /** The voter's leader lease has not expired (thesis 4.2.3). */
  | At<"voteIgnored", VoteRequest & { leaseTicks: number }>
  | At<"voteReceived", { type: MessageType; from: NodeId; rejected: boolean; term: Term }>
  /** The commit index moved because of a vote request or rejection (raft-rs). */
  | At<"commitLearned", { commit: Index; commitTerm: Term }>
  | At<
      "votesCounted",
      { type: MessageType; granted: number; rejected: number; result: "won" | "lost" | "pending" }
    >;

/** Why a proposal was dropped. */
export type ProposalEvent =
  | At<"proposalWithoutLeader", { term: Term }>
  | At<"proposalNotForwarded", { term: Term; lead: NodeId }>
  /** The proposal would exceed `maxUncommittedSizeBytes`. */
  | At<"proposalOverLimit">
  /** A leader drops proposals during a leadership transfer (thesis 3.10). */
  | At<"proposalDuringTransfer", { term: Term; transferee: NodeId }>;

/** A change to a peer's Progress. */
export type PeerProgressKind =
  | "progressDecreased"
  /** The peer needs a snapshot, and nothing else is sent until it has arrived. */
  | "replicationPaused"
  /** The peer has caught up far enough for log replication to resume. */
  | "replicationResumed"
  | "peerUnreachable"
  /** The host reported the result of sending a snapshot. */
  | "snapshotSucceeded"
  | "snapshotFailed";

/** The Progress is mutable, so it is formatted when the event is created. */
export interface PeerProgress {
  readonly peer: NodeId;
  readonly progress: string;
}

/** Log replication (Raft paper, section 5.3). */
export type ReplicationEvent =
  | At<PeerProgressKind, PeerProgress>
  /** A message from or about a node that is not a member. */
  | At<"progressMissing", { peer: NodeId }>
  /**
   * Log mismatch: the follower has `ownTerm` where the leader has `logTerm`; 0 if its log is
   * shorter.
   */
  | At<"appendRejected", { from: NodeId; index: Index; logTerm: Term; ownTerm: Term }>
  /** The leader received a rejection; the hint is where the logs may match. */
  | At<"rejectionReceived", { from: NodeId; index: Index; hintIndex: Index; hintTerm: Term }>;

/** The index and term of the last entry in the snapshot that an event is about. */
export interface SnapshotPosition {
  readonly snapshotIndex: Index;
  readonly snapshotTerm: Term;
}

/** Snapshots (Raft paper, section 7). */
export type SnapshotEvent =
  /** A follower requested a snapshot at or above `index` (raft-rs). */
  | At<"snapshotRequested", { index: Index }>
  /** Why the leader did not send a snapshot. */
  | At<"snapshotPeerInactive" | "snapshotUnavailable", { peer: NodeId }>
  | At<"snapshotSent", SnapshotPosition & PeerProgress & { firstIndex: Index; commit: Index }>
  /** A follower starts restoring a snapshot. The fields describe its log beforehand. */
  | At<
      "logRestoreStarted",
      SnapshotPosition & {
        committed: Index;
        applied: Index;
        applying: Index;
        unstableOffset: Index;
        unstableOffsetInProgress: Index;
        unstableCount: number;
      }
    >
  /** The log was replaced, or it already had all entries and only the commit index moved. */
  | At<
      "logRestored" | "commitFastForwarded",
      SnapshotPosition & { commit: Index; lastIndex: Index; lastTerm: Term }
    >
  /** The result of a MsgSnap. */
  | At<"snapshotRestored" | "snapshotIgnored", SnapshotPosition & { commit: Index }>
  /** A node received a snapshot whose ConfState does not contain it, which should never happen. */
  | At<"snapshotLacksNode", { confState: ConfState }>;

/** Changes to a node's log. */
export type LogEvent =
  /** The leader's entry conflicts with an existing one. */
  | At<"conflictFound", { index: Index; existingTerm: Term; conflictingTerm: Term }>
  /** Unstable entries from `index` on are replaced by the leader's. */
  | At<"unstableReplaced" | "unstableTruncated", { index: Index }>
  /** A write has completed, but its entries were replaced in the meantime. */
  | At<"stableEntryMissing" | "stableEntryInSnapshot", { index: Index }>
  | At<"stableEntryMismatched", { index: Index; term: Term; ownTerm: Term }>;

/** Leadership transfer (thesis 3.10). */
export type TransferEvent =
  | At<"transferStarted" | "transferAborted", { term: Term; transferee: NodeId }>
  /** A transfer to the same node is already in progress. */
  | At<"transferRepeated", { term: Term; transferee: NodeId }>
  /**
   * The transfer was ignored: the target is the leader itself or a learner, or no leader is known.
   */
  | At<"transferToSelf" | "transferToLearner">
  | At<"transferWithoutLeader", { term: Term }>
  /** The transferee is sent MsgTimeoutNow, because its log was already up to date or has just caught up. */
  | At<"transferUpToDate" | "transferCaughtUp", { transferee: NodeId }>
  /** The transferee starts an election, unless it is already a candidate. */
  | At<"timeoutNowReceived", { term: Term; from: NodeId }>
  | At<"timeoutNowIgnored", { term: Term; role: Role; from: NodeId }>;

/** Why a leader replaced a proposed membership change with an empty entry. */
export type ConfChangeRefusal =
  /** Only one change may be pending: the one at `pendingIndex` may not be applied yet. */
  | { readonly kind: "unapplied"; readonly pendingIndex: Index; readonly applied: Index }
  /** "joint": the joint configuration must be exited first. "notJoint": there is none to exit. */
  | { readonly kind: "joint" | "notJoint" }
  /** The change cannot be applied to the current configuration. */
  | { readonly kind: "illegal"; readonly error: string };

/** Membership changes (thesis 4). `config` is a configuration in etcd's text format. */
export type MembershipEvent =
  /** The node has switched to this configuration. */
  | At<"configSwitched", { config: string }>
  | At<"confChangeIgnored", ConfChangeV2 & { config: string; refusal: ConfChangeRefusal }>
  /**
   * The leader proposed to leave a joint configuration automatically, or that proposal was dropped.
   */
  | At<"autoLeaveProposed" | "autoLeaveDropped", { config: string }>;

/** Linearizable reads (thesis 6.4). */
export type ReadEvent =
  | At<"readIndexWithoutLeader", { term: Term }>
  /** A MsgReadIndexResp must carry exactly one entry. */
  | At<"readIndexMalformed", { from: NodeId; entryCount: number }>;
