import type { Browser } from "@playwright/test";
import { median } from "d3-array";
import { openRun, openWindow, play, slowDown, watch } from "./pageBrowser.ts";
import { everySubject, linkTo } from "./pageRuns.ts";
import type { Figure } from "./pageTable.ts";

/** The step of the course in which each scene is measured. */
const STEPS = {
  Cluster: "two-ask-at-once&step=1",
  Log: "copies-are-not-enough&step=1",
  Partition: "the-idempotent-producer&step=1",
  Disk: "kill-9-is-no-loss-of-power&step=1",
  Ready: "the-ready-loop&step=2",
  Transaction: "transactions&step=2",
  Group: "rebalances&step=2",
};
const RUNS = 3;

/** Measures each scene from the press of a lesson's button to its result, on a slow computer. */
export async function measureScenes(browser: Browser, origin: string): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const [scene, step] of Object.entries(STEPS)) {
    const rates: number[] = [];
    for (let run = 0; run < RUNS; run++) {
      const page = await openWindow(browser, { serviceWorkers: "block" });
      await page.goto(`${origin}/?lesson=${step}`);
      await page
        .locator(`[data-phase=predict] [data-scene=${scene.toLowerCase()}] svg`)
        .first()
        .waitFor();
      await slowDown(page);
      await page.locator("[data-primary]").click();
      await page.locator("[data-phase=watch]").waitFor();
      rates.push(await page.evaluate(framesPerSecondUntilResult));
      await page.context().close();
    }
    const what = `${scene} scene, CPU 4x slower: frames per second`;
    figures.push({ what, value: median(rates) ?? Number.NaN, unit: "", min: 55 });
  }
  return figures;
}

/** The values of the URL's `select` parameter that open each scene in the Lab. */
const SELECTIONS = [
  "log:n1",
  "ready:n1",
  "disk:n1",
  "partition:orders-0",
  "group:orders-to-bills",
  "transaction:orders-to-bills",
  "messages",
];
const LAB_AT_US = 15_000_000;
const LAB_WATCH_MS = 5_000;

/** Measures the Lab with each kind of selection, on a slow computer. */
export async function measureLab(browser: Browser, origin: string): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const selection of SELECTIONS) {
    const page = await openWindow(browser, { serviceWorkers: "block" });
    const link = linkTo(everySubject(), LAB_AT_US).replace("?", `?select=${selection}&`);
    await openRun(page, `${origin}/${link}`, LAB_AT_US);
    await play(page);
    await slowDown(page);
    await page.waitForTimeout(2_000);
    const { fps } = await watch(page, LAB_WATCH_MS);
    // The page falls back to the overview if the object does not exist.
    if (!page.url().includes(`select=${selection}`))
      throw new Error(`The Lab did not keep the selection "${selection}".`);
    await page.context().close();
    const what = `Lab with ${selection}, CPU 4x slower: frames per second`;
    figures.push({ what, value: fps, unit: "", min: 55 });
  }
  return figures;
}

/** Runs in the page. */
function framesPerSecondUntilResult(): Promise<number> {
  const screen = document.querySelector("[data-phase]");
  return new Promise((resolve) => {
    let startMs: number | null = null;
    let count = 0;
    requestAnimationFrame(function frame(nowMs) {
      if (startMs === null) startMs = nowMs;
      else count++;
      if (screen?.getAttribute("data-phase") === "watch") requestAnimationFrame(frame);
      else resolve((1_000 * count) / (nowMs - startMs));
    });
  });
}
