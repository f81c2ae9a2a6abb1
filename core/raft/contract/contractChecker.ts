import { NO_INDEX, NO_NODE } from "../../base/ids.ts";
import type { Index, Term } from "../../base/ids.ts";
import { asV2, decodeConfChange } from "../membership/confChange.ts";
import type { ConfChange } from "../membership/confChange.ts";
import type { RaftConfig, StorageWrites } from "../config.ts";
import { isConfChange, isLocalThread, LOCAL_APPLY_THREAD } from "../message.ts";
import type { Entry, HardState, Message } from "../message.ts";
import type { RawNode } from "../rawNode.ts";
import type { LightReady, Ready } from "../ready.ts";
import type { Storage, StorageError } from "../log/storage.ts";
import { ContractError, explain } from "./contractError.ts";
import type { ContractRule } from "./contractError.ts";

/** Selects the contract that a `CheckedRawNode` enforces, and how it reports a violation. */
export interface ContractOptions {
  /**
   * Enforce raft-rs's contract: no calls between `ready` and `advance`, and proposals only on the leader.
   * Default: false, which enforces etcd's contract.
   */
  readonly strict?: boolean;
  /**
   * Called for violations that only the checker detects; the call then proceeds. Errors from Raft itself are
   * always thrown. By default, every violation is thrown.
   */
  readonly onBreach?: (breach: ContractError) => void;
}

/** A Ready that the host is processing. */
interface Work {
  readonly ready: Ready;
  /** The number of the last Ready that must be durable before this Ready's messages are sent. */
  readonly dependsOn: number;
}

/** The open Ready, with a copy to detect modifications. */
interface OpenReady extends Work {
  readonly copy: Ready;
  readonly lengths: readonly number[];
}

/** In "async" mode, a response that the host must deliver to its own node. */
interface PendingResponse {
  readonly response: Message;
  readonly work: Work;
}

/** Implements CheckedRawNode by checking a host's calls against the Readys it was given. */
export class ContractChecker {
  readonly #node: RawNode;
  readonly #storage: Storage;
  readonly #mode: StorageWrites;
  readonly #isStrict: boolean;
  readonly #onBreach: ((breach: ContractError) => void) | null;

  #readyCount = 0;
  #open: OpenReady | null = null;
  #dependsOn = 0;
  /** The hard state last seen in Storage. */
  #hardState: HardState | null;

  /** Maps each message to the Ready that must be durable before it is sent, or to 0 if there is none. */
  readonly #readyOfMessage = new WeakMap<Message, number>();
  /** Null until the host reports a durable write. Reporting is optional. */
  #durable: number | null = null;
  #persisted = 0;
  readonly #fromAppend: PendingResponse[] = [];
  readonly #fromApply: PendingResponse[] = [];

  /** The last committed entry handed to the host to apply. */
  #returned: Index;
  /** The last entry reported as applied. */
  #reported: Index;
  #reportsApplied = false;
  /** The latest snapshot, which may replace entries that are still being applied. */
  #snapshotIndex: Index = NO_INDEX;
  /** Committed membership changes not yet passed to applyConfChange. */
  #confChanges: Entry[] = [];

  constructor(node: RawNode, config: RaftConfig, { strict, onBreach }: ContractOptions) {
    this.#node = node;
    this.#storage = config.storage;
    this.#mode = config.storageWrites ?? "sync";
    this.#isStrict = strict ?? false;
    this.#onBreach = onBreach ?? null;
    this.#hardState = this.#storage.initialState().hardState;
    this.#returned = node.applied;
    this.#reported = node.applied;
  }

  /**
   * Runs a call. An error is attributed to the rule passed as `otherwise`, unless its message identifies a
   * different one.
   */
  run<T>(step: string, call: () => T, otherwise: ContractRule = "internal"): T {
    try {
      return call();
    } catch (error) {
      throw explain(error, step, otherwise);
    }
  }

  /** Runs a call that may change the node's state. */
  input<T>(step: string, call: () => T): T {
    const open = this.#isStrict ? this.#open : null;
    if (open === null) return this.run(step, call);
    // raft-rs would detect this only later, in `advance`. The state change shows which of its checks would
    // fail.
    const before = this.#nodeState();
    const result = this.run(step, call);
    this.#report(
      "moved-while-ready-open",
      step,
      raftRsError(open.ready, before, this.#nodeState()),
    );
    return result;
  }

  proposal<T>(step: string, call: () => T): T {
    if (this.#isStrict && this.#node.role !== "leader") {
      this.#report("proposal-on-non-leader", step, `this node is a ${this.#node.role}`);
    }
    return this.input(step, call);
  }

  readyTaken(ready: Ready): void {
    this.#checkHardState("ready()");
    this.#readyCount = ready.number;
    if (ready.mustSync) this.#dependsOn = ready.number;
    const work: Work = { ready, dependsOn: this.#dependsOn };
    if (this.#mode !== "async") {
      this.#open = {
        ready,
        dependsOn: work.dependsOn,
        copy: { ...ready },
        lengths: lengthsOf(ready),
      };
    }
    for (const m of ready.messages) this.#trackMessage(m, work);
    for (const m of ready.persistedMessages) this.#readyOfMessage.set(m, work.dependsOn);
    if (ready.snapshot !== null) {
      this.#snapshotIndex = ready.snapshot.metadata.index;
      if (this.#reported < this.#snapshotIndex) this.#reported = this.#snapshotIndex;
    }
    this.#trackCommitted(ready.committedEntries);
  }

  /** Called before the host reports `ready` as stored and, with `advance`, as applied. */
  finishing(ready: Ready, mode: StorageWrites, step: string): void {
    const open = this.#open;
    // Raft itself reports these errors.
    if (this.#mode !== mode || open === null || open.ready !== ready) return;
    if (isAltered(open)) this.#report("ready-altered", step, "");
    this.#assertStored(open, true, step);
    if (mode !== "sync") return;
    this.#assertCounts(open, step);
    this.#assertApplied(ready.committedEntries.at(-1)?.index ?? NO_INDEX, step);
  }

  finished(): void {
    this.#open = null;
  }

  lightReadyTaken({ messages, committedEntries }: LightReady): void {
    for (const m of messages) this.#readyOfMessage.set(m, 0);
    this.#trackCommitted(committedEntries);
  }

  /** In "pipelined" mode, records that the Readys up to this number are durable. */
  persisted(number: number, step: string): void {
    if (number < this.#persisted) {
      this.#report("durable-out-of-order", step, `Ready ${this.#persisted} was already durable`);
    } else {
      this.#persisted = number;
      if ((this.#durable ?? 0) < number) this.#durable = number;
    }
  }

  /** In "async" mode, checks a response that the host delivers from one of its threads. */
  delivering(m: Message, step: string): void {
    if (this.#mode !== "async") return;
    const isOwn = m.from === this.#node.id && isAcknowledgment(m);
    if (!isOwn && !isLocalThread(m.from)) return;
    const queue = m.from === LOCAL_APPLY_THREAD ? this.#fromApply : this.#fromAppend;
    const at = queue.findIndex(({ response }) => response === m);
    if (at < 0) {
      this.#report(this.#readyOfMessage.has(m) ? "response-twice" : "response-invented", step, "");
      return;
    }
    if (at > 0) this.#report("response-out-of-order", step, `${at} still pending`);
    const { work } = queue.splice(at, 1)[0]!;
    if (m.from === LOCAL_APPLY_THREAD) {
      this.#assertApplied(m.entries.at(-1)?.index ?? NO_INDEX, step);
      return;
    }
    // A thread may merge several writes, in which case a later one may have replaced these entries.
    this.#assertStored(
      work,
      queue.every((later) => later.work === work),
      step,
    );
    this.#assertCounts(work, step);
  }

  applyingConfChange(change: ConfChange, step: string): void {
    const next = this.#confChanges[0];
    if (next !== undefined && isChangeOf(next, change)) this.#confChanges.shift();
    else {
      const what =
        next === undefined ? "no change is pending" : `the next change is at index ${next.index}`;
      this.#report("conf-change-out-of-order", step, what);
    }
  }

  /** In "pipelined" mode, records that entries up to `index` are applied. */
  applied(index: Index | null, step: string): void {
    const upTo = index ?? this.#returned;
    // Raft itself reports an out-of-range index.
    if (upTo <= this.#returned) this.#assertApplied(upTo, step);
  }

  // Optional reports from the host.

  sent(m: Message): void {
    const dependsOn = this.#readyOfMessage.get(m);
    if (dependsOn === undefined) {
      this.#report("message-invented", `send(${m.type} to ${m.to})`, "");
    } else if (dependsOn > (this.#durable ?? 0)) {
      const detail = `it depends on Ready ${dependsOn}`;
      this.#report("sent-before-durable", `send(${m.type} to ${m.to})`, detail);
    }
  }

  durable(number: number): void {
    const step = `noteDurable(${number})`;
    if (number > this.#readyCount) {
      this.#report("durable-out-of-order", step, `the last Ready was ${this.#readyCount}`);
    } else if (number < (this.#durable ?? 0)) {
      this.#report("durable-out-of-order", step, `Ready ${this.#durable} was already durable`);
    } else this.#durable = number;
  }

  appliedOne({ index }: Entry): void {
    const step = `apply(entry ${index})`;
    const isNext = index === this.#reported + 1 && index <= this.#returned;
    if (!isNext && index > this.#snapshotIndex) {
      const next =
        this.#reported < this.#returned
          ? `expected entry ${this.#reported + 1}`
          : "no entry is pending";
      this.#report("applied-out-of-order", step, next);
    }
    if (this.#mode === "sync" && this.#dependsOn > (this.#durable ?? 0)) {
      this.#report("applied-before-durable", step, `it depends on Ready ${this.#dependsOn}`);
    }
    this.#reportsApplied = true;
    if (index > this.#reported) this.#reported = index;
  }

  #trackMessage(m: Message, work: Work): void {
    this.#readyOfMessage.set(m, 0);
    for (const response of m.responses) {
      this.#readyOfMessage.set(response, work.dependsOn);
      if (response.to !== this.#node.id) continue;
      const queue = m.to === LOCAL_APPLY_THREAD ? this.#fromApply : this.#fromAppend;
      queue.push({ response, work });
    }
  }

  #trackCommitted(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    this.#returned = entries.at(-1)!.index;
    for (const entry of entries) if (isConfChange(entry)) this.#confChanges.push(entry);
  }

  /** `isLast` means that no later write can have replaced this Ready's entries. */
  #assertStored({ ready }: Work, isLast: boolean, step: string): void {
    // In the other modes Raft itself checks this.
    if (this.#mode === "async" && isLast) {
      const last = ready.entries.at(-1);
      if (last !== undefined) this.#assertHolds(last.index, last.term, "entries-not-stored", step);
      const meta = ready.snapshot?.metadata;
      if (meta !== undefined) {
        this.#assertHolds(meta.index, meta.term, "snapshot-not-stored", step);
      }
    }
    const expected = ready.hardState;
    const stored = this.#checkHardState(step);
    if (expected !== null && !isStored(expected, stored, ready.mustSync) && this.#holdsLog(ready)) {
      const holds = stored === null ? "none" : `term ${stored.term}, vote ${stored.vote}`;
      const detail = `storage has ${holds}, but the Ready has term ${expected.term}, vote ${expected.vote}`;
      this.#report("hard-state-not-stored", step, detail);
    }
  }

  #assertHolds(index: Index, term: Term, rule: ContractRule, step: string): void {
    const stored = this.#storage.term(index);
    if (isTerm(stored, term)) return;
    this.#report(
      rule,
      step,
      `storage returned ${stored} for the term at index ${index}, expected ${term}`,
    );
  }

  /** If the entries are also missing, Raft reports that error instead. */
  #holdsLog({ entries }: Ready): boolean {
    const last = entries.at(-1);
    return last === undefined || isTerm(this.#storage.term(last.index), last.term);
  }

  #checkHardState(step: string): HardState | null {
    const { hardState } = this.#storage.initialState();
    const before = this.#hardState;
    // Fast path: the hard state is usually the same object as before.
    if (before === hardState) return hardState;
    if (before !== null && !isStored(before, hardState, true)) {
      this.#report("hard-state-went-back", step, `term ${before.term}, vote ${before.vote}`);
    }
    this.#hardState = hardState;
    return hardState;
  }

  #assertCounts({ dependsOn }: Work, step: string): void {
    if (this.#durable === null || dependsOn <= this.#durable) return;
    this.#report("counted-before-durable", step, `the last durable Ready is ${this.#durable}`);
  }

  #assertApplied(upTo: Index, step: string): void {
    if (this.#reportsApplied && this.#reported < upTo) {
      this.#report(
        "committed-not-applied",
        step,
        `applied up to ${this.#reported}, expected ${upTo}`,
      );
    }
    const missed = this.#confChanges[0];
    if (missed === undefined || missed.index > upTo) return;
    this.#report("conf-change-not-applied", step, `the change at index ${missed.index}`);
    this.#confChanges = this.#confChanges.filter(({ index }) => index > upTo);
  }

  #nodeState(): NodeState {
    const { lastIndex, role, term, vote } = this.#node;
    const hasReady = this.#node.hasReady();
    return { lastIndex, lastTerm: this.#node.termAt(lastIndex), role, term, vote, hasReady };
  }

  #report(rule: ContractRule, step: string, detail: string): void {
    const breach = new ContractError(rule, step, detail);
    if (this.#onBreach === null) throw breach;
    this.#onBreach(breach);
  }
}

/** The state that a call may change. */
interface NodeState extends Pick<RawNode, "lastIndex" | "role" | "term" | "vote"> {
  readonly lastTerm: Term | StorageError;
  readonly hasReady: boolean;
}

/**
 * Returns the error that raft-rs would report when the open Ready is advanced, or "" if there would be none.
 */
function raftRsError({ entries }: Ready, before: NodeState, after: NodeState): string {
  const expected = entries.at(-1);
  const { lastIndex, lastTerm } = after;
  const isLogMoved = lastIndex !== before.lastIndex || lastTerm !== before.lastTerm;
  if (expected !== undefined && isLogMoved) {
    return (
      `the last one of unstable.slice has different index ${lastIndex} and term ${lastTerm}, ` +
      `expect ${expected.index} ${expected.term}`
    );
  }
  const isMoved = after.term !== before.term || after.vote !== before.vote;
  if (!isMoved && after.role !== "leader" && after.hasReady && !before.hasReady) {
    return "not leader but has new msg after advance";
  }
  return isMoved ? "hard state != prev_hs" : "";
}

/** Compacted entries have already been stored and applied. */
const isTerm = (stored: Term | StorageError, term: Term): boolean =>
  stored === term || stored === "compacted";

/** True if `stored` is `expected` or a valid successor. A lost commit index alone is harmless. */
function isStored(expected: HardState, stored: HardState | null, isCommitDue: boolean): boolean {
  if (stored === null || (isCommitDue && stored.commit < expected.commit)) return false;
  if (stored.term !== expected.term) return stored.term > expected.term;
  return expected.vote === NO_NODE || stored.vote === expected.vote;
}

const lengthsOf = (ready: Ready): readonly number[] => [
  ready.readStates.length,
  ready.entries.length,
  ready.committedEntries.length,
  ready.messages.length,
  ready.persistedMessages.length,
];

function isAltered({ ready, copy, lengths }: OpenReady): boolean {
  for (const key in copy) if (ready[key as keyof Ready] !== copy[key as keyof Ready]) return true;
  return lengthsOf(ready).some((length, i) => length !== lengths[i]);
}

const isAcknowledgment = ({ type }: Message): boolean =>
  type === "MsgAppResp" || type === "MsgVoteResp" || type === "MsgPreVoteResp";

/** True if `change` matches the entry in either encoding, or rejects it by using node ID 0. */
function isChangeOf(entry: Entry, change: ConfChange): boolean {
  const committed = decodeConfChange(entry);
  const { changes } = asV2(change);
  if (changes.length > 0 && changes.every(({ nodeId }) => nodeId === NO_NODE)) return true;
  // The host cannot decode the change either.
  if ("error" in committed) return true;
  const wanted = asV2(committed).changes;
  return (
    wanted.length === changes.length &&
    changes.every(({ type, nodeId }, i) => type === wanted[i]!.type && nodeId === wanted[i]!.nodeId)
  );
}
