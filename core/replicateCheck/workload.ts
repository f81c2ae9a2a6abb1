import type { ReplicationError } from "../replicate/call.ts";
import type { Codec } from "../replicate/codec.ts";
import type { StateMachine } from "../replicate/replicatedState.ts";
import type { Chance } from "../base/chance.ts";

/** The state machine that one run replicates, and the requests that its clients send. */
export interface Workload {
  readonly codec: Codec;
  /** The largest number of requests in one burst. */
  readonly burstMax: number;
  /** As the option of `replicate()`. */
  readonly commandBytesMax?: number | undefined;
  /** Returns a machine in its initial state, for one start of a node. */
  create(chance: Chance): StateMachine;
  /** Chooses the next request. A run records only this number, so shrinking does not change the other requests. */
  draw(chance: Chance): number;
  requestOf(draw: number, node: number): ClientRequest;
  /** Throws or returns false if the machine's state is invalid. */
  readonly invariant?: ((machine: StateMachine) => unknown) | undefined;
  /** Returns what reads can see of the machine, on which all replicas must agree. */
  readonly query?: ((machine: StateMachine) => unknown) | undefined;
}

export type ClientRequest = (
  | { readonly command: unknown }
  | { readonly query: (machine: StateMachine) => unknown }
) & {
  readonly resolve?: (result: unknown) => void;
  readonly reject?: (error: ReplicationError) => void;
};
