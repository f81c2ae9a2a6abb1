import { nodeName } from "../../../base/format.ts";
import { index } from "../../../base/ids.ts";
import type { NodeId, Term } from "../../../base/ids.ts";
import type { Entry } from "../../../raft/message.ts";
import type { Evidence, Invariant, RaftChecker } from "../checker.ts";
import { isSameEntry } from "./raftStep.ts";
import type { RaftStep } from "./raftStep.ts";

/** A committed entry, with the node that first committed it and that node's term. */
interface Commitment {
  readonly entry: Entry;
  readonly node: NodeId;
  readonly term: Term;
}

/**
 * Raft paper, Figure 3. The relevant term is the one in which an entry was committed, not the entry's own: a
 * stale candidate may win an older term late and lack entries that a later leader has since committed.
 * Entries in a leader's snapshot count as present if the snapshot's last entry matches the committed one.
 */
export class LeaderCompleteness implements RaftChecker {
  readonly rule: Invariant = {
    id: "leader-completeness",
    name: "Leader Completeness",
    meaning: "Once an entry is committed, every leader of a later term has it in its log.",
  };
  /** Indexed by log index minus 1. A leader commits an entry before any follower does, so none is missed. */
  readonly #commitments: Commitment[] = [];

  check(step: RaftStep): Evidence | null {
    const evidence = step.becameLeader ? this.#checkLeader(step) : null;
    this.#note(step);
    return evidence;
  }

  #checkLeader(leader: RaftStep): Evidence | null {
    const { firstIndex } = leader;
    for (let i = Math.max(firstIndex - 1, 1); i <= this.#commitments.length; i++) {
      const { entry, node, term } = this.#commitments[i - 1]!;
      if (term >= leader.term || holds(leader, entry)) continue;
      return {
        text:
          `${nodeName(leader.node)} became leader of term ${leader.term} without entry ${entry.index} of term ` +
          `${entry.term}, which ${nodeName(node)} committed in term ${term}.`,
        nodes: [leader.node, node],
        position: entry.index,
      };
    }
    return null;
  }

  #note(step: RaftStep): void {
    for (let i = this.#commitments.length + 1; i <= step.commit; i++) {
      const entry = step.entryAt(index(i));
      if (entry === undefined) return;
      this.#commitments.push({ entry, node: step.node, term: step.term });
    }
  }
}

function holds(leader: RaftStep, entry: Entry): boolean {
  const isLastInSnapshot = entry.index === leader.firstIndex - 1;
  if (isLastInSnapshot) return leader.termAt(entry.index) === entry.term;
  const held = leader.entryAt(entry.index);
  return held !== undefined && isSameEntry(held, entry);
}
