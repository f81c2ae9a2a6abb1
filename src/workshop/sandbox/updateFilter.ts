import type { JobUpdate } from "@chronik/core/workshop";
import { isResult } from "./protocol.ts";

const UPDATE_MS = 50;

/** Passes a job's result and every change of phase, but progress only as often as the page can show it. */
export function updateFilter(): (update: JobUpdate, atMs: number) => boolean {
  let last = { phase: "", atMs: 0 };
  return (update, atMs) => {
    if (isResult(update)) return true;
    const phase = "stage" in update ? update.stage : update.kind;
    if (phase === last.phase && atMs < last.atMs + UPDATE_MS) return false;
    last = { phase, atMs };
    return true;
  };
}
