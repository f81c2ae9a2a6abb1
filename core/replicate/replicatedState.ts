import { assert } from "../base/assert.ts";
import { NO_INDEX, NO_TERM } from "../base/ids.ts";
import type { Index, Term } from "../base/ids.ts";
import { asV2, decodeConfChange } from "../raft/index.ts";
import type { ConfChange, Entry, Snapshot } from "../raft/index.ts";
import { messageOf, ReplicationError } from "./call.ts";
import { checkVersion, CLUSTER_VERSION_MIN } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { explain, STATE } from "./codec.ts";
import type { Codec } from "./codec.ts";
import { readRequest } from "./request.ts";
import type { Request } from "./request.ts";
import { isProblem, packResult } from "./results.ts";
import type { PackedResult } from "./results.ts";
import { Roster } from "./roster.ts";
import { Sessions } from "./sessions.ts";
import { decodeSnapshot, encodeSnapshot } from "./snapshotFormat.ts";

/**
 * The state that a cluster replicates. All three functions must be synchronous, and the node stops if one throws.
 * Commands, results and snapshots are copied, so they must be plain data: primitives, objects with or without a
 * prototype, arrays, maps, sets, dates, regular expressions, errors with their fields, buffers and typed arrays. An
 * instance of a class with only public fields and methods becomes a plain object, or the built-in error that it
 * extends. Anything that a copy would change otherwise is rejected with its path.
 * A command may be nested 500 levels deep, and a result or a snapshot 1,000.
 */
export interface StateMachine<Command = unknown, Result = unknown, State = unknown> {
  /**
   * Executes a committed command, on every node in the same order. The effect must depend only on the state and
   * the arguments. `index` is the command's position in the log, which can serve as a fencing token.
   */
  apply(command: Command, index: number): Result;
  /** Returns the whole state, which is serialized before the next command is applied. */
  snapshot(): State;
  /** Replaces the whole state with a result of `snapshot`. */
  restore(state: State): void;
}

/** Converts what a program stored with `openStorage` before it used `replicate`. */
export interface Migration<Command = unknown, State = unknown> {
  /** Converts the data of an entry. */
  command(data: Uint8Array): Command;
  /** Converts the data of a snapshot. */
  state(data: Uint8Array): State;
}

export interface StateConfig {
  readonly founders: readonly string[];
  readonly machine: StateMachine;
  readonly codec: Codec;
  /** The highest cluster version that this member can apply. */
  readonly version: number;
  readonly migration?: Migration | undefined;
}

/** Everything that the log determines: the user's state machine, the cluster, the members and their sessions. */
export class ReplicatedState {
  applied: Index = NO_INDEX;
  /** The term of that entry. */
  appliedTerm: Term = NO_TERM;
  /** Null until a leader has given it an ID. */
  cluster: Cluster | null = null;
  roster: Roster;
  sessions = new Sessions([]);
  readonly #config: StateConfig;

  constructor(config: StateConfig) {
    this.#config = config;
    this.roster = Roster.of(config.founders);
  }

  /** The cluster version, which decides the format of everything that this member writes. */
  get version(): number {
    return Math.max(this.cluster?.version ?? 0, CLUSTER_VERSION_MIN);
  }

  /** Applies a normal entry, and reports the result of its request unless that is skipped. */
  apply(entry: Entry, report: (request: Request, result: PackedResult) => void): void {
    this.#reach(entry);
    if (entry.data.length === 0) return;
    const request = readRequest(entry.data);
    if (request === null) return void this.#run(entry, () => this.#migration.command(entry.data));
    const { kind, payload } = request;
    if (kind === "release") return this.sessions.release(request);
    if (kind === "upgrade") return this.#upgrade(this.#decode(payload) as Cluster);
    // A removed member has no session that could tell a retry from a new request.
    if (this.roster.isRemoved(request.id) || !this.sessions.isNext(request)) return;
    const value = this.#decode(payload);
    const result =
      kind === "command"
        ? this.#run(entry, () => value)
        : this.roster[kind](value as string, entry.index);
    const { codec, version } = this.#config;
    const stored = packResult(result, codec, this.version);
    this.sessions.record(request, stored);
    // Unlike the session, this copy reaches no other member, so it need not wait for the cluster's version.
    const isRetried = isProblem(stored) && this.version < version;
    report(request, isRetried ? packResult(result, codec, version) : stored);
  }

  /** Applies a change of Raft's configuration, and returns it. */
  change(entry: Entry): ConfChange {
    this.#reach(entry);
    const change = decodeConfChange(entry);
    assert(!("error" in change), `entry ${entry.index} must be a membership change`);
    for (const single of asV2(change).changes) {
      this.roster.changed(single);
      if (this.roster.isRemoved(single.nodeId)) this.sessions.forget(single.nodeId);
    }
    return change;
  }

  /** Returns the snapshot, or why some member could not restore it. */
  snapshot(): Uint8Array | string {
    const { machine, codec } = this.#config;
    const state = guarded(`take a snapshot at entry ${this.applied}`, () => machine.snapshot());
    const own = { cluster: this.cluster, roster: this.roster.save() };
    try {
      const saved = { ...own, sessions: this.sessions.save(), state };
      return encodeSnapshot(saved, codec, this.version, STATE.depthMax);
    } catch (error) {
      return explain(error, "Change what snapshot() returns");
    }
  }

  restore({ metadata, data }: Snapshot): void {
    const { machine, codec } = this.#config;
    this.#reach(metadata);
    const saved = this.#read(() => decodeSnapshot(data, codec));
    if (saved !== null) {
      if (saved.cluster !== null) this.#upgrade(saved.cluster);
      this.roster = new Roster(saved.roster);
      this.sessions = new Sessions(saved.sessions);
    }
    guarded(`restore the snapshot at entry ${metadata.index}`, () =>
      machine.restore(saved === null ? this.#migration.state(data) : saved.state),
    );
  }

  #reach({ index, term }: Pick<Entry, "index" | "term">): void {
    this.applied = index;
    this.appliedTerm = term;
  }

  #upgrade(wanted: Cluster): void {
    checkVersion(wanted, this.#config.version);
    const { id, version } = this.cluster ?? wanted;
    this.cluster = { id, version: Math.max(version, wanted.version) };
  }

  #run({ index, term }: Entry, command: () => unknown): unknown {
    try {
      return synchronous(this.#config.machine.apply(command(), index));
    } catch (error) {
      throw failed(`apply entry ${index} of term ${term}`, error);
    }
  }

  #decode(payload: Uint8Array): unknown {
    return this.#read(() => this.#config.codec.decode(payload));
  }

  #read<Value>(decode: () => Value): Value {
    try {
      return decode();
    } catch (cause) {
      if (cause instanceof ReplicationError) throw cause;
      const fix =
        "If a release before 0.9.0 stored it, run the version of Node.js that wrote it, and for a deeply nested value, pass --stack-size=3000.";
      const message = `Cannot read the data at entry ${this.applied}: ${messageOf(cause)}. ${fix}`;
      throw new ReplicationError("FAILED", message, { cause });
    }
  }

  get #migration(): Migration {
    const { migration } = this.#config;
    if (migration !== undefined) return migration;
    throw new Error('Another program wrote its data. Pass the option "migration"');
  }
}

function guarded(action: string, run: () => unknown): unknown {
  try {
    return synchronous(run());
  } catch (error) {
    throw failed(action, error);
  }
}

/** The work behind a promise would change the state at another time on each node. */
export function synchronous(value: unknown): unknown {
  if (typeof (value as PromiseLike<unknown> | undefined)?.then !== "function") return value;
  // Its rejection would hide this error.
  void (value as PromiseLike<unknown>).then(null, () => {});
  throw new TypeError("It returned a promise, but must be synchronous");
}

function failed(action: string, cause: unknown): ReplicationError {
  const message = `The state machine failed to ${action}: ${messageOf(cause)}. The node has stopped, so that it cannot diverge. Fix the cause, and restart it.`;
  return new ReplicationError("STATE_MACHINE_FAILED", message, { cause });
}
