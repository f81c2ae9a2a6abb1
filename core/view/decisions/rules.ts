import type { Message, MessageType } from "../../raft/message.ts";

export interface Rule {
  /** The types of the messages that list the rule. */
  readonly messages: readonly [MessageType, ...MessageType[]];
  /** Limits the rule to the messages with this value of `reject`. */
  readonly reject?: boolean;
  readonly text: string;
  /** The fields of the message that the rule reads. */
  readonly fields?: readonly string[];
  /** The sentence if the node passed the rule without having to act. */
  readonly otherwise?: string;
  /** Listed only if it decided something. */
  readonly isRare?: true;
  readonly isBeyondPaper?: true;
}

const VOTE_REQUESTS = ["MsgVote", "MsgPreVote"] as const;
const VOTE_RESPONSES = ["MsgVoteResp", "MsgPreVoteResp"] as const;
const RESPONSES = ["MsgAppResp", "MsgHeartbeatResp", ...VOTE_RESPONSES] as const;

/** The rules, in the order in which a receiver applies them. The page shows the source line of each, by its id. */
export const RULES = {
  lease: {
    messages: VOTE_REQUESTS,
    text: "With CheckQuorum, ignore candidates while a leader is active.",
    isRare: true,
    isBeyondPaper: true,
  },
  term: {
    messages: ["MsgApp", "MsgHeartbeat", "MsgSnap", ...VOTE_REQUESTS, ...RESPONSES],
    text: "The sender’s term must not be stale.",
    fields: ["term"],
  },
  role: {
    messages: RESPONSES,
    text: "The receiver must still be waiting for this response.",
    isRare: true,
  },
  outdated: {
    messages: ["MsgApp"],
    text: "Skip an append that starts below the commit index.",
    fields: ["prevLogIndex"],
    isRare: true,
    isBeyondPaper: true,
  },
  consistency: {
    messages: ["MsgApp"],
    text: "The logs must agree on the previous entry.",
    fields: ["prevLogIndex", "prevLogTerm"],
  },
  conflict: {
    messages: ["MsgApp"],
    text: "Truncate the log at the first conflict.",
    fields: ["entries"],
    otherwise: "No entry conflicts.",
  },
  store: {
    messages: ["MsgApp"],
    text: "Store the entries that are missing.",
    fields: ["entries"],
    otherwise: "The message has no new entry.",
  },
  timer: {
    messages: ["MsgHeartbeat"],
    text: "A message from the leader resets the election timer.",
    fields: ["leaderId"],
  },
  follow: {
    messages: ["MsgApp", "MsgHeartbeat"],
    text: "Catch up with the leader’s commit index.",
    fields: ["leaderCommit"],
  },
  vote: {
    messages: VOTE_REQUESTS,
    text: "Vote for at most one candidate per term.",
    fields: ["candidateId"],
  },
  upToDate: {
    messages: VOTE_REQUESTS,
    text: "The candidate’s log must be at least as up-to-date.",
    fields: ["lastLogIndex", "lastLogTerm"],
  },
  tally: {
    messages: VOTE_RESPONSES,
    text: "A majority of the votes wins.",
    fields: ["voteGranted"],
  },
  match: {
    messages: ["MsgAppResp"],
    reject: false,
    text: "Record how far the follower’s log matches.",
    fields: ["success", "index"],
  },
  retry: {
    messages: ["MsgAppResp"],
    reject: true,
    text: "After a rejection, lower nextIndex and retry.",
    fields: ["success", "index", "hintIndex"],
  },
  commit: {
    messages: ["MsgAppResp"],
    reject: false,
    text: "Commit an entry of this term once a majority has it.",
    fields: ["index"],
  },
  probe: {
    messages: ["MsgHeartbeatResp"],
    text: "Send a follower the entries that it is missing.",
  },
  newer: {
    messages: ["MsgSnap"],
    text: "Skip a snapshot that is outdated or cannot be used yet.",
    fields: ["lastIncludedIndex"],
    isRare: true,
    isBeyondPaper: true,
  },
  retain: {
    messages: ["MsgSnap"],
    text: "If the log has the snapshot’s last entry, keep the log.",
    fields: ["lastIncludedIndex", "lastIncludedTerm"],
    otherwise: "The log has no such entry.",
  },
  discard: {
    messages: ["MsgSnap"],
    text: "Otherwise, discard the entire log.",
  },
  reset: {
    messages: ["MsgSnap"],
    text: "Load the snapshot’s state and configuration.",
  },
} satisfies Record<string, Rule>;

/**
 * A rule by which a node handles a Raft message.
 *
 * @useDeclaredType
 */
export type RuleId = keyof typeof RULES;

/** The rules that the receiver applies to a message, in order. */
export function rulesFor(message: Message): readonly RuleId[] {
  return (Object.keys(RULES) as RuleId[]).filter((id) => {
    const { messages, reject = message.reject }: Rule = RULES[id];
    return messages.includes(message.type) && reject === message.reject;
  });
}
