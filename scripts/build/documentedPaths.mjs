/**
 * An install from git packs the whole project, which has the package under `core/`. These files give it the paths
 * that the package's documentation names.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "../install.mjs";

const copyOf = (/** @type {string} */ path) => readFileSync(join(root, "core", path));

const FILES = {
  "dist/page/api/index.html": () =>
    '<!doctype html><meta http-equiv="refresh" content="0; ../../../core/dist/page/api/index.html">\n',
  "dist/page/third-party-notices.txt": copyOf,
  "docs/CHANGELOG.md": () => "See the [changelog](../CHANGELOG.md).\n",
  "examples/broker.ts": copyOf,
  "examples/keyValueStore.ts": copyOf,
};

export function addDocumentedPaths() {
  for (const [path, contentOf] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), contentOf(path));
  }
}

export function removeDocumentedPaths() {
  for (const path of Object.keys(FILES)) rmSync(join(root, path), { force: true });
}
