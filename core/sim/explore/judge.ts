import type { SimRun, SimWorld } from "../faults/simWorld.ts";
import type { WorldHooks } from "../world.ts";
import type { Verdict } from "./search.ts";
import { kindOf } from "./worlds.ts";

/** Replays a run until `untilUs`. An exception becomes a verdict, like a violated invariant. */
export function judge(
  run: SimRun,
  untilUs: number,
  hooks: WorldHooks = {},
): { verdict: Verdict | null; traceHash: string } {
  let world: SimWorld | null = null;
  try {
    world = kindOf(run).create(run, hooks);
    world.runUntil(untilUs);
    return { verdict: verdictOf(world), traceHash: world.traceHash() };
  } catch (error) {
    return { verdict: verdictOfError(error, world), traceHash: world?.traceHash() ?? "" };
  }
}

export function verdictOf({ violation, rules }: SimWorld): Verdict | null {
  if (violation === null) return null;
  const { isLiveness, isAnomaly, ...facts } = violation;
  const meaning = rules.find(({ name }) => name === violation.rule)?.meaning ?? "";
  return { kind: isAnomaly ? "anomaly" : isLiveness ? "liveness" : "safety", meaning, ...facts };
}

/** `world` is null if its constructor threw. */
export function verdictOfError(error: unknown, world: SimWorld | null): Verdict {
  const isError = error instanceof Error;
  return {
    kind: "exception",
    rule: isError ? error.name : "Exception",
    meaning: "The code must not throw an exception.",
    text: isError ? error.message : String(error),
    atUs: world?.nowUs ?? 0,
  };
}
