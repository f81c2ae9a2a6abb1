import type { Run } from "../run/run.ts";
import { World } from "./world.ts";
import type { WorldHooks } from "./world.ts";

/** Creates a world at the start of `run`. */
export function createWorld(run: Run, hooks: WorldHooks = {}): World {
  return new World(run, hooks);
}

/** Simulates `run` from the start up to `atUs`. */
export function replay(run: Run, atUs: number, hooks: WorldHooks = {}): World {
  const world = createWorld(run, hooks);
  world.runUntil(atUs);
  return world;
}
