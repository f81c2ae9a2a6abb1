import type { Run } from "../run/run.ts";
import { BaseWorld } from "./baseWorld.ts";
import type { WorldHooks } from "./hooks.ts";
import { EXTENSIONS } from "./extensions.ts";

export type { WorldHooks };

/**
 * A cluster with its network, disks and clients, in simulated time. The run (seed, options and actions)
 * determines everything that happens. An action takes effect after all events with its timestamp, and events
 * can schedule only later events, so a replay of `run` matches the live run.
 *
 * An invariant violation halts the world at the offending event, and replaying `run` reproduces it.
 */
export class World extends BaseWorld {
  constructor(run: Run, hooks?: WorldHooks) {
    super(run, hooks, EXTENSIONS);
  }
}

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
