import { createHash, randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as engine from "../../../core/workshop/engine/index.ts";
import type { Region } from "../../../core/workshop/index.ts";
import { bundleEngine } from "./bundleEngine.ts";
import { ROOT } from "./sourceFile.ts";

export type Engine = typeof engine;

const CACHE = join(ROOT, "node_modules/.cache/chronik-engine");
const CACHE_AGE_MAX_MS = 3_600_000;
const SOURCE_FOLDERS = ["core", "scripts/build/workshop", "verify"];
const NOT_BUNDLED = /^(dist|host|node_modules)\b|\.(test|contract)\.ts$/;

/**
 * Loads the engine into this process, for tests and scripts. The tasks' regions and `regions` are editable. The
 * bundle is built again only if a source file has changed.
 */
export async function loadEngine(regions: readonly Region[] = []): Promise<Engine> {
  return import(/* @vite-ignore */ await engineUrl(regions));
}

/** The URL of that bundle, or of one with another entry file. */
export async function engineUrl(
  regions: readonly Region[],
  entry: string = "core/workshop/engine/index.ts",
): Promise<string> {
  const path = join(CACHE, `${hashOf(regions, entry)}.mjs`);
  if (!fs.existsSync(path)) {
    store(path, await bundleEngine({ entry: join(ROOT, entry), format: "es", regions }));
  }
  return pathToFileURL(path).href;
}

function hashOf(regions: readonly Region[], entry: string): string {
  const hash = createHash("sha256").update(entry).update(regions.toSorted().join());
  hash.update(fs.readFileSync(join(ROOT, "package-lock.json")));
  for (const folder of SOURCE_FOLDERS) {
    const names = fs.readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" });
    for (const name of names.sort()) {
      if (!/\.(ts|json)$/.test(name) || NOT_BUNDLED.test(name)) continue;
      hash.update(name).update(fs.readFileSync(join(ROOT, folder, name)));
    }
  }
  return hash.digest("hex").slice(0, 16);
}

function store(path: string, code: string): void {
  fs.mkdirSync(CACHE, { recursive: true });
  for (const name of fs.readdirSync(CACHE)) {
    const writtenAtMs = fs.statSync(join(CACHE, name), { throwIfNoEntry: false })?.mtimeMs;
    if (writtenAtMs !== undefined && Date.now() - writtenAtMs > CACHE_AGE_MAX_MS) {
      fs.rmSync(join(CACHE, name), { force: true });
    }
  }
  // Another process may import the file as soon as it exists.
  const temporary = join(CACHE, randomUUID());
  fs.writeFileSync(temporary, code);
  fs.renameSync(temporary, path);
}
