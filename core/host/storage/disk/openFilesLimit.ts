import { readFileSync } from "node:fs";

const LIMIT_ASSUMED = 2_048;

/** The process's file descriptor limit, or an assumed one if /proc is not available. */
export function openFilesLimit(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? LIMIT_ASSUMED);
  } catch {
    return LIMIT_ASSUMED;
  }
}
