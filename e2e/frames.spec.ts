import { join } from "node:path";
import type { Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { fixFrameRate } from "./frameRate.ts";

const FRAMES = 240;

test.use({ framesPerSecond: null });

/** The number of frames that the page requests in the next second. */
function framesInASecond(page: Page): Promise<number> {
  return page.evaluate(async () => {
    const request = requestAnimationFrame;
    let count = 0;
    window.requestAnimationFrame = (callback) => {
      count += 1;
      return request(callback);
    };
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    window.requestAnimationFrame = request;
    return count;
  });
}

test("a paused Lab and an open question request no frames", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await page.keyboard.press("Space");
  await expect.poll(() => framesInASecond(page)).toBeGreaterThan(0);
  await page.keyboard.press("Space");
  await expect.poll(() => framesInASecond(page)).toBe(0);

  await page.goto("/?lesson=first-visit&step=1-result");
  await page.getByRole("button", { name: "Next question" }).click();
  await expect(page.getByRole("button", { name: "Send a record" })).toBeEnabled();
  await expect.poll(() => framesInASecond(page)).toBe(0);
});

test("a node run requests frames only while it plays", async ({ page }) => {
  const path = join(import.meta.dirname, "nodeRun.jsonl");
  await page.route("**/runs/failed.jsonl", (route) => route.fulfill({ path }));
  await page.goto("/?file=runs/failed.jsonl");
  await expect(page.getByRole("region", { name: "Verdict" })).toBeVisible();
  await page.getByRole("button", { name: "Play", exact: true }).click();
  expect(await framesInASecond(page)).toBeGreaterThan(0);
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  await expect.poll(() => framesInASecond(page)).toBe(0);
});

test("an idle cluster plays with a layout in less than one frame of ten", async ({
  cluster,
  page,
}) => {
  await page.addInitScript(fixFrameRate);
  await cluster.open("?seed=1042&paused=1");
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable");
  const layoutsAfter = async (frames: number): Promise<number> => {
    await page.evaluate(async (count) => {
      for (let frame = 0; frame < count; frame++) await new Promise(requestAnimationFrame);
    }, frames);
    const { metrics } = await devtools.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "LayoutCount")!.value;
  };
  const clock = page.getByRole("timer", { name: "Simulated time" });
  await expect(clock).toHaveText(/^\d+\.\d{3} s$/);
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const before = await layoutsAfter(60);
  expect(((await layoutsAfter(FRAMES)) - before) / FRAMES).toBeLessThan(0.1);
  await expect(clock).toHaveText(/^\d+\.\d s$/);
});
