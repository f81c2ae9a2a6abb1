import { NO_NODE, NO_TERM } from "../base/ids.ts";
import type { Term } from "../base/ids.ts";
import {
  voteRequestOf,
  handleVoteRequest,
  handleVoteResponse,
  hup,
  isLeaderTransfer,
  isLeaseValid,
} from "./election.ts";
import { message } from "./message.ts";
import type { Message } from "./message.ts";
import { dropProposal, forwardProposal, maybeAutoLeave, proposeEntries } from "./proposal.ts";
import type { Raft } from "./raft.ts";
import {
  forwardReadIndex,
  handleReadIndex,
  handleReadIndexResponse,
  renewLease,
} from "./readIndex.ts";
import {
  checkQuorumActive,
  handleAppend,
  handleAppendResponse,
  handleHeartbeat,
  handleHeartbeatResponse,
  handleSnapshot,
  findProgress,
} from "./replication.ts";
import { broadcastHeartbeat } from "./sending.ts";
import type { StepResult } from "./stepResult.ts";
import { forwardTransferLeader, handleTimeoutNow, handleTransferLeader } from "./transfer.ts";

/** Advances the logical clock by one tick. */
export function tick(r: Raft): void {
  r.electionElapsedTicks++;
  r.lease.tick();
  if (r.role === "leader") tickLeader(r);
  else if (r.isPastElectionTimeout() && r.isPromotable()) {
    r.electionElapsedTicks = 0;
    // lesson ask-before-a-new-term
    hup(r, r.preVote ? "preElection" : "election");
  }
}

function tickLeader(r: Raft): void {
  r.heartbeatElapsedTicks++;
  if (r.electionElapsedTicks >= r.electionTicks) {
    r.electionElapsedTicks = 0;
    if (r.checkQuorum) checkQuorumActive(r);
    if (r.role !== "leader") return;
    // The leadership transfer did not finish within an election timeout, so it is aborted.
    r.leadTransferee = NO_NODE;
    maybeAutoLeave(r);
  }
  if (r.heartbeatElapsedTicks >= r.heartbeatTicks) {
    r.heartbeatElapsedTicks = 0;
    renewLease(r);
    broadcastHeartbeat(r);
  }
}

/** Handles one message. Its term is checked first, since that may change the node's role. */
export function step(r: Raft, m: Message): StepResult {
  if (m.term !== NO_TERM) {
    // rule term
    if (m.term < r.term) {
      handleLowerTerm(r, m);
      return "ok";
    }
    if (m.term === r.term) traceTerm(r, "termMatched", m);
    // lesson the-old-leader-returns
    if (m.term > r.term && !handleHigherTerm(r, m)) return "ok";
  }
  if (m.type === "MsgVote" || m.type === "MsgPreVote") {
    handleVoteRequest(r, m);
    return "ok";
  }
  // rule role
  switch (r.role) {
    case "leader":
      return stepLeader(r, m);
    case "candidate":
    case "preCandidate":
      return stepCandidate(r, m);
    case "follower":
      return stepFollower(r, m);
  }
}

function traceTerm(
  r: Raft,
  kind: "termMatched" | "futureTermAllowed" | "staleLeaderRejected",
  m: Message,
): void {
  r.trace?.detail?.({ kind, node: r.id, term: r.term, messageTerm: m.term });
}

function ignore(r: Raft): StepResult {
  r.trace?.detail?.({ kind: "messageIgnored", node: r.id, role: r.role });
  return "ok";
}

/** The fields of a trace event about a message from another term. */
const termOf = (m: Message): Pick<Message, "type" | "from"> & { readonly messageTerm: Term } => ({
  type: m.type,
  from: m.from,
  messageTerm: m.term,
});

/**
 * A higher term makes any node a follower (Raft paper, section 5.1), with exceptions for PreVote and leader
 * leases. Returns false if the message should be ignored.
 */
function handleHigherTerm(r: Raft, m: Message): boolean {
  const isRequest = m.type === "MsgVote" || m.type === "MsgPreVote";
  if (isRequest && isLeaseValid(r) && !isLeaderTransfer(m)) {
    const leaseTicks = r.electionTicks - r.electionElapsedTicks;
    r.trace?.event({ kind: "voteIgnored", node: r.id, ...voteRequestOf(r, m), leaseTicks });
    return false;
  }
  // A pre-vote never changes our term, since it carries the term of a future election.
  if (m.type === "MsgPreVote" || (m.type === "MsgPreVoteResp" && !m.reject)) {
    traceTerm(r, "futureTermAllowed", m);
    return true;
  }
  r.trace?.event({ kind: "higherTermReceived", node: r.id, term: r.term, ...termOf(m) });
  const fromLeader = m.type === "MsgApp" || m.type === "MsgHeartbeat" || m.type === "MsgSnap";
  r.becomeFollower(m.term, fromLeader ? m.from : NO_NODE);
  return true;
}

function handleLowerTerm(r: Raft, m: Message): void {
  const fromLeader = m.type === "MsgHeartbeat" || m.type === "MsgApp";
  if (r.rejectStaleTerms && (fromLeader || m.type === "MsgSnap")) {
    traceTerm(r, "staleLeaderRejected", m);
    const response = message("MsgAppResp", m.from);
    response.reject = true;
    r.send(response);
  } else if (fromLeader && (r.checkQuorum || r.preVote)) {
    // This node may have a higher term because it campaigned while partitioned. With CheckQuorum or PreVote,
    // its vote requests are ignored, so this response is the only way to make the stale leader step down and
    // let the node rejoin.
    traceTerm(r, "staleLeaderRejected", m);
    r.send(message("MsgAppResp", m.from));
  } else if (m.type === "MsgPreVote" || (r.rejectStaleTerms && m.type === "MsgVote")) {
    // Without a rejection the cluster could deadlock: the candidate's log may be the only one that
    // is up to date, while its term is too low.
    r.trace?.event({
      kind: "voteRejected",
      node: r.id,
      ...voteRequestOf(r, m),
      reason: "staleTerm",
    });
    const response = message(`${m.type}Resp`, m.from);
    // The request's term keeps a candidate that has caught up since from counting this against its new election.
    if (m.type === "MsgVote") response.logTerm = m.term;
    response.term = r.term;
    response.reject = true;
    r.send(response);
  } else {
    r.trace?.event({ kind: "lowerTermIgnored", node: r.id, term: r.term, ...termOf(m) });
  }
}

function stepLeader(r: Raft, m: Message): StepResult {
  if (m.type === "MsgProp") return proposeEntries(r, m.entries);
  if (m.type === "MsgReadIndex") return handleReadIndex(r, m);
  if (m.type === "MsgForgetLeader") return "ok";
  const progress = findProgress(r, m.from);
  if (progress === undefined) return "ok";
  if (m.type === "MsgAppResp") handleAppendResponse(r, m, progress);
  else if (m.type === "MsgHeartbeatResp") handleHeartbeatResponse(r, m, progress);
  else if (m.type === "MsgTransferLeader") handleTransferLeader(r, m, progress);
  else ignore(r);
  return "ok";
}

function stepCandidate(r: Raft, m: Message): StepResult {
  switch (m.type) {
    case "MsgProp":
      return dropProposal(r);
    case "MsgApp":
    case "MsgHeartbeat":
    case "MsgSnap":
      // Another node has won the election of this term.
      r.trace?.detail?.({ kind: "leaderFound", node: r.id, from: m.from, term: m.term });
      r.becomeFollower(m.term, m.from);
      return stepFollower(r, m);
    case "MsgVoteResp":
      // A late response from the pre-vote phase, or to the request of an earlier term, is ignored.
      if (r.role === "candidate" && !(m.reject && m.logTerm !== NO_TERM)) handleVoteResponse(r, m);
      else ignore(r);
      return "ok";
    case "MsgPreVoteResp":
      if (r.role === "preCandidate") handleVoteResponse(r, m);
      else ignore(r);
      return "ok";
    case "MsgReadIndex":
      return "readIndexDropped";
    case "MsgTimeoutNow":
      r.trace?.event({
        kind: "timeoutNowIgnored",
        node: r.id,
        term: r.term,
        role: r.role,
        from: m.from,
      });
      return "ok";
    default:
      return ignore(r);
  }
}

function stepFollower(r: Raft, m: Message): StepResult {
  switch (m.type) {
    case "MsgProp":
      return forwardProposal(r, m);
    case "MsgApp":
      r.electionElapsedTicks = 0;
      r.lead = m.from;
      handleAppend(r, m);
      return "ok";
    case "MsgHeartbeat":
      // rule timer
      r.electionElapsedTicks = 0;
      r.lead = m.from;
      handleHeartbeat(r, m);
      return "ok";
    case "MsgSnap":
      r.electionElapsedTicks = 0;
      r.lead = m.from;
      handleSnapshot(r, m);
      return "ok";
    case "MsgForgetLeader":
      forgetLeader(r);
      return "ok";
    case "MsgTransferLeader":
      forwardTransferLeader(r, m);
      return "ok";
    case "MsgTimeoutNow":
      handleTimeoutNow(r, m);
      return "ok";
    case "MsgReadIndex":
      return forwardReadIndex(r, m);
    case "MsgReadIndexResp":
      return handleReadIndexResponse(r, m);
    default:
      return ignore(r);
  }
}

function forgetLeader(r: Raft): void {
  // Lease-based reads rely on followers not voting for others during the lease.
  if (r.readOnlyOption === "leaseBased") {
    r.trace?.event({ kind: "forgetLeaderIgnored", node: r.id });
    return;
  }
  if (r.lead === NO_NODE) return;
  r.trace?.event({ kind: "leaderForgotten", node: r.id, term: r.term, lead: r.lead });
  r.lead = NO_NODE;
}
