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

function afterFrames(page: Page, frames: number): Promise<void> {
  return page.evaluate(async (count) => {
    for (let frame = 0; frame < count; frame++) await new Promise(requestAnimationFrame);
  }, frames);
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
    await afterFrames(page, frames);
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

interface Fiber {
  readonly type: unknown;
  readonly flags: number;
  readonly child: Fiber | null;
  readonly sibling: Fiber | null;
  readonly alternate: Fiber | null;
}

/** Runs in the page. Counts the renders of components, through the hook of React's developer tools. */
function countRenders(): void {
  const PERFORMED_WORK = 1;
  const rendersIn = (fiber: Fiber | null): number =>
    fiber === null
      ? 0
      : Number(typeof fiber.type === "function" && (fiber.flags & PERFORMED_WORK) !== 0) +
        (fiber.child === fiber.alternate?.child ? 0 : rendersIn(fiber.child)) +
        rendersIn(fiber.sibling);
  const hook = {
    renders: 0,
    supportsFiber: true,
    inject: () => 1,
    onCommitFiberRoot(_: number, { current }: { current: Fiber }): void {
      hook.renders += rendersIn(current);
    },
  };
  Object.assign(window, { __REACT_DEVTOOLS_GLOBAL_HOOK__: hook });
}

/** The limits are per frame, and about twice the usual count. */
for (const [scene, rendersMax] of Object.entries({ disk: 2, ready: 4 })) {
  test(`heartbeats do not redraw the ring's nodes or the whole ${scene} scene`, async ({
    cluster,
    page,
  }) => {
    await page.addInitScript(fixFrameRate);
    await page.addInitScript(countRenders);
    await cluster.open(`?seed=1042&paused=1&select=${scene}:n1`);
    await expect(page.locator(`[data-scene=${scene}] .scene-drawing`)).toBeVisible();
    await page.getByRole("button", { name: "Play", exact: true }).click();
    const rendersAfter = async (frames: number): Promise<number> => {
      await afterFrames(page, frames);
      return page.evaluate<number>("__REACT_DEVTOOLS_GLOBAL_HOOK__.renders");
    };
    const before = await rendersAfter(60);
    const perFrame = ((await rendersAfter(FRAMES)) - before) / FRAMES;
    expect(perFrame).toBeGreaterThan(0);
    expect(perFrame).toBeLessThan(rendersMax);
  });
}
