/** Measures how long a user waits to open a long run, and to go back in it. */
import type { Browser, Page } from "@playwright/test";
import { median } from "d3-array";
import { heapBytes, openRun, openWindow } from "./pageBrowser.ts";
import { hundredFaults, labWithTraffic, linkTo } from "./pageRuns.ts";
import type { Figure } from "./pageTable.ts";

const MINUTE_US = 60_000_000;
const RESPONSE_MS_MAX = 150;

interface Case {
  readonly name: string;
  readonly atUs: number;
  readonly recordsPerSecond: number;
  /** The largest share of the baseline's time that opening may take. */
  readonly openMax?: number;
}

const CASES: readonly Case[] = [
  { name: "1 min", atUs: MINUTE_US, recordsPerSecond: 0 },
  { name: "50 min", atUs: 50 * MINUTE_US, recordsPerSecond: 0, openMax: 80 },
  { name: "1 min, 20 records/s", atUs: MINUTE_US, recordsPerSecond: 20 },
];

type Sample = Record<"openMs" | "stepMs" | "undoMs" | "continueMs" | "heapMb", number>;

/** Two builds take turns, so that other load affects both alike. */
export async function measureUndo(
  browser: Browser,
  origin: string,
  baseline: string | undefined,
  rounds: number,
): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const one of CASES) {
    const own: Sample[] = [];
    const base: Sample[] = [];
    while (own.length < rounds) {
      own.push(await sample(browser, origin, one));
      if (baseline !== undefined) base.push(await sample(browser, baseline, one));
    }
    const add = (what: string, key: keyof Sample, max?: number, shareMax?: number): void => {
      const unit = key === "heapMb" ? "MB" : "ms";
      const value = median(own, (each) => each[key])!;
      figures.push({ what: `${one.name}: ${what}`, value, unit, ...(max && { max }) });
      if (baseline === undefined) return;
      figures.push({
        what: `    of the baseline's ${median(base, (each) => each[key])!.toFixed(0)} ${unit}`,
        value: 100 * median(own, (each, at) => each[key] / base[at]![key])!,
        unit: "%",
        ...(shareMax && { max: shareMax }),
      });
    };
    add("open the link", "openMs", undefined, one.openMax);
    add("step back", "stepMs", RESPONSE_MS_MAX);
    add("Undo", "undoMs", RESPONSE_MS_MAX);
    add("Undo and the next step", "continueMs", undefined, 100);
    add("memory of page and worker", "heapMb", undefined, 120);
  }
  return figures;
}

/** Measures the time until a large scenario and a link with many faults are shown. */
export async function measureOpening(
  browser: Browser,
  origin: string,
  baseline: string | undefined,
  rounds: number,
): Promise<readonly Figure[]> {
  const faultsEndUs = 306_000_000;
  const cases = [
    ["Three zones", "?scenario=three-zones&paused=1", 5_000_000],
    ["100 faults in five minutes", linkTo(hundredFaults(), faultsEndUs), faultsEndUs],
  ] as const;
  const figures: Figure[] = [];
  for (const [name, path, atUs] of cases) {
    const timeAt = async (site: string): Promise<number> => {
      const { page, openMs } = await open(browser, `${site}/${path}`, atUs);
      await page.context().close();
      return openMs;
    };
    const timesMs: number[] = [];
    const ratios: number[] = [];
    while (timesMs.length < rounds) {
      const timeMs = await timeAt(origin);
      timesMs.push(timeMs);
      if (baseline !== undefined) ratios.push(timeMs / (await timeAt(baseline)));
    }
    figures.push({ what: `${name}: time to open`, value: median(timesMs)!, unit: "ms" });
    if (baseline === undefined) continue;
    const what = `    of the baseline (${ratios.map((ratio) => ratio.toFixed(2)).join(", ")})`;
    figures.push({ what, value: 100 * median(ratios)!, unit: "%" });
  }
  return figures;
}

async function open(
  browser: Browser,
  address: string,
  atUs: number,
): Promise<{ page: Page; openMs: number }> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  await page.addInitScript(noteOpening, String(atUs / 1_000));
  await openRun(page, address, atUs);
  const openMs = await page.evaluate(() => performance.getEntriesByName("opened")[0]!.startTime);
  return { page, openMs };
}

async function sample(browser: Browser, origin: string, one: Case): Promise<Sample> {
  const link = linkTo(labWithTraffic(one.recordsPerSecond), one.atUs);
  const address = `${origin}/?scenario=three-brokers&${link.slice(1)}`;
  const { page, openMs } = await open(browser, address, one.atUs);
  await powerOffAndRun(page);
  const undoMs = await pressMs(page, "z");
  const continueMs = undoMs + (await pressMs(page, "."));
  await powerOffAndRun(page);
  const stepMs = await pressMs(page, ",");
  await pressMs(page, ".");
  await settle(page);
  const heapMb = (await heapBytes(page)) / 1e6;
  await page.context().close();
  return { openMs, stepMs, undoMs, continueMs, heapMb };
}

/** Runs in the page, because Playwright polls too rarely. */
function noteOpening(shownMs: string): void {
  const observer = new MutationObserver(() => {
    if (document.querySelector(`[role=slider][aria-valuenow="${shownMs}"]`) === null) return;
    observer.disconnect();
    performance.mark("opened");
  });
  observer.observe(document, { subtree: true, attributeFilter: ["aria-valuenow"] });
}

async function powerOffAndRun(page: Page): Promise<void> {
  await runCommand(page, "Power off n1");
  await runCommand(page, "run for 3");
}

async function runCommand(page: Page, text: string): Promise<void> {
  await page.keyboard.press("Control+k");
  await page.getByRole("listbox").first().waitFor();
  await page.keyboard.insertText(text);
  await page
    .getByRole("option", { name: new RegExp(`^${text}`, "i") })
    .first()
    .waitFor();
  await page.keyboard.press("Enter");
  await settle(page);
}

async function settle(page: Page): Promise<void> {
  await page.waitForTimeout(500);
  await page.locator('.time-bar > [aria-busy="false"]').waitFor({ timeout: 0 });
}

/** The time from a key until the frame with another time on the clock has been drawn. */
function pressMs(page: Page, key: string): Promise<number> {
  return page.evaluate((key) => {
    const slider = document.querySelector(".time-bar [role=slider][aria-label=Time]")!;
    const before = slider.getAttribute("aria-valuenow");
    const startMs = performance.now();
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    return new Promise<number>((resolve) => {
      const observer = new MutationObserver(() => {
        if (slider.getAttribute("aria-valuenow") === before) return;
        observer.disconnect();
        // The page renders in an animation frame, so the next task follows the paint.
        setTimeout(() => resolve(performance.now() - startMs));
      });
      observer.observe(slider, { attributeFilter: ["aria-valuenow"] });
    });
  }, key);
}
