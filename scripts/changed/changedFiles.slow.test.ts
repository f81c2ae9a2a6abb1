/** Runs a copy of the script in a small repository. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { root } from "../install.mjs";

const SCRIPTS = ["install.mjs", "build/releases.mjs", "changed/changedFiles.mjs"];
let project = "";

beforeEach(() => {
  project = mkdtempSync(join(realpathSync(tmpdir()), "chronik-changes-"));
  for (const name of SCRIPTS) cpSync(join(root, "scripts", name), join(project, "scripts", name));
  git("init", "--initial-branch=main");
  write(".gitignore", "releases.json");
  commit("edited", "deleted", "renamed", "untouched");
});

afterEach(() => rmSync(project, { recursive: true }));

function git(...args: string[]): string {
  const author = ["-c", "user.name=Chronik", "-c", "user.email=chronik@localhost"];
  const options = { cwd: project, encoding: "utf8", stdio: "pipe" } as const;
  return execFileSync("git", [...author, ...args], options).trim();
}

function write(name: string, text: string = name): void {
  writeFileSync(join(project, name), text);
}

/** Commits new files, and returns the commit's hash. */
function commit(...names: string[]): string {
  for (const name of names) write(name);
  git("add", "--all");
  git("commit", "--no-gpg-sign", "--message=Change");
  return git("rev-parse", "HEAD");
}

/** The result of the script, or its error output. */
function changes(since?: string, env: NodeJS.ProcessEnv = process.env): unknown {
  const program = `import { changedFiles } from "./scripts/changed/changedFiles.mjs";
  console.log(JSON.stringify(changedFiles(${JSON.stringify(since)})));`;
  const args = ["--input-type=module", "--eval", program];
  const options = { cwd: project, env, encoding: "utf8" } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return status === 0 ? JSON.parse(stdout) : stderr;
}

test("lists committed, uncommitted, deleted, renamed and untracked files", () => {
  commit("committed ä");
  write("edited", "again");
  rmSync(join(project, "deleted"));
  git("mv", "renamed", "to");
  write("untracked");
  expect(changes("HEAD~1")).toEqual({
    since: '"HEAD~1"',
    paths: ["committed ä", "deleted", "edited", "renamed", "to", "untracked"],
  });
});

test("lists nothing without a change", () => {
  expect(changes("HEAD")).toMatchObject({ paths: [] });
});

test("compares with the upstream branch, and ignores its newer commits", () => {
  git("branch", "--track", "feature", "main");
  commit("theirs");
  git("switch", "feature");
  commit("ours");
  expect(changes()).toEqual({ since: "main", paths: ["ours"] });
});

test("compares with the latest release if there is no upstream branch", () => {
  write("releases.json", JSON.stringify({ "0.1.0": commit("first"), "0.2.0": commit("second") }));
  commit("third");
  expect(changes()).toEqual({ since: expect.stringContaining("release 0.2.0"), paths: ["third"] });
});

test.each(["missing", "edited", "--all", ""])("rejects the unknown commit %j", (name) => {
  expect(changes(name)).toContain(`Could not compare with "${name}": the commit does not exist`);
});

test("reports that git or the repository is missing", () => {
  expect(changes("HEAD", { PATH: project })).toContain("Could not start git (ENOENT).");
  rmSync(join(project, ".git"), { recursive: true });
  expect(changes("HEAD")).toContain("Could not list the changes. Use a git clone");
});
