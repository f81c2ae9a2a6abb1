import { assert } from "../../base/assert.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { Index, NodeId, Term } from "../../base/ids.ts";
import { NO_LIMIT_BYTES } from "../log/entrySize.ts";
import { isConfChange } from "../message.ts";
import type { Entry } from "../message.ts";
import type { Raft } from "../raft.ts";
import { asV2, decodeConfChange } from "./confChange.ts";

/*
 * The founders of a group are not in its log, so a node that joins with other voters derives a wrong membership
 * from it, and can elect itself. A snapshot replaces the membership, and ends that risk.
 */

export const JOINER_FIX =
  "A node that joins must start with the voters that the group was created with, in confStateOf() or initialVoters. Discard its storage, and start it again.";

/**
 * Checks that the leader of `term` is a member here, or that the log explains why it is not.
 *
 * @throws InvariantError if only a wrong initial membership can explain it.
 */
export function checkLeaderIsMember(r: Raft, leader: NodeId, term: Term): void {
  const { log, tracker } = r;
  if (leader === NO_NODE || tracker.find(leader) !== undefined) return;
  if (term < r.term || log.firstIndex() > 1 || tracker.find(r.id) === undefined) return;
  // A log has the change that added its leader once it has an entry of that leader, or if no change can commit without it.
  if (log.lastTerm() < term && !tracker.isSingleton(r.id)) return;
  const entries = log.entriesFrom(1 as Index, NO_LIMIT_BYTES);
  if (typeof entries === "string" || entries.some((entry) => changesNode(entry, leader))) return;
  const voters = tracker.voters.voters.join(", ");
  assert(
    false,
    `Node ${r.id} has the voters [${voters}], but node ${leader} leads its group, and no entry adds that node. ${JOINER_FIX}`,
  );
}

function changesNode(entry: Entry, id: NodeId): boolean {
  const change = isConfChange(entry) ? decodeConfChange(entry) : null;
  if (change === null || "error" in change) return false;
  return asV2(change).changes.some(({ nodeId }) => nodeId === id);
}
