import { required } from "../../base/assert.ts";
import type { NodeId, Term } from "../../base/ids.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import type { Message } from "../../raft/index.ts";
import type { BrokerContext } from "../context.ts";
import type { Outbox } from "../outbox.ts";
import { nodeOfMember } from "./memberId.ts";
import type { MetadataRead, ReadFailure, ReadMode, ReadValue } from "./metadataRead.ts";
import type { ReadyLoop } from "./readyLoop.ts";
import type { StateMachine } from "./stateMachine.ts";

/** Raft does not report a lost ReadIndex request, so a read fails after this many election timeouts. */
const TIMEOUTS_MAX = 2;

interface PendingRead {
  read: MetadataRead;
  /** The start of the timeout. */
  sinceUs: number;
  readonly term: Term;
  readonly leader: NodeId;
  /** Set once the state machine is being read. */
  poll?: ReturnType<Query>;
}

interface ReadContext extends Pick<BrokerContext, "config" | "clock"> {
  readonly state: Pick<StateMachine, "appliedIndex">;
  /** Receives this group's events; null disables them. */
  readonly out: Outbox | null;
}

/** Starts to read the state machine. The returned function gives the value, or undefined while it waits for the disk. */
type Query = () => () => ReadValue | undefined;

/** Reads this node's replica of a Raft group's state machine (Raft thesis, section 6.4). */
export class GroupReads {
  readonly #context: ReadContext;
  readonly #loop: ReadyLoop;
  readonly #query: Query;
  /** Keyed by the context of the ReadIndex request. */
  readonly #pending = new Map<string, PendingRead>();
  #last: MetadataRead | null = null;

  constructor(context: ReadContext, loop: ReadyLoop, query: Query) {
    this.#context = context;
    this.#loop = loop;
    this.#query = query;
  }

  /** The most recently started read. */
  get last(): MetadataRead | null {
    return this.#last;
  }

  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  start(mode: ReadMode): void {
    this.#loop.assertAwake();
    const { raft } = this.#loop;
    const { nowUs } = this.#context.clock;
    const number = (this.#last?.number ?? 0) + 1;
    const read: MetadataRead = { number, mode, state: "confirming", confirmedBy: [] };
    this.#last = read;
    const pending = { read, sinceUs: nowUs, term: raft.term, leader: raft.lead };
    // The time tells this request from one that the node sent before a restart.
    const context = `${raft.id} ${nowUs} ${number}`;
    this.#pending.set(context, pending);
    // lesson linearizability
    if (mode === "local") return this.#serve(context, pending);
    const leaseLeftUs =
      mode === "lease" && !this.#areTimersStopped
        ? Math.round(raft.leaseTicksLeft * this.#context.config.tickUs)
        : 0;
    if (leaseLeftUs > 0) {
      return this.#update(pending, { state: "applying", index: raft.commit, leaseLeftUs });
    }
    // lesson an-old-leader-answers-a-read
    if (raft.readIndex(utf8Encode(context)) !== "ok") return this.#fail(context, "noLeader");
    this.#update(pending, this.#progressOf(context) ?? {});
  }

  /** Call after Raft has handled a message, which may have confirmed this node's leadership. `from` is a node ID. */
  messageHandled({ type, from }: Message): void {
    if (this.#pending.size === 0 || type !== "MsgHeartbeatResp") return;
    const { raft } = this.#loop;
    for (const [context, pending] of this.#pending) {
      const { confirmedBy: known, state } = pending.read;
      if (state !== "confirming" || raft.role !== "leader") continue;
      const progress = this.#progressOf(context);
      if (progress !== null) {
        if (progress.confirmedBy.length > known.length) this.#update(pending, progress);
      } else if (known.length > 0 && !known.includes(from)) {
        // Raft forgets a request with the response that completes its quorum.
        this.#update(pending, { confirmedBy: [...known, from] });
      }
    }
  }

  /** Call after the Ready loop has run. */
  run(): void {
    for (const { index, requestContext } of this.#loop.takeReadStates()) {
      const pending = this.#pending.get(utf8Decode(requestContext));
      if (pending !== undefined) this.#update(pending, { state: "applying", index });
    }
    if (this.#pending.size === 0) return;
    const { state, clock } = this.#context;
    for (const [context, pending] of this.#pending) {
      const { read } = pending;
      const isApplied = read.state === "applying" && state.appliedIndex >= (read.index ?? Infinity);
      if (isApplied || read.mode === "local") {
        this.#serve(context, pending);
        continue;
      }
      if (this.#areTimersStopped) pending.sinceUs = clock.nowUs;
      const failure = this.#failureOf(pending);
      if (failure !== null) this.#fail(context, failure);
    }
  }

  /** In Manual mode the user decides when timers expire, so the clock measures neither a lease nor a timeout. */
  get #areTimersStopped(): boolean {
    return this.#context.config.controls?.manualGroups?.has(this.#loop.storage.group) === true;
  }

  #progressOf(context: string): Pick<MetadataRead, "index" | "confirmedBy"> | null {
    const progress = this.#loop.raft.pendingRead(utf8Encode(context));
    return progress && { ...progress, confirmedBy: progress.confirmedBy.map(nodeOfMember) };
  }

  #failureOf({ read, sinceUs, term, leader }: PendingRead): ReadFailure | null {
    const { raft } = this.#loop;
    const { config, clock } = this.#context;
    const isSameLeader = raft.term === term && raft.lead === leader;
    if (read.state === "confirming" && !isSameLeader) return "leaderChanged";
    const timeoutUs = TIMEOUTS_MAX * config.electionTicks * config.tickUs;
    return clock.nowUs - sinceUs >= timeoutUs ? "timedOut" : null;
  }

  /** Fails the pending reads of a replica that is being deleted. */
  close(): void {
    for (const context of this.#pending.keys()) this.#fail(context, "noLeader");
  }

  #serve(context: string, pending: PendingRead): void {
    pending.poll ??= this.#query();
    const value = pending.poll();
    if (value === undefined) return;
    this.#pending.delete(context);
    this.#update(pending, { state: "served", ...value });
  }

  #fail(context: string, failure: ReadFailure): void {
    const pending = required(this.#pending.get(context), "only a pending read can fail");
    this.#update(pending, { state: "failed", failure });
    this.#pending.delete(context);
  }

  #update(pending: PendingRead, change: Partial<MetadataRead>): void {
    pending.read = { ...pending.read, ...change };
    this.#report(pending.read);
  }

  #report(read: MetadataRead): void {
    if (read.number === this.#last?.number) this.#last = read;
    this.#context.out?.event({ kind: "readProgressed", read });
  }
}
