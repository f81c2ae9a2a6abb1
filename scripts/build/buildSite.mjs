/**
 * `npm run site`: builds the page, its documentation and the package's tarball into `dist`, and the page of each
 * release in releases.json into `dist/v/VERSION`, so that old links replay exactly.
 */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { checkNode, ensurePackages, root, run, say, tool } from "../install.mjs";
import { buildManual } from "../manual/manual.mjs";
import { TARBALL } from "../manual/siteTarball.mjs";
import { pageOf, readReleases } from "./releases.mjs";

const dist = join(root, "dist");

checkNode();
const versions = Object.keys(readReleases());
/** @type {string[]} */
const pages = [];
for (const version of versions) pages.push(await pageOf(version));
ensurePackages();
say("Building the page ...");
// The page comes first, because its build empties `dist` and lists the files that the service worker caches.
run(tool("vite"), ["build", "--logLevel", "warn"]);
say("Packing @chronik/core ...");
// The package serves its own copy of the page, which must not depend on the site's URL.
delete process.env.CHRONIK_SITE;
await import("./buildCore.mjs");
run("npm", [
  "pack",
  "--workspace=core",
  "--ignore-scripts",
  "--loglevel=error",
  `--pack-destination=${dist}`,
]);
await cp(join(root, "core", "dist", "page", "api"), join(dist, "api"), { recursive: true });
await buildManual(dist);
for (const [at, version] of versions.entries()) {
  await cp(pages[at], join(dist, "v", version), { recursive: true });
}
await cp(join(root, "releases.json"), join(dist, "releases.json"));
say(`dist is ready to publish, with ${TARBALL}, and releases ${versions.join(", ")} under v/.`);
