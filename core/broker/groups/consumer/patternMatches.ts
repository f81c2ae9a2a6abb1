import type { CompilePattern, Pattern } from "../../patterns.ts";
import type { StepBudget } from "../group.ts";
import type { Topics } from "./assignors.ts";
import { areEqual } from "./member.ts";

/** Compiling a pattern takes about as long as this many steps per character. */
const COMPILE_STEPS = 100;

/**
 * The topics that match a regex subscription. Only new topics are tested, and a search that exceeds the
 * budget continues in a later tick.
 */
export class PatternMatches {
  /** Sorted. */
  names: readonly string[];
  readonly #text: string;
  readonly #compile: CompilePattern;
  /** The topics that `names` was computed from. */
  #searched: Topics | null = null;
  #search: Search | null = null;

  constructor(text: string, compile: CompilePattern, names: readonly string[] = []) {
    this.#text = text;
    this.#compile = compile;
    this.names = names;
  }

  get isSearching(): boolean {
    return this.#search !== null;
  }

  /** Returns whether `names` has changed. */
  update(topics: Topics, budget: StepBudget): boolean {
    if (this.#search === null && topics === this.#searched) return false;
    const search = (this.#search ??= { topics, rest: topics.keys(), found: [] });
    while (budget.steps > 0) {
      const { done, value: name } = search.rest.next();
      if (done) return this.#finish(search);
      budget.steps--;
      if (!this.#searched?.has(name) && this.#matches(search, name, budget))
        search.found.push(name);
    }
    return false;
  }

  #matches(search: Search, name: string, budget: StepBudget): boolean {
    if (search.pattern === undefined) budget.steps -= this.#text.length * COMPILE_STEPS;
    const pattern = (search.pattern ??= this.#compile(this.#text));
    if (typeof pattern === "string") return false;
    budget.steps -= pattern.size * name.length;
    return pattern.matches(name);
  }

  #finish({ topics, found }: Search): boolean {
    const { names } = this;
    const kept = names.filter((name) => this.#searched?.has(name) && topics.has(name));
    this.names = [...kept, ...found].sort();
    this.#searched = topics;
    this.#search = null;
    return !areEqual(names, this.names);
  }
}

interface Search {
  readonly topics: Topics;
  readonly rest: Iterator<string, undefined>;
  readonly found: string[];
  /** Kept only during a search, because a compiled pattern caches states without a tight bound. */
  pattern?: Pattern | string;
}
