/** Drives a regex subscription with tiny budgets, because a cluster run has too few topics to exhaust one. */
import type { Topics } from "../../../broker/groups/consumer/assignors.ts";
import { PatternMatches } from "../../../broker/groups/consumer/patternMatches.ts";
import { compilePattern } from "../../../broker/patterns.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { difference } from "../../checkers/consumerGroups/groupState.ts";
import { assertNoProblem } from "../componentRun.ts";

const SEARCH_COUNT = 16;
const TICKS_MAX = 200;
/** Another release may have stored the last one, which is invalid. */
const PATTERNS = ["o.*", `[i${"o".repeat(100)}].*s`, "("];
const NAMES = ["i", "items", "o", "offers".padEnd(249, "s"), "orders".padEnd(249, "s")];
const BUDGETS = [0, 1, 100, 1_000_000];

export function playPatterns(chance: Chance): void {
  for (const text of PATTERNS) assertNoProblem("with a small budget,", searchProblem(text, chance));
}

function searchProblem(text: string, chance: Chance): string | null {
  const someNames = (): string[] => NAMES.filter(() => chance.below(3) > 0);
  const pattern = compilePattern(text);
  const matches = new PatternMatches(text, someNames());
  const subject = `the search for ${JSON.stringify(text)}`;
  let searched: Topics | undefined;
  for (let left = SEARCH_COUNT; left > 0; left--) {
    const topics: Topics =
      pick(chance, [searched, undefined, undefined]) ??
      new Map(someNames().map((name) => [name, { topicId: name, partitionCount: 1 }]));
    const before = matches.names.join();
    let [cost, ticks, isChanged] = [0, 0, false];
    do {
      const steps = pick(chance, BUDGETS);
      const budget = { steps };
      isChanged = matches.update(topics, budget);
      cost += steps - budget.steps;
      if (steps === 0 && budget.steps !== 0) return `${subject} continued without a budget`;
    } while (matches.isSearching && ++ticks < TICKS_MAX);
    const all = [...topics.keys()];
    const names = all.filter((name) => typeof pattern !== "string" && pattern.matches(name));
    const due = { names, isChanged: names.join() !== before };
    const problem = difference(subject, { names: matches.names, isChanged }, due);
    if (problem !== null) return problem;
    // Each topic is looked at, but only a new one is tested, which reads both its name and the pattern.
    const added = all.filter((name) => !searched?.has(name));
    const looks = topics === searched ? 0 : all.length;
    const reads = Math.max(text.length, typeof pattern === "string" ? 0 : added.join("").length);
    if (added.length === 0 ? cost !== looks : cost < looks + reads)
      return `${subject} was charged ${cost} steps for ${looks} topics, of which ${added.length} were new`;
    searched = topics;
  }
  return null;
}
