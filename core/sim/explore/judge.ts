import type { Run } from "../run/run.ts";
import { World } from "../world.ts";
import type { WorldHooks } from "../world.ts";
import type { Verdict } from "./search.ts";

/** Replays a run until `untilUs`. An exception becomes a verdict, like a violated invariant. */
export function judge(
  run: Run,
  untilUs: number,
  hooks: WorldHooks = {},
): { verdict: Verdict | null; traceHash: string } {
  let world: World | null = null;
  try {
    world = new World(run, { keepRecent: false, haltsAtAnomaly: true, ...hooks });
    world.runUntil(untilUs);
    return { verdict: verdictOf(world), traceHash: world.traceHash() };
  } catch (error) {
    return { verdict: verdictOfError(error, world), traceHash: world?.traceHash() ?? "" };
  }
}

export function verdictOf({ violation, rules }: World): Verdict | null {
  if (violation === null) return null;
  const { isLiveness, isAnomaly, ...facts } = violation;
  const meaning = rules.find(({ name }) => name === violation.rule)?.meaning ?? "";
  return { kind: isAnomaly ? "anomaly" : isLiveness ? "liveness" : "safety", meaning, ...facts };
}

/** `world` is null if its constructor threw. */
export function verdictOfError(error: unknown, world: World | null): Verdict {
  const isError = error instanceof Error;
  return {
    kind: "exception",
    rule: isError ? error.name : "Exception",
    meaning: "The code must not throw an exception.",
    text: isError ? error.message : String(error),
    atUs: world?.nowUs ?? 0,
  };
}
