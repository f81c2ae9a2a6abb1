/* Captured now, because fake timers replace the clocks, the global timers and those of `node:timers`. */
import { performance } from "node:perf_hooks";
import timers from "node:timers";

export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;
/** A monotonic clock. */
export const nowMs: () => number = performance.now.bind(performance);
/** The date, in milliseconds since 1970. */
export const realTimeMs = (): number => Math.floor(performance.timeOrigin + nowMs());

/** Fails if even the captured timers are fake, because they were replaced before the import or, as in Bun, from within. */
export function requireRealTimers(): void {
  const timer = setTimeout(() => {}, 1);
  clearTimeout(timer);
  const isFaked = "clock" in ("bun" in process.versions ? globalThis.setTimeout : setTimeout);
  if (!isFaked && "_idleTimeout" in Object(timer)) return;
  throw new Error(
    "The test cluster cannot run, because fake timers have replaced those of node:timers. Import @chronik/core before you install them or, in Bun, use real timers.",
  );
}
