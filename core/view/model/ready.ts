import type { ReadyStage } from "../../broker/io.ts";
import type { FlightKind } from "./network.ts";

/** The position of a stage relative to the one that the Ready loop is at, which is "here". */
export type StageState = "idle" | "done" | "here" | "next" | "todo";

/** A node's open Ready, or the last one that needed a sync. */
export interface ReadyView {
  readonly node: string;
  readonly number: number;
  readonly open: boolean;
  readonly takenAtUs: number;
  readonly mustSync: boolean;
  /** The number of later Readys, none of which needed a sync. */
  readonly laterCount: number;
  /** In the order required by Raft: send, persist, sendAfter, apply, advance. */
  readonly stages: readonly ReadyStageView[];
  readonly gate: GateView | null;
  /** The durations of the node's last 24 syncs in microseconds, oldest first. */
  readonly syncHistoryUs: readonly number[];
  /** The number of in-memory entries waiting for the next Ready. */
  readonly waitingEntries: number;
  /** The messages waiting for the next Ready: the newest of each type for each receiver. */
  readonly waitingMessages: readonly ReadyItemView[];
  /** The number of all messages waiting for the next Ready; absent if there are none. */
  readonly waitingMessageCount?: number;
  /** The term and vote on disk; null if they are unknown. */
  readonly durableVote: VoteView | null;
  /** The commit index on disk, unless it is the running node's own. A new commit index alone causes no sync. */
  readonly durableCommit?: number;
  /** While the node is down after a crash, the Ready that was open at that time; otherwise null. */
  readonly interrupted: Pick<ReadyView, "stages" | "gate"> | null;
}

/** A node's term, and the name of the candidate that it voted for in that term. */
export interface VoteView {
  readonly term: number;
  readonly votedFor: string | null;
}

/** One stage of the Ready loop, with its share of the current Ready. */
export interface ReadyStageView {
  readonly name: ReadyStage;
  readonly state: StageState;
  /** Whether a breakpoint is set before this stage. */
  readonly isHeld: boolean;
  readonly items: readonly ReadyItemView[];
  /** Shown if there are no items, such as "nothing to write". */
  readonly emptyReason: string;
}

/** One piece of work in a Ready: something to store, send or apply. */
export interface ReadyItemView {
  readonly id: string;
  readonly kind: "entry" | "hardState" | "snapshot" | "message" | "command";
  /** How to draw the item if it is a message. */
  readonly flight: {
    readonly kind: FlightKind;
    readonly answer: boolean;
    readonly refused: boolean;
    /** The receiver's name, such as "n2". */
    readonly to: string;
    /** The caption that the message will have in flight, such as "ack 20". */
    readonly caption: string;
  } | null;
  /** Set if the item is a hard state. */
  readonly vote?: VoteView;
  /** For a hard state, the commit index. */
  readonly index: number;
  readonly term: number;
  readonly text: string;
  readonly detail: string;
  readonly durable: boolean;
  /** Set for an entry that holds a partition's records. */
  readonly isRecord?: true;
  /** The key of that entry's last record. */
  readonly subject?: string;
  /** True while the message cannot be sent yet. */
  readonly held: boolean;
}

/** The disk write between the Persist and Send after stages. */
export interface GateView {
  readonly state: "writing" | "durable" | "none";
  readonly startedAtUs: number;
  readonly endsAtUs: number;
  readonly bytes: number;
}
