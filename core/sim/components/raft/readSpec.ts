import type { Message, RawNode, ReadProgress, ReadState } from "../../../raft/index.ts";
import { isQuorum } from "../../checkers/raft/quorum.ts";
import { isEqual } from "../../library/spec.ts";
import { fits } from "./turn.ts";
import type { Differ, Turn } from "./turn.ts";

interface Read {
  readonly request: Message;
  progress: ReadProgress | null;
  /** The contexts of the heartbeats that have left since the read started. */
  readonly contexts: Uint8Array[];
}

/** A read is served exactly when a quorum has responded to later heartbeats (Raft thesis, section 6.4). */
export class ReadSpec {
  /** The heartbeat contexts of the current term. */
  contexts: Uint8Array[] = [];
  readonly #raft: RawNode;
  readonly #differ: Differ;
  #reads: Read[] = [];
  /** The contents of the next Ready's `readStates`. */
  #due: Partial<ReadState>[] = [];

  constructor(raft: RawNode, differ: Differ) {
    this.#raft = raft;
    this.#differ = differ;
  }

  check(turn: Turn): void {
    const { kind, m, result, after, sent } = turn;
    const isCurrent = result !== "stepPeerNotFound" && m.term === after.term;
    if (
      kind === "MsgReadIndexResp" &&
      isCurrent &&
      after.role === "follower" &&
      m.entries.length === 1
    )
      this.#due.push({ index: m.index, requestContext: m.entries[0]!.data });
    if (after.role !== "leader") {
      this.#reads = [];
      this.contexts = [];
      return;
    }
    if (kind === "MsgReadIndex") this.#reads.push({ request: m, progress: null, contexts: [] });
    const echo = kind === "MsgHeartbeatResp" && isCurrent ? m.context : null;
    this.#reads = this.#reads.filter((read) => this.#staysOpen(read, echo, turn));
    const context = sent.findLast(({ type }) => type === "MsgHeartbeat")?.context;
    if (context === undefined) return;
    const started = this.#reads.filter(({ progress }) => progress !== null);
    if (context !== null) for (const { contexts } of [this, ...started]) contexts.push(context);
    else if (started.length > 0) this.#differ("the heartbeat context", null, "one for its reads");
  }

  took(readStates: readonly ReadState[]): void {
    const due = this.#due.splice(0);
    if (due.length !== readStates.length || !due.every((one, at) => fits(readStates[at]!, one)))
      this.#differ("the read states", readStates, due);
  }

  #staysOpen(read: Read, echo: Uint8Array | null, { m, after, sent }: Turn): boolean {
    const { from, entries } = read.request;
    const requestContext = entries[0]!.data;
    const was = read.progress;
    read.progress = this.#raft.pendingRead(requestContext);
    if (was !== null) {
      const confirmed = new Set(was.confirmedBy);
      if (echo !== null && read.contexts.includes(echo)) confirmed.add(m.from);
      const isServed = echo !== null && isQuorum(after.confState, (id) => confirmed.has(id));
      if (read.progress?.confirmedBy.length !== (isServed ? undefined : confirmed.size))
        this.#differ("the pending read", read.progress, isServed ? null : [...confirmed]);
    }
    if (read.progress !== null || this.#raft.termAt(after.commit) !== after.term) return true;
    const at = was === null ? {} : { index: was.index };
    if (from === after.id) this.#due.push({ requestContext, ...at });
    else if (!sent.some((one) => isEqual(one.entries, entries) && fits(one, { to: from, ...at })))
      this.#differ("the messages", sent, "a MsgReadIndexResp");
    return false;
  }
}
