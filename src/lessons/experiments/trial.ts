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
  /** The time at which the measurement ended. */
  readonly atUs: number;
}

type Measure = (world: World, limitMs: number) => Outcome["values"];

const MEASURES = {
  /** The milliseconds until a node is the Raft leader. */
  election: (world, limitMs) => [
    waitMs(world, limitMs, () =>
      world.processes.some(({ broker }) => broker?.raft?.role === "leader"),
    ),
  ],
  /** The milliseconds until the last record is acknowledged. */
  commit: (world, limitMs) => [
    waitMs(world, limitMs, () => world.history.operations.at(-1)?.state === "done"),
  ],
  /** The number of acknowledged records that are lost, and the number that were not acknowledged. */
  records: (world) => [findLostRecords(world).length, world.history.unacknowledged.length],
} satisfies Record<string, Measure>;

export function runTrial({ script, measure, limitMs }: Trial): Outcome {
  const { run, endsAtUs } = scriptedRun(script);
  // The checkers do not affect a run, and they take a quarter of its time. The Lab checks the run that it opens.
  const world = new BaseWorld(run, { checkers: false, keepRecent: false });
  world.runUntil(endsAtUs);
  return { values: MEASURES[measure](world, limitMs), atUs: world.nowUs };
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
