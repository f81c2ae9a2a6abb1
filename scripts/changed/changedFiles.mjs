/** Queries git for the changes that `npm run test:changed` tests. */
import { spawnSync } from "node:child_process";
import { readReleases } from "../build/releases.mjs";
import { checkExited, fail, root } from "../install.mjs";

/**
 * The committed, uncommitted and untracked files that changed since HEAD branched from `commit`. A renamed file is
 * listed under both names.
 *
 * @param {string | undefined} commit By default the upstream branch, or the latest release if there is none.
 * @returns {{ since: string, paths: string[] }}
 */
export function changedFiles(commit) {
  const untracked = output("ls-files", "-z", "--others", "--exclude-standard");
  const { revision, since } =
    commit === undefined ? defaultStart() : { revision: commit, since: `"${commit}"` };
  const base = git("merge-base", "--end-of-options", revision, "HEAD");
  if (base.status !== 0) {
    fail(
      `Could not compare with ${since}: the commit does not exist here, or shares no history with HEAD. ` +
        "Fetch it, or name another, as in: npm run test:changed -- HEAD",
    );
  }
  const options = ["-z", "--name-only", "--no-renames", "--relative"];
  const tracked = output("diff", ...options, base.stdout.trim(), "--");
  return { since, paths: (tracked + untracked).split("\0").filter((path) => path !== "") };
}

/** @returns {{ revision: string, since: string }} */
function defaultStart() {
  const upstream = git("rev-parse", "--abbrev-ref", "@{upstream}");
  if (upstream.status === 0) return { revision: "@{upstream}", since: upstream.stdout.trim() };
  // HEAD would miss every committed change.
  const [version, revision] = Object.entries(readReleases()).at(-1);
  return { revision, since: `release ${version} (this branch has no upstream)` };
}

/** @param {string[]} args */
function output(...args) {
  const { status, stdout, stderr } = git(...args);
  if (status !== 0)
    fail(`${stderr}Could not list the changes. Use a git clone, or run npm run test:integration.`);
  return stdout;
}

/** @param {string[]} args */
function git(...args) {
  const result = spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: Infinity });
  checkExited("git", result);
  return result;
}
