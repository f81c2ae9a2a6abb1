import { expect, test } from "./cluster.ts";
import { whenPossible } from "./fixture/waiting.ts";

test("the fixture does not mistake a slow check for a paused page", async ({ page }) => {
  await page.goto("/?seed=1042");
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  const reasons = ["not yet", "not yet"];
  const obstacle = async (): Promise<string | null> => {
    await page.waitForTimeout(200);
    return reasons.shift() ?? null;
  };
  await whenPossible(page, obstacle, { pausedMs: 100, playingMs: 60_000 });
  expect(reasons).toEqual([]);
});

test.describe("with one frame a second", () => {
  test.use({ framesPerSecond: 1 });

  test("the limit also applies without the cluster fixture", async ({ page }) => {
    await page.goto("/?lessons");
    const frameMs = await page.evaluate(async () => {
      const firstMs = await new Promise(requestAnimationFrame);
      return (await new Promise(requestAnimationFrame)) - firstMs;
    });
    expect(frameMs).toBeGreaterThan(900);
  });

  test("an action during playback returns once the page shows it", async ({ cluster }) => {
    await cluster.open();
    for (const name of await cluster.nodeNames()) {
      await cluster.pause(name);
      expect(await cluster.nodeSentence(name)).toMatch(/paused/);
    }
  });
});
