/** Runs the README's commands, each in a fresh clone with nothing installed. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { root } from "../../scripts/install.mjs";
import { AWKWARD_NAME, cloneCheckout, freePort, UserFolder } from "./userFolder.ts";

const README = readFileSync(join(root, "README.md"), "utf8");
let clone: UserFolder;
beforeEach(() => void (clone = cloneCheckout(AWKWARD_NAME)));
afterEach(() => clone.remove());

test("npm start serves the page, the manual and the API reference", async () => {
  expect(README).toMatch(/^npm start\s/m);
  const port = await freePort();
  // A process group, because npm does not forward signals through its shell.
  const server = spawn("npm", ["start", "--", "--port", `${port}`], {
    cwd: clone.path,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void process.kill(-server.pid!));
  for await (const line of createInterface({ input: server.stdout })) {
    if (line.includes(`http://localhost:${port}/`)) break;
  }
  const response = await fetch(`http://localhost:${port}/`);
  expect(await response.text()).toContain("<title>Chronik Playground</title>");
  for (const [path, title] of [
    ["manual/lab.html", "The Lab"],
    ["api/index.html", "@chronik/core"],
  ]) {
    expect(await (await fetch(`http://localhost:${port}/${path}`)).text()).toContain(
      `<title>${title}`,
    );
  }
});

test("npm test installs its tools and runs tests", () => {
  expect(README).toMatch(/^npm test\s/m);
  // One test file is enough, because CI runs the whole suite in a fresh clone.
  expect(clone.run("npm", ["test", "--", "core/base/varint"])).toMatch(/^\d+ passed, 0 failed$/m);
});

test("npm pack -w core installs its tools and packs the core", () => {
  expect(readFileSync(join(root, "docs/install.md"), "utf8")).toMatch(/^npm pack -w core /m);
  clone.run("npm", ["pack", "-w", "core"]);
  const user = new UserFolder();
  onTestFinished(() => user.remove());
  user.install(...clone.tarballs());
  user.importAll("@chronik/core");
});
