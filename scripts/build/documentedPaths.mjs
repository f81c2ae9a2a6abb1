/**
 * An install from git packs the whole project, which has the package under `core/`. These files give it the paths
 * that the package's documentation names.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { root } from "../install.mjs";

const COPIES = [
  "dist/page/third-party-notices.txt",
  "examples/broker.ts",
  "examples/keyValueStore.ts",
  "examples/etcd",
  "examples/raft-rs",
];
const STUBS = {
  "dist/page/api/index.html":
    '<!doctype html><meta http-equiv="refresh" content="0; ../../../core/dist/page/api/index.html">\n',
  "docs/CHANGELOG.md": "See the [changelog](../CHANGELOG.md).\n",
};

/** Cargo builds into `target`. */
const isSource = (/** @type {string} */ path) => basename(path) !== "target";

export async function addDocumentedPaths() {
  for (const path of COPIES) {
    await cp(join(root, "core", path), join(root, path), { recursive: true, filter: isSource });
  }
  for (const [path, content] of Object.entries(STUBS)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
}

export function removeDocumentedPaths() {
  for (const path of [...COPIES, ...Object.keys(STUBS)]) {
    rmSync(join(root, path), { recursive: true, force: true });
  }
}
