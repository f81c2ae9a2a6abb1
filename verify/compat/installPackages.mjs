/**
 * `node verify/compat/installPackages.mjs FOLDER`: packs both packages once and unpacks them into
 * FOLDER/node_modules, next to links to this checkout's other packages, so that nothing is downloaded.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fail, root, run } from "../../scripts/install.mjs";

const [, , given] = process.argv;
if (given === undefined || existsSync(given)) {
  fail("Usage: node verify/compat/installPackages.mjs FOLDER. The folder must not exist yet.");
}
const folder = resolve(given);
const modules = join(folder, "node_modules");

// Packing the root package builds the core too.
for (const [name, ...flags] of [
  ["chronik-playground"],
  ["@chronik/core", "--workspace=core", "--ignore-scripts"],
]) {
  const place = join(modules, name);
  mkdirSync(place, { recursive: true });
  run("npm", ["pack", "--loglevel=error", `--pack-destination=${place}`, ...flags]);
  const [tarball] = readdirSync(place);
  run("tar", ["-xzf", tarball, "--strip-components=1"], {}, place);
  rmSync(join(place, tarball));
}
for (const name of readdirSync(join(root, "node_modules"))) {
  const link = join(modules, name);
  if (!existsSync(link)) symlinkSync(join(root, "node_modules", name), link);
}
writeFileSync(join(folder, "package.json"), '{ "private": true, "type": "module" }');
