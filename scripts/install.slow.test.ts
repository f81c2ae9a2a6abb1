/** Runs copies of the build scripts in a project whose tools are missing or broken. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { notePackages, root } from "./install.mjs";

let project = "";

beforeEach(async () => {
  project = mkdtempSync(join(realpathSync(tmpdir()), "chronik-tools-"));
  const filter = (path: string): boolean => !/node_modules|dist|\.ts$/.test(relative(root, path));
  for (const path of ["scripts", "core/package.json", "package-lock.json", "releases.json"]) {
    await cp(join(root, path), join(project, path), { recursive: true, filter });
  }
  for (const folder of ["", "scripts/manual", "scripts/reference"]) {
    mkdirSync(join(project, folder, "node_modules"));
    notePackages(join(project, folder));
  }
});

afterEach(() => rmSync(project, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), text, { mode: 0o755 });
}

/** The error output of a call that must fail. The PATH has only the project's `bin` folder. */
function errorOf(module: string, call: string): string {
  const program = `import * as script from "./scripts/${module}"; await script.${call};`;
  const options = { cwd: project, env: { PATH: join(project, "bin") }, encoding: "utf8" } as const;
  const { status, stderr } = spawnSync(
    process.execPath,
    ["--input-type=module", "-e", program],
    options,
  );
  expect(status, stderr).toBe(1);
  return stderr;
}

const RUN_VITE = 'run(script.tool("vite"), ["build"])';

test("names each program that is not on the PATH", () => {
  for (const name of ["git", "tar", "npm"]) {
    expect(errorOf("build/releases.mjs", 'pageOf("0.1.0")')).toBe(
      `Could not start ${name} (ENOENT). Install ${name}, and make sure that it is on the PATH.\n`,
    );
    write(`bin/${name}`, "#!/bin/sh\n");
  }
});

test.each([
  ["vite", "install.mjs", RUN_VITE, ""],
  ["TypeDoc", "reference/reference.mjs", 'buildReference({ dist: "" })', "scripts/reference"],
  ["Eleventy", "manual/manual.mjs", 'buildManual("dist")', "scripts/manual"],
])(
  "names %s and the folder to reinstall if its package is missing",
  (name, module, call, folder) => {
    const error = errorOf(module, call);
    expect(error).toContain(`Could not start ${name} (`);
    expect(error).toContain(`Delete ${join(project, folder, "node_modules")},`);
  },
);

test.each([
  ['process.kill(process.pid, "SIGKILL")', "vite was killed by SIGKILL."],
  ["process.exit(1)", '"vite build" failed with exit code 1.'],
])("names a tool that ends silently with %s", (source, message) => {
  write("node_modules/vite/package.json", '{ "bin": "cli.js" }');
  write("node_modules/vite/cli.js", source);
  expect(errorOf("install.mjs", RUN_VITE)).toContain(message);
});

test.each([
  ["20.18.3", 1],
  ["20.19.0", 0],
  ["21.7.3", 1],
  ["22.11.0", 1],
  ["22.12.0", 0],
  ["24.0.0", 0],
])("the check of Node.js %s exits with %i", (version, code) => {
  const program = `Object.defineProperty(process.versions, "node", { value: "${version}" });
    (await import("./scripts/install.mjs")).checkNode();`;
  const args = ["--input-type=module", "-e", program];
  expect(spawnSync(process.execPath, args, { cwd: project }).status).toBe(code);
});

test("the project declares Vite's range of Node.js", () => {
  const rangeOf = (folder: string): unknown =>
    JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")).engines.node;
  expect(rangeOf("")).toBe(rangeOf("node_modules/vite"));
});
