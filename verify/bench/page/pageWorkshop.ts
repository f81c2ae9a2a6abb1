/** The time from Run to the counterexample, for the wrong sample solutions of every exercise. */
import type { Browser, Page } from "@playwright/test";
import { median, quantile } from "d3-array";
import { solve, SOLUTIONS } from "../../../core/workshop/exercises/solutions.ts";
import { EXERCISES } from "../../../core/workshop/index.ts";
import type { Exercise } from "../../../core/workshop/index.ts";
import { openWindow } from "./pageBrowser.ts";
import type { Figure } from "./pageTable.ts";

/** The engine warms up for this long while a visitor reads the exercise. */
const READING_MS = 8_000;
const SEARCH_TIMEOUT_MS = 120_000;

/** Seconds since Run. */
interface Timing {
  /** Until the page names the violation. */
  readonly found: number;
  /** Until it draws the shrunk run. */
  readonly drawn: number;
}

export async function measureCounterexamples(
  browser: Browser,
  origin: string,
): Promise<readonly Figure[]> {
  const open = async ({ id }: Exercise): Promise<Page> => {
    const page = await openWindow(browser, { serviceWorkers: "block" });
    await page.goto(`${origin}/?workshop=${id}`);
    return page;
  };
  const cold: (Timing | null)[] = [];
  const warm: (Timing | null)[] = [];
  for (const exercise of EXERCISES) {
    const sources = Object.values(SOLUTIONS[exercise.id]!.wrong).map(
      (body) => solve(exercise, body)[exercise.region]!,
    );
    for (const source of sources) {
      const page = await open(exercise);
      cold.push(await secondsToCounterexample(page, source));
      await page.context().close();
    }
    const page = await open(exercise);
    await page.waitForTimeout(READING_MS);
    for (const source of sources) warm.push(await secondsToCounterexample(page, source));
    await page.context().close();
  }
  return [...figuresOf("warm", warm, 2), ...figuresOf("cold", cold, 8)];
}

/** Returns null if the search ends without a run, as it does when a wrong call does no harm. */
async function secondsToCounterexample(page: Page, source: string): Promise<Timing | null> {
  await page.getByRole("textbox", { name: /^Code of / }).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(source);
  // The page keeps the time, because polling it would take CPU time from the search.
  const watch = await page.evaluateHandle((timeoutMs) => {
    const startedMs = performance.now();
    let hasStarted = false;
    let found: number | undefined;
    const timing = new Promise<Timing | null>((resolve, reject) => {
      setTimeout(reject, timeoutMs, new Error(`The search did not end within ${timeoutMs} ms.`));
      new MutationObserver((_, observer) => {
        const isRunning = document.querySelector(".work-run[aria-keyshortcuts=Escape]") !== null;
        hasStarted ||= isRunning;
        if (!hasStarted) return;
        const text = document.body.textContent;
        const seconds = (performance.now() - startedMs) / 1_000;
        if (text.includes("Shrinking the run")) found ??= seconds;
        if (isRunning) return;
        observer.disconnect();
        resolve(text.includes("Found in run") ? { found: found ?? seconds, drawn: seconds } : null);
      }).observe(document.body, { subtree: true, childList: true, characterData: true });
    });
    return { timing };
  }, SEARCH_TIMEOUT_MS);
  await page.keyboard.press("Control+Enter");
  return watch.evaluate(({ timing }) => timing);
}

function figuresOf(state: string, all: readonly (Timing | null)[], max: number): readonly Figure[] {
  const timings = all.filter((timing) => timing !== null);
  const found = timings.map((timing) => timing.found);
  const drawn = timings.map((timing) => timing.drawn);
  const what = `Run to counterexample, ${state}`;
  return [
    {
      what: `Counterexamples for ${all.length} samples, ${state}`,
      value: timings.length,
      unit: "",
    },
    { what: `Run to violation, ${state}: p80`, value: quantile(found, 0.8)!, unit: "s" },
    { what: `${what}: median`, value: median(drawn)!, unit: "s" },
    { what: `${what}: p80`, value: quantile(drawn, 0.8)!, unit: "s", max },
  ];
}
