import { equalBytes } from "../base/bytes.ts";
import { NO_INDEX } from "../base/ids.ts";
import type { Index } from "../base/ids.ts";
import { utf8Encode } from "../base/utf8.ts";
import type { ConfChangeSingle, Entry, Snapshot } from "../raft/index.ts";
import { messageOf, ReplicationError } from "./call.ts";
import { readRequest } from "./request.ts";
import type { Request } from "./request.ts";
import { Roster } from "./roster.ts";
import type { SavedRoster } from "./roster.ts";
import { Sessions } from "./sessions.ts";
import type { Session } from "./sessions.ts";

/**
 * The state that a cluster replicates. All three functions must be synchronous, and the node stops if one throws.
 * Commands, results and snapshots are copied as by `structuredClone`, so they may contain maps, sets and buffers,
 * but no functions, and class instances become plain objects.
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

export interface Codec {
  /** Returns `prefix` and the serialized value in one array, so that a large value is not copied again. */
  encode(value: unknown, prefix?: Uint8Array): Uint8Array;
  /** The result shares no memory with `bytes`. */
  decode(bytes: Uint8Array): unknown;
}

export interface StateConfig {
  readonly founders: readonly string[];
  readonly machine: StateMachine;
  readonly codec: Codec;
  readonly migration?: Migration | undefined;
}

/** A snapshot is `SNAPSHOT_MAGIC`, followed by this value. */
interface Saved {
  readonly roster: SavedRoster;
  readonly sessions: readonly Session[];
  readonly state: unknown;
}

const SNAPSHOT_MAGIC = utf8Encode("CHS1");
/** Node.js reads and writes less than 2 GiB in one call. */
export const SNAPSHOT_BYTES_MAX = 2_000_000_000;

/** Everything that the log determines: the user's state machine, the members and their sessions. */
export class ReplicatedState {
  applied: Index = NO_INDEX;
  roster: Roster;
  sessions = new Sessions([]);
  readonly #config: StateConfig;

  constructor(config: StateConfig) {
    this.#config = config;
    this.roster = Roster.of(config.founders);
  }

  /** Applies a normal entry, and reports the result of its request unless that is skipped. */
  apply({ index, term, data }: Entry, report: (request: Request, result: unknown) => void): void {
    this.applied = index;
    if (data.length === 0) return;
    const request = readRequest(data);
    // A removed member has no session that could tell a retry from a new request.
    if (request !== null && (this.roster.isRemoved(request.id) || !this.sessions.isNext(request)))
      return;
    let result: unknown;
    try {
      if (request !== null) result = this.#execute(request, index);
      else this.#config.machine.apply(this.#migration.command(data), index);
    } catch (error) {
      throw failed(`apply entry ${index} of term ${term}`, error);
    }
    if (request === null) return;
    this.sessions.record(request, result);
    report(request, result);
  }

  changed(index: Index, change: ConfChangeSingle): void {
    this.applied = index;
    this.roster.changed(change);
    if (this.roster.isRemoved(change.nodeId)) this.sessions.forget(change.nodeId);
  }

  snapshot(): Uint8Array {
    const { machine, codec } = this.#config;
    try {
      const saved: Saved = {
        roster: this.roster.save(),
        sessions: this.sessions.save(),
        state: machine.snapshot(),
      };
      const data = codec.encode(saved, SNAPSHOT_MAGIC);
      if (data.length <= SNAPSHOT_BYTES_MAX) return data;
      throw new RangeError(`It has ${data.length} bytes, but the limit is ${SNAPSHOT_BYTES_MAX}`);
    } catch (error) {
      throw failed(`take a snapshot at entry ${this.applied}`, error);
    }
  }

  restore({ metadata: { index }, data }: Snapshot): void {
    const { machine, codec } = this.#config;
    this.applied = index;
    try {
      if (!equalBytes(data.subarray(0, SNAPSHOT_MAGIC.length), SNAPSHOT_MAGIC))
        return machine.restore(this.#migration.state(data));
      const { roster, sessions, state } = codec.decode(
        data.subarray(SNAPSHOT_MAGIC.length),
      ) as Saved;
      this.roster = new Roster(roster);
      this.sessions = new Sessions(sessions);
      machine.restore(state);
    } catch (error) {
      throw failed(`restore the snapshot at entry ${index}`, error);
    }
  }

  #execute({ kind, payload }: Request, index: Index): unknown {
    const { machine, codec } = this.#config;
    const value = codec.decode(payload);
    if (kind !== "command") return this.roster[kind](value as string, index);
    const result = machine.apply(value, index);
    const isPrimitive = Object(result) !== result && typeof result !== "symbol";
    // The result may be part of the state, which later commands change.
    return isPrimitive ? result : codec.decode(codec.encode(result));
  }

  get #migration(): Migration {
    const { migration } = this.#config;
    if (migration !== undefined) return migration;
    throw new Error(
      'Another program or a later release wrote its data. Upgrade, or pass the option "migration"',
    );
  }
}

function failed(action: string, cause: unknown): ReplicationError {
  const message = `The state machine failed to ${action}: ${messageOf(cause)}. The node has stopped, so that it cannot diverge. Fix the cause, and restart it.`;
  return new ReplicationError("STATE_MACHINE_FAILED", message, { cause });
}
