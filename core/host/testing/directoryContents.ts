import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/** The files of a data directory with their bytes, without the lock. */
export const contentsOf = (directory: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(directory)
      .filter((name) => name !== "lock")
      .map((name) => [name, readFileSync(join(directory, name), "base64")]),
  );

/** The names in a directory that other users have access to, with "." for the directory. Windows has no such modes. */
export const sharedIn = (directory: string): string[] =>
  [".", ...readdirSync(directory)].filter(
    (name) => process.platform !== "win32" && (statSync(join(directory, name)).mode & 0o077) !== 0,
  );
