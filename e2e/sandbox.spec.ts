import type { Page } from "@playwright/test";
import { expect, test as base } from "./cluster.ts";
import * as isolation from "./isolation.ts";

const test = base.extend<{ server: isolation.Server }>({ server: isolation.server });

const CORRECT =
  "return lastTerm > this.lastTerm() || (lastTerm === this.lastTerm() && lastIndex >= this.lastIndex());";
const SLOW = { timeout: 60_000 };

const openExercise = (page: Page) => page.goto("/?workshop=up-to-date-check");
const editor = (page: Page) => page.getByRole("textbox", { name: "Code of isUpToDate" });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const shown = (page: Page, text: string | RegExp) =>
  page.getByRole("region", { name: "Result" }).getByText(text).first();

async function run(page: Page, body: string, before = ""): Promise<void> {
  await editor(page).click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(`${before}isUpToDate(lastIndex, lastTerm) {\n${body}\n}`);
  await button(page, "Run").click();
}

test("edited code reaches neither the network nor storage", async ({ page, server }) => {
  await openExercise(page);
  await run(page, CORRECT, isolation.reportedProbes(server.url));
  await expect(shown(page, isolation.sandboxReport())).toBeVisible(SLOW);
  expect(server.paths).toEqual([]);
});

test("control: without the sandbox, the same code reaches both", async ({
  page,
  server,
  baseURL,
}) => {
  // Unlike the page, this file has no policy.
  await page.goto("/icon.svg");
  await page.evaluate(isolation.createCache);
  const result = await page.evaluate(isolation.runInWorker, isolation.probes(server.url));
  expect(result).toEqual({ origin: baseURL, storage: isolation.STORAGE });
  expect([...new Set(server.paths)]).toEqual(isolation.PATHS);
});

test("endless loops, runaway memory and invalid messages leave the page and the draft intact", async ({
  page,
}) => {
  await openExercise(page);
  await run(page, "const all = [];\nwhile (true) all.push(new Array(1e5).fill(0.5));");
  await expect(shown(page, "The loop in line 3 does not end")).toBeVisible(SLOW);
  await expect(editor(page)).toContainText("all.push");

  // This hangs without a loop, so only the watchdog can end it.
  await run(page, 'return /^(a+)+$/.test("a".repeat(60) + "b");');
  await expect(shown(page, "made no progress for 3 seconds")).toBeVisible(SLOW);

  const forge = `const data = Object.getOwnPropertyDescriptor(MessageEvent.prototype, "data").get;
    Object.defineProperty(MessageEvent.prototype, "data", { get() {
      this.target.postMessage({ kind: "session", message: { kind: "file", commandId: 1, name: "x", text: "" } });
      return data.call(this);
    } });\n`;
  await run(page, CORRECT, forge);
  await expect(shown(page, "invalid or excessive data")).toBeVisible(SLOW);

  await run(page, "return false;");
  await expect(button(page, "Open in the Lab")).toBeVisible(SLOW);
});

test("state that an edit leaves behind does not decide a later result", async ({ page }) => {
  await openExercise(page);
  await run(page, CORRECT, "globalThis.isLeftOver = true;\n");
  await expect(page.getByRole("progressbar")).toHaveAttribute("aria-valuenow", /^[1-9]/, SLOW);
  await button(page, "Stop").click();
  await expect(shown(page, "Stopped after")).toBeVisible();
  await run(page, 'throw new Error(globalThis.isLeftOver ? "poisoned" : "clean");\n', "");
  await expect(shown(page, "threw Error: clean")).toBeVisible(SLOW);

  await run(page, CORRECT, "globalThis.isLeftOver = true;\n");
  await expect(page.getByRole("progressbar")).toHaveAttribute("aria-valuenow", /^[1-9]/, SLOW);
  await button(page, "Stop").click();
  await run(page, `if (!globalThis.isLeftOver) throw new Error("no pass");\n${CORRECT}`);
  await expect(shown(page, "threw Error: no pass")).toBeVisible(SLOW);
});

test("the Lab runs edited code, marks it, and shares it only as shipped code", async ({
  cluster,
  page,
}) => {
  await openExercise(page);
  await run(page, "return false;");
  await expect(shown(page, "Found in run")).toBeVisible(SLOW);
  await button(page, "Open in the Lab").click();
  const banner = cluster.region("Edited code");
  await expect(banner).toContainText("Up-to-date check");
  await expect(cluster.region("What happened")).toContainText("was violated", SLOW);
  await expect(cluster.region("What happened")).toContainText("started a pre-vote");
  await expect(cluster.region("What happened")).not.toContainText("does not increase the term");
  await expect(page).toHaveURL(/\?view=lab&workshop=up-to-date-check$/);
  await button(page, "Share").click();
  await expect(page.getByRole("dialog")).toContainText("This run uses edited code");
  await expect(button(page, "Copy link")).toBeHidden();
  await page.keyboard.press("Escape");

  await button(page, "Back to the Workshop").click();
  await button(page, "Open in the Lab").click();
  await expect(cluster.region("What happened")).toContainText("was violated", SLOW);
  await button(page, "Use the shipped code").click();
  await expect(cluster.region("What happened")).toContainText("does not increase the term");
  await expect(cluster.region("What happened")).not.toContainText("was violated");
  await expect(banner).toBeHidden();
  await expect(page).toHaveURL(/#run/);
});

/** Misbehavior that begins only in the Lab, after the search has found its counterexample. */
const IN_THE_LAB = {
  "an exception": ['throw new Error("only here");', "threw Error: only here"],
  "an endless loop": ["for (;;);", "does not end"],
  "a view that cannot be drawn": [
    `const from = Object.fromEntries;
     Object.fromEntries = (pairs) => from([...pairs].map(([key, value]) => [key, value?.role ? { ...value, term: { toString: null } } : value]));`,
    /cannot display|invalid or excessive/,
  ],
} as const;

for (const [name, [code, message]] of Object.entries(IN_THE_LAB)) {
  test(`${name} in the Lab gives a message and a way back`, async ({ page }) => {
    await openExercise(page);
    await run(
      page,
      `if (isInLab) { ${code} }\nreturn false;`,
      "const isInLab = /startSession/.test(new Error().stack);\n",
    );
    await expect(shown(page, "Found in run")).toBeVisible(SLOW);
    await button(page, "Open in the Lab").click();
    await expect(page.getByRole("alert")).toContainText(message, SLOW);
    await button(page, "Back to the Workshop").click();
    await expect(editor(page)).toContainText("isInLab");
  });
}

test("an explanation that cannot be drawn gives a message and a way back", async ({
  cluster,
  page,
}) => {
  await openExercise(page);
  await run(
    page,
    `const { prototype } = Array;
     if (isInLab) prototype.toSorted = function (compare) {
       if (this[0]?.turn && this[0].what) this.at(-1).what = null;
       return [...this].sort(compare);
     };
     return false;`,
    "const isInLab = /startSession/.test(new Error().stack);\n",
  );
  await expect(shown(page, "Found in run")).toBeVisible(SLOW);
  await button(page, "Open in the Lab").click();
  await expect(cluster.region("What happened")).toContainText("was violated", SLOW);
  await cluster.node("n1").click({ button: "right" });
  await page.getByRole("menuitem", { name: /^Why/ }).click();
  await expect(page.getByRole("alert")).toContainText("cannot display", SLOW);
  await button(page, "Back to the Workshop").click();
  await expect(editor(page)).toContainText("isInLab");
});

test("a browser that lacks features gets a message that names them", async ({ page }) => {
  await page.addInitScript(() => {
    Reflect.deleteProperty(globalThis, "MessageChannel");
    Reflect.deleteProperty(HTMLIFrameElement.prototype, "sandbox");
  });
  await openExercise(page);
  await run(page, CORRECT);
  await expect(shown(page, "this browser lacks MessageChannel and sandboxed frames")).toBeVisible();
  await expect(page.locator("iframe")).toHaveCount(0);
});

test("a sandbox that cannot start a worker gets a message that names it", async ({ page }) => {
  await page.route("**/workshop.html", async (route) => {
    const headers = { "content-type": "text/html", "content-security-policy": "worker-src 'none'" };
    await route.fulfill({ response: await route.fetch(), headers });
  });
  await openExercise(page);
  await run(page, CORRECT);
  await expect(shown(page, "could not start a Web Worker")).toBeVisible(SLOW);
});

test("a host that blocks the sandbox gets an explanation", async ({ page }) => {
  await page.route("**/workshop.html", async (route) => {
    await route.fulfill({ response: await route.fetch(), headers: { "x-frame-options": "DENY" } });
  });
  await openExercise(page);
  await run(page, CORRECT);
  await expect(shown(page, "The Workshop cannot run code here")).toBeVisible();
});

test.describe("with the service worker", () => {
  test.use({ serviceWorkers: "allow" });

  test("the Workshop loads only when it is opened, and then works offline", async ({
    cluster,
    page,
  }) => {
    const files: string[] = await (await page.request.get("/workshop.json")).json();
    expect(files.join()).toMatch(/workshop\.html.*workshop-worker/);
    const requested: string[] = [];
    page
      .context()
      .on("request", (request) => requested.push(new URL(request.url()).pathname.slice(1)));
    const cachedCount = (): Promise<number> =>
      page.evaluate(
        async (names) =>
          (await Promise.all(names.map((name) => caches.match(name, { ignoreVary: true })))).filter(
            Boolean,
          ).length,
        files,
      );
    await cluster.open();
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
    expect(requested.filter((name) => files.includes(name))).toEqual([]);
    expect(await cachedCount()).toBe(0);

    await openExercise(page);
    await expect.poll(cachedCount).toBe(files.length);
    await page.context().setOffline(true);
    await page.reload();
    await run(page, "return false;");
    await expect(shown(page, "Found in run")).toBeVisible(SLOW);
  });
});
