import { nodeName } from "../../base/format.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { Message } from "../../raft/message.ts";
import type { RaftDecision } from "../../raft/trace.ts";
import type { MessageFields } from "../model/message.ts";

/** A message in the terms of the Raft paper's Figure 2. */
export interface PaperMessage {
  readonly name: string;
  readonly fields: MessageFields;
  /** How the message differs from the paper's. */
  readonly departure?: string | undefined;
}

const PRE_VOTE = "A pre-vote only asks whether the node would vote (Raft thesis, §9.6).";

export function paperMessage(m: Message): PaperMessage {
  const { type, term, index, logTerm, commit: leaderCommit, reject } = m;
  const sender = nodeName(nodeOfMember(m.from));
  switch (type) {
    case "MsgApp":
      return {
        name: "AppendEntries",
        fields: {
          term,
          leaderId: sender,
          prevLogIndex: index,
          prevLogTerm: logTerm,
          entries: m.entries.length,
          leaderCommit,
        },
        departure: m.entries.some((entry) => entry.type !== "EntryNormal")
          ? "As in etcd, a configuration takes effect when it is applied, not when it is appended."
          : undefined,
      };
    case "MsgAppResp":
      // Index 0 matches every log, so only a stale term is rejected there.
      if (reject && index === 0)
        return { name: "AppendEntries response", fields: { term, success: false } };
      return {
        name: "AppendEntries response",
        fields: { term, success: !reject, index, ...(reject && { hintIndex: m.rejectHint }) },
        departure: reject
          ? `${sender} adds a hint that the logs match at most up to index ${m.rejectHint}.`
          : "A response names its index, because the leader advances nextIndex as soon as it sends.",
      };
    case "MsgVote":
    case "MsgPreVote":
      return {
        name: type === "MsgVote" ? "RequestVote" : "PreVote",
        fields: { term, candidateId: sender, lastLogIndex: index, lastLogTerm: logTerm },
        departure: type === "MsgVote" ? undefined : PRE_VOTE,
      };
    case "MsgVoteResp":
    case "MsgPreVoteResp":
      return {
        name: type === "MsgVoteResp" ? "RequestVote response" : "PreVote response",
        fields: { term, voteGranted: !reject },
        departure: type === "MsgVoteResp" ? undefined : PRE_VOTE,
      };
    case "MsgHeartbeat":
      return {
        name: "Heartbeat",
        fields: { term, leaderId: sender, leaderCommit },
        departure:
          "A heartbeat has no prevLogIndex and no consistency check, so its leaderCommit stops at the follower’s matchIndex.",
      };
    case "MsgHeartbeatResp":
      return { name: "Heartbeat response", fields: { term } };
    case "MsgSnap": {
      const { index: lastIncludedIndex = 0, term: lastIncludedTerm = 0 } =
        m.snapshot?.metadata ?? {};
      return {
        name: "InstallSnapshot",
        fields: { term, leaderId: sender, lastIncludedIndex, lastIncludedTerm },
        departure:
          "The snapshot is one message, not chunks, and an AppendEntries response answers it.",
      };
    }
    default:
      return { name: type, fields: { term, index, entries: m.entries.length } };
  }
}

/** How a decision differs from the paper's, if it does. */
export function departureOf(decision: RaftDecision, response?: PaperMessage): string | undefined {
  switch (decision.kind) {
    case "staleLeaderRejected":
      return response?.fields["success"]
        ? "Only the response’s term matters: it makes the sender step down."
        : undefined;
    case "lowerTermIgnored":
      return decision.type.endsWith("Resp")
        ? undefined
        : "A stale request gets no response. The paper rejects it.";
    case "voteIgnored":
      return "The request gets no response. While timers are stopped, this lease never ends.";
    case "becameLeader":
      return "A new leader appends a no-op entry (Raft paper, §8).";
    case "votesCounted":
      return decision.result === "lost"
        ? "A defeated candidate steps down without waiting for its timer."
        : undefined;
    case "commitAdvanced":
      return "commitIndex is written to disk, so it can survive a restart.";
    case "commitLearned":
      return "Vote messages also carry the sender’s commit index.";
    default:
      return undefined;
  }
}
