import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { root } from "../install.mjs";

/** A small project with copies of the release scripts, and one release. */
let project = "";
let commit = "";

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), "chronik-releases-"));
  mkdirSync(join(project, "scripts", "build"), { recursive: true });
  for (const name of ["install.mjs", "build/releases.mjs"]) {
    cpSync(join(root, "scripts", name), join(project, "scripts", name));
  }
  const build = `node -e "fs.mkdirSync('dist'); fs.writeFileSync('dist/index.html', 'as it was')"`;
  write("package.json", { name: "small", version: "0.1.0", scripts: { build: `${build} --` } });
  const who = ["-c", "user.name=Chronik", "-c", "user.email=chronik@localhost"];
  git("init", "--quiet");
  git("add", "--all");
  git(...who, "commit", "--quiet", "--message=Release");
  commit = git("rev-parse", "HEAD").trim();
});

afterAll(() => rmSync(project, { recursive: true }));

const write = (name: string, data: unknown): void =>
  writeFileSync(join(project, name), typeof data === "string" ? data : JSON.stringify(data));

function git(...args: readonly string[]): string {
  return spawnSync("git", args, { cwd: project, encoding: "utf8" }).stdout;
}

/** Calls `pageOf` in the small project. */
function pageOf(version: string) {
  const script = `import { pageOf } from "./scripts/build/releases.mjs"; console.log(await pageOf("${version}"));`;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ["--input-type=module", "-e", script],
    {
      cwd: project,
      encoding: "utf8",
    },
  );
  return {
    status,
    page: stdout.trim().split("\n").at(-1) ?? "",
    output: stdout,
    error: stderr.trim(),
  };
}

test("builds the page of a release from git and caches it", () => {
  write("releases.json", { "0.1.0": commit });
  write("package.json", { name: "small", version: "0.2.0", scripts: { build: "exit 1" } });
  const first = pageOf("0.1.0");
  expect(first).toMatchObject({ status: 0, error: "" });
  expect(first.output).toContain("Building and caching the page of release 0.1.0");
  expect(readFileSync(join(first.page, "index.html"), "utf8")).toBe("as it was");
  expect(pageOf("0.1.0")).toMatchObject({ status: 0, output: `${first.page}\n` });
});

test.each([
  ["0.9.0", { "0.1.0": "a".repeat(40) }, "Unknown release 0.9.0. Known releases: 0.1.0."],
  ["toString", { "0.1.0": "a".repeat(40) }, "Unknown release toString. Known releases: 0.1.0."],
  ["0.1.0", { "0.1.0": "a".repeat(40) }, "The commit of release 0.1.0 is missing."],
  ["0.1.0", { "0.1.0": "d18e8ed" }, "the commit of 0.1.0 must be 40 hexadecimal digits"],
  ["0.1.0", { latest: "a".repeat(40) }, 'releases.json: invalid version "latest".'],
  ["0.1.0", '{ "0.1.0": ', "releases.json is missing or invalid."],
  ["0.1.0", [], "releases.json is missing or invalid."],
])(
  "rejects release %s with a one-line error when releases.json is %j",
  (version, releases, message) => {
    write("releases.json", releases);
    const { status, output, error } = pageOf(version);
    expect(error).toContain(message);
    expect(error.split("\n")).toHaveLength(1);
    expect(status).toBe(1);
    expect(output.replace(/^Building .*\n/, "")).toBe("");
  },
);
