import type { Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { runInPalette } from "./input.ts";
import { auditText, scrollingElements } from "./lessonAudit.ts";
import { IS_EXHAUSTIVE } from "./sweeps.ts";

test.use({ viewport: { width: 1280, height: 720 }, contextOptions: { reducedMotion: "reduce" } });

const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const shown = (page: Page) => page.locator("main.stage-screen[aria-busy=false]").waitFor();

async function open(page: Page, chapter: string, step: string): Promise<void> {
  await page.goto(`/?chapter=${chapter}&step=${step}&projector=1`);
  await shown(page);
}

async function expectLargeAndWhole(page: Page, what: string): Promise<void> {
  const small = (await auditText(page, 20)).filter((one) => one.startsWith("only"));
  expect.soft([...small, ...(await scrollingElements(page))], what).toEqual([]);
}

test("a key blanks the screen, and the press that ends it does nothing else", async ({ page }) => {
  await open(page, "safety", "2");
  const [question, url] = [await headline(page).innerText(), page.url()];
  const blank = page.getByRole("dialog", { name: "Blank screen" });
  for (const [start, end] of [
    [".", "."],
    ["b", "PageDown"],
    [".", "Escape"],
  ] as const) {
    await page.keyboard.press(start);
    expect(await blank.boundingBox()).toEqual({ x: 0, y: 0, width: 1280, height: 720 });
    await page.keyboard.press(end);
    await expect(blank).toBeHidden();
  }
  await page.keyboard.press(".");
  await page.locator(".stage-forward").click({ force: true });
  await expect(blank).toBeHidden();
  await shown(page);
  expect([await headline(page).innerText(), page.url()]).toEqual([question, url]);
});

test("one press returns to the script, with a sign while the worker is slow", async ({ page }) => {
  await open(page, "replication", "2");
  const question = await headline(page).innerText();
  const position = page.getByRole("region", { name: "Lecture" }).getByText(/^2 of \d+$/);
  await button(page, "Send a record").click();
  await button(page, "Back to the script").click();
  await expect(position).toBeVisible();

  await button(page, "Send a record").click();
  await expect(position).toBeHidden();
  await shown(page);
  const resume = await page.evaluateHandle(() => {
    const { postMessage } = Object.getOwnPropertyDescriptors(Worker.prototype);
    const held: [Worker, unknown][] = [];
    Worker.prototype.postMessage = function (message: unknown) {
      held.push([this, message]);
    };
    return () => {
      Object.defineProperties(Worker.prototype, { postMessage });
      for (const [worker, message] of held) worker.postMessage(message, []);
    };
  });
  await page.keyboard.press("Home");
  await expect(page.getByText("Loading…")).toBeVisible();
  await resume.evaluate((run) => run());
  await expect(headline(page)).toHaveText(question);
  await expect(page.getByText("Loading…")).toBeHidden();
});

test("an ending links to its homework, and the browser's Back returns to it", async ({ page }) => {
  await open(page, "safety", "end");
  await page.getByRole("link", { name: "Find the majority index" }).click();
  await expect(page).toHaveTitle(/^Find the majority index/);
  await page.goBack();
  await expect(page.getByRole("list", { name: "Rules" })).toContainText("§5.4.2");
});

test("help, tools and the diagram of an answer are large, and do not scroll", async ({ page }) => {
  test.slow();
  await open(page, "replication", "5-result");
  for (const [key, sign] of [
    ["?", page.getByRole("region", { name: "Remote" })],
    ["Control+k", page.getByRole("listbox")],
    ["s", page.getByRole("dialog", { name: "Share" })],
    ["a", page.getByRole("heading", { name: "Voters" })],
    ["c", page.getByRole("heading", { name: "Latest value" })],
    ["m", page.getByRole("region", { name: "Comparison" })],
    ["d", page.getByRole("list", { name: "Files" })],
    ["w", page.getByRole("img", { name: /^Messages between the steps/ })],
  ] as const) {
    await page.keyboard.press(key);
    await expect(sign).toBeVisible();
    await expectLargeAndWhole(page, key);
    if (key === "w") break;
    await page.keyboard.press("Escape");
    await expect(sign).toBeHidden();
  }
  const second = page.getByRole("list", { name: "Steps" }).getByRole("listitem").nth(1);
  const { y, height } = (await second.boundingBox())!;
  await page.mouse.click(80, y + 0.9 * height);
  await expect(second.locator("[aria-current=step]")).toBeVisible();

  // That step is in the past, so the run can fork.
  await page.keyboard.press("Escape");
  await runInPalette(page, "Fork the run here");
  await runInPalette(page, "Compare with branch A");
  await expect(page.getByRole("table", { name: "Totals" })).toBeVisible();
  await expectLargeAndWhole(page, "a comparison");
});

for (const viewport of [
  { width: 390, height: 844 },
  { width: 844, height: 390 },
]) {
  test.describe(`on a phone of ${viewport.width} × ${viewport.height}`, () => {
    test.use({ viewport, hasTouch: true });

    test("a step's button is in view with its result", async ({ page }) => {
      test.slow();
      const forward = page.locator(".stage-forward");
      const whole = { ratio: 1 };
      const chapters = ["election", "replication", "safety", "membership", "compaction", "clients"];
      // The first two show the ring and the table.
      for (const chapter of IS_EXHAUSTIVE ? chapters : chapters.slice(0, 2)) {
        await open(page, chapter, "5");
        await forward.tap();
        await expect(page).toHaveURL(/step=5-result/);
        for (const part of [headline(page), page.locator(".stage-picture"), forward])
          await expect(part, chapter).toBeInViewport(whole);
        expect(await scrollingElements(page), chapter).toEqual([]);
      }
      await page.goto("/?scenario=figure-8");
      await expect(page.getByRole("button", { name: /^Deliver all$/ })).toBeInViewport(whole);
      await expect(headline(page)).toBeInViewport(whole);
    });
  });
}
