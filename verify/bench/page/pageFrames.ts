import type { Browser, Page } from "@playwright/test";
import { median, sum } from "d3-array";
import { fixFrameRate } from "../../../e2e/frameRate.ts";
import { leader, openSteadyWindow, play, watch } from "./pageBrowser.ts";
import { paperWithProducer } from "./pagePaper.ts";
import { linkTo } from "./pageRuns.ts";
import type { Figure } from "./pageTable.ts";

const ROUNDS = 5;
const WARM_UP_MS = 3_000;
const WATCH_MS = 6_000;
const PAUSED_MS = 15_000;
const LAB = "?seed=1042&paused=1";

/** Measures the CPU time of a frame and of a pause. Two builds take turns, so that other load affects both alike. */
export async function measureFrames(
  browser: Browser,
  origin: string,
  baseline: string | undefined,
): Promise<readonly Figure[]> {
  const paper = paperWithProducer();
  const paths = { Lab: LAB, "Raft as in the paper": linkTo(paper.run, paper.endsAtUs) };
  const figures: Figure[] = [];
  for (const [name, path] of Object.entries(paths)) {
    const timesMs: number[] = [];
    const ratios: number[] = [];
    while (timesMs.length < ROUNDS) {
      const timeMs = await frameCpuMs(browser, `${origin}/${path}`);
      timesMs.push(timeMs);
      if (baseline !== undefined)
        ratios.push(timeMs / (await frameCpuMs(browser, `${baseline}/${path}`)));
    }
    figures.push({ what: `${name}: CPU time per frame`, value: median(timesMs)!, unit: "ms" });
    if (baseline === undefined) continue;
    const what = `    of the baseline (${ratios.map((ratio) => ratio.toFixed(2)).join(", ")})`;
    figures.push({ what, value: 100 * median(ratios)!, unit: "%" });
  }
  const value = 100 * (await pausedShare(browser, `${origin}/${LAB}`));
  return [...figures, { what: "Paused: share of a core, whole browser", value, unit: "%", max: 1 }];
}

async function openPlaying(browser: Browser, address: string): Promise<Page> {
  const page = await openSteadyWindow(browser);
  await page.addInitScript(fixFrameRate);
  await page.goto(address);
  await leader(page).first().waitFor();
  await play(page);
  await watch(page, WARM_UP_MS);
  return page;
}

async function frameCpuMs(browser: Browser, address: string): Promise<number> {
  const page = await openPlaying(browser, address);
  const smoothness = await watch(page, WATCH_MS);
  await page.context().close();
  return smoothness.frameCpuMs;
}

async function pausedShare(browser: Browser, address: string): Promise<number> {
  const page = await openPlaying(browser, address);
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await page.waitForTimeout(WARM_UP_MS);
  const devtools = await browser.newBrowserCDPSession();
  const cpuSeconds = async (): Promise<number> =>
    sum((await devtools.send("SystemInfo.getProcessInfo")).processInfo, ({ cpuTime }) => cpuTime);
  const before = await cpuSeconds();
  await page.waitForTimeout(PAUSED_MS);
  const seconds = (await cpuSeconds()) - before;
  await page.context().close();
  return (1_000 * seconds) / PAUSED_MS;
}
