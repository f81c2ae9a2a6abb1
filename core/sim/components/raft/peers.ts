import { NO_BYTES } from "../../../base/bytes.ts";
import { index, nodeId, NO_INDEX, NO_TERM, term } from "../../../base/ids.ts";
import type { Index, NodeId } from "../../../base/ids.ts";
import { asV2, decodeConfChange, encodeConfChange, message } from "../../../raft/index.ts";
import type {
  ConfChange,
  ConfChangeV2,
  ConfState,
  Entry,
  Message,
  RaftStatus,
} from "../../../raft/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { changed, isChange, TRANSFER_CONTEXT } from "../../library/spec.ts";
import type { NodeSpec } from "./nodeSpec.ts";

export const SELF = nodeId(2);
const OTHERS = [1, 1, 1, 3, 3, 4, 5].map(nodeId);
const STEPS = ["AddNode", "AddLearnerNode", "RemoveNode"] as const;
/** Contexts that no heartbeat had: too short, too long, and too far ahead. */
const UNSENT_CONTEXTS = [[1], [1, 0, 0, 0, 0, 0, 0, 0, 0], [1, 0, 0, 0, 1, 0, 0, 0]];

/**
 * Generates the messages of a node's peers. They are arbitrary, except for what Raft guarantees to a node: a term has
 * one leader, and that leader's log contains all that the node knows to be committed.
 */
export class Peers {
  readonly #node: NodeSpec;
  readonly #firstConfig: ConfState;
  readonly #chance: Chance;
  /** Leaders that rarely commit replace the same entries again and again. */
  readonly #commitOdds: number;
  #leader = { id: nodeId(1), term: NO_TERM, commit: NO_INDEX };

  constructor(node: NodeSpec, firstConfig: ConfState, chance: Chance) {
    this.#node = node;
    this.#firstConfig = firstConfig;
    this.#chance = chance;
    this.#commitOdds = pick(chance, [2, 3, 30]);
  }

  any(): NodeId {
    return pick(this.#chance, OTHERS);
  }

  change({ votersOutgoing }: ConfState): ConfChangeV2 {
    const chance = this.#chance;
    const length = pick(chance, votersOutgoing.length > 0 ? [0, 0, 0, 1] : [0, 1, 1, 1, 2, 3, 4]);
    // Several steps often concern the same node.
    const favorite = this.any();
    const changes = Array.from({ length }, () => ({
      type: `ConfChange${pick(chance, STEPS)}` as const,
      nodeId: pick(chance, [SELF, favorite, favorite, this.any()]),
    }));
    const transition = pick(chance, ["auto", "auto", "auto", "jointExplicit"] as const);
    return { transition, changes, context: NO_BYTES };
  }

  /** Any part of a leader's log, a heartbeat or a snapshot. */
  fromLeader(status: RaftStatus, mustElect: boolean): Message {
    const chance = this.#chance;
    const own = this.#node.log;
    const isDeposed = this.#leader.term < status.term;
    const isLate = isDeposed && this.#leader.term > 0 && chance.below(4) === 0;
    const isComplete = this.#isComplete(this.#node.logs.get(this.#leader.term), status);
    if (mustElect || (!isLate && (isDeposed || !isComplete))) this.#elect(status);
    if (chance.below(2) === 0) this.#append();
    const leader = this.#leader;
    const log = this.#node.logs.get(leader.term)!;
    const last = log.length - 1;
    if (chance.below(this.#commitOdds) === 0)
      leader.commit = index(chance.between(Math.max(leader.commit, last - 3), last));
    const match = log.findLastIndex((entry) => own[entry.index]?.term === entry.term);
    const type = pick(chance, ["MsgApp", "MsgApp", "MsgApp", "MsgHeartbeat", "MsgSnap"] as const);
    const m = { ...message(type, SELF), from: leader.id, term: leader.term };
    if (type === "MsgHeartbeat")
      return { ...m, commit: index(Math.min(leader.commit, match)), context: Uint8Array.of(last) };
    if (type === "MsgSnap" && leader.commit > 0) {
      const at = index(
        Math.max(1, this.#near([leader.commit, leader.commit, status.commit], leader.commit)),
      );
      const metadata = { index: at, term: log[at]!.term, confState: this.#configAt(log, at) };
      return { ...m, snapshot: { metadata, data: NO_BYTES } };
    }
    const at = this.#near([match, match, status.commit, last], last);
    const entries = log.slice(at + 1, at + pick(chance, [1, 2, 3, 9, 9]));
    return {
      ...m,
      type: "MsgApp",
      index: at,
      logTerm: log[at]!.term,
      entries,
      commit: leader.commit,
    };
  }

  /** A vote request, or a response to one. */
  ballot(status: RaftStatus, type: Message["type"]): Message {
    const chance = this.#chance;
    const { log } = this.#node;
    const isRequest = type.endsWith("Vote");
    const reject = !isRequest && chance.below(4) === 0;
    const isAhead = isRequest ? chance.below(2) === 0 : type === "MsgPreVoteResp" && !reject;
    const m = { ...this.blank(status, type, Number(isAhead)), reject };
    if (!isRequest && !reject) return m;
    const commit = this.#near([status.commit + 1, status.lastIndex], status.lastIndex);
    return {
      ...m,
      index: this.#near([status.lastIndex], Infinity),
      logTerm: term(this.#near([log.at(-1)!.term], m.term)),
      priority: pick(chance, [-1, 0, 1, 1]),
      context: pick(chance, [null, null, TRANSFER_CONTEXT, Uint8Array.of(1)]),
      commit,
      commitTerm: term(this.#near([log[commit]!.term], m.term)),
    };
  }

  /** A follower's response, which may be for any message of the term. `contexts` are those of its heartbeats. */
  response(status: RaftStatus, contexts: readonly Uint8Array[]): Message {
    const chance = this.#chance;
    const { lastIndex, progress, commit } = status;
    const m = this.blank(status, chance.below(4) === 0 ? "MsgHeartbeatResp" : "MsgAppResp");
    if (m.type === "MsgHeartbeatResp") {
      const unsent = Uint8Array.from(pick(chance, UNSENT_CONTEXTS));
      return { ...m, context: pick(chance, [null, unsent, ...contexts.slice(-4)]) };
    }
    const {
      match = 0,
      next = 1,
      pendingSnapshot = 0,
    } = progress.find(({ id }) => id === m.from) ?? {};
    const at = this.#near(
      [match, match + 1, next - 1, next - 1, pendingSnapshot || commit],
      lastIndex,
    );
    if (chance.below(4) > 0) return { ...m, index: at };
    const rejectHint = index(chance.between(Math.max(0, at - 4), at));
    const rejection = {
      ...m,
      index: at,
      reject: true,
      rejectHint,
      logTerm: term(chance.below(m.term + 1)),
    };
    const requestSnapshot = index(Math.max(1, this.#near([at, status.firstIndex - 1], lastIndex)));
    return chance.below(4) > 0 ? rejection : { ...rejection, requestSnapshot };
  }

  /** A message that is usually `lead` terms ahead of the node. */
  blank(status: RaftStatus, type: Message["type"], lead = 0): Message {
    const skew = this.#chance.below(16) > 0 ? 0 : pick(this.#chance, [-1, -1, 1]);
    const at = term(Math.max(1, status.term + lead + skew));
    return { ...message(type, SELF), from: this.any(), term: at };
  }

  /** One of the values, or sometimes its neighbor, within [0, max]. */
  #near(values: readonly number[], max: number): Index {
    const value = pick(this.#chance, values) + pick(this.#chance, [-1, 0, 0, 0, 0, 1]);
    return index(Math.max(0, Math.min(value, max)));
  }

  /** The new leader may bring back entries that an earlier one has replaced. */
  #elect(status: RaftStatus): void {
    const { log, logs } = this.#node;
    const heirs = [...logs.values()].slice(-3).filter((each) => this.#isComplete(each, status));
    const base = pick(this.#chance, [log, ...heirs]);
    const length = Math.max(status.commit + 1, base.length - pick(this.#chance, [0, 0, 1, 2, 5]));
    const isOpen = status.term > 0 && !logs.has(status.term);
    this.#leader = {
      id: this.any(),
      term: term(status.term + Number(!isOpen)),
      commit: status.commit,
    };
    logs.set(this.#leader.term, base.slice(0, length));
    this.#append();
  }

  #isComplete(log: readonly Entry[] | undefined, { commit }: RaftStatus): boolean {
    return log?.[commit]?.term === this.#node.log[commit]!.term;
  }

  #append(): void {
    const { logs } = this.#node;
    const log = logs.get(this.#leader.term)!;
    let content: Pick<Entry, "type" | "data"> = { type: "EntryNormal", data: Uint8Array.of(1) };
    if (this.#chance.below(4) === 0) {
      const config = this.#configAt(log, log.length);
      const change = this.change(config);
      if (changed(config, change) !== null) content = encodeConfChange(change);
    }
    const entry = { term: this.#leader.term, index: index(log.length), ...content };
    logs.set(entry.term, [...log, entry]);
  }

  #configAt(log: readonly Entry[], last: number): ConfState {
    let config = this.#firstConfig;
    for (const entry of log.slice(0, last + 1).filter(isChange))
      config = changed(config, asV2(decodeConfChange(entry) as ConfChange))!;
    return config;
  }
}
