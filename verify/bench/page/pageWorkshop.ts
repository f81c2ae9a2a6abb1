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
  const cold: Timing[] = [];
  const warm: Timing[] = [];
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

/** The page keeps the time, because polling it would take CPU time from the search. */
async function secondsToCounterexample(page: Page, source: string): Promise<Timing> {
  const result = page.getByRole("region", { name: "Result" });
  const hasResult = (await result.getByText("Found in run").count()) > 0;
  await page.getByRole("textbox", { name: /^Code of / }).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(source);
  if (hasResult) await result.getByText("Outdated").waitFor();
  const watch = await page.evaluateHandle((timeoutMs) => {
    const startedMs = performance.now();
    let found: number | undefined;
    const timing = new Promise<Timing>((resolve, reject) => {
      setTimeout(reject, timeoutMs, new Error("The search found no counterexample."));
      new MutationObserver((_, observer) => {
        const text = document.body.textContent;
        if (text.includes("Outdated") || !/Shrinking the run|Found in run/.test(text)) return;
        const seconds = (performance.now() - startedMs) / 1_000;
        found ??= seconds;
        if (!text.includes("Found in run")) return;
        observer.disconnect();
        resolve({ found, drawn: seconds });
      }).observe(document.body, { subtree: true, childList: true, characterData: true });
    });
    return { timing };
  }, SEARCH_TIMEOUT_MS);
  await page.keyboard.press("Control+Enter");
  return watch.evaluate(({ timing }) => timing);
}

function figuresOf(state: string, timings: readonly Timing[], max: number): readonly Figure[] {
  const found = timings.map((timing) => timing.found);
  const drawn = timings.map((timing) => timing.drawn);
  const what = `Run to counterexample, ${state}`;
  return [
    { what: `Run to violation, ${state}: p80`, value: quantile(found, 0.8)!, unit: "s" },
    { what: `${what}: median`, value: median(drawn)!, unit: "s" },
    { what: `${what}: p80`, value: quantile(drawn, 0.8)!, unit: "s", max },
  ];
}
