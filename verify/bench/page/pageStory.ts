import type { Browser } from "@playwright/test";
import { leader, openWindow, slowDown, watch } from "./pageBrowser.ts";
import type { Figure } from "./pageTable.ts";

const WATCH_MS = 10_000;

/** Measures a new visitor's first lesson, and frame rates on a slow computer. */
export async function measureStory(browser: Browser, origin: string): Promise<readonly Figure[]> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  await page.goto(origin, { waitUntil: "commit" });
  await leader(page).first().waitFor();
  const leaderAtMs = await page.evaluate(() => performance.now());
  await page.context().close();
  return [
    {
      what: "Introduction: time to first leader",
      value: leaderAtMs / 1_000,
      unit: "s",
      min: 8,
      max: 15,
    },
    await slowed(browser, origin, {
      what: "Introduction, CPU 4x slower: frames per second",
      min: 55,
    }),
    await slowed(browser, `${origin}/?seed=1042`, {
      what: "Lab, CPU 4x slower: frames per second",
      min: 55,
    }),
  ];
}

async function slowed(
  browser: Browser,
  address: string,
  figure: Pick<Figure, "what" | "min">,
): Promise<Figure> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  await page.goto(address);
  await leader(page).first().waitFor();
  await slowDown(page);
  await page.waitForTimeout(2_000);
  const { fps } = await watch(page, WATCH_MS);
  await page.context().close();
  return { ...figure, value: fps, unit: "" };
}
