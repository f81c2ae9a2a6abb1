/** Builds the pages of earlier releases, which the site keeps for old links. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { cp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkExited, fail, installPackages, root, run, say } from "../install.mjs";

const PAGES = join(root, "node_modules", ".cache", "chronik", "releases");

/**
 * Reads the commit of each version from releases.json.
 *
 * @returns {Record<string, string>}
 */
export function readReleases() {
  const releases = parsed(join(root, "releases.json"));
  if (typeof releases !== "object" || releases === null || Array.isArray(releases)) {
    fail('releases.json is missing or invalid. Expected { "VERSION": "COMMIT" }.');
  }
  for (const [version, commit] of Object.entries(releases)) {
    if (!/^\d+\.\d+\.\d+$/.test(version))
      fail(`releases.json: invalid version "${version}". Expected MAJOR.MINOR.PATCH.`);
    if (!/^[0-9a-f]{40}$/.test(commit)) {
      fail(`releases.json: the commit of ${version} must be 40 hexadecimal digits.`);
    }
  }
  return releases;
}

function parsed(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return null;
  }
}

/**
 * Returns the directory with the page of a release, which is built once from git with that release's
 * dependencies.
 *
 * @returns {Promise<string>}
 */
export async function pageOf(version) {
  const releases = readReleases();
  const commit = Object.hasOwn(releases, version) ? releases[version] : null;
  if (commit === null) {
    const known = Object.keys(releases).join(", ");
    fail(
      `Unknown release ${version}. Known releases: ${known}. Update the repository to get newer ones.`,
    );
  }
  const page = join(PAGES, commit);
  if (existsSync(page)) return page;
  say(`Building and caching the page of release ${version} ...`);
  const checkout = mkdtempSync(join(tmpdir(), "chronik-release-"));
  const remove = () => rmSync(checkout, { recursive: true, force: true });
  // Clean up even if a build step fails.
  process.once("exit", remove);
  extract(version, commit, checkout);
  installPackages(checkout);
  const build = ["run", "--silent", "build", "--", "--logLevel", "warn"];
  // The cached page must not depend on the site's URL.
  run("npm", build, { CHRONIK_SITE: undefined }, checkout);
  // Copy and rename, so that an interruption leaves no partial page.
  const copy = `${page}.${process.pid}`;
  await cp(join(checkout, "dist"), copy, { recursive: true });
  renameSync(copy, page);
  remove();
  return page;
}

/** Extracts a commit into a directory. */
export function extract(version, commit, folder) {
  const maxBuffer = 2 ** 30;
  const archive = spawnSync("git", ["archive", commit], { cwd: root, maxBuffer });
  checkExited("git", archive);
  if (archive.status !== 0) {
    fail(
      `The commit of release ${version} is missing. Clone the repository with git, or, in a shallow ` +
        'clone, run "git fetch --unshallow".',
    );
  }
  const tar = spawnSync("tar", ["-x", "-f", "-"], { cwd: folder, input: archive.stdout });
  checkExited("tar", tar);
  if (tar.status !== 0) {
    fail(
      `${tar.stderr}tar could not unpack release ${version}. Check that ${tmpdir()} has free space.`,
    );
  }
}
