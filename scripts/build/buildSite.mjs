/**
 * `npm run site`: builds the page with its documentation into `dist`, and the page of each release in
 * releases.json into `dist/v/VERSION`, so that old links replay exactly.
 */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { checkNode, ensurePackages, root, run, say } from "../install.mjs";
import { pageOf, readReleases } from "./releases.mjs";

checkNode();
const versions = Object.keys(readReleases());
/** @type {string[]} */
const pages = [];
for (const version of versions) pages.push(await pageOf(version));
ensurePackages();
say("Building the page ...");
run("npm", ["run", "--silent", "build", "--", "--logLevel", "warn"]);
for (const [at, version] of versions.entries()) {
  await cp(pages[at], join(root, "dist", "v", version), { recursive: true });
}
await cp(join(root, "releases.json"), join(root, "dist", "releases.json"));
say(`dist is ready to publish, with releases ${versions.join(", ")} under v/.`);
