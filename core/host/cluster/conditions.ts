import { DirectiveError } from "../../datadriven/arguments.ts";
import { parseCommandLine } from "../../datadriven/dataFile.ts";
import type { World } from "../../sim/index.ts";
import { claim } from "../../sim/story/claim.ts";
import { Tally } from "../../sim/story/tally.ts";
import { clearTimeout, setTimeout } from "./realTimers.ts";

/**
 * A condition to wait for: an assertion in scenario file syntax, such as "orders-0 leader=n2" or "n1
 * role=follower" (see `core/sim/story/claim.ts`), or a predicate that does not modify the world.
 */
export type Condition = string | ((world: World) => boolean);

/** Returns why the condition is not met, or null if it is. */
export type Check = (world: World) => string | null;

/** @throws Error if the condition cannot be parsed. */
export function checkFor(condition: Condition): Check {
  if (typeof condition !== "string") {
    return (world) => (condition(world) ? null : "The condition is not met.");
  }
  const line = parseCommandLine(`claim ${condition}`);
  if ("error" in line) throw new Error(`Invalid condition "${condition}": ${line.error}.`);
  if (line.args.every(({ values }) => values.length === 0)) {
    throw new Error(
      `Invalid condition "${condition}": expected a value, as in "orders-0 leader=n2".`,
    );
  }
  // The tally stays empty, because counting events would slow the cluster down.
  const tally = new Tally();
  return (world) => {
    try {
      claim(world, tally, line);
      return null;
    } catch (error) {
      if (error instanceof DirectiveError) return `"${condition}" is not met: ${error.message}.`;
      throw error;
    }
  };
}

interface Waiting {
  readonly check: Check;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/** The pending `waitFor` and `leaderOf` calls. */
export class Conditions {
  readonly #world: World;
  readonly #waiting = new Set<Waiting>();

  constructor(world: World) {
    this.#world = world;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** On timeout, rejects with the reason why the condition is not met. */
  wait(check: Check, timeoutMs: number): Promise<void> {
    if (check(this.#world) === null) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(waiting);
        const reason = check(this.#world) ?? "The condition was met too late.";
        reject(new Error(`Timed out after ${timeoutMs / 1_000} s. ${reason}`));
      }, timeoutMs);
      const waiting = { check, resolve, reject, timer };
      this.#waiting.add(waiting);
    });
  }

  /** Call this after the world advances. */
  check(): void {
    for (const waiting of this.#waiting) {
      if (waiting.check(this.#world) === null) this.#end(waiting, waiting.resolve);
    }
  }

  /** Rejects all pending waits. */
  fail(error: Error): void {
    for (const waiting of this.#waiting) this.#end(waiting, () => waiting.reject(error));
  }

  #end(waiting: Waiting, settle: () => void): void {
    clearTimeout(waiting.timer);
    this.#waiting.delete(waiting);
    settle();
  }
}
