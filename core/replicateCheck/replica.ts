import type { Chance } from "../base/chance.ts";
import { NO_INDEX } from "../base/ids.ts";
import { messageOf } from "../replicate/call.ts";
import { CLUSTER_VERSION } from "../replicate/cluster.ts";
import { RESULT, STATE } from "../replicate/codec.ts";
import type { Role } from "../replicate/codec.ts";
import { synchronous } from "../replicate/replicatedState.ts";
import type { StateMachine } from "../replicate/replicatedState.ts";
import type { Rule } from "../invariants/checker.ts";
import type { Envelope, Replicas, Witness } from "./replicas.ts";
import { MACHINE_RUNS, STATE_VALID } from "./rules.ts";

interface Saved {
  readonly last: number;
  /** Serialized, so that this wrapper does not count toward its depth. Undefined once the run has failed. */
  readonly bytes: Uint8Array | undefined;
}

const QUERY: Role = { ...RESULT, name: "query" };

/** Runs the workload's machine for one start of a node, and shows `Replicas` everything that it does. */
export class Replica implements StateMachine<Envelope, unknown, Saved> {
  readonly machine: StateMachine;
  /** The index of the last command in its state. */
  last: number = NO_INDEX;
  witness: Witness;
  readonly #replicas: Replicas;
  /** Some machines are spared the extra snapshots and queries, so that one that changes the state shows. */
  readonly #isWatched: boolean;

  constructor(name: string, replicas: Replicas, chance: Chance, isWatched?: boolean) {
    this.machine = replicas.workload.create(chance);
    this.#replicas = replicas;
    this.#isWatched = isWatched ?? chance.below(4) > 0;
    this.witness = { name, restored: null };
    this.#check();
  }

  apply(envelope: Envelope, index: number): unknown {
    const replicas = this.#replicas;
    replicas.note(envelope, index, this.last, this.#isWatched);
    this.last = index;
    const command = replicas.commandOf(envelope);
    const result = this.#call("apply", () => this.machine.apply(command, index));
    const bytes = this.#encode("Copying the result", result, RESULT);
    if (bytes !== undefined) replicas.compare("result", index, { bytes, by: this.witness });
    this.#check();
    return bytes && replicas.workload.codec.decode(bytes);
  }

  snapshot(): Saved {
    const retake = (): unknown => this.#call("snapshot", () => this.machine.snapshot());
    const state = retake();
    const bytes = this.#encode("Copying the snapshot", state, STATE);
    if (bytes !== undefined)
      this.#replicas.compare("state", this.last, { bytes, by: this.witness }, { state, retake });
    return { last: this.last, bytes };
  }

  restore({ last, bytes }: Saved): void {
    const restored = { index: last, wasUsed: this.last > NO_INDEX };
    this.witness = { ...this.witness, restored };
    this.last = last;
    if (this.#isWatched && last > NO_INDEX) this.#replicas.restoreCount++;
    const state = bytes && this.#replicas.workload.codec.decode(bytes);
    this.#call("restore", () => this.machine.restore(state));
    this.#check();
  }

  /** Has its snapshot and the result of the query compared. */
  show(): void {
    const { query } = this.#replicas.workload;
    this.snapshot();
    if (query === undefined) return;
    const shown = this.#call("The query", () => query(this.machine));
    const bytes = this.#encode("Copying the query's result", shown, QUERY);
    if (bytes !== undefined)
      this.#replicas.compare("query", this.last, { bytes, by: this.witness });
  }

  #check(): void {
    const { invariant } = this.#replicas.workload;
    if (this.#isWatched) this.show();
    if (invariant === undefined) return;
    const holds = (): void => {
      if (synchronous(invariant(this.machine)) === false) throw new Error("It returned false");
    };
    this.#call("The invariant", holds, STATE_VALID);
  }

  #encode(what: string, value: unknown, role: Role): Uint8Array | undefined {
    const { codec } = this.#replicas.workload;
    return this.#call(what, () => codec.encode(value, role, CLUSTER_VERSION));
  }

  #call<Value>(what: string, run: () => Value, rule: Rule = MACHINE_RUNS): Value | undefined {
    try {
      return synchronous(run()) as Value;
    } catch (error) {
      const { last: index, witness } = this;
      const text = `${what} failed on ${witness.name} at entry ${index}: ${messageOf(error)}.`;
      this.#replicas.fail(rule, text, { index, witnesses: [witness], error });
      return undefined;
    }
  }
}
