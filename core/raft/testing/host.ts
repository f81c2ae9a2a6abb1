import { NO_INDEX } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import type { StorageWrites } from "../config.ts";
import { isLocalThread, LOCAL_APPEND_THREAD } from "../message.ts";
import type { Entry, Message, Snapshot } from "../message.ts";
import type { RawNode } from "../rawNode.ts";
import type { LightReady, Ready } from "../ready.ts";
import type { Disk } from "./disk.ts";

/** The stages of a Ready, in order. "advance" reports to the node that its entries are applied. */
export const STAGES = ["take", "write", "sync", "apply", "advance"] as const;
export type Stage = (typeof STAGES)[number];

/** The dependencies of a host other than its node. */
export interface HostContext {
  readonly disk: Disk;
  /** Decides between the ways of working that the contract allows. Returns an integer in [0, n). */
  choose(n: number): number;
  took(ready: Ready | LightReady): void;
  send(messages: readonly Message[]): void;
  restore(snapshot: Snapshot): void;
  apply(entries: readonly Entry[]): void;
}

/** Processes one node's Readys in stages, so that a test can delay each one or crash between them. */
export interface Host {
  /** The work that waits at a stage. "quick" work needs neither the disk nor the state machine. */
  workAt(stage: Stage): "none" | "quick" | "slow";
  /** Work must be waiting at the stage. */
  run(stage: Stage): void;
  /** True if no Ready is open or being written. */
  readonly isIdle: boolean;
}

type Work = ReturnType<Host["workAt"]>;

export function hostOf(mode: StorageWrites, node: RawNode, context: HostContext): Host {
  if (mode === "async") return new AsyncHost(node, context);
  return mode === "pipelined" ? new PipelinedHost(node, context) : new SyncHost(node, context);
}

const slowIf = (isSlow: boolean): Work => (isSlow ? "slow" : "quick");
const waiting = (hasWork: boolean): Work => (hasWork ? "slow" : "none");

/** A host for "sync" mode: one Ready at a time. */
class SyncHost implements Host {
  readonly #node: RawNode;
  readonly #context: HostContext;
  #stage: Stage = "take";
  #ready: Ready | null = null;

  constructor(node: RawNode, context: HostContext) {
    this.#node = node;
    this.#context = context;
  }

  get isIdle(): boolean {
    return this.#ready === null;
  }

  workAt(stage: Stage): Work {
    if (stage !== this.#stage) return "none";
    if (this.#ready === null) return waiting(this.#node.hasReady());
    const { mustSync, committedEntries } = this.#ready;
    return slowIf(stage === "write" || stage === "sync" ? mustSync : committedEntries.length > 0);
  }

  run(stage: Stage): void {
    const context = this.#context;
    const ready = (this.#ready ??= this.#node.ready());
    switch (stage) {
      case "take":
        context.took(ready);
        context.send(ready.messages);
        this.#stage = ready.mustSync || ready.hardState !== null ? "write" : "sync";
        return;
      case "write":
        context.disk.write(ready);
        this.#stage = "sync";
        return;
      case "sync":
        if (ready.mustSync) context.disk.sync();
        context.send(ready.persistedMessages);
        this.#stage = ready.snapshot || ready.committedEntries.length > 0 ? "apply" : "advance";
        return;
      case "apply":
        if (ready.snapshot !== null) context.restore(ready.snapshot);
        context.apply(ready.committedEntries);
        this.#stage = "advance";
        return;
      case "advance":
        this.#node.advance(ready);
        this.#ready = null;
        this.#stage = "take";
    }
  }
}

/** A host for "async" mode: two threads, each with a message queue (etcd). */
class AsyncHost implements Host {
  readonly #node: RawNode;
  readonly #context: HostContext;
  readonly #queues: Record<Exclude<Stage, "take">, Message[]> = {
    write: [],
    sync: [],
    apply: [],
    advance: [],
  };
  /** The number of writes that are synced, or whose responses wait only to be delivered. */
  #syncedCount = 0;

  constructor(node: RawNode, context: HostContext) {
    this.#node = node;
    this.#context = context;
  }

  get isIdle(): boolean {
    return this.#queues.write.length === 0 && this.#queues.sync.length === 0;
  }

  workAt(stage: Stage): Work {
    if (stage === "sync" && this.#syncedCount > 0) return "quick";
    return waiting(stage === "take" ? this.#node.hasReady() : this.#queues[stage].length > 0);
  }

  run(stage: Stage): void {
    if (stage === "take") return this.#take();
    const context = this.#context;
    const queues = this.#queues;
    const m = queues[stage].shift()!;
    switch (stage) {
      case "write": {
        const { term, vote, commit, entries, snapshot } = m;
        const hardState = term > 0 ? { term, vote, commit } : null;
        context.disk.write({ snapshot, entries, hardState });
        queues.sync.push(m);
        return;
      }
      case "sync":
        if (this.#syncedCount > 0) this.#syncedCount--;
        else if (m.responses.length > 0) {
          this.#syncedCount = context.choose(queues.sync.length + 1);
          context.disk.sync(queues.sync.length - this.#syncedCount);
        }
        if (m.snapshot !== null) context.restore(m.snapshot);
        return this.#deliver(m.responses);
      case "apply":
        context.apply(m.entries);
        queues.advance.push(m);
        return;
      case "advance":
        return this.#deliver(m.responses);
    }
  }

  #take(): void {
    const ready = this.#node.ready();
    this.#context.took(ready);
    for (const m of ready.messages) {
      if (!isLocalThread(m.to)) this.#context.send([m]);
      else this.#queues[m.to === LOCAL_APPEND_THREAD ? "write" : "apply"].push(m);
    }
  }

  #deliver(responses: readonly Message[]): void {
    for (const m of responses) {
      if (m.to !== this.#node.id) this.#context.send([m]);
      else if (this.#node.step(m) === "stepMalformed") throw new Error(this.#node.malformedReason!);
    }
  }
}

/** A host for "pipelined" mode: several numbered Readys may be written concurrently (raft-rs). */
class PipelinedHost implements Host {
  readonly #node: RawNode;
  readonly #context: HostContext;
  #open: Ready | null = null;
  readonly #writing: Ready[] = [];
  readonly #toApply: (Snapshot | readonly Entry[])[] = [];
  /** The last applied entry, until it is reported. */
  #unreported: Index = NO_INDEX;

  constructor(node: RawNode, context: HostContext) {
    this.#node = node;
    this.#context = context;
  }

  get isIdle(): boolean {
    return this.#open === null && this.#writing.length === 0;
  }

  workAt(stage: Stage): Work {
    switch (stage) {
      case "take":
        return waiting(this.#open === null && this.#node.hasReady());
      case "write":
        return this.#open === null ? "none" : slowIf(this.#open.mustSync);
      case "sync":
        return this.#writing.length === 0 ? "none" : slowIf(this.#writing[0]!.mustSync);
      case "apply":
        return waiting(this.#toApply.length > 0);
      case "advance":
        return waiting(this.#unreported !== NO_INDEX);
    }
  }

  run(stage: Stage): void {
    switch (stage) {
      case "take":
        this.#open = this.#node.ready();
        this.#context.took(this.#open);
        return this.#context.send(this.#open.messages);
      case "write":
        return this.#write(this.#open!);
      case "sync":
        return this.#sync(1 + this.#context.choose(this.#writing.length));
      case "apply":
        return this.#apply(this.#toApply.shift()!);
      case "advance":
        return this.#advance();
    }
  }

  #advance(): void {
    const isAllApplied = this.#toApply.length === 0 && this.#open === null;
    if (isAllApplied && this.#context.choose(2) === 0) this.#node.advanceApply();
    else this.#node.advanceApplyTo(this.#unreported);
    this.#unreported = NO_INDEX;
  }

  #write(ready: Ready): void {
    const context = this.#context;
    context.disk.write(ready);
    this.#open = null;
    this.#writing.push(ready);
    this.#applyLater(ready.committedEntries);
    if (context.choose(4) < 3) return this.#node.advanceAppendAsync(ready);
    this.#finishWrites(this.#writing.length);
    const light = this.#node.advanceAppend(ready);
    context.took(light);
    context.send(light.messages);
    this.#applyLater(light.committedEntries);
  }

  #sync(count: number): void {
    const { number } = this.#writing[count - 1]!;
    this.#finishWrites(count);
    this.#node.onPersistReady(number);
  }

  #finishWrites(count: number): void {
    const done = this.#writing.splice(0, count);
    if (done.some(({ mustSync }) => mustSync)) this.#context.disk.sync(this.#writing.length);
    for (const { persistedMessages, snapshot } of done) {
      this.#context.send(persistedMessages);
      if (snapshot !== null) this.#toApply.push(snapshot);
    }
  }

  #applyLater(entries: readonly Entry[]): void {
    if (entries.length > 0) this.#toApply.push(entries);
  }

  /** A batch may be applied in parts. */
  #apply(next: Snapshot | readonly Entry[]): void {
    if ("metadata" in next) return this.#context.restore(next);
    const part = next.slice(0, next.length - this.#context.choose(next.length));
    if (part.length < next.length) this.#toApply.unshift(next.slice(part.length));
    this.#context.apply(part);
    this.#unreported = part.at(-1)!.index;
  }
}
