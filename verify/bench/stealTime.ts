/** Steal time is CPU time that a virtual machine's host gave to other guests. */
import { readFileSync } from "node:fs";

/** The fields of a "cpu" line, in ticks: user, nice, system, idle, iowait, irq, softirq, steal. */
const STEAL_AT = 7;
const FIELDS = 8;

/**
 * Returns a function that reports the fraction of CPU time stolen since this call, or 0 if the system does
 * not track it.
 */
export function watchStealTime(read: () => string = readStat): () => number {
  const before = ticksOf(read());
  return () => {
    const after = ticksOf(read());
    const all = after.all - before.all;
    return all > 0 ? (after.stolen - before.stolen) / all : 0;
  };
}

function ticksOf(stat: string): { readonly all: number; readonly stolen: number } {
  const line = /^cpu +([\d ]+)/m.exec(stat)?.[1];
  const ticks = (line ?? "").split(" ").map(Number).slice(0, FIELDS);
  return { all: ticks.reduce((sum, one) => sum + one, 0), stolen: ticks[STEAL_AT] ?? 0 };
}

function readStat(): string {
  try {
    return readFileSync("/proc/stat", "utf8");
  } catch {
    return "";
  }
}
