import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

/** The page's Help dialog links to this file. */
export const NOTICES = "third-party-notices.txt";

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license: string;
}

/**
 * Writes the licenses of all bundled code. Vite's `build.license` sees only one build, but the workers and the
 * Workshop's engine have their own, so each build gets a `collect` plugin.
 */
export function notices(root: string): { collect: () => Plugin; write: Plugin } {
  // The page does not contain it, but the CommonJS copy of the package does.
  const folders = new Set([join(root, "node_modules", "cborg")]);
  const collect = (): Plugin => ({
    name: "collect-notices",
    renderChunk(_, { moduleIds }) {
      for (const id of moduleIds) {
        const folder = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id)?.[0];
        if (folder !== undefined) folders.add(folder);
      }
    },
  });
  const write: Plugin = {
    name: "write-notices",
    generateBundle() {
      const sections = [
        "Chronik Playground and @chronik/core contain the following third-party work.",
        `etcd-io/raft (Apache-2.0)\n\nCopyright The etcd Authors. The Raft core follows its design, and repeats its log and error messages.\n\n${read(root, "LICENSE")}`,
        `Inter (OFL-1.1), whole and as a modified subset\n\n${read(root, "src/fonts/LICENSE")}`,
        ...new Set([...folders].map(noticeOf).sort()),
      ];
      const source = `${sections.join(`\n\n${"=".repeat(80)}\n\n`)}\n`;
      this.emitFile({ type: "asset", fileName: NOTICES, source });
    },
  };
  return { collect, write };
}

function noticeOf(folder: string): string {
  const { name, version, license } = JSON.parse(read(folder, "package.json")) as Manifest;
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|copying|notice)/i.test(file));
  if (files.length === 0)
    throw new Error(`The bundled package ${name} has no license file. Replace the package.`);
  return [`${name} ${version} (${license})`, ...files.map((file) => read(folder, file))].join(
    "\n\n",
  );
}

const read = (folder: string, file: string): string =>
  readFileSync(join(folder, file), "utf8").trim();
