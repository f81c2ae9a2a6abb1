import { NO_INDEX, NO_NODE } from "../base/ids.ts";
import type { Index, NodeId } from "../base/ids.ts";
import { message } from "./message.ts";
import type { Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { ReadOnly } from "./readOnly.ts";
import { broadcastHeartbeat, forwardToLeader } from "./sending.ts";
import type { StepResult } from "./stepResult.ts";

/*
 * Linearizable reads without a log entry (Raft thesis, section 6.4). A read may be served once the
 * state machine has applied the read index: the commit index when the request arrived, provided
 * that the leader has confirmed its leadership since then.
 */

/** Leader: handles a ReadIndex request from its own host or from a follower. */
export function handleReadIndex(r: Raft, m: Message): StepResult {
  if (m.entries.length !== 1) return dropMalformed(r, m);
  // A new leader does not know which earlier entries are committed until it commits one of its own
  // term. This holds for a single voter too, whose stored commit index may be stale after a
  // restart.
  if (!r.hasCommittedEntryInCurrentTerm()) {
    r.pendingReadIndexMessages.push(m);
    return "ok";
  }
  startRead(r, m);
  return "ok";
}

/** Leader: handles the requests that were waiting for the first commit in this term. */
export function releasePendingReads(r: Raft): void {
  if (r.pendingReadIndexMessages.length === 0 || !r.hasCommittedEntryInCurrentTerm()) return;
  for (const m of r.pendingReadIndexMessages.splice(0)) startRead(r, m);
}

function startRead(r: Raft, m: Message): void {
  // Without a lease, skip the quorum check only if this node is the sole voter. A removed leader may still
  // lead a group whose only voter is another node.
  if (usesLease(r) || r.tracker.isSingleton(r.id)) {
    respondToRead(r, m, r.log.committed);
    return;
  }
  startRound(r, m);
  broadcastHeartbeat(r);
}

function usesLease(r: Raft): boolean {
  return r.readOnlyOption === "leaseBased" && leaseTicksLeft(r) > 0;
}

export function leaseTicksLeft(r: Raft): number {
  const { readOnly } = r;
  if (readOnly === null || !r.checkQuorum || r.leadTransferee !== NO_NODE) return 0;
  if (!r.hasCommittedEntryInCurrentTerm()) return 0;
  // A node that has become the sole voter forgets its promise when it restarts.
  if (r.pendingConfIndex > r.log.applied || !r.tracker.isVoter(r.id)) return 0;
  // So does a node that has stored nothing yet.
  const acked = (id: NodeId): Index =>
    r.progressOf(id).match === NO_INDEX ? NO_INDEX : readOnly.ackedBy(id);
  const { voters } = r.tracker;
  // Without promises a restarted follower votes at once, so no voter's election timer may be about to expire.
  const confirmed =
    r.readOnlyOption === "leaseBased"
      ? voters.committedIndex(acked)
      : Math.min(...voters.voters.map(acked));
  return r.lease.ticksLeft(confirmed);
}

/** Leader: with lease-based reads, the responses to the next heartbeats renew the lease. */
export function renewLease(r: Raft): void {
  if (r.readOnlyOption === "leaseBased" && !r.tracker.isSingleton(r.id)) startRound(r, null);
}

function startRound(r: Raft, request: Message | null): void {
  r.readOnly ??= new ReadOnly();
  r.readOnly.receiveAck(r.id, r.readOnly.add(request, r.log.committed));
  // In stored runs, a follower's read does not renew the lease.
  if (request === null || isLocal(r, request)) r.lease.roundStarted(r.readOnly.lastNumber);
}

const isLocal = (r: Raft, { from }: Message): boolean => from === NO_NODE || from === r.id;

/** Leader: a heartbeat response may confirm pending reads. */
export function confirmReads(r: Raft, m: Message): void {
  if (r.readOnly === null || m.context === null || m.context.length === 0) return;
  r.readOnly.receiveAck(m.from, m.context);
  for (const { request, commit } of r.readOnly.takeConfirmed(r.tracker.voters)) {
    if (request !== null) respondToRead(r, request, commit);
  }
}

function respondToRead(r: Raft, request: Message, commit: Index): void {
  if (isLocal(r, request)) {
    addReadState(r, commit, request);
    return;
  }
  const response = message("MsgReadIndexResp", request.from);
  response.index = commit;
  response.entries = request.entries;
  r.send(response);
}

/** Follower: forwards the request, since only the leader knows the current commit index. */
export function forwardReadIndex(r: Raft, m: Message): StepResult {
  if (r.lead === NO_NODE) {
    r.trace?.event({ kind: "readIndexWithoutLeader", node: r.id, term: r.term });
    return "readIndexDropped";
  }
  forwardToLeader(r, m);
  return "ok";
}

/** Follower: handles the leader's response to a forwarded request. */
export function handleReadIndexResponse(r: Raft, m: Message): StepResult {
  if (m.entries.length !== 1) return dropMalformed(r, m);
  addReadState(r, m.index, m);
  return "ok";
}

function addReadState(r: Raft, index: Index, request: Message): void {
  r.readStates = [...r.readStates, { index, requestContext: request.entries[0]!.data }];
}

/** A ReadIndex message must carry exactly one entry, which contains the context. */
function dropMalformed(r: Raft, m: Message): StepResult {
  r.trace?.event({
    kind: "readIndexMalformed",
    node: r.id,
    from: m.from,
    entryCount: m.entries.length,
  });
  return "readIndexDropped";
}
