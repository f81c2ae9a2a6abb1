import type { Browser } from "@playwright/test";
import { median } from "d3-array";
import type { Run } from "../../../core/sim/index.ts";
import { openRun, openWindow, play, slowDown, watch } from "./pageBrowser.ts";
import { paperWithProducer } from "./pagePaper.ts";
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

/** The values of the URL's `select` parameter that open each scene, and each panel that follows the run. */
const SELECTIONS = [
  "log:n1",
  "ready:n1",
  "disk:n1",
  "partition:orders-0",
  "group:orders-to-bills",
  "transaction:orders-to-bills",
  "messages",
  "requests",
  "compare",
  "events",
  "clients",
];
const LAB_AT_US = 15_000_000;
const LAB_WARM_UP_MS = 2_000;
const LAB_WATCH_MS = 5_000;
const LAB_FPS_MIN = 50;

interface LabView {
  readonly name: string;
  readonly run: Run;
  readonly endsAtUs: number;
  readonly selection?: string;
}

/** Measures each view of the Lab on a slow computer. Two builds take turns, so that other load affects both alike. */
export async function measureLab(
  browser: Browser,
  origin: string,
  baseline: string | undefined,
): Promise<readonly Figure[]> {
  const kafka = { run: everySubject(), endsAtUs: LAB_AT_US };
  const views: readonly LabView[] = [
    { name: "Lab", ...kafka },
    ...SELECTIONS.map((selection) => ({ name: `Lab with ${selection}`, ...kafka, selection })),
    { name: "Raft as in the paper", ...paperWithProducer() },
  ];
  const figures: Figure[] = [];
  for (const view of views) {
    const what = `${view.name}, CPU 4x slower: frames per second`;
    figures.push({ what, value: await labFps(browser, origin, view), unit: "", min: LAB_FPS_MIN });
    if (baseline !== undefined)
      figures.push({
        what: "    the baseline",
        value: await labFps(browser, baseline, view),
        unit: "",
      });
  }
  return figures;
}

async function labFps(
  browser: Browser,
  origin: string,
  { run, endsAtUs, selection }: LabView,
): Promise<number> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  const select = selection === undefined ? "" : `select=${selection}&`;
  await openRun(page, `${origin}/${linkTo(run, endsAtUs).replace("?", `?${select}`)}`, endsAtUs);
  await play(page);
  await slowDown(page);
  await page.waitForTimeout(LAB_WARM_UP_MS);
  const { fps } = await watch(page, LAB_WATCH_MS);
  // The page falls back to the overview if the object does not exist.
  if (selection !== undefined && !page.url().includes(`select=${selection}`))
    throw new Error(`The Lab did not keep the selection "${selection}".`);
  await page.context().close();
  return fps;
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
