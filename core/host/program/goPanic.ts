import { basename } from "node:path";

/** The import path under which a course's solution is built. */
export const SOLUTION_PATH = "lab/solution";

const OWN_FRAME = new RegExp(String.raw`^(?:main\.|${SOLUTION_PATH}).*\n\t(.+\.go:\d+)`, "m");

/** The message and line of a Go panic, which no adapter can catch in another goroutine; null if stderr has none. */
export function describePanic(stderr: string): string | null {
  const panic = /^(?:panic|fatal error): .*/m.exec(stderr);
  if (panic === null) return null;
  const place = OWN_FRAME.exec(stderr.slice(panic.index))?.[1];
  const message = panic[0].replace(/ \[recovered.*\]$/, "");
  return place === undefined ? message : `${basename(place)}: ${message}`;
}
