import type { Action } from "@chronik/core/sim";
import { EXACT_MAX } from "./keyframes.ts";

/**
 * The times of consecutive steps of one unit on one branch. A view does not record when a Ready or a tick
 * happened, so a step back could otherwise find its target only by replaying the run.
 */
export class Trail {
  readonly #unit: string;
  readonly #actions: readonly Action[];
  #times: number[] = [];

  constructor(unit: string, actions: readonly Action[]) {
    this.#unit = unit;
    this.#actions = actions;
  }

  isOf(unit: string, actions: readonly Action[]): boolean {
    return unit === this.#unit && actions === this.#actions;
  }

  /** Records that the first step after `fromUs` is at `toUs`. */
  extend(fromUs: number | null, toUs: number): void {
    if (this.has(toUs)) return;
    const earlier = fromUs === this.#times.at(-1) ? this.#times : [];
    this.#times = [...earlier, toUs].slice(-EXACT_MAX);
  }

  has(us: number): boolean {
    return this.#times.includes(us);
  }

  /** The last step before `us`, if it is known. */
  before(us: number): number | undefined {
    return us <= (this.#times.at(-1) ?? -1) ? this.#times.findLast((one) => one < us) : undefined;
  }
}
