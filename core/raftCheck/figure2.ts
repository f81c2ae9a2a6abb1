/**
 * Names the rule of the Raft paper's Figure 2 that a failed run broke first. These are not invariants, because a correct
 * Raft may depart from the figure: they only explain a violation that has already occurred.
 */
import { formatSeconds, nodeName } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import type { Payload } from "../machines/network/network.ts";
import { fieldOf, outcomeOf } from "./messageFields.ts";
import {
  compareLogs,
  lastIndex,
  lastTerm,
  matchIndex,
  snapshotIndex,
  termAt,
} from "./nodeState.ts";

import type { NodeState } from "./protocol.ts";
import { becameLeader, isStart, type NodeStep } from "./recording.ts";

/** A step and its context. */
interface Facts extends NodeStep {
  /** The step that sent the message that this one handled. */
  readonly sender: NodeStep | undefined;
  /** At a restart, the node's last step that sent a message. */
  readonly beforeCrash: NodeStep | undefined;
  readonly earlier: readonly NodeStep[];
  readonly nodeCount: number;
}

/** Completes a sentence that starts with the node's name, or returns null if the step obeyed the rule. */
type Test = (facts: Facts) => string | null;

const RULES: readonly (readonly [rule: string, test: Test])[] = [
  ["Persistent state: save currentTerm, votedFor and the log before responding", lostState],
  ["All servers: on a higher term, adopt it and become a follower", ignoredTerm],
  ["RequestVote and AppendEntries, rule 1: reject a request with an older term", obeyedOldTerm],
  ["RequestVote, rule 2: vote for at most one candidate in each term", changedVote],
  ["RequestVote, rule 2: the candidate's log must be at least as up-to-date", votedForStaleLog],
  ["Candidates: become leader only with votes from a majority in this term", wonWithoutMajority],
  ["AppendEntries, rules 2 to 4: append only after a matching entry", appendedAfterMismatch],
  ["AppendEntries, rule 3: delete only entries that conflict with new ones", truncatedNeedlessly],
  ["AppendEntries, rule 5: commit no further than the last new entry", committedUnverified],
  ["Leaders: commit only an entry of the current term that a majority has", committedEarly],
];

/** Empty if the reported state shows no broken rule. */
export interface Diagnosis {
  /** The rule of Figure 2 that was broken first, and how, in two sentences. */
  readonly figure2?: string;
  /** The number of the step that broke it. */
  readonly figure2Step?: number;
}

export function diagnose(journal: readonly NodeStep[], nodeCount: number): Diagnosis {
  // A duplicate has the payload of its original.
  const senders = new Map<Payload | undefined, NodeStep>();
  const lastSent = new Map<NodeId, NodeStep>();
  const earlier: NodeStep[] = [];
  for (const step of journal) {
    const { node, cause, exchange, atUs } = step;
    const beforeCrash = isStart(step) ? lastSent.get(node) : undefined;
    const facts = { ...step, sender: senders.get(cause?.payload), beforeCrash, earlier, nodeCount };
    earlier.push(step);
    for (const [rule, test] of step.state.term === undefined ? [] : RULES) {
      const deed = test(facts);
      if (deed === null) continue;
      const figure2 = `${rule}. At ${formatSeconds(atUs)}, ${nodeName(node)} ${deed}.`;
      return { figure2, figure2Step: exchange.in.step };
    }
    for (const { payload } of step.sent) senders.set(payload, step);
    // A leader may send its entries while it is still saving them.
    const mayBeUnsaved = step.doneAtUs === null && step.state.role === "leader";
    if (step.sent.length > 0 && !mayBeUnsaved) lastSent.set(node, step);
    else if (lastSent.has(node) && mayHaveRemoved(step)) lastSent.delete(node);
  }
  return {};
}

const termOf = ({ term = 0 }: NodeState): number => term;
const hasAdded = ({ before, state }: NodeStep): boolean =>
  before.log !== undefined && matchIndex(before, state) < lastIndex(state);
const mayHaveRemoved = ({ before, state }: NodeStep): boolean =>
  matchIndex(before, state) < lastIndex(before);
const hasRemoved = (step: NodeStep): boolean =>
  step.state.log !== undefined && mayHaveRemoved(step);
const hasCommitted = ({ before, state }: NodeStep): boolean =>
  state.log !== undefined && (state.commit ?? 0) > (before.commit ?? Infinity);
const hasVotedForSender = ({ before, state, cause }: NodeStep): boolean =>
  cause !== null &&
  state.voted_for === cause.from.name &&
  (before.voted_for !== state.voted_for || before.term !== state.term);
const isFromLeader = (facts: Facts): facts is Facts & { sender: NodeStep } =>
  facts.sender?.state.role === "leader" && facts.state.role !== "leader";
const nodesThat = ({ earlier }: Facts, test: (step: NodeStep) => boolean): number =>
  new Set(earlier.filter(test).map(({ node }) => node)).size;

function lostState({ beforeCrash, state }: Facts): string | null {
  if (beforeCrash === undefined) return null;
  const was = beforeCrash.state;
  let lost: string;
  if (termOf(state) < termOf(was)) lost = `its term ${was.term}`;
  else if (state.term === was.term && was.voted_for && state.voted_for === null)
    lost = `its vote for ${was.voted_for}`;
  else if (state.log && matchIndex(was, state) < lastIndex(was))
    lost = `entry ${matchIndex(was, state) + 1}`;
  else return null;
  const why =
    beforeCrash.doneAtUs === null ? ", because it had sent a message before its save" : "";
  return `restarted without ${lost}${why}`;
}

function ignoredTerm({ before, state, sender }: Facts): string | null {
  if (before.role === "leader" && state.role === "leader" && before.term !== state.term)
    return `moved to term ${state.term}, but remained the leader`;
  if (sender?.state.role !== "leader" || termOf(sender.state) <= termOf(state)) return null;
  // Pre-votes and forwarded requests need not carry their sender's term.
  if (!sender.sent.every(({ payload }) => hasTerm(payload, sender.state))) return null;
  return `stayed in term ${state.term} after a message from the leader of term ${sender.state.term}`;
}

const hasTerm = (payload: Payload, { term }: NodeState): boolean =>
  payload.kind === "program" && fieldOf(payload.body, "term") === term;

function obeyedOldTerm(facts: Facts): string | null {
  const { before, state, sender } = facts;
  if (sender?.state.term === undefined || sender.state.term >= termOf(before)) return null;
  const hasChangedLog = isFromLeader(facts) && (hasAdded(facts) || hasRemoved(facts));
  if (!hasChangedLog && !hasVotedForSender(facts) && termOf(state) >= termOf(before)) return null;
  return `was in term ${before.term}, but acted on a message of term ${sender.state.term}`;
}

function changedVote({ before, state, earlier }: Facts): string | null {
  if (before.term !== state.term || !before.voted_for || state.voted_for === before.voted_for)
    return null;
  const hasWon = (step: NodeStep): boolean =>
    becameLeader(step) && step.state.term === state.term && nodeName(step.node) === state.voted_for;
  if (earlier.some(hasWon)) return null;
  return `changed its vote in term ${state.term} from ${before.voted_for} to ${state.voted_for ?? "none"}`;
}

function votedForStaleLog(facts: Facts): string | null {
  const { before, state, sender } = facts;
  if (!hasVotedForSender(facts) || sender?.state.role !== "candidate" || !sender.state.log)
    return null;
  const other = sender.state;
  if (!before.log || compareLogs(other, before) >= 0) return null;
  const end = (of: NodeState): string => `index ${lastIndex(of)}, term ${lastTerm(of)}`;
  return `voted for ${state.voted_for}, whose log ends at ${end(other)}, although its own ends at ${end(before)}`;
}

function wonWithoutMajority(facts: Facts): string | null {
  const { node, before, state, nodeCount } = facts;
  if (state.role !== "leader" || before.role === "leader" || !("voted_for" in state)) return null;
  const hasVoted = (step: NodeStep): boolean =>
    step.state.term === state.term && step.state.voted_for === nodeName(node);
  // A node with threads may grant a vote and leave the term in one step.
  const hasGranted = ({ sent }: NodeStep): boolean =>
    sent.some(
      ({ to, payload }) =>
        to.name === nodeName(node) && hasTerm(payload, state) && outcomeOf(payload.body) === true,
    );
  const votes = nodesThat(
    facts,
    (step) => step.node === node || hasVoted(step) || hasGranted(step),
  );
  if (2 * votes > nodeCount) return null;
  return `became leader of term ${state.term} with ${votes} of ${nodeCount} votes`;
}

/** A node with threads may also finish a newer request in this step, which had arrived earlier. */
function matchWithLeader({ node, state, sender, earlier }: Facts & { sender: NodeStep }): number {
  const since = earlier.slice(earlier.lastIndexOf(sender));
  const received = new Set(
    since.filter((step) => step.node === node).map(({ cause }) => cause?.payload),
  );
  const senders = since.filter(
    (step) =>
      step.node === sender.node &&
      step.state.term === sender.state.term &&
      step.sent.some(({ payload }) => received.has(payload)),
  );
  return Math.max(...senders.map((step) => matchIndex(state, step.state)));
}

function appendedAfterMismatch(facts: Facts): string | null {
  if (!isFromLeader(facts) || !facts.sender.state.log || !hasAdded(facts)) return null;
  const match = matchWithLeader(facts);
  if (match >= lastIndex(facts.state)) return null;
  return `accepted entries, but its log still differs from the leader's at index ${match + 1}`;
}

function truncatedNeedlessly(facts: Facts): string | null {
  const { before, state } = facts;
  if (!hasRemoved(facts) || hasAdded(facts) || snapshotIndex(state) !== snapshotIndex(before))
    return null;
  if (facts.sender && !facts.sender.state.log) return null;
  const first = lastIndex(state) + 1;
  // Deleting a conflicting entry early is harmless.
  const leaders = facts.sender && termAt(facts.sender.state, first);
  if (leaders !== undefined && leaders !== termAt(before, first)) return null;
  return `deleted its entries from index ${first}, although none of them conflicted`;
}

function committedUnverified(facts: Facts): string | null {
  if (!isFromLeader(facts) || !facts.sender.state.log || !hasCommitted(facts)) return null;
  const { commit } = facts.state;
  const match = matchWithLeader(facts);
  if (commit! <= match) return null;
  return `committed index ${commit}, but its log matches the leader's only up to index ${match}`;
}

function committedEarly(facts: Facts): string | null {
  const { state, nodeCount } = facts;
  if (state.role !== "leader" || !hasCommitted(facts)) return null;
  const commit = state.commit!;
  const term = termAt(state, commit);
  if (term === undefined) return `committed index ${commit}, which is not in its log`;
  const mayHaveEntry = ({ state: other }: NodeStep): boolean =>
    other.log ? termAt(other, commit) === term : termOf(other) >= term;
  const replicas = nodesThat(facts, mayHaveEntry);
  if (2 * replicas <= nodeCount)
    return `committed entry ${commit}, which only ${replicas} of ${nodeCount} nodes had`;
  if (term === state.term || replicas === nodeCount) return null;
  return `committed entry ${commit} of term ${term} by counting replicas in term ${state.term}`;
}
