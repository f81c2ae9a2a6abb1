import type { RuleId } from "../model/message.ts";

interface Rule {
  readonly text: string;
  /** The fields of the message that the rule reads. */
  readonly fields?: readonly string[];
  /** The sentence if the node passed the rule without having to act. */
  readonly otherwise?: string;
  /** Listed only if it decided something. */
  readonly isRare?: true;
  readonly isBeyondPaper?: true;
}

/** The receivers' rules. The page shows the source line of each, by its id. */
export const RULES: Readonly<Record<RuleId, Rule>> = {
  term: { text: "The sender’s term must not be stale.", fields: ["term"] },
  role: { text: "The receiver must still be waiting for this response.", isRare: true },
  outdated: {
    text: "Skip an append that starts below the commit index.",
    fields: ["prevLogIndex"],
    isRare: true,
    isBeyondPaper: true,
  },
  consistency: {
    text: "The logs must agree on the previous entry.",
    fields: ["prevLogIndex", "prevLogTerm"],
  },
  conflict: {
    text: "Truncate the log at the first conflict.",
    fields: ["entries"],
    otherwise: "No entry conflicts.",
  },
  store: {
    text: "Store the entries that are missing.",
    fields: ["entries"],
    otherwise: "The message has no new entry.",
  },
  follow: { text: "Catch up with the leader’s commit index.", fields: ["leaderCommit"] },
  lease: {
    text: "With CheckQuorum, ignore candidates while a leader is active.",
    isRare: true,
    isBeyondPaper: true,
  },
  vote: { text: "Vote for at most one candidate per term.", fields: ["candidateId"] },
  upToDate: {
    text: "The candidate’s log must be at least as up-to-date.",
    fields: ["lastLogIndex", "lastLogTerm"],
  },
  tally: { text: "A majority of the votes wins.", fields: ["voteGranted"] },
  match: { text: "Record how far the follower’s log matches.", fields: ["success", "index"] },
  retry: {
    text: "After a rejection, lower nextIndex and retry.",
    fields: ["success", "index", "hintIndex"],
  },
  commit: { text: "Commit an entry of this term once a majority has it.", fields: ["index"] },
  timer: { text: "A message from the leader resets the election timer.", fields: ["leaderId"] },
  probe: { text: "Send a follower the entries that it is missing." },
};
