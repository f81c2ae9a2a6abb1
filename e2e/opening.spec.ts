import { createReadStream, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, extname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "./cluster.ts";

const DIST = resolve(import.meta.dirname, "../dist");
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
};
const FRAME =
  '<!doctype html><iframe sandbox="allow-scripts" src="/?seed=1042" width="1440" height="900">';

interface Server {
  readonly sendsScriptType: boolean;
  readonly allowsOrigins: boolean;
}

/** Serves the built page with configurable headers. /frame embeds it in a sandboxed iframe. */
async function serve({ sendsScriptType, allowsOrigins }: Server) {
  const server = createServer(({ url = "/" }, response) => {
    const { pathname } = new URL(url, "http://localhost");
    const file = join(DIST, pathname === "/" ? "index.html" : pathname);
    const type = TYPES[extname(file)];
    if (type !== undefined && (sendsScriptType || type !== TYPES[".js"])) {
      response.setHeader("Content-Type", type);
    }
    if (allowsOrigins) response.setHeader("Access-Control-Allow-Origin", "*");
    if (pathname === "/frame") response.setHeader("Content-Type", "text/html").end(FRAME);
    else if (existsSync(file)) createReadStream(file).pipe(response);
    else response.writeHead(404).end();
  });
  await new Promise<void>((listening) => server.listen(0, "localhost", listening));
  const { port } = server.address() as AddressInfo;
  return { address: `http://localhost:${port}`, [Symbol.dispose]: () => void server.close() };
}

test("the page explains that it needs a server when it is opened as a file", async ({ page }) => {
  await page.goto(pathToFileURL(join(DIST, "index.html")).href);
  await expect(page.getByText("It needs a web server: run npm start")).toBeVisible();
});

test("the page shows an explanation if scripts are served without a JavaScript content type", async ({
  page,
}) => {
  using server = await serve({ sendsScriptType: false, allowsOrigins: false });
  await page.goto(server.address);
  const remedy = page.getByText("It must send .js files as text/javascript");
  await expect(remedy).toBeHidden();
  await expect(remedy).toBeVisible();
});

test("the page shows an explanation if its sandbox lacks allow-same-origin", async ({ page }) => {
  using server = await serve({ sendsScriptType: true, allowsOrigins: false });
  await page.goto(`${server.address}/frame`);
  const frame = page.frameLocator("iframe");
  await expect(frame.getByText("Its sandbox must have allow-same-origin")).toBeVisible();
});

test("the page runs in a sandbox if its server allows any origin", async ({ page }) => {
  using server = await serve({ sendsScriptType: true, allowsOrigins: true });
  await page.goto(`${server.address}/frame`);
  const frame = page.frameLocator("iframe");
  await expect(frame.getByRole("button", { name: /^n\d+, leader of term \d+/ })).toBeVisible();
  await expect(frame.getByRole("button", { name: /^orders-0, / })).toBeVisible();
  await frame.getByRole("button", { name: "Pause", exact: true }).click();
  await frame.getByRole("button", { name: "Kill the leader" }).click();
  await expect(frame.getByRole("button", { name: /^n\d, .*without power/ })).toBeVisible();
  await frame.getByRole("button", { name: /^n\d, .*without power/ }).click({ button: "right" });
  await frame.getByRole("menuitem", { name: /^Why/ }).click();
  await expect(frame.getByRole("region", { name: "Why" }).getByRole("listitem")).not.toHaveCount(0);
});

// WebKit would run the worker's script a second time if one of its chunks imported it.
test("no chunk imports the worker's script", async ({ cluster, page }) => {
  await cluster.open();
  const entry = basename(page.workers()[0]!.url());
  const files = new Set([entry]);
  for (const file of files) {
    const script = readFileSync(join(DIST, "assets", file), "utf8");
    for (const [, imported] of script.matchAll(/\b(?:from|import) ?\(?["`]\.\/([^"`]+\.js)/g)) {
      expect(imported, `an import of ${file}`).not.toBe(entry);
      files.add(imported!);
    }
  }
  expect(files.size).toBeGreaterThan(1);
});
