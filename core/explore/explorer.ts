import { splitChance, weighted } from "../base/chance.ts";
import type { Chance, Weights } from "../base/chance.ts";
import type { SimWorld } from "./faults/simWorld.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { Director } from "./director.ts";
import type { Profile } from "./director.ts";
import { play } from "./player.ts";
import type { Played, Player, Start } from "./player.ts";
import { profileOf } from "./profiles/profiles.ts";
import type { AnySearch, Finding } from "./search.ts";
import type { Step } from "./step.ts";
import {
  continuation,
  endure,
  reactions,
  recover,
  retry,
  rounds,
  withoutFaults,
} from "./strategies.ts";
import type { Strategy } from "./strategies.ts";

const PORTFOLIO: Weights<Strategy> = [
  [withoutFaults, 1],
  [rounds, 75],
  [reactions, 75],
  [continuation, 50],
];

const ENDINGS: Weights<Strategy> = [
  [(director) => director.calm(), 6],
  [recover, 3],
  [endure, 1],
];

/** The number of messages that a run may delay for long. */
const LATE_MESSAGES = [0, 0, 0, 0, 1, 2, 4, 8] as const;
/** One of this many runs loses messages by type, and waits for their retries. */
const LOSSY_ODDS = 5;
/** A run continues this often while it reaches new situations, which saves a boot and a replay each time. */
const EXTENSIONS_MAX = 2;
/** A run that has played this many timestamps since its setup has little left to save. */
const EXTENDED_TIMESTAMPS_MAX = 500;

/** Longer prefixes cost more to repeat than a new situation is worth. */
const PREFIX_STEPS_MAX = 20;
const PREFIXES_MAX = 2_000;

/** The shortest known way to a situation. */
interface Prefix extends Start {
  readonly steps: readonly Step[];
}

/** Searches for a run that violates an invariant. The same search plays the same runs in the same order. */
export class Explorer {
  readonly #search: AnySearch;
  readonly #profile: Profile<SimWorld>;
  readonly #situations = new Set<string>();
  /** Oldest first. */
  readonly #prefixes: Prefix[] = [];
  /** The remaining choices of each row of options. */
  readonly #undrawn: Partial<RunOptions>[][] = [];
  readonly #unreached: Map<string, (world: SimWorld) => boolean>;
  #runs = 0;
  #traceHash = "";

  /** @throws RangeError if the profile does not exist. */
  constructor(search: AnySearch) {
    this.#search = search;
    this.#profile = profileOf(search.profile);
    this.#unreached = new Map(Object.entries(this.#profile.milestones));
  }

  /** The number of runs played. */
  get runs(): number {
    return this.#runs;
  }

  /** The trace hash of the last run. */
  get traceHash(): string {
    return this.#traceHash;
  }

  /** The number of distinct patterns of roles and logs reached. */
  get situations(): number {
    return this.#situations.size;
  }

  /** The profile's named situations, and whether a run has reached each. */
  get milestones(): Readonly<Record<string, boolean>> {
    const names = Object.keys(this.#profile.milestones);
    return Object.fromEntries(names.map((name) => [name, !this.#unreached.has(name)]));
  }

  /** Plays one run. Returns null if it passes. */
  next(): Finding | null {
    const search = this.#search;
    const chance = splitChance(search.seed, "explore", this.#runs, 0);
    const isFirst = this.#runs++ === 0;
    const { run, steps, verdict, traceHash } = this.#play(chance, isFirst);
    this.#traceHash = traceHash;
    return verdict === null ? null : { run, verdict, steps, search };
  }

  #play(chance: Chance, isFirst: boolean): Played {
    const profile = this.#profile;
    const strategy = isFirst ? withoutFaults : weighted(chance, profile.strategies ?? PORTFOLIO);
    const prefix = strategy === continuation ? this.#drawPrefix(chance) : undefined;
    const start = prefix ?? {
      seed: chance.below(1_000_000),
      options: this.#drawOptions(chance, isFirst),
    };
    return play(start, profile, (player) => {
      const director = new Director(player, chance, profile);
      if (prefix !== undefined) player.repeat(prefix.steps);
      else profile.setup(director);
      if (this.#unreached.size > 0) player.onChange = () => this.#noteMilestones(player);
      director.afterWait = () => this.#noteSituation(start, player);
      if (strategy === withoutFaults) return strategy(director);
      director.lateMessagesLeft = director.pick(LATE_MESSAGES);
      const isLossy = start.seed % LOSSY_ODDS === 0;
      if (isLossy) director.loseFirstMessages();
      const limit = player.timestamps + EXTENDED_TIMESTAMPS_MAX;
      let known = this.situations;
      strategy(director);
      for (let left = EXTENSIONS_MAX; left > 0 && this.situations > known; left--) {
        if (player.timestamps > limit) break;
        known = this.situations;
        continuation(director);
      }
      director.afterWait = null;
      director.lateMessagesLeft = 0;
      if (profile.ending !== undefined) return profile.ending(director, false);
      (isLossy ? retry : weighted(chance, ENDINGS))(director);
    });
  }

  /** Repeats no choice before all of its row have had a run, because a short search would miss the rare ones. */
  #drawOptions(chance: Chance, isFirst: boolean): RunOptions {
    const drawn = this.#profile.options.map((row, at) => {
      const left = this.#undrawn[at]?.length ? this.#undrawn[at] : (this.#undrawn[at] = [...row]);
      return left.splice(isFirst ? 0 : chance.below(left.length), 1)[0];
    });
    const base = { checkProgress: true, checkSpecifications: true, ...DEFAULT_RUN_OPTIONS };
    return Object.assign(base, ...drawn, this.#search.options) as RunOptions;
  }

  /** Prefers recent prefixes, because the situations that took longest to reach are the rarest. */
  #drawPrefix(chance: Chance): Prefix | undefined {
    const { length } = this.#prefixes;
    if (length === 0) return undefined;
    return this.#prefixes[Math.max(chance.below(length), chance.below(length))];
  }

  #noteSituation({ seed, options }: Start, { world, steps }: Player<SimWorld>): void {
    const situation = this.#profile.situation(world);
    if (this.#situations.has(situation)) return;
    this.#situations.add(situation);
    if (steps.length > PREFIX_STEPS_MAX) return;
    if (this.#prefixes.length === PREFIXES_MAX) this.#prefixes.shift();
    this.#prefixes.push({ seed, options, steps: [...steps] });
  }

  #noteMilestones({ world }: Player<SimWorld>): void {
    for (const [name, isReached] of this.#unreached) {
      if (isReached(world)) this.#unreached.delete(name);
    }
  }
}
