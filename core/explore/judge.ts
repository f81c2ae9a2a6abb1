import type { SimRun, SimWorld } from "./faults/simWorld.ts";
import type { WorldHooks } from "../world/world.ts";
import { verdictOf, verdictOfError } from "./verdict.ts";
import type { Verdict } from "./verdict.ts";
import { CLUSTER } from "./worlds.ts";
import type { WorldKind } from "./worlds.ts";

/** Replays a run until `untilUs`. An exception becomes a verdict, like a violated invariant. */
export function judge(
  run: SimRun,
  untilUs: number,
  hooks: WorldHooks = {},
  kind: WorldKind = CLUSTER,
): { verdict: Verdict | null; traceHash: string } {
  let world: SimWorld | null = null;
  try {
    world = kind.create(run, hooks);
    world.runUntil(untilUs);
    return { verdict: verdictOf(world), traceHash: world.traceHash() };
  } catch (error) {
    if (kind.rethrows) throw error;
    return { verdict: verdictOfError(error, world), traceHash: world?.traceHash() ?? "" };
  }
}
