import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { hup } from "./election.ts";
import { message } from "./message.ts";
import type { Message } from "./message.ts";
import type { Progress } from "./progress.ts";
import { maybeAutoLeave } from "./proposal.ts";
import type { Raft } from "./raft.ts";
import { forwardToLeader, maybeSendAppend } from "./sending.ts";

/*
 * Leadership transfer (Raft thesis, section 3.10): the leader stops accepting proposals, brings the
 * transferee's log up to date, and then tells it to start an election immediately.
 */

/** Leader: handles a request to transfer leadership to `m.from`, whose Progress is `progress`. */
export function handleTransferLeader(r: Raft, m: Message, progress: Progress): void {
  const transferee = m.from;
  if (progress.isLearner) {
    r.trace?.event({ kind: "transferToLearner", node: r.id });
    return;
  }
  const earlier = r.leadTransferee;
  if (earlier === transferee) {
    r.trace?.event({ kind: "transferRepeated", node: r.id, term: r.term, transferee });
    return;
  }
  if (earlier !== NO_NODE) {
    r.leadTransferee = NO_NODE;
    r.trace?.event({ kind: "transferAborted", node: r.id, term: r.term, transferee: earlier });
  }
  if (transferee === r.id) {
    r.trace?.event({ kind: "transferToSelf", node: r.id });
    maybeAutoLeave(r);
    return;
  }
  r.trace?.event({ kind: "transferStarted", node: r.id, term: r.term, transferee });
  // The transfer must finish within one election timeout, or it is aborted.
  r.electionElapsedTicks = 0;
  r.leadTransferee = transferee;
  if (progress.match === r.log.lastIndex()) {
    sendTimeoutNow(r, transferee);
    r.trace?.event({ kind: "transferUpToDate", node: r.id, transferee });
  } else {
    maybeSendAppend(r, progress, true);
  }
}

/**
 * Leader: a peer has acknowledged entries. If it is the transferee and up to date, it may campaign.
 */
export function continueTransfer(r: Raft, progress: Progress): void {
  if (progress.id !== r.leadTransferee || progress.match !== r.log.lastIndex()) return;
  r.trace?.event({ kind: "transferCaughtUp", node: r.id, transferee: progress.id });
  sendTimeoutNow(r, progress.id);
}

function sendTimeoutNow(r: Raft, to: NodeId): void {
  // This message can start an election at any later time, even after the transfer was aborted.
  r.lease.giveUp();
  r.send(message("MsgTimeoutNow", to));
}

/** Follower: forwards the request to the leader. */
export function forwardTransferLeader(r: Raft, m: Message): void {
  if (r.lead === NO_NODE) {
    r.trace?.event({ kind: "transferWithoutLeader", node: r.id, term: r.term });
    return;
  }
  forwardToLeader(r, m);
}

/** Follower: the leader has told this node to start an election. */
export function handleTimeoutNow(r: Raft, m: Message): void {
  r.trace?.event({ kind: "timeoutNowReceived", node: r.id, term: r.term, from: m.from });
  // Skips PreVote and ignores leader leases, because the leader requested this election.
  hup(r, "transfer");
}
