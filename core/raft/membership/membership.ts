import { assert } from "../../base/assert.ts";
import { NO_BYTES } from "../../base/bytes.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { Changer, restoreConfig } from "./changer.ts";
import type { ChangeResult } from "./changer.ts";
import {
  asV2,
  decodeConfChange,
  encodeConfChange,
  entersJoint,
  leavesJoint,
} from "./confChange.ts";
import type { ConfChange, ConfChangeV2 } from "./confChange.ts";
import { JOINER_FIX } from "./joiner.ts";
import { isConfChange } from "../message.ts";
import type { ConfState, Entry } from "../message.ts";
import type { Raft } from "../raft.ts";
import { broadcastAppend, maybeSendAppend } from "../sending.ts";
import type { ConfChangeRefusal } from "../trace.ts";
import { toConfState, describeConfig } from "./tracker.ts";

/*
 * Membership changes (Raft thesis, section 4). A change is a log entry that takes effect on each node when
 * that node applies it, so only one may be pending at a time. With two pending changes, nodes could use
 * configurations whose majorities do not overlap.
 */

/** Takes the place of a rejected membership change in the log. */
const EMPTY_ENTRY: Entry = {
  term: NO_TERM,
  index: NO_INDEX,
  type: "EntryNormal",
  data: NO_BYTES,
};

/**
 * Leader: validates any membership changes among the proposed entries. As in etcd, an illegal change is
 * silently replaced with an empty entry, so the proposer must check what gets committed. Returns "malformed"
 * if a change cannot be decoded.
 */
export function validateConfChanges(
  r: Raft,
  proposed: readonly Entry[],
): readonly Entry[] | "malformed" {
  if (!proposed.some(isConfChange)) return proposed;
  const last = r.log.lastIndex();
  const entries: Entry[] = [];
  for (const [i, entry] of proposed.entries()) {
    const change = isConfChange(entry) ? decodeConfChange(entry) : null;
    if (change === null) {
      entries.push(entry);
      continue;
    }
    if ("error" in change) return "malformed";
    const refusal = r.disableConfChangeValidation ? null : findRefusal(r, asV2(change));
    if (refusal === null) {
      r.pendingConfIndex = (last + i + 1) as Index;
      entries.push(entry);
    } else {
      traceRefusal(r, asV2(change), refusal);
      entries.push(EMPTY_ENTRY);
    }
  }
  return entries;
}

function findRefusal(r: Raft, change: ConfChangeV2): ConfChangeRefusal | null {
  const { pendingConfIndex } = r;
  const { applied } = r.log;
  if (pendingConfIndex > applied) {
    return { kind: "unapplied", pendingIndex: pendingConfIndex, applied };
  }
  const isJoint = r.tracker.voters.outgoing.voters.length > 0;
  const wantsToLeave = change.changes.length === 0;
  if (isJoint && !wantsToLeave) return { kind: "joint" };
  if (!isJoint && wantsToLeave) return { kind: "notJoint" };
  // A change that cannot be applied would crash every node, even after a restart. No other change can be
  // applied before this one, so check it against the current configuration.
  const result = changedConfig(r, change);
  return "error" in result ? { kind: "illegal", error: result.error } : null;
}

function traceRefusal(r: Raft, change: ConfChangeV2, refusal: ConfChangeRefusal): void {
  r.trace?.event({
    kind: "confChangeIgnored",
    node: r.id,
    config: describeConfig(r.tracker.config),
    ...change,
    refusal,
  });
}

/**
 * Applies a committed membership change.
 *
 * @throws InvariantError with etcd's message if the change is illegal, which can happen only with
 * `disableConfChangeValidation`.
 */
export function applyConfChange(r: Raft, change: ConfChange): ConfState {
  const result = changedConfig(r, asV2(change));
  if ("error" in result) {
    const hasVoters = r.tracker.voters.voters.length > 0;
    assert(false, hasVoters ? result.error : `${result.error}. ${JOINER_FIX}`);
  }
  r.switchToConfig(result);
  afterConfigSwitch(r);
  return toConfState(r.tracker.config);
}

/** Returns the configuration after `change`, or etcd's error message if the change is illegal. */
function changedConfig(r: Raft, change: ConfChangeV2): ChangeResult {
  const { config, progress, limits } = r.tracker;
  return changeWith(new Changer(config, progress, r.log.lastIndex(), limits), change);
}

/** Returns the membership after the change in `entry`, or why no node can apply that change. */
export function confStateAfter(
  before: ConfState,
  entry: Entry,
): ConfState | { readonly error: string } {
  const change = decodeConfChange(entry);
  if ("error" in change) return change;
  const limits = { maxMessages: 1, maxBytes: 0 };
  const restored = restoreConfig(before, entry.index, limits);
  if ("error" in restored) return restored;
  const changer = new Changer(restored.config, restored.progress, entry.index, limits);
  const result = changeWith(changer, asV2(change));
  return "error" in result ? result : toConfState(result.config);
}

function changeWith(changer: Changer, change: ConfChangeV2): ChangeResult {
  if (leavesJoint(change)) return changer.leaveJoint();
  if (!entersJoint(change)) return changer.simple(change.changes);
  return changer.enterJoint(change.transition !== "jointExplicit", change.changes);
}

/** Leader: reacts to a new configuration. */
function afterConfigSwitch(r: Raft): void {
  if (r.role !== "leader") return;
  const own = r.tracker.find(r.id);
  if (own === undefined || own.isLearner) {
    // A removed or demoted leader may continue until another leader is elected (thesis 4.2.2).
    if (r.stepDownOnRemoval) r.becomeFollower(r.term, NO_NODE);
    return;
  }
  if (r.maybeCommit()) {
    // More entries may be committed under the new configuration.
    broadcastAppend(r);
  } else {
    // A new member gets its first entries now instead of with the next proposal or heartbeat.
    for (const member of r.tracker.members) {
      if (member.id !== r.id) maybeSendAppend(r, member, false);
    }
  }
  if (!r.tracker.isVoter(r.leadTransferee)) r.leadTransferee = NO_NODE;
}

/**
 * Creates the empty change that exits a joint configuration. It has no payload, so no size limit can reject
 * it.
 */
export const leaveJointEntry = (): Entry => ({
  ...EMPTY_ENTRY,
  ...encodeConfChange({ transition: "auto", changes: [], context: NO_BYTES }),
});
