import { NO_NODE } from "../base/ids.ts";
import { validateConfChanges, leaveJointEntry } from "./membership/membership.ts";
import type { Entry, Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { broadcastAppend, forwardToLeader } from "./sending.ts";
import type { StepResult } from "./stepResult.ts";
import { describeConfig } from "./membership/tracker.ts";

/* Proposals: appended by the leader, forwarded by followers, or dropped. */

/** Leader: appends the proposed entries and replicates them. */
export function proposeEntries(r: Raft, proposed: readonly Entry[]): StepResult {
  // A removed leader may remain the leader until the next election, but it must not append new entries.
  if (r.tracker.find(r.id) === undefined) return "proposalDropped";
  const transferee = r.leadTransferee;
  if (transferee !== NO_NODE) {
    r.trace?.event({ kind: "proposalDuringTransfer", node: r.id, term: r.term, transferee });
    return "proposalDropped";
  }
  const pendingConfIndex = r.pendingConfIndex;
  const entries = validateConfChanges(r, proposed);
  if (entries === "malformed" || !r.appendEntries(entries)) {
    // The membership change was not appended, so it is not pending.
    r.pendingConfIndex = pendingConfIndex;
    return "proposalDropped";
  }
  broadcastAppend(r);
  return "ok";
}

/** Follower: forwards a proposal to the leader. */
export function forwardProposal(r: Raft, m: Message): StepResult {
  if (r.lead === NO_NODE) return dropProposal(r);
  if (r.disableProposalForwarding) {
    r.trace?.event({ kind: "proposalNotForwarded", node: r.id, term: r.term, lead: r.lead });
    return "proposalDropped";
  }
  forwardToLeader(r, m);
  return "ok";
}

/** Drops a proposal on a candidate, or on a follower with no known leader. */
export function dropProposal(r: Raft): StepResult {
  r.trace?.event({ kind: "proposalWithoutLeader", node: r.id, term: r.term });
  return "proposalDropped";
}

/**
 * Leader: proposes exiting an `autoLeave` joint configuration once it has been applied. The proposal may be
 * dropped during a leadership transfer, so this is retried when the transfer ends.
 */
export function maybeAutoLeave(r: Raft): void {
  const { config } = r.tracker;
  if (!config.autoLeave || r.role !== "leader" || r.log.applied < r.pendingConfIndex) return;
  // The joint configuration stays in effect until this proposal is applied.
  const isProposed = proposeEntries(r, [leaveJointEntry()]) === "ok";
  const kind = isProposed ? "autoLeaveProposed" : "autoLeaveDropped";
  r.trace?.event({ kind, node: r.id, config: describeConfig(config) });
}
