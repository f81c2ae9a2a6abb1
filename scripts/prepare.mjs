/**
 * npm runs this after `npm install` in a checkout, before `npm pack`, and when the project is installed from
 * git.
 */
import { existsSync } from "node:fs";
import { notePackages, tool } from "./install.mjs";

const isPacked = process.env.npm_package_resolved !== undefined;
if (isPacked) {
  // The build may run `npm install`, which must not trigger another build.
  delete process.env.npm_package_resolved;
  await import("./build/buildCore.mjs");
} else if (existsSync(tool("tsc"))) {
  // The check skips installs without development dependencies.
  notePackages();
}
