import { equalBytes } from "../base/bytes.ts";
import { NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Term } from "../base/ids.ts";
import { utf8Encode } from "../base/utf8.ts";
import { isConfChange, message } from "./message.ts";
import type { Draft, Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { broadcastAppend } from "./sending.ts";
import type { VoteRejection, VoteRequest } from "./trace.ts";

/* Leader election (Raft paper, sections 5.2 and 5.4.1; PreVote: thesis 9.6). */

/** A pre-vote, a regular election, or an election triggered by a leadership transfer. */
type Campaign = "preElection" | "election" | "transfer";

/** Marks the vote requests of a leadership transfer, which are exempt from the leader lease. */
const TRANSFER_CONTEXT: Uint8Array = utf8Encode("CampaignTransfer");

/** Starts an election if this node may campaign. */
export function hup(r: Raft, kind: Campaign): void {
  if (r.role === "leader") {
    r.trace?.event({ kind: "hupIgnored", node: r.id });
    return;
  }
  if (!r.isPromotable()) {
    r.trace?.event({ kind: "campaignUnpromotable", node: r.id });
    return;
  }
  // An unapplied membership change may alter the set of voters.
  if (r.log.hasUnapplied(isConfChange, r.log.committed)) {
    r.trace?.event({ kind: "campaignPendingConfChange", node: r.id, term: r.term });
    return;
  }
  if (kind !== "transfer" && r.lease.promisedTicks > 0) {
    r.trace?.event({ kind: "campaignDuringLease", node: r.id, term: r.term });
    return;
  }
  r.trace?.event({ kind: "electionStarted", node: r.id, term: r.term });
  campaign(r, kind);
}

function campaign(r: Raft, kind: Campaign): void {
  if (!r.isPromotable()) r.trace?.event({ kind: "campaignedUnpromotable", node: r.id });
  if (kind === "preElection") r.becomePreCandidate();
  else r.becomeCandidate();
  const type = kind === "preElection" ? "MsgPreVote" : "MsgVote";
  // A pre-candidate requests votes for the next term.
  const term = (kind === "preElection" ? r.term + 1 : r.term) as Term;
  const lastIndex = r.log.lastIndex();
  const lastTerm = r.log.lastTerm();
  for (const id of r.tracker.voters.voters) {
    if (id === r.id) {
      // The node's own vote counts once it is durable.
      const own = message(kind === "preElection" ? "MsgPreVoteResp" : "MsgVoteResp", id);
      own.term = term;
      r.send(own);
      continue;
    }
    r.trace?.event({
      kind: "voteRequested",
      node: r.id,
      type,
      to: id,
      term: r.term,
      lastTerm,
      lastIndex,
    });
    const m = message(type, id);
    m.term = term;
    m.index = lastIndex;
    m.logTerm = lastTerm;
    if (kind === "transfer") m.context = TRANSFER_CONTEXT;
    const withPriority = r.priority === 0 ? m : { ...m, priority: r.priority };
    r.send(withCommitInfo(r, withPriority));
  }
}

/**
 * True while the leader lease is valid: this node has heard from a leader within the election timeout, so it
 * ignores vote requests (thesis 4.2.3).
 */
export function isLeaseValid(r: Raft): boolean {
  // lesson a-real-outage
  return r.checkQuorum && r.lead !== NO_NODE && r.electionElapsedTicks < r.electionTicks;
}

/** True if `m` belongs to an election triggered by a leadership transfer. */
export function isLeaderTransfer(m: Message): boolean {
  return m.context !== null && equalBytes(m.context, TRANSFER_CONTEXT);
}

/** The fields of a trace event about a vote request. */
export function voteRequestOf(r: Raft, m: Message): VoteRequest {
  return {
    type: m.type,
    from: m.from,
    messageTerm: m.term,
    candidateTerm: m.logTerm,
    candidateIndex: m.index,
    lastTerm: r.log.lastTerm(),
    lastIndex: r.log.lastIndex(),
    vote: r.vote,
    term: r.term,
  };
}

/** Whether this node votes for the sender of `m` in the current term (Raft paper, figure 2). */
function grantsVote(r: Raft, m: Message): boolean {
  // lesson two-ask-at-once, 5 lines
  const canVote =
    // We can vote if this repeats a vote that we have already cast,
    r.vote === m.from ||
    // or if we have not voted and know of no leader in this term.
    (r.vote === NO_NODE && r.lead === NO_NODE);
  return canVote && r.log.isUpToDate(m.index, m.logTerm);
}

/** Handles MsgVote and MsgPreVote of the current term, or a MsgPreVote for a later one. */
export function handleVoteRequest(r: Raft, m: Message): void {
  const leaseTicks = r.lease.promisedTicks;
  if (leaseTicks > 0 && !isLeaderTransfer(m)) {
    r.trace?.event({ kind: "voteIgnored", node: r.id, ...voteRequestOf(r, m), leaseTicks });
    return;
  }
  // This node cannot have voted in a future term, so only the logs decide.
  const isFuturePreVote = m.type === "MsgPreVote" && m.term > r.term;
  const isGranted = isFuturePreVote ? r.log.isUpToDate(m.index, m.logTerm) : grantsVote(r, m);
  const response = message(m.type === "MsgPreVote" ? "MsgPreVoteResp" : "MsgVoteResp", m.from);
  // Learners vote too: a node may have become a voter without having applied that change yet.
  const hasPriority = m.index > r.log.lastIndex() || (m.priority ?? 0) >= r.priority;
  if (r.trace !== undefined) traceVote(r, m, isGranted, hasPriority);
  if (isGranted && hasPriority) {
    // The response to a pre-vote must carry the requested term; otherwise the candidate would ignore it as
    // stale.
    response.term = m.term;
    r.send(response);
    if (m.type === "MsgVote") {
      r.electionElapsedTicks = 0;
      r.vote = m.from;
    }
  } else {
    // A message cannot carry term 0, and the pre-candidate loses nothing if it gets no rejection.
    if (r.term === NO_TERM) return;
    response.term = r.term;
    response.reject = true;
    r.send(withCommitInfo(r, response));
    maybeCommitByVote(r, m);
  }
}

/** `grantsVote` is a Workshop exercise that returns only its verdict, so the reason is named here. */
function traceVote(r: Raft, m: Message, isGranted: boolean, hasPriority: boolean): void {
  const request = { node: r.id, ...voteRequestOf(r, m) };
  const [vote, lead] = m.term > r.term ? [NO_NODE, NO_NODE] : [r.vote, r.lead];
  const reject = (reason: VoteRejection): void =>
    r.trace?.event({ kind: "voteRejected", ...request, reason });
  if (!isGranted && vote !== m.from) {
    if (vote !== NO_NODE) return reject("alreadyVoted");
    if (lead !== NO_NODE) return reject("leaderStillHeard");
  }
  r.trace?.detail?.({ kind: "voteAvailable", node: r.id, vote, term: m.term });
  if (!isGranted) reject("logNotUpToDate");
  else if (!hasPriority) reject("lowerPriority");
  else r.trace?.event({ kind: "voteCast", ...request });
}

/** With `commitInVotes`, adds the commit index and its term to the message. */
function withCommitInfo(r: Raft, m: Draft<Message>): Draft<Message> {
  if (!r.commitInVotes) return m;
  const commit = r.log.committed;
  return { ...m, commit, commitTerm: r.log.termOrZero(commit) };
}

/**
 * Commits up to the peer's commit index if this log has the same entry there (raft-rs's
 * maybe_commit_by_vote).
 */
function maybeCommitByVote(r: Raft, { commit, commitTerm }: Message): void {
  if (commitTerm === undefined || commitTerm === NO_TERM || r.role === "leader") return;
  if (!r.log.maybeCommit(commit, commitTerm)) return;
  r.trace?.event({ kind: "commitLearned", node: r.id, commit, commitTerm });
  // The newly committed entries may alter the set of voters, so abandon the campaign.
  if (r.role !== "follower" && r.log.hasUnapplied(isConfChange, r.log.committed))
    r.becomeFollower(r.term, NO_NODE);
}

/** Candidate or pre-candidate: counts a vote of the current phase. */
export function handleVoteResponse(r: Raft, m: Message): void {
  const { type, from, reject } = m;
  r.trace?.event({ kind: "voteReceived", node: r.id, type, from, rejected: reject, term: r.term });
  r.tracker.recordVote(from, !reject);
  // lesson a-leader-is-elected
  const { granted, rejected, result } = r.tracker.tallyVotes();
  r.trace?.event({ kind: "votesCounted", node: r.id, type, granted, rejected, result });
  if (result === "won") {
    if (r.role === "preCandidate") {
      campaign(r, "election");
    } else {
      r.becomeLeader();
      broadcastAppend(r);
    }
  } else if (result === "lost") {
    // A pre-vote message carries a future term, so keep the node's own term.
    r.becomeFollower(r.term, NO_NODE);
  }
  maybeCommitByVote(r, m);
}
