import type { ActionBody } from "../../../core/sim/actions/actions.ts";
import type { Move } from "../../../core/sim/explore/faults/actor.ts";
import { diskFault, plain } from "../../../core/sim/explore/faults/moves.ts";
import { remediesOf } from "../../../core/sim/explore/faults/remedies.ts";
import type { Driver, Episode } from "../driver.ts";
import { DAY_MS } from "./records.ts";

const FAULT_MS_MAX = 1_500;

/** Makes the move at any node, and later ends the faults that it has added, but not those of other episodes. */
export const briefly = (move: Move, minMs = 0, maxMs = FAULT_MS_MAX) =>
  function* (driver: Driver): Episode {
    const remedies = (): ActionBody[] => Array.from(remediesOf(driver.world), (one) => one.action);
    const earlier = new Set(remedies().map((action) => JSON.stringify(action)));
    move(driver, driver.anyNode());
    const added = remedies().filter((action) => !earlier.has(JSON.stringify(action)));
    yield driver.chance.between(minMs, maxMs);
    for (const action of added) driver.act(action);
  };

export const crash: Move = (actor, at) => plain(actor.pick(["kill", "killProcess"]))(actor, at);

/** Makes one disk slow or full, or all of them full. */
export const strainDisks: Move = (actor, at) => {
  const fault = actor.pick(["slow", "full"]);
  const isAll = fault === "full" && actor.oneIn(2);
  for (const process of isAll ? actor.world.processes : [at]) diskFault(fault)(actor, process);
};

/** Moves a wall clock and later moves it back. The broker may restart in between. */
export function* moveWallClock(driver: Driver): Episode {
  const { node } = driver.anyNode();
  const byMs = driver.pick([-1, 1]) * driver.pick([1_000, 5_000, 8 * DAY_MS]);
  driver.act({ kind: "moveWallClock", node, byMs });
  if (driver.oneIn(2)) {
    driver.act({ kind: "killProcess", node });
    driver.act({ kind: "restart", node });
  }
  yield driver.chance.below(FAULT_MS_MAX);
  driver.act({ kind: "moveWallClock", node, byMs: -byMs });
}
