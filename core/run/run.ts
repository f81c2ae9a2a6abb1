import type { Action } from "../actions/actions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";

/**
 * A run is plain data: a seed, options and timestamped actions. The same run produces the same trace, byte
 * for byte, in every JavaScript engine. Rewinding, forking, sharing and testing rely on this.
 */
export interface Run {
  /** An integer from 0 to 2^32 - 1, from which all of the world's random numbers derive. */
  readonly seed: number;
  readonly options: RunOptions;
  /** Sorted by time. Actions with the same timestamp are in the order in which they were taken. */
  readonly actions: readonly Action[];
}

/** Stores the actions of a long run more compactly than an array does. */
export interface Recording {
  add(action: Action): void;
  /**
   * Returns all actions in order.
   *
   * @throws Error if there are too many.
   */
  list(): readonly Action[];
}

/** Whether an action was taken, and if not, why it was rejected. */
export type ActionResult = { readonly ok: true } | { readonly ok: false; readonly message: string };
