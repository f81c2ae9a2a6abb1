import { join, normalize, sep } from "node:path";
import { root } from "../install.mjs";

/**
 * Fails the build if a chunk contains a module of `folder`.
 *
 * @param {string} folder relative to the repository
 * @param {string} [exceptIn] the name of the only chunk that may
 * @returns {import("vite").Plugin}
 */
export function forbidFolder(folder, exceptIn) {
  const prefix = join(root, folder) + sep;
  return {
    name: `forbid ${folder}`,
    renderChunk(_, { name, moduleIds }) {
      const found = moduleIds.find((id) => normalize(id).startsWith(prefix));
      if (found === undefined || name === exceptIn) return;
      this.error(
        `The chunk "${name}" contains ${found}. Remove the import that leads to ${folder}.`,
      );
    },
  };
}
