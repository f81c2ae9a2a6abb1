import { statSync } from "node:fs";
import { join } from "node:path";

/** How often an idle node looks whether it still has its directory. */
export const WATCH_INTERVAL_MS = 1_000;

/**
 * Returns a function that tells whether the path still leads to the same file or directory. An open file does not
 * show that it was deleted, moved, or hidden by a mount.
 */
export function watchPath(path: string): () => boolean {
  const before = placeOf(path);
  return () => before !== null && placeOf(path) === before;
}

/**
 * Like `watchPath`, for a node's directory. The function takes whether the node has stored its identity file: one that
 * the node did not write belongs to other data, which must not be overwritten.
 */
export function watchDirectory(
  folder: string,
  identityFile: string,
): (isStored: boolean) => boolean {
  const isInPlace = watchPath(folder);
  return (isStored) => isInPlace() && (placeOf(join(folder, identityFile)) !== null) === isStored;
}

function placeOf(path: string): string | null {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return null;
  }
}
