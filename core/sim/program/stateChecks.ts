import { crc32c } from "../../base/crc32c.ts";
import { nodeName } from "../../base/format.ts";
import { index, nodeId, term } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { isEqual } from "../../base/isEqual.ts";
import { utf8Encode } from "../../base/utf8.ts";
import type { Entry } from "../../raft/message.ts";
import { firstBreach } from "../checkers/checker.ts";
import type { Breach, RaftChecker, Rule } from "../checkers/checker.ts";
import { ElectionSafety } from "../checkers/raft/electionSafety.ts";
import { HARD_STATE_KEPT, lostTermOrVote } from "../checkers/raft/hardStateKept.ts";
import type { TermAndVote } from "../checkers/raft/hardStateKept.ts";
import { LeaderAppendOnly } from "../checkers/raft/leaderAppendOnly.ts";
import { LeaderCompleteness } from "../checkers/raft/leaderCompleteness.ts";
import { LogMatching } from "../checkers/raft/logMatching.ts";
import { RaftWatch } from "../checkers/raft/raftStep.ts";
import type { RaftProbe } from "../checkers/raft/raftStep.ts";
import { StateMachineSafety } from "../checkers/raft/stateMachineSafety.ts";
import { canonicalJson } from "./json.ts";
import { entryAt, lastIndex, matchIndex, snapshotIndex, termAt } from "./nodeState.ts";
import type { NodeState, StageName } from "./protocol.ts";

/** An invariant, the first stage that exercises it, and the state that it needs. */
export interface Check {
  readonly rule: Rule;
  readonly stage: StageName;
  readonly fields: readonly (keyof NodeState)[];
}

const APPLIED_IN_ORDER: Rule = {
  name: "Committed entries are applied in order",
  meaning: "A node applies only committed entries, and goes back only when it restarts.",
};
const STORES_AGREE: Rule = {
  name: "Stores agree",
  meaning: "Nodes that have applied the same entries have the same keys and values.",
};

/** Feeds the nodes' reported state to the checkers that also watch the brokers. */
export class StateChecks {
  readonly checks: readonly Check[];
  readonly #safety = new StateMachineSafety("keys or values");
  readonly #checkers: readonly RaftChecker[];
  readonly #watches = new Map<NodeId, RaftWatch>();
  /** The term and vote with which each node last sent a message. */
  readonly #announced = new Map<NodeId, TermAndVote>();

  constructor() {
    const figure3 = [
      [new ElectionSafety(), "election", ["role", "term"]],
      [new LeaderAppendOnly(), "replication", ["role", "term", "log"]],
      [new LogMatching(), "replication", ["log"]],
      [new LeaderCompleteness(), "replication", ["role", "term", "log", "commit"]],
      [this.#safety, "replication", ["log", "commit"]],
    ] as const;
    this.#checkers = figure3.map(([checker]) => checker);
    this.checks = [
      ...figure3.map(([{ rule }, stage, fields]) => ({ rule, stage, fields })),
      { rule: HARD_STATE_KEPT, stage: "election", fields: ["term", "voted_for"] },
      { rule: APPLIED_IN_ORDER, stage: "replication", fields: ["commit", "applied"] },
      { rule: STORES_AGREE, stage: "replication", fields: ["applied", "kv"] },
    ];
  }

  started(node: NodeId): void {
    this.#watches.set(node, new RaftWatch(node));
  }

  /** `hasSent` is true if the step sent a message to a node, which binds the sender to its term and vote. */
  check(node: NodeId, before: NodeState, state: NodeState, hasSent: boolean): Breach | null {
    const breach = this.#checkVote(node, state, hasSent);
    if (breach !== null || state === before) return breach;
    return (
      checkApplied(node, before, state) ??
      this.#checkFigure3(node, before, state) ??
      this.#checkStore(node, before, state)
    );
  }

  #checkVote(node: NodeId, state: NodeState, hasSent: boolean): Breach | null {
    if (state.term === undefined) return null;
    const was = this.#announced.get(node);
    const isVoteUnknown = state.voted_for === undefined && was?.term === state.term;
    const vote = isVoteUnknown ? was.vote : nodeId(Number(state.voted_for?.slice(1) ?? 0));
    const is = { term: term(state.term), vote };
    if (hasSent) this.#announced.set(node, is);
    const lost = was === undefined ? null : lostTermOrVote(was, is, "sent a message in");
    if (lost === null) return null;
    const text = `${nodeName(node)} ${lost}`;
    return { rule: HARD_STATE_KEPT, text, nodes: [node], term: was?.term };
  }

  #checkFigure3(node: NodeId, before: NodeState, state: NodeState): Breach | null {
    const watch = this.#watches.get(node)!;
    const isChecked = (rule: Rule): boolean =>
      this.checks.some((it) => it.rule === rule && it.fields.every((field) => field in state));
    const see = (seen: NodeState, last: NodeState): Breach | null =>
      watch.refresh(probeOf(seen, last)) ? firstBreach(this.#checkers, watch, isChecked) : null;
    const compacted = snapshotIndex(state) - snapshotIndex(before);
    const { log } = before;
    if (compacted === 0 || !log || termAt(before, snapshotIndex(state)) !== state.snapshot_term)
      return see(state, before);
    // An entry can be committed and compacted in one step, and the checkers must see it in between.
    const whole = {
      ...state,
      snapshot_index: snapshotIndex(before),
      snapshot_term: before.snapshot_term ?? 0,
      log: [...log.slice(0, compacted), ...state.log!],
    };
    return see(whole, before) ?? see(state, whole);
  }

  #checkStore(node: NodeId, before: NodeState, { applied, kv }: NodeState): Breach | null {
    if (applied === undefined || kv === undefined) return null;
    if (applied === before.applied && isEqual(kv, before.kv)) return null;
    const hash = crc32c(utf8Encode(canonicalJson(kv)));
    const evidence = this.#safety.checkState(node, index(applied), hash);
    if (evidence === null) return null;
    if (applied !== before.applied) return { rule: STORES_AGREE, ...evidence };
    const text = `${nodeName(node)} changed its store, but its applied index is still ${applied}.`;
    return { rule: STORES_AGREE, text, nodes: [node] };
  }
}

function checkApplied(node: NodeId, before: NodeState, state: NodeState): Breach | null {
  const { applied = 0, commit = Infinity } = state;
  let problem: string;
  if (applied > Math.max(commit, snapshotIndex(state)))
    problem = `applied entry ${applied}, but its commit index is ${commit}`;
  else if (applied < (before.applied ?? 0))
    problem = `moved its applied index back from ${before.applied} to ${applied}`;
  else if (snapshotIndex(state) < snapshotIndex(before))
    problem = `moved its snapshot back from index ${snapshotIndex(before)} to ${snapshotIndex(state)}`;
  else return null;
  return { rule: APPLIED_IN_ORDER, text: `${nodeName(node)} ${problem}.`, nodes: [node] };
}

function probeOf(state: NodeState, before: NodeState): RaftProbe {
  const commit = index(Math.min(state.commit ?? 0, lastIndex(state)));
  const toEntry = (at: number): Entry => {
    const entry = entryAt(state, at)!;
    const data = utf8Encode(canonicalJson(entry.op ?? null));
    return { type: "EntryNormal", index: index(at), term: term(entry.term), data };
  };
  return {
    role: state.role === "leader" && state.term !== undefined ? "leader" : "follower",
    term: term(state.term ?? 0),
    commit,
    applied: index(state.applied ?? commit),
    firstIndex: index(snapshotIndex(state) + 1),
    lastIndex: index(lastIndex(state)),
    unchangedUpTo: index(matchIndex(before, state)),
    termAt: (at) => term(termAt(state, at)!),
    entries: (lo, hi) => Array.from({ length: hi - lo }, (_, at) => toEntry(lo + at)),
  };
}
