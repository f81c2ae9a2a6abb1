import type { LastRecord, ReadFailure, ReadMode } from "../../broker/consensus/metadataRead.ts";
import type { VoteRefusal } from "../../broker/event.ts";
import type { NodeView } from "./node.ts";

/** Raft's settings, and the activity that no node's state shows. */
export interface RaftView {
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly heartbeatUs: number;
  /** The range from which a node picks its election timeout. */
  readonly timeoutMinUs: number;
  readonly timeoutMaxUs: number;
  /** The nodes that stay learners until they are promoted. */
  readonly heldLearners: readonly string[];
  /** Keyed by voter. An entry lasts until the voter grants a vote or the candidate changes its role. */
  readonly rejections: Readonly<Record<string, RejectionView>>;
  /** The last leader that a higher term deposed, and the sender of that term. Absent after the next election. */
  readonly deposed?: { readonly node: string; readonly by: string; readonly term: number };
  /** How often a higher term has deposed each node. */
  readonly depositions?: Readonly<Record<string, number>>;
  /** The most recent reads in the followed group, oldest first. */
  readonly reads: readonly MetadataReadView[];
  /** Absent while the view follows the metadata group. */
  readonly followed?: FollowedGroupView;
  /** The two sets of voters, while the node that has applied the most is in a joint configuration. */
  readonly joint?: {
    readonly old: readonly string[];
    readonly new: readonly string[];
    /** The nodes on which it is in effect. */
    readonly appliedBy: readonly string[];
  };
  /** The entry that the leader knows to be on a majority but may not commit, because it is from an earlier term. */
  readonly withheldIndex?: number;
}

/** The partition whose Raft group the nodes, logs, Readys, events and timeline describe. */
export interface FollowedGroupView {
  readonly partition: string;
  /** Matches `FlightView.group`; null while the partition has no Raft group. */
  readonly group: number | null;
  /** The leader of the metadata group. */
  readonly controller: string | null;
  readonly isManual: boolean;
  /** The run presents this group as the Raft of the paper, and hides the Kafka around it. */
  readonly isPlain?: boolean;
}

/** A vote or pre-vote that a node did not grant, with the reason. */
export interface RejectionView {
  readonly candidate: string;
  readonly term: number;
  readonly preVote: boolean;
  readonly reason: VoteRefusal;
}

/** The progress of a read. `index` must be applied before the read is served. */
export interface MetadataReadView {
  readonly id: number;
  readonly node: string;
  readonly mode: ReadMode;
  readonly state: "confirming" | "applying" | "served" | "failed";
  readonly startedAtUs: number;
  readonly endedAtUs: number | null;
  /** The nodes that have confirmed this node's leadership; empty for a read on a follower. */
  readonly confirmedBy: readonly string[];
  readonly index: number | null;
  /** Null unless a lease replaced the confirmation. Measured by the node's own clock. */
  readonly leaseLeftUs: number | null;
  /** The value returned by the metadata group; null until such a read is served. */
  readonly topics: readonly string[] | null;
  /** The value returned by a partition's group; null if it has no record. */
  readonly record?: LastRecord | null;
  /** The value misses a change that was applied somewhere before the read started. */
  readonly isStale: boolean;
  readonly failure: ReadFailure | "nodeDown" | null;
}

/** The fields that describe a node's part in an election, in any Raft group. */
export type ElectionState = Pick<
  NodeView,
  "role" | "term" | "votedFor" | "isVoteUnsynced" | "leader" | "votes" | "timer" | "pausedTimer"
>;
