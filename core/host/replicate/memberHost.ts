import { randomInt } from "node:crypto";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { InvariantError } from "../../base/assert.ts";
import { NO_TERM } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import { Call, messageOf, ReplicationError } from "../../replicate/call.ts";
import type { Subject } from "../../replicate/call.ts";
import { Calls } from "../../replicate/calls.ts";
import { CLUSTER_VERSION } from "../../replicate/cluster.ts";
import { Member } from "../../replicate/member.ts";
import type { StateMachine } from "../../replicate/replicatedState.ts";
import { silenceLimitMs } from "../net/signsOfLife.ts";
import { TIMER_MAX_MS } from "../arguments.ts";
import { WATCH_INTERVAL_MS } from "../storage/disk/directoryWatch.ts";
import { newDiskId } from "../storage/disk/identity.ts";
import { abortWith } from "./abortable.ts";
import { PeerAdmission } from "./peerAdmission.ts";
import { Callbacks } from "./callbacks.ts";
import { CODEC } from "./codec.ts";
import type { Connections } from "./connections.ts";
import { discard, isUnused } from "./directory.ts";
import type { OpenDirectory } from "./directory.ts";
import { directoryError } from "./files.ts";
import { lostDisk } from "./identity.ts";
import { ADMISSION_ELECTION_TIMEOUTS } from "./joining.ts";
import type { Settings } from "./options.ts";
import { Transport } from "./transport.ts";
import type { CallOptions, ClusterHealth, NodeStatus } from "./types.ts";

const ELECTION_TICKS = 10;
/** The user's code gets this part of a tick at a time, because a write needs several turns of the event loop. */
const SLICE_TICKS = 0.1;
const TIMEOUT_MS = 10_000;
/** Founders rarely start at the same instant, so a shorter wait gets no warning. */
const QUIET_WAIT_TICKS = 3 * ELECTION_TICKS;
/** A node that stops for one of these reasons before it has used its directory leaves that empty. */
const REFUSALS: readonly string[] = ["WRONG_DIRECTORY", "LOST_DISK", "INCOMPATIBLE_RELEASE"];

/** Gives a `Member` its clock, disk and network, and turns its calls into promises. */
export class MemberHost {
  readonly #settings: Settings;
  readonly #directory: OpenDirectory;
  readonly #member: Member;
  readonly #calls: Calls;
  readonly #transport: Transport;
  readonly #admission: PeerAdmission;
  readonly #callbacks: Callbacks;
  readonly #tickMs: number;
  readonly #timers: NodeJS.Timeout[] = [];
  /** The writes with which the node begins to use its directory; null while it may not. */
  #beginning: Promise<void> | null = null;
  /** Until then, `start` reports a failure. */
  #hasResolved = false;
  #ticksWaited = 0;
  /** The commit index at the start. */
  readonly #firstCommit: Index;
  #sliceEndMs = 0;
  #isScheduled = false;
  #stopped: { readonly reason: ReplicationError; readonly closed: Promise<void> } | null = null;

  constructor(
    machine: StateMachine,
    settings: Settings,
    connections: Connections,
    opened: OpenDirectory,
  ) {
    const {
      identity,
      files: { storage },
    } = opened;
    const { directory, snapshotEntries, migration, electionTimeoutMs } = settings;
    const tickMs = electionTimeoutMs / ELECTION_TICKS;
    this.#settings = settings;
    this.#directory = opened;
    this.#tickMs = tickMs;
    this.#callbacks = new Callbacks(settings);
    const cluster = { clusterId: identity.cluster?.id ?? newDiskId(), version: CLUSTER_VERSION };
    const config = { ...identity, machine, migration, storage, snapshotEntries, codec: CODEC };
    const member = new Member(
      { ...config, ...cluster, electionTicks: ELECTION_TICKS, random: (n) => randomInt(n) },
      {
        send: (to, packet) => this.#transport.send(to, packet),
        flush: () => {
          // A paused peer takes nothing.
          const patience = sleep(tickMs, undefined, { ref: false });
          this.#after(Promise.race([this.#transport.flush(), patience]), () => member.flushed());
        },
        save: (ready) => {
          // Until the start has succeeded, a Ready has only what came from the disk.
          const saved = this.#admission.isStarting ? Promise.resolve() : storage.save(ready);
          this.#after(saved, () => member.saved());
        },
        saveSnapshot: (...snapshot) =>
          this.#after(storage.saveSnapshot(...snapshot), () => member.snapshotSaved()),
        leaderChanged: (leader) => {
          if (this.#stopped === null) this.#callbacks.leaderIs(this.#addressOf(leader));
        },
        snapshotFailed: (reason) =>
          process.emitWarning(
            `${identity.address} cannot take a snapshot: ${reason}. Its log grows until a snapshot succeeds.`,
          ),
        shouldYield: () => {
          if (this.#stopped === null && performance.now() < this.#sliceEndMs) return false;
          this.#schedule();
          return true;
        },
      },
    );
    this.#member = member;
    this.#firstCommit = member.node.commit;
    this.#calls = new Calls(member, settings.commandBytesMax);
    const roster = (): Member["state"]["roster"] => member.state.roster;
    const timeoutMs = ADMISSION_ELECTION_TIMEOUTS * electionTimeoutMs;
    this.#admission = new PeerAdmission(directory, opened, roster);
    this.#transport = new Transport(connections, this.#admission, {
      silenceLimitMs: silenceLimitMs(electionTimeoutMs),
      roster,
      receive: (from, packet) => this.#step(() => member.receive(from, packet)),
      connected: (from, version) => member.peers.connected(from, version),
      disconnected: (from) => member.disconnected(from),
      snapshotSent: (to, outcome) => this.#step(() => member.node.reportSnapshot(to, outcome)),
      admit: (address, signal) =>
        this.call("change", { timeoutMs, signal }, (calls, it) => calls.admit(address, it)),
      fail: (error) => this.#fail(error),
    });
  }

  /**
   * Applies the stored log, and meets the members that are up. Rejects if either stops the node. It does not wait
   * for a confirmation, because a program may start its nodes one after another.
   */
  async start(): Promise<void> {
    const { join, electionTimeoutMs } = this.#settings;
    const { node, state } = this.#member;
    this.#work();
    while (this.#stopped === null && state.applied < node.commit) await nextTurn();
    if (this.#stopped === null)
      await this.#transport.greet(join, electionTimeoutMs).catch((error) => this.#fail(error));
    this.#guard(() => this.#beginIfConfirmed());
    await this.#beginning;
    if (this.#stopped !== null) {
      await this.#stopped.closed.catch(() => {});
      throw this.#stopped.reason;
    }
    this.#hasResolved = true;
    this.#timers.push(
      setInterval(() => this.#step(() => this.#tick()), this.#tickMs),
      setInterval(() => this.#guard(() => this.#checkDirectory()), WATCH_INTERVAL_MS),
    );
  }

  call<Result>(
    subject: Subject,
    { signal, timeoutMs = TIMEOUT_MS }: CallOptions,
    begin: (calls: Calls, call: Call) => void,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const call = new Call(subject, resolve as (result: unknown) => void, reject);
      if (signal !== undefined) abortWith(signal, call);
      if (!call.isOver) begin(this.#calls, call);
      if (call.isOver) return;
      const timer = setTimeout(
        () => {
          const sentences = [
            this.#waitingReason ?? this.#calls.obstacle,
            ...this.#transport.problems,
          ];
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
    const { cluster } = this.#admission.identity;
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
      ...(cluster !== null && { clusterId: cluster.id }),
      ...(!isStopped && node.role === "leader" && { health: this.#health() }),
    };
  }

  stop(reason = new ReplicationError("STOPPED", "The node was stopped.")): Promise<void> {
    if (this.#stopped === null) {
      this.#timers.forEach(clearInterval);
      // A microtask later, in case the state machine has called `stop` in the middle of a Ready.
      const closed = Promise.resolve()
        .then(() => this.#transport.close())
        .finally(() => this.#closeDirectory(reason));
      this.#stopped = { reason, closed };
      this.#calls.close(reason);
      this.#callbacks.leadsIn(null);
      this.#callbacks.leaderIs(null);
    }
    return this.#stopped.closed;
  }

  #addressOf(id: NodeId): string | null {
    if (id === this.#member.node.id) return this.#settings.address;
    return this.#transport.addressOf(id) ?? null;
  }

  get #waitingReason(): string | null {
    if (this.#beginning !== null) return null;
    return this.#admission.confirmation?.describe(this.#settings.directory) ?? null;
  }

  #beginIfConfirmed(): void {
    if (this.#beginning !== null || this.#admission.confirmation?.isComplete === false) return;
    this.#checkDirectory();
    const { files } = this.#directory;
    const { isCopy } = files;
    this.#beginning = files.begin().then(
      () => this.#step(() => this.#run(isCopy)),
      (error: unknown) => this.#fail(directoryError(this.#settings.directory, error)),
    );
  }

  #run(wasCopy: boolean): void {
    const { node, state } = this.#member;
    this.#checkDirectory();
    this.#admission.started();
    this.#transport.connectAll();
    // A new or copied directory may replace a later one, so it leaves the members that it does not know time to connect.
    if (state.roster.seats.length === 1 && node.term > NO_TERM && !wasCopy) node.campaign();
  }

  #checkDirectory(): void {
    const { directory, address } = this.#settings;
    const { isAsLeft, isClaimed } = this.#directory;
    if (isAsLeft(isClaimed || !this.#admission.isStarting)) return;
    throw lostDisk(`The files in ${directory} were deleted or replaced.`, address);
  }

  #health(): ClusterHealth {
    const { node, state, peers, others } = this.#member;
    const all = others.map((id) => peers.followerOf(node, id));
    const voters = all.filter(({ isVoter }) => isVoter);
    const healthyCount = voters.filter(({ isHealthy }) => isHealthy).length;
    const followers = all.map(({ id, lag, silentTicks, isHealthy }) => {
      const lastContactMs = silentTicks === null ? null : silentTicks * this.#tickMs;
      return { address: state.roster.get(id)!.address, lag, lastContactMs, isHealthy };
    });
    // The leader is a healthy voter too, and takes the place of the one that stops.
    return { commit: node.commit, followers, canStopOneMore: 2 * healthyCount > voters.length + 1 };
  }

  async #closeDirectory({ code }: ReplicationError): Promise<void> {
    const { storage } = this.#directory.files;
    await this.#beginning;
    await storage.close();
    const { identity } = this.#admission;
    if (this.#beginning !== null && REFUSALS.includes(code) && isUnused(storage, identity))
      await discard(this.#settings.directory, identity);
  }

  #tick(): void {
    this.#beginIfConfirmed();
    if (!this.#admission.isStarting) this.#member.tick();
    this.#transport.connectAll();
    if (this.#member.node.commit > this.#firstCommit) this.#directory.files.marks.accepted();
    const reason = this.#waitingReason;
    if (reason !== null && ++this.#ticksWaited === QUIET_WAIT_TICKS) process.emitWarning(reason);
  }

  #after(write: Promise<void>, done: () => void): void {
    write.then(
      () => this.#step(done),
      (error: unknown) => {
        this.#guard(() => this.#checkDirectory());
        this.#fail(error);
      },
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
    this.#sliceEndMs = performance.now() + SLICE_TICKS * this.#tickMs;
    this.#guard(() => {
      const member = this.#member;
      member.work();
      if (this.#stopped !== null) return;
      if (this.#admission.adopt(member.state.cluster)) this.#transport.review();
      this.#calls.check();
      this.#callbacks.leadsIn(member.leadingTerm);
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
    const report = this.#hasResolved ? () => void setImmediate(onStop, reason) : () => {};
    this.stop(reason).then(report, report);
  }
}

function reasonOf(cause: unknown): ReplicationError {
  if (cause instanceof ReplicationError) return cause;
  const fix =
    cause instanceof InvariantError
      ? ' If its directory was restored from a backup, remove the member, and start it with a new directory and the option "join".'
      : "";
  return new ReplicationError("FAILED", `The node has stopped: ${messageOf(cause)}.${fix}`, {
    cause,
  });
}
