import type { Codec } from "../../../replicate/codec.ts";
import type { StateMachine } from "../../../replicate/replicatedState.ts";
import type { Workload } from "../../../replicateCheck/workload.ts";
import { splitChance } from "../../../base/chance.ts";
import type { Chance } from "../../../base/chance.ts";
import { CODEC } from "../codec.ts";
import { Effects, Surroundings } from "./surroundings.ts";
import type { CheckOptions } from "./types.ts";

const START_MS = Date.UTC(2030, 0, 1);
/** A node's clock is off by up to this power of two in milliseconds, which is 35 years. */
const SKEW_BITS_MAX = 40;
const DRAWS = 2 ** 31;

/** Surroundings that are the same in each call. */
export const fixedSurroundings = (): Surroundings =>
  new Surroundings(splitChance(0, "fixed", 0, 0), () => START_MS);

/** The user's machine and commands for one run. Each machine has surroundings of its own. */
export class UserWorkload implements Workload {
  readonly codec: Codec = CODEC;
  /** Many mistakes need a long history. */
  readonly burstMax = 24;
  readonly commandBytesMax: number | undefined;
  readonly invariant: Workload["invariant"];
  readonly query: Workload["query"];
  readonly effects = new Effects();
  readonly #world: { readonly seed: number; readonly nowUs: number };
  readonly #create: () => StateMachine;
  readonly #commands: CheckOptions["commands"];
  readonly #missing: Iterator<number, undefined>;
  readonly #originals = new Map<StateMachine, StateMachine>();
  #drawCount = 0;

  /** `missing` has the positions of the listed commands that no run has covered. */
  constructor(
    world: { readonly seed: number; readonly nowUs: number },
    create: () => StateMachine,
    { commands, commandBytesMax, invariant, query }: CheckOptions,
    missing: ReadonlySet<number>,
  ) {
    this.#world = world;
    this.#create = create;
    this.#commands = commands;
    this.#missing = missing.values();
    this.commandBytesMax = commandBytesMax;
    this.invariant = invariant && ((machine) => invariant(this.originalOf(machine)));
    // A read may depend on the time, so all replicas are queried at the same one.
    this.query =
      query && ((it) => fixedSurroundings().run("the query", () => query(this.originalOf(it))));
  }

  create(parent: Chance): StateMachine {
    const chance = splitChance(parent.below(DRAWS), "machine", 0, 0);
    const limitMs = 2 ** chance.below(SKEW_BITS_MAX + 1);
    const skewMs = chance.between(-limitMs, limitMs);
    const own = new Surroundings(chance, () => this.#nowMs + skewMs, this.effects);
    const original = own.run("creating the machine", this.#create);
    const machine: StateMachine = {
      apply: (command, index) => own.run("apply", () => original.apply(command, index)),
      snapshot: () => own.run("snapshot", () => original.snapshot()),
      restore: (state) => own.run("restore", () => original.restore(state)),
    };
    this.#originals.set(machine, original);
    return machine;
  }

  originalOf(machine: StateMachine): StateMachine {
    return this.#originals.get(machine)!;
  }

  /** Once a list is covered, half of the runs go through it in its order, since that may lead to a state that chance would miss. */
  draw(chance: Chance): number {
    const isInOrder = Array.isArray(this.#commands) && this.#world.seed % 2 === 0;
    return this.#missing.next().value ?? (isInOrder ? this.#drawCount++ : chance.below(DRAWS));
  }

  requestOf(draw: number): { readonly command: unknown } {
    const commands = this.#commands;
    if (typeof commands !== "function") return { command: commands[draw % commands.length] };
    const chance = splitChance(draw, "command", 0, 0);
    const random = (n: number): number => {
      if (Number.isSafeInteger(n) && n > 0) return chance.below(n);
      throw new TypeError(`random(n) needs a positive integer, not ${n}`);
    };
    const own = new Surroundings(chance, () => this.#nowMs);
    return { command: own.run("commands", () => commands(random)) };
  }

  get #nowMs(): number {
    return START_MS + Math.floor(this.#world.nowUs / 1_000);
  }
}
