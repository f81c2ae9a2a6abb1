import { assert } from "../base/assert.ts";
import { NO_INDEX, NO_NODE } from "../base/ids.ts";
import type { Index, NodeId } from "../base/ids.ts";
import { isConfChange, message } from "./message.ts";
import type { Message, Snapshot } from "./message.ts";
import type { Progress } from "./progress.ts";
import type { Raft } from "./raft.ts";
import { confirmReads, releasePendingReads } from "./readIndex.ts";
import { broadcastAppend, maybeSendAppend, traceProgress } from "./sending.ts";
import type { StepResult } from "./stepResult.ts";
import { continueTransfer } from "./transfer.ts";

/*
 * Log replication (Raft paper, section 5.3): how followers handle the messages of sending.ts, and
 * how the leader handles their responses.
 */

/** AppendEntries, receiver side (Raft paper, figure 2). */
export function handleAppend(r: Raft, m: Message): void {
  if (r.requestedSnapshot !== NO_INDEX) {
    sendSnapshotRequest(r);
    return;
  }
  const response = message("MsgAppResp", m.from);
  const previous = r.log.committed;
  // rule outdated
  if (m.index < r.log.committed) {
    r.trace?.detail?.({ kind: "appendOutdated", node: r.id, index: m.index, commit: previous });
    // We have already committed these entries; the leader's match index for us is stale.
    response.index = r.log.committed;
    r.send(response);
    return;
  }
  const lastNew = r.log.maybeAppend(m);
  if (lastNew !== undefined) {
    r.trace?.detail?.({ kind: "appendAccepted", node: r.id, index: m.index, logTerm: m.logTerm });
    traceFollowedCommit(r, m, previous);
    response.index = lastNew;
    r.send(response);
    return;
  }
  r.trace?.event({
    kind: "appendRejected",
    node: r.id,
    from: m.from,
    index: m.index,
    logTerm: m.logTerm,
    ownTerm: r.log.termOrZero(m.index),
  });
  // Up to m.index the leader's log has no term above m.logTerm, so our entries with higher terms conflict
  // with it. The hint skips all of them in one step.
  const last = r.log.lastIndex();
  const hint = r.log.findConflictByTerm(m.index < last ? m.index : last, m.logTerm);
  response.index = m.index;
  response.reject = true;
  response.rejectHint = hint.index;
  response.logTerm = hint.term;
  r.send(response);
}

function traceFollowedCommit(r: Raft, m: Message, previous: Index): void {
  r.trace?.detail?.({
    kind: "commitFollowed",
    node: r.id,
    leaderCommit: m.commit,
    previous,
    commit: r.log.committed,
  });
}

export function handleHeartbeat(r: Raft, m: Message): void {
  r.trace?.detail?.({ kind: "heartbeatAccepted", node: r.id, from: m.from, term: m.term });
  const previous = r.log.committed;
  r.log.commitTo(m.commit);
  traceFollowedCommit(r, m, previous);
  r.lease.promise();
  if (r.requestedSnapshot !== NO_INDEX) {
    sendSnapshotRequest(r);
    return;
  }
  const response = message("MsgHeartbeatResp", m.from);
  response.context = m.context;
  r.send(response);
}

/**
 * InstallSnapshot: the leader has compacted the entries that this node needs (Raft paper, section
 * 7).
 */
export function handleSnapshot(r: Raft, m: Message): void {
  assert(m.snapshot !== null, "a MsgSnap must carry a snapshot");
  const { index, term } = m.snapshot.metadata;
  const restored = restore(r, m.snapshot);
  r.trace?.event({
    kind: restored ? "snapshotRestored" : "snapshotIgnored",
    node: r.id,
    snapshotIndex: index,
    snapshotTerm: term,
    commit: r.log.committed,
  });
  const response = message("MsgAppResp", m.from);
  response.index = restored ? r.log.lastIndex() : r.log.committed;
  r.send(response);
}

/**
 * Requests a snapshot regardless of the log's contents, for a host that has lost its state machine's data
 * (raft-rs's request_snapshot). The request is repeated in response to every MsgApp and heartbeat.
 */
export function requestSnapshot(r: Raft): StepResult {
  const last = r.log.lastIndex();
  const isAllowed =
    r.role === "follower" &&
    r.lead !== NO_NODE &&
    !r.log.hasPendingSnapshot() &&
    r.requestedSnapshot === NO_INDEX &&
    // Only entries that this leader sent are certain to be in its log.
    r.log.lastTerm() === r.term;
  if (!isAllowed) return "requestSnapshotDropped";
  r.requestedSnapshot = last;
  sendSnapshotRequest(r);
  return "ok";
}

function sendSnapshotRequest(r: Raft): void {
  r.trace?.event({ kind: "snapshotRequested", node: r.id, index: r.requestedSnapshot });
  const response = message("MsgAppResp", r.lead);
  response.index = r.log.committed;
  response.reject = true;
  response.rejectHint = r.log.lastIndex();
  response.logTerm = r.log.lastTerm();
  r.send({ ...response, requestSnapshot: r.requestedSnapshot });
}

/** Replaces the log and the configuration with the snapshot. Returns false if the snapshot is stale. */
function restore(r: Raft, snapshot: Snapshot): boolean {
  const { index, term, confState } = snapshot.metadata;
  // A requested snapshot replaces even a matching log, but it must cover the whole log:
  // acknowledged entries must not be lost.
  const isRequested = r.requestedSnapshot !== NO_INDEX && index >= r.requestedSnapshot;
  // rule newer
  if (index < r.log.committed || (index === r.log.committed && !isRequested)) return false;
  assert(r.role === "follower", "only a follower may restore a snapshot");
  const members = [confState.voters, confState.learners, confState.votersOutgoing];
  if (!members.some((ids) => ids.includes(r.id))) {
    r.trace?.event({ kind: "snapshotLacksNode", node: r.id, confState });
    return false;
  }
  // The host is applying a membership change that this snapshot already contains, so restoring would apply it
  // twice. The leader will send another snapshot.
  if (r.log.hasUnapplied(isConfChange, r.log.applying)) return false;
  // rule retain
  if (!isRequested && r.log.matchesTerm(index, term)) {
    // The log contains all entries of the snapshot, so only the commit index moves.
    traceRestore(r, "commitFastForwarded", snapshot);
    r.log.commitTo(index);
    return false;
  }
  // rule discard
  r.log.restore(snapshot);
  // rule reset
  r.switchToConfState(confState);
  r.requestedSnapshot = NO_INDEX;
  traceRestore(r, "logRestored", snapshot);
  return true;
}

function traceRestore(
  r: Raft,
  kind: "logRestored" | "commitFastForwarded",
  snapshot: Snapshot,
): void {
  r.trace?.event({
    kind,
    node: r.id,
    snapshotIndex: snapshot.metadata.index,
    snapshotTerm: snapshot.metadata.term,
    commit: r.log.committed,
    lastIndex: r.log.lastIndex(),
    lastTerm: r.log.lastTerm(),
  });
}

/** Handles a MsgAppResp from a peer or from the leader itself. */
export function handleAppendResponse(r: Raft, m: Message, progress: Progress): void {
  progress.recentActive = true;
  if (m.reject) handleRejection(r, m, progress);
  else handleAcknowledgment(r, m, progress);
}

function handleRejection(r: Raft, m: Message, progress: Progress): void {
  if (m.requestSnapshot !== undefined) {
    if (!progress.maybeRequestSnapshot(m.index, m.requestSnapshot)) return;
    if (progress.state === "replicate") progress.becomeProbe();
    maybeSendAppend(r, progress, true);
    return;
  }
  r.trace?.event({
    kind: "rejectionReceived",
    node: r.id,
    from: m.from,
    index: m.index,
    hintIndex: m.rejectHint,
    hintTerm: m.logTerm,
  });
  // Up to the hint the follower has no term above m.logTerm, so our entries with higher terms cannot match.
  // This probes once per term instead of once per entry.
  // lesson the-last-common-entry, 2 lines
  const hint =
    m.logTerm > 0 ? r.log.findConflictByTerm(m.rejectHint, m.logTerm).index : m.rejectHint;
  // rule retry
  if (!progress.maybeDecreaseTo(m.index, hint))
    return traceNext(r, "rejectionOutdated", m, progress);
  traceProgress(r, "progressDecreased", progress);
  if (progress.state === "replicate") progress.becomeProbe();
  traceNext(r, "nextIndexLowered", m, progress);
  maybeSendAppend(r, progress, true);
}

function traceNext(
  r: Raft,
  kind: "nextIndexLowered" | "rejectionOutdated",
  m: Message,
  { next }: Progress,
): void {
  r.trace?.detail?.({ kind, node: r.id, from: m.from, index: m.index, next });
}

function handleAcknowledgment(r: Raft, m: Message, progress: Progress): void {
  // A response to a probe shows where the logs match, even if the match index stays the same.
  const probeAnswered = progress.state === "probe" && progress.match === m.index;
  // A requested snapshot may leave the match index unchanged.
  const requestAnswered =
    progress.requestedSnapshot !== NO_INDEX &&
    progress.state === "snapshot" &&
    m.index >= progress.pendingSnapshot;
  // rule match
  const isNew = progress.maybeUpdate(m.index) || probeAnswered || requestAnswered;
  r.trace?.detail?.({
    kind: isNew ? "ackCounted" : "ackOutdated",
    node: r.id,
    from: m.from,
    index: m.index,
    match: progress.match,
  });
  if (!isNew) return;
  if (progress.state === "probe") {
    progress.becomeReplicate();
  } else if (progress.state === "replicate") {
    progress.inflights.freeUpTo(m.index);
  } else if (progress.match + 1 >= r.log.firstIndex()) {
    // Any snapshot is acceptable, as long as we still have all entries after the end of the follower's log.
    traceProgress(r, "replicationResumed", progress);
    progress.requestedSnapshot = NO_INDEX;
    progress.becomeProbe();
    progress.becomeReplicate();
  }
  // Only a match index above the commit index can commit anything new.
  if (progress.match > r.log.committed && r.maybeCommit()) {
    releasePendingReads(r);
    if (r.broadcastsCommit()) broadcastAppend(r);
  } else if (m.from !== r.id && progress.canBumpCommit(r.log.committed) && r.broadcastsCommit()) {
    // Otherwise the follower would learn the commit index from the next heartbeat.
    maybeSendAppend(r, progress, true);
  }
  if (m.from === r.id) return;
  // The acknowledgment may have freed window space for several messages.
  while (maybeSendAppend(r, progress, false));
  continueTransfer(r, progress);
}

export function handleHeartbeatResponse(r: Raft, m: Message, progress: Progress): void {
  progress.recentActive = true;
  progress.paused = false;
  // Send a probe even if no entries are missing, because its response ends the probe state.
  // rule probe
  const isBehind = progress.match < r.log.lastIndex() || progress.state === "probe";
  r.trace?.detail?.({
    kind: isBehind ? "followerProbed" : "followerUpToDate",
    node: r.id,
    from: m.from,
    match: progress.match,
    lastIndex: r.log.lastIndex(),
  });
  if (isBehind) maybeSendAppend(r, progress, true);
  confirmReads(r, m);
}

/** Leader: the commit rule has changed, so more entries may be committed. */
export function maybeCommitAndBroadcast(r: Raft): void {
  if (r.role !== "leader" || !r.maybeCommit()) return;
  releasePendingReads(r);
  broadcastAppend(r);
}

/** Leader: the host reports whether a snapshot was delivered. */
export function handleSnapshotStatus(r: Raft, from: NodeId, rejected: boolean): void {
  const progress = findProgress(r, from);
  if (progress === undefined || progress.state !== "snapshot") return;
  if (rejected) progress.becomeProbeAfterFailedSnapshot();
  else progress.becomeProbe();
  progress.requestedSnapshot = NO_INDEX;
  traceProgress(r, rejected ? "snapshotFailed" : "snapshotSucceeded", progress);
  // Before sending again, wait for the follower's MsgAppResp or, after a failure, for the next heartbeat
  // response.
  progress.paused = true;
}

/** Leader: the host could not reach a peer, so messages sent optimistically are probably lost. */
export function handleUnreachable(r: Raft, from: NodeId): void {
  const progress = findProgress(r, from);
  if (progress === undefined) return;
  if (progress.state === "replicate") progress.becomeProbe();
  traceProgress(r, "peerUnreachable", progress);
}

/** The Progress of a node; undefined if it is not a member. */
export function findProgress(r: Raft, id: NodeId): Progress | undefined {
  const progress = r.tracker.find(id);
  if (progress === undefined) r.trace?.event({ kind: "progressMissing", node: r.id, peer: id });
  return progress;
}

/** Leader, once per election timeout: steps down unless a quorum is active (thesis 6.2). */
export function checkQuorumActive(r: Raft): void {
  if (!r.tracker.isQuorumActive()) {
    r.trace?.event({ kind: "lostQuorum", node: r.id });
    r.becomeFollower(r.term, NO_NODE);
  }
  for (const member of r.tracker.members) {
    if (member.id !== r.id) member.recentActive = false;
  }
}
