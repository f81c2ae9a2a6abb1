import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../scripts/install.mjs";

/** Install location for clients not found on this machine. Delete it to get newer versions. */
const CACHE = join(root, "node_modules", ".cache", "clients");

/** Returns a cache subdirectory, creating it if necessary. */
export function cacheFolder(name: string): string {
  const folder = join(CACHE, name);
  mkdirSync(folder, { recursive: true });
  return folder;
}
