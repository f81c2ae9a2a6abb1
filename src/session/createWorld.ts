import type { Run, World, WorldHooks } from "@chronik/core/sim";
import { BaseWorld } from "@chronik/core/sim/base";

export type CreateWorld = (run: Run, hooks: WorldHooks) => World;

/** Checks only the guarantees, and is part of the first download. */
export const createBaseWorld: CreateWorld = (run, hooks) => new BaseWorld(run, hooks);
