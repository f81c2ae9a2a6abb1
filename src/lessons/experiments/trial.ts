import type { World } from "@chronik/core/sim";
import { scriptedRun } from "@chronik/core/sim/actions";
import { BaseWorld } from "@chronik/core/sim/base";
import { findLostRecords } from "@chronik/core/sim/stories";

/** One run of an experiment, and what to measure in it. */
export interface Trial {
  /** In the language of a lesson's scripts. The measurement starts where the script ends. */
  readonly script: string;
  readonly measure: keyof typeof MEASURES;
  /** The simulated time after which a measured wait is abandoned. */
  readonly limitMs: number;
}

export interface Outcome {
  /** Null for a wait that did not end within the limit. */
  readonly values: readonly (number | null)[];
  /** The number of terms that an election took. */
  readonly terms?: number;
  /** The time at which the measurement ended. */
  readonly atUs: number;
}

type Measure = (world: World, limitMs: number) => Omit<Outcome, "atUs">;

const MEASURES = {
  /** The milliseconds until every running node has heard from a new leader, which is the paper's end point. */
  election: (world, limitMs) => {
    const rafts = world.processes.flatMap(({ broker }) => broker?.raft ?? []);
    const highestTerm = (): number => Math.max(...rafts.map(({ term }) => term));
    const before = highestTerm();
    const ms = waitMs(world, limitMs, () =>
      rafts.every(({ term, lead }) => term > before && lead !== 0),
    );
    return { values: [ms], terms: highestTerm() - before };
  },
  /** The milliseconds until the last record is acknowledged. */
  commit: (world, limitMs) => ({
    values: [waitMs(world, limitMs, () => world.history.operations.at(-1)?.state === "done")],
  }),
  /** The number of acknowledged records that are lost, and the number that were not acknowledged. */
  records: (world) => ({
    values: [findLostRecords(world).length, world.history.unacknowledged.length],
  }),
} satisfies Record<string, Measure>;

export function runTrial({ script, measure, limitMs }: Trial): Outcome {
  const { run, endsAtUs } = scriptedRun(script);
  // The checkers do not affect a run, and they take a quarter of its time. The Lab checks the run that it opens.
  const world = new BaseWorld(run, { checkers: false, keepRecent: false });
  world.runUntil(endsAtUs);
  return { ...MEASURES[measure](world, limitMs), atUs: world.nowUs };
}

function waitMs(world: World, limitMs: number, isOver: () => boolean): number | null {
  const fromUs = world.nowUs;
  const untilUs = fromUs + limitMs * 1_000;
  while (!isOver()) {
    if ((world.nextEventAtUs() ?? Infinity) > untilUs) {
      world.runUntil(untilUs);
      return null;
    }
    world.stepTimestamp();
  }
  return (world.nowUs - fromUs) / 1_000;
}
