import type { FlightKind } from "./network.ts";
import type { RichText, Tone } from "./text.ts";

/** Asks why an object is in the state that it has at `atUs`. */
export interface Question {
  /**
   * A fact, such as "leader", "role:n1", "entry:20:2" (index and term), "replica:orders-1:n2", "record" or
   * "event:812"; docs/why.md lists them all. A fact of Raft is about the followed group, unless it starts with
   * "metadata:".
   */
  readonly ref: string;
  readonly atUs: number;
}

/** The causes of a fact, as a short paragraph and the contents of a space-time diagram. */
export interface Explanation {
  readonly question: Question;
  /** For example "Why is n1 the Raft leader?". */
  readonly title: string;
  readonly fact: ExplainedFact;
  readonly answer: RichText;
  /** The clients and nodes that take part, such as "c1" and "n2". */
  readonly lanes: readonly string[];
  /** At most seven, oldest first. Empty if the object does not exist. */
  readonly steps: readonly ExplanationStep[];
  /** The messages that connect the steps. */
  readonly messages: readonly ExplanationMessage[];
  readonly spans: readonly ExplanationSpan[];
  /** The number of events from the first step to the last, including unrelated ones. */
  readonly eventCount: number;
}

/**
 * The state that an explanation is about. "unknown": the object does not exist at that time. "forgotten": the
 * cause is older than the history that is kept. "unavailable": the cluster is not simulated.
 */
export type ExplainedFact =
  | "leader"
  | "noLeader"
  | "steppedDown"
  | "candidate"
  | "follower"
  | "down"
  | "paused"
  | "committed"
  | "uncommitted"
  | "partitionLeader"
  | "offline"
  | "inIsr"
  | "outOfIsr"
  | "belowMinIsr"
  | "fenced"
  | "waiting"
  | "acknowledged"
  | "unacknowledged"
  | "rejected"
  | "unanswered"
  | "lost"
  | "duplicated"
  | "notElected"
  | "voted"
  | "voteRejected"
  | "term"
  | "quorum"
  | "mismatch"
  | "truncated"
  | "progress"
  | "message"
  | "ready"
  | "read"
  | "violation"
  | "event"
  | "unknown"
  | "forgotten"
  | "unavailable";

/** An event that led to the fact, or a fault that prevented another outcome. */
export interface ExplanationStep {
  /** The step's event or, for a message, the last event before it. Not unique. */
  readonly eventId: number;
  /** The kind of the action or event, such as "kill" or "roleChanged"; "message" for a message. */
  readonly source: string;
  readonly atUs: number;
  readonly lane: string;
  readonly kind: "event" | "fault" | "timeout" | "elected" | "response";
  readonly tone: Tone;
  readonly what: RichText;
  readonly why: RichText;
  /** Set if the step summarizes a side chain, which this question explains. */
  readonly question: Question | null;
}

/** A message on the causal path, or one that a fault kept from arriving. */
export interface ExplanationMessage {
  /** The message's number in the run. */
  readonly id: number;
  readonly kind: FlightKind;
  readonly isResponse: boolean;
  readonly from: string;
  readonly to: string;
  readonly sentAtUs: number;
  /** When it arrived or was lost, or the question's time if it is still in flight. */
  readonly endedAtUs: number;
  readonly fate: "arrived" | "lost" | "pending";
  /** For example "append 13". */
  readonly label: string;
}

/** A period on one lane. "silent" is the time in which an expected message did not arrive from this lane. */
export interface ExplanationSpan {
  readonly kind: "leader" | "down" | "silent" | "waiting" | "fsync";
  readonly lane: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** The term of a "leader" span; otherwise null. */
  readonly term: number | null;
  /** For example "no fetch for 2 s". May be empty. */
  readonly label: string;
}
