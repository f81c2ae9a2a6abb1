import { required } from "../../base/assert.ts";
import type { NodeId, Term } from "../../base/ids.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import type { Message } from "../../raft/index.ts";
import type { BrokerContext } from "../context.ts";
import type { MetadataRead, ReadFailure, ReadMode } from "./metadataRead.ts";
import type { ReadyLoop } from "./readyLoop.ts";

/** Raft does not report a lost ReadIndex request, so a read fails after this many election timeouts. */
const TIMEOUTS_MAX = 2;

interface PendingRead {
  read: MetadataRead;
  readonly startedAtUs: number;
  readonly term: Term;
  readonly leader: NodeId;
}

/** Reads the topic list from this node's replica of the metadata (Raft thesis, section 6.4). */
export class MetadataReads {
  readonly #context: BrokerContext;
  readonly #loop: ReadyLoop;
  /** Keyed by the context of the ReadIndex request. */
  readonly #pending = new Map<string, PendingRead>();
  #last: MetadataRead | null = null;

  constructor(context: BrokerContext, loop: ReadyLoop) {
    this.#context = context;
    this.#loop = loop;
  }

  /** The most recently started read. */
  get last(): MetadataRead | null {
    return this.#last;
  }

  start(mode: ReadMode): void {
    const { raft } = this.#loop;
    const { nowUs } = this.#context.clock;
    const number = (this.#last?.number ?? 0) + 1;
    const read: MetadataRead = { number, mode, state: "confirming", confirmedBy: [] };
    this.#last = read;
    // lesson linearizability
    if (mode === "local") return this.#serve(read);
    const pending = { read, startedAtUs: nowUs, term: raft.term, leader: raft.lead };
    // The time tells this request from one that the node sent before a restart.
    const context = `${raft.id} ${nowUs} ${number}`;
    this.#pending.set(context, pending);
    const leaseLeftUs =
      mode === "lease" ? Math.round(raft.leaseTicksLeft * this.#context.config.tickUs) : 0;
    if (leaseLeftUs > 0) {
      return this.#update(pending, { state: "applying", index: raft.commit, leaseLeftUs });
    }
    // lesson an-old-leader-answers-a-read
    if (raft.readIndex(utf8Encode(context)) !== "ok") return this.#fail(context, "noLeader");
    this.#update(pending, raft.pendingRead(utf8Encode(context)) ?? {});
  }

  /** Call after Raft has handled a message, which may have confirmed this node's leadership. */
  messageHandled({ type, from }: Message): void {
    if (this.#pending.size === 0 || type !== "MsgHeartbeatResp") return;
    const { raft } = this.#loop;
    for (const [context, pending] of this.#pending) {
      const { confirmedBy: known, state } = pending.read;
      if (state !== "confirming" || raft.role !== "leader") continue;
      const progress = raft.pendingRead(utf8Encode(context));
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
    for (const [context, pending] of this.#pending) {
      const { read } = pending;
      if (
        read.state === "applying" &&
        this.#context.state.appliedIndex >= (read.index ?? Infinity)
      ) {
        this.#pending.delete(context);
        this.#serve(read);
        continue;
      }
      const failure = this.#failureOf(pending);
      if (failure !== null) this.#fail(context, failure);
    }
  }

  #failureOf({ read, startedAtUs, term, leader }: PendingRead): ReadFailure | null {
    const { raft } = this.#loop;
    const { config, clock } = this.#context;
    const isSameLeader = raft.term === term && raft.lead === leader;
    if (read.state === "confirming" && !isSameLeader) return "leaderChanged";
    const timeoutUs = TIMEOUTS_MAX * config.electionTicks * config.tickUs;
    return clock.nowUs - startedAtUs >= timeoutUs ? "timedOut" : null;
  }

  #serve(read: MetadataRead): void {
    const { metadata, appliedIndex } = this.#context.state;
    this.#report({ ...read, state: "served", appliedIndex, topics: [...metadata.topics.keys()] });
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
    this.#context.out.event({ kind: "readProgressed", read });
  }
}
