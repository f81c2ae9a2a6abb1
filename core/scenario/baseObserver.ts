import { cached } from "../base/maps.ts";
import { DirectiveError } from "./datadriven/arguments.ts";
import { parseCommandLine } from "./datadriven/dataFile.ts";
import type { Directive } from "./datadriven/dataFile.ts";
import type { Action } from "../actions/actions.ts";
import type { Run } from "../run/run.ts";
import { BaseWorld } from "../world/baseWorld.ts";
import type { World } from "../world/world.ts";
import { checkClaim, factOf } from "./claim.ts";
import { Tally } from "./tally.ts";

/** The implementation of `Observer`, which by default needs only a `BaseWorld`. */
export class BaseObserver {
  readonly #world: World;
  readonly #tally: Tally;
  readonly #applied: Action[] = [];
  readonly #refusals: string[] = [];

  constructor(run: Run, Kind: typeof World = BaseWorld) {
    // Only a followed group reports its reads, so follow the first one that the run acts on.
    const [followedGroup = null] = run.actions.flatMap((action) =>
      "raftGroup" in action ? (action.raftGroup ?? []) : [],
    );
    this.#tally = new Tally(followedGroup);
    const onEvent: Tally["note"] = (event) => this.#tally.note(event);
    this.#world = new Kind({ ...run, actions: [] }, { onEvent, keepRecent: false, followedGroup });
  }

  get nowUs(): number {
    return this.#world.nowUs;
  }

  /** Whether an invariant violation has stopped the world. */
  get isHalted(): boolean {
    return this.#world.violation !== null;
  }

  /** Whether nothing more will happen without an action, as after a violation or with all nodes down. */
  get isAtRest(): boolean {
    return this.isHalted || this.#world.nextEventAtUs() === null;
  }

  /** Whether a Raft group is in Manual mode. */
  get isManual(): boolean {
    return this.#world.manualGroups.size > 0;
  }

  /** Why the world rejected actions. */
  get refusals(): readonly string[] {
    return this.#refusals;
  }

  /** Whether this world's history is the start of `run`. */
  canFollow(run: Run): boolean {
    const { seed, options } = this.#world.run;
    return (
      seed === run.seed &&
      options === run.options &&
      this.#applied.every((action, at) => run.actions[at] === action) &&
      this.#nextActionAtUs(run) >= this.nowUs
    );
  }

  /** Whether all actions that are due by now have been applied. */
  isSettled(run: Run): boolean {
    return this.#nextActionAtUs(run) > this.nowUs;
  }

  /** Advances to `toUs`, yielding after each action and after the events of each instant. */
  *follow(run: Run, toUs: number): Generator<"action" | "events", undefined> {
    const world = this.#world;
    while (!this.isHalted) {
      const action = run.actions[this.#applied.length];
      const eventAtUs = world.nextEventAtUs() ?? Infinity;
      if (eventAtUs <= Math.min(toUs, this.#nextActionAtUs(run))) {
        world.stepTimestamp();
        yield "events";
      } else if (action !== undefined && action.atUs <= toUs) {
        this.#apply(action);
        yield "action";
      } else {
        world.runUntil(toUs);
        return;
      }
    }
  }

  /** Whether all of these claims hold. A claim about something that does not exist is false. */
  holds(claims: readonly string[]): boolean {
    return claims.every((text) => this.objection(text) === null);
  }

  /** Why a claim is false, such as "term is 1, expected 2"; null if it holds. */
  objection(text: string): string | null {
    try {
      const verdict = checkClaim(this.#world, this.#tally, argumentsOf(text));
      return verdict.holds ? null : verdict.text;
    } catch (error) {
      if (error instanceof DirectiveError) return error.message;
      throw error;
    }
  }

  /** The value of a fact such as "orders-0 n3 end", or "" if it is unknown. */
  fact(words: string): string {
    try {
      return factOf(this.#world, this.#tally, words) ?? "";
    } catch (error) {
      if (error instanceof DirectiveError) return "";
      throw error;
    }
  }

  #nextActionAtUs({ actions }: Run): number {
    return actions[this.#applied.length]?.atUs ?? Infinity;
  }

  #apply(action: Action): void {
    const { atUs, ...body } = action;
    this.#world.runUntil(atUs);
    const result = this.#world.act(body);
    if (!result.ok) this.#refusals.push(`${body.kind}: ${result.message}`);
    this.#applied.push(action);
  }
}

const parsed = new Map<string, Pick<Directive, "args">>();

function argumentsOf(text: string): Pick<Directive, "args"> {
  return cached(parsed, text, () => {
    const line = parseCommandLine(`claim ${text}`);
    if ("error" in line) throw new DirectiveError(line.error);
    return line;
  });
}
