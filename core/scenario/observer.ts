import type { Run } from "../run/run.ts";
import { World } from "../world/world.ts";
import { BaseObserver } from "./baseObserver.ts";

/** Simulates a run in a world of its own, one change at a time, and evaluates claims about that world. */
export class Observer extends BaseObserver {
  constructor(run: Run) {
    super(run, World);
  }
}
