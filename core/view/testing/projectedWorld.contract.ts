import { createWorld } from "../../world/world.ts";
import type { Run, World } from "../../sim/index.ts";
import { Projector } from "../index.ts";
import type { WorldView } from "../model/world.ts";

/** Creates a world with a projector attached. */
export function projectedWorld(
  run: Run,
  previous: WorldView | null = null,
): {
  readonly world: World;
  readonly view: () => WorldView;
} {
  const projector = new Projector(previous);
  const world = createWorld(run, { onEvent: projector.onEvent });
  return { world, view: () => projector.project(world) };
}
