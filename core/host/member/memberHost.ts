import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { InvariantError } from "../../base/assert.ts";
import { NO_TERM } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { Call, messageOf, ReplicationError } from "../../member/call.ts";
import type { Subject } from "../../member/call.ts";
import { Calls } from "../../member/calls.ts";
import { Member } from "../../member/member.ts";
import type { StateMachine } from "../../member/replicatedState.ts";
import { silenceLimitMs } from "../broker/net/signsOfLife.ts";
import { TIMER_MAX_MS } from "../cluster/arguments.ts";
import { Acquaintances } from "./acquaintances.ts";
import { V8_CODEC } from "./codec.ts";
import type { Connections } from "./connections.ts";
import type { OpenDirectory } from "./directory.ts";
import { ADMISSION_ELECTION_TIMEOUTS } from "./joining.ts";
import type { Settings } from "./options.ts";
import { Transport } from "./transport.ts";
import type { CallOptions, NodeStatus } from "./types.ts";

const ELECTION_TICKS = 10;
const TIMEOUT_MS = 10_000;

/** Gives a `Member` its clock, disk and network, and turns its calls into promises. */
export class MemberHost {
  readonly #settings: Settings;
  readonly #storage: OpenDirectory["storage"];
  readonly #member: Member;
  readonly #calls: Calls;
  readonly #transport: Transport;
  readonly #ticker: NodeJS.Timeout;
  /** The unfinished calls of each signal, which gets one listener for all of them. */
  readonly #abortable = new WeakMap<AbortSignal, Set<Call>>();
  #isScheduled = false;
  #isStarted = false;
  #stopped: { readonly reason: ReplicationError; readonly closed: Promise<void> } | null = null;

  constructor(
    machine: StateMachine,
    settings: Settings,
    connections: Connections,
    { storage, identity }: OpenDirectory,
  ) {
    const { directory, snapshotEntries, migration, electionTimeoutMs } = settings;
    const tickMs = electionTimeoutMs / ELECTION_TICKS;
    this.#settings = settings;
    this.#storage = storage;
    const config = { ...identity, machine, migration, storage, snapshotEntries, codec: V8_CODEC };
    const member = new Member(
      { ...config, electionTicks: ELECTION_TICKS, random: (n) => randomInt(n) },
      {
        send: (to, packet) => this.#transport.send(to, packet),
        flush: () => {
          // A paused peer takes nothing.
          const patience = sleep(tickMs, undefined, { ref: false });
          this.#after(Promise.race([this.#transport.flush(), patience]), () => member.flushed());
        },
        save: (ready) => this.#after(storage.save(ready), () => member.saved()),
        saveSnapshot: (...snapshot) =>
          this.#after(storage.saveSnapshot(...snapshot), () => member.snapshotSaved()),
        leaderChanged: (leader) => {
          const address = this.#addressOf(leader);
          // An exception in the user's callback is not a failure of the node.
          setImmediate(() => settings.onLeaderChange?.(address));
        },
      },
    );
    this.#member = member;
    this.#calls = new Calls(member, settings.commandBytesMax);
    const roster = (): Member["state"]["roster"] => member.state.roster;
    const timeoutMs = ADMISSION_ELECTION_TIMEOUTS * electionTimeoutMs;
    this.#transport = new Transport(connections, new Acquaintances(directory, identity, roster), {
      silenceLimitMs: silenceLimitMs(electionTimeoutMs),
      roster,
      receive: (from, packet) => this.#step(() => member.receive(from, packet)),
      disconnected: (from) => member.disconnected(from),
      snapshotSent: (to, outcome) => this.#step(() => member.node.reportSnapshot(to, outcome)),
      admit: (address) =>
        this.call("change", { timeoutMs }, (calls, it) => calls.admit(address, it)),
      fail: (error) => this.#fail(error),
    });
    this.#ticker = setInterval(() => this.#tick(), tickMs);
  }

  /** Applies the stored log, and meets the members that are up. Rejects if either stops the node. */
  async start(): Promise<void> {
    const { join, electionTimeoutMs } = this.#settings;
    const { node, state } = this.#member;
    this.#work();
    // A new directory may replace a lost one, so it leaves the members that it does not know time to connect.
    if (state.roster.seats.length === 1 && node.term > NO_TERM) this.#step(() => node.campaign());
    await this.#transport.greet(join, electionTimeoutMs).catch((error) => this.#fail(error));
    if (this.#stopped === null) return void (this.#isStarted = true);
    await this.#stopped.closed.catch(() => {});
    throw this.#stopped.reason;
  }

  call<Result>(
    subject: Subject,
    { signal, timeoutMs = TIMEOUT_MS }: CallOptions,
    begin: (calls: Calls, call: Call) => void,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const call = new Call(subject, resolve as (result: unknown) => void, reject);
      if (signal !== undefined) this.#abortWith(signal, call);
      if (!call.isOver) begin(this.#calls, call);
      if (call.isOver) return;
      const timer = setTimeout(
        () => {
          const sentences = [this.#calls.obstacle, ...this.#transport.problems];
          const message = [`Timed out after ${timeoutMs} ms.`, ...sentences]
            .filter(Boolean)
            .join(" ");
          call.fail({ code: "TIMEOUT", message });
        },
        Math.min(timeoutMs, TIMER_MAX_MS),
      );
      call.onEnd(() => clearTimeout(timer));
      this.#schedule();
    });
  }

  status(): NodeStatus {
    const { node, state } = this.#member;
    const isStopped = this.#stopped !== null;
    return {
      address: this.#settings.address,
      role: isStopped ? "stopped" : node.role,
      leader: isStopped ? null : this.#addressOf(node.lead),
      term: node.term,
      votedFor: this.#addressOf(node.vote),
      applied: state.applied,
      firstIndex: node.firstIndex,
      members: state.roster.seats.map(({ address, role, isLeaving }) => {
        return { address, isVoter: role === "voter", isLeaving };
      }),
    };
  }

  stop(reason = new ReplicationError("STOPPED", "The node was stopped.")): Promise<void> {
    if (this.#stopped === null) {
      clearInterval(this.#ticker);
      // A microtask later, in case the state machine has called `stop` in the middle of a Ready.
      const closed = Promise.resolve()
        .then(() => this.#transport.close())
        .finally(() => this.#storage.close());
      this.#stopped = { reason, closed };
      this.#calls.close(reason);
    }
    return this.#stopped.closed;
  }

  #addressOf(id: NodeId): string | null {
    if (id === this.#member.node.id) return this.#settings.address;
    return this.#transport.addressOf(id) ?? null;
  }

  #abortWith(signal: AbortSignal, call: Call): void {
    const abort = (each: Call): void =>
      each.fail({ code: "ABORTED", message: "The call was aborted.", cause: signal.reason });
    if (signal.aborted) return abort(call);
    const calls = this.#abortable.get(signal) ?? new Set<Call>();
    if (!this.#abortable.has(signal)) signal.addEventListener("abort", () => calls.forEach(abort));
    this.#abortable.set(signal, calls.add(call));
    call.onEnd(() => calls.delete(call));
  }

  #tick(): void {
    this.#step(() => {
      this.#member.tick();
      this.#transport.connectAll();
    });
  }

  #after(write: Promise<void>, done: () => void): void {
    write.then(
      () => this.#step(done),
      (error: unknown) => this.#fail(error),
    );
  }

  #step(input: () => void): void {
    this.#guard(input);
    this.#schedule();
  }

  /** All inputs of one turn of the event loop share a Ready. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#work());
  }

  #work(): void {
    this.#isScheduled = false;
    this.#guard(() => {
      this.#member.work();
      this.#calls.check();
    });
  }

  #guard(action: () => void): void {
    try {
      if (this.#stopped === null) action();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped !== null) return;
    const reason = reasonOf(error);
    const { onStop = (each: Error) => process.emitWarning(each) } = this.#settings;
    const report = this.#isStarted ? () => void setImmediate(onStop, reason) : () => {};
    this.stop(reason).then(report, report);
  }
}

function reasonOf(cause: unknown): ReplicationError {
  if (cause instanceof ReplicationError) return cause;
  const fix =
    cause instanceof InvariantError
      ? ' If its directory was restored from a backup, remove the member, and start it with an empty directory and the option "join".'
      : "";
  return new ReplicationError("FAILED", `The node has stopped: ${messageOf(cause)}.${fix}`, {
    cause,
  });
}
