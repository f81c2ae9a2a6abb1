import { NO_INDEX, NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Index, NodeId, Term } from "../base/ids.ts";

/**
 * The messages, log entries and persisted state of Raft, named as in etcd's raftpb. All are plain
 * records that are passed by reference and must not be modified once they are complete.
 */

/** A command, or a membership change in one of two encodings (Raft thesis, section 4). */
export type EntryType = "EntryNormal" | "EntryConfChange" | "EntryConfChangeV2";

/** An entry of the replicated log. */
export interface Entry {
  readonly term: Term;
  readonly index: Index;
  /** For anything but "EntryNormal", pass the result of `decodeConfChange` to `applyConfChange`. */
  readonly type: EntryType;
  /** The command. Empty in a new leader's first entry. */
  readonly data: Uint8Array;
  /** Opaque data from the proposer, replicated and stored with the command (raft-rs's Entry.context). */
  readonly context?: Uint8Array;
}

/** Persistent state other than the log entries (Raft paper, figure 2). */
export interface HardState {
  readonly term: Term;
  /** The candidate that the node voted for in `term`; 0 if none. */
  readonly vote: NodeId;
  readonly commit: Index;
}

/**
 * A group's configuration: its voters and learners, plus the outgoing voters during a joint configuration.
 */
export interface ConfState {
  readonly voters: readonly NodeId[];
  /** Members that receive the log but do not vote. */
  readonly learners: readonly NodeId[];
  /** The voters before the change; empty unless the configuration is joint. */
  readonly votersOutgoing: readonly NodeId[];
  /** Outgoing voters that become learners when the joint configuration ends. */
  readonly learnersNext: readonly NodeId[];
  /** Whether the leader ends the joint configuration automatically. */
  readonly autoLeave: boolean;
}

/** The index and term of the last entry that a snapshot covers, and the configuration at that entry. */
export interface SnapshotMetadata {
  readonly confState: ConfState;
  readonly index: Index;
  readonly term: Term;
}

/** The state machine's state up to `metadata.index`. Raft never reads `data`, whose format is the host's. */
export interface Snapshot {
  readonly metadata: SnapshotMetadata;
  readonly data: Uint8Array;
}

/** etcd's message types. */
export const MESSAGE_TYPES = [
  "MsgHup",
  "MsgBeat",
  "MsgProp",
  "MsgApp",
  "MsgAppResp",
  "MsgVote",
  "MsgVoteResp",
  "MsgSnap",
  "MsgHeartbeat",
  "MsgHeartbeatResp",
  "MsgUnreachable",
  "MsgSnapStatus",
  "MsgCheckQuorum",
  "MsgTransferLeader",
  "MsgTimeoutNow",
  "MsgReadIndex",
  "MsgReadIndexResp",
  "MsgPreVote",
  "MsgPreVoteResp",
  "MsgStorageAppend",
  "MsgStorageAppendResp",
  "MsgStorageApply",
  "MsgStorageApplyResp",
  "MsgForgetLeader",
] as const;

/**
 * etcd's name for the kind of a message. A transport can deliver messages without reading it.
 *
 * @useDeclaredType
 */
export type MessageType = (typeof MESSAGE_TYPES)[number];

/**
 * A Raft message. All fields except the last three are always present, so that messages share one shape in
 * the JavaScript engine. The last three are used only by non-default options and rare messages.
 */
export interface Message {
  readonly type: MessageType;
  /** The node that the host must deliver this message to. */
  readonly to: NodeId;
  readonly from: NodeId;
  readonly term: Term;
  /** MsgApp, MsgVote: the term of the entry at `index`. MsgAppResp: the term at the rejection hint. */
  readonly logTerm: Term;
  readonly index: Index;
  readonly entries: readonly Entry[];
  readonly commit: Index;
  readonly vote: NodeId;
  /** Set in a MsgSnap. Report the outcome of sending it with `reportSnapshot`. */
  readonly snapshot: Snapshot | null;
  readonly reject: boolean;
  readonly rejectHint: Index;
  readonly context: Uint8Array | null;
  /** Messages to deliver when a MsgStorageAppend or MsgStorageApply is done. */
  readonly responses: readonly Message[];
  /** MsgVote, MsgPreVote: the candidate's priority, if it has one (raft-rs). */
  readonly priority?: number;
  /** MsgVote, MsgPreVote and their rejections: term of the entry at `commit` (raft-rs). */
  readonly commitTerm?: Term;
  /** A rejected MsgAppResp: the sender requests a snapshot at or above this index (raft-rs). */
  readonly requestSnapshot?: Index;
}

/**
 * In "async" mode, MsgStorageAppend and MsgStorageApply are addressed to these IDs, which denote the host's
 * append and apply threads. As 64-bit values they equal etcd's unsigned LocalAppendThread and
 * LocalApplyThread.
 */
export const LOCAL_APPEND_THREAD = -1 as NodeId;
/** With "async" storage writes, the `to` of a message for the host's apply thread. */
export const LOCAL_APPLY_THREAD = -2 as NodeId;

export const isLocalThread = (id: NodeId): boolean =>
  id === LOCAL_APPEND_THREAD || id === LOCAL_APPLY_THREAD;

export const isConfChange = (entry: Entry): boolean => entry.type !== "EntryNormal";

/** A mutable version of a record, used while building it. */
export type Draft<T> = { -readonly [K in keyof T]: T[K] };

export const NO_ENTRIES: readonly Entry[] = [];
export const NO_MESSAGES: readonly Message[] = [];

/**
 * Creates a message. Always use this function, so that all messages have the same field order and share one
 * shape in the JavaScript engine. Set the fields that the type needs, then treat the message as immutable.
 */
export function message(type: MessageType, to: NodeId): Draft<Message> {
  return {
    type,
    to,
    from: NO_NODE,
    term: NO_TERM,
    logTerm: NO_TERM,
    index: NO_INDEX,
    entries: NO_ENTRIES,
    commit: NO_INDEX,
    vote: NO_NODE,
    snapshot: null,
    reject: false,
    rejectHint: NO_INDEX,
    context: null,
    responses: NO_MESSAGES,
  };
}
