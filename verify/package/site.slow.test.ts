/** Follows the manual in a browser, on a site that is served under a subpath. */
import { exec } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { cp } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { chromium } from "@playwright/test";
import type { Browser, Page } from "@playwright/test";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { serveFolder } from "../../core/host/web/staticServer.ts";
import { ensureChromium, root } from "../../scripts/install.mjs";
import { TARBALL } from "../../scripts/manual/siteTarball.mjs";
import { expectSearchFindsMethods } from "./manualSearch.ts";
import { PACK_TIMEOUT_MS, packOnce } from "./tarballs.ts";
import { AWKWARD_NAME, UserFolder } from "./userFolder.ts";

const SITE = "course/raft";
const PACKAGED_SITE = "package/dist/page";

let host: UserFolder;
let server: Server;
let origin: string;
let browser: Browser;
let page: Page;

// `npm run site` would pack again, so only the full tier runs it.
beforeAll(async () => {
  const { core } = await packOnce();
  host = new UserFolder();
  host.run("tar", ["-xzf", core]);
  const site = join(host.path, SITE);
  await cp(core, join(site, TARBALL));
  const program = `import { buildManual } from "./scripts/manual/manual.mjs";
  await buildManual(process.argv[1]);`;
  host.run(process.execPath, ["--input-type=module", "--eval", program, site], root);
  server = await serveFolder(host.path, 0);
  origin = `http://localhost:${(server.address() as AddressInfo).port}`;
  browser = await chromium.launch({ executablePath: ensureChromium() });
  page = await browser.newPage();
}, PACK_TIMEOUT_MS);

afterAll(async () => {
  await browser.close();
  server.close();
  host.remove();
});

async function commandsOf(site: string): Promise<string[]> {
  await page.goto(`${origin}/${site}/manual/install.html`);
  return page.locator("main pre").allInnerTexts();
}

test("the guide's first command installs the package into an empty project", async () => {
  const [install = "", help = ""] = await commandsOf(SITE);
  expect(install).toMatch(/^npm install /);
  expect(install.split(" ").at(-1)).toBe(`${origin}/${SITE}/${TARBALL}`);

  const user = new UserFolder(AWKWARD_NAME);
  onTestFinished(() => user.remove());
  const env = {
    ...process.env,
    // The default since npm 12.
    npm_config_allow_remote: "none",
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
  };
  const paste = (command: string) => promisify(exec)(command, { cwd: user.path, env });
  await paste(install);
  expect((await paste(help)).stdout).toContain("Usage: chronik");
  const readme = readFileSync(join(root, "README.md"), "utf8");
  user.write("example.mjs", /^```ts\n([^]*?)^```/m.exec(readme)![1]!);
  expect(user.run(process.execPath, ["example.mjs"])).toBe("3\nfalse\n");
});

test("the command follows a moved site, and quotes a URL that a shell would interpret", async () => {
  const moved = "José's (2)";
  symlinkSync(join(host.path, SITE), join(host.path, moved), "junction");
  const [install = ""] = await commandsOf(moved);
  const url = `${origin}/Jos%C3%A9%27s%20(2)/${TARBALL}`;
  expect(install.split(" ").at(-1)).toBe(`'${url}'`);
  expect((await fetch(url, { method: "HEAD" })).status).toBe(200);
});

test("a site without the tarball shows the steps from a clone", async () => {
  expect((await commandsOf(PACKAGED_SITE)).slice(0, 2)).toEqual([
    "npm pack -w core",
    `npm install --save-dev "FOLDER/${TARBALL}"`,
  ]);
});

test("the search finds the methods in the API reference", () =>
  expectSearchFindsMethods(page, `${origin}/${PACKAGED_SITE}`));
