import { setImmediate } from "node:timers/promises";
import { InvariantError } from "../../../base/assert.ts";
import type { Steps } from "../../../base/steps.ts";
import type { Recovery } from "../../../broker/storage/recover.ts";

/** The event loop is blocked for at most this long, plus one step. */
const SLICE_MS = 15;

/** Runs recovery in time slices, yielding to the event loop between them. */
export async function recoverInSlices(steps: Steps<Recovery>): Promise<Recovery> {
  try {
    for (let sinceMs = performance.now(); ;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      if (performance.now() - sinceMs < SLICE_MS) continue;
      await setImmediate();
      sinceMs = performance.now();
    }
  } catch (error) {
    if (!(error instanceof InvariantError)) throw error;
    return { ok: false, reason: error.message, damage: null };
  }
}
