/**
 * npm runs this after `npm install` in a checkout, before `npm pack`, and when the project is installed from
 * git.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { addDocumentedPaths } from "./build/documentedPaths.mjs";
import { notePackages, root } from "./install.mjs";

const isPacked = process.env.npm_package_resolved !== undefined;
if (isPacked) {
  // The build may run `npm install`, which must not trigger another build.
  delete process.env.npm_package_resolved;
  await import("./build/buildCore.mjs");
  await addDocumentedPaths();
} else if (existsSync(join(root, "node_modules", "typescript"))) {
  // The check skips installs without development dependencies.
  notePackages();
}
