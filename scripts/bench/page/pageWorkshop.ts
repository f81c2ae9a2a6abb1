/** The time from Run to the counterexample, for the wrong sample solutions of every exercise. */
import { expect } from "@playwright/test";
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

export async function measureCounterexamples(
  browser: Browser,
  origin: string,
): Promise<readonly Figure[]> {
  const open = async ({ id }: Exercise): Promise<Page> => {
    const page = await openWindow(browser, { serviceWorkers: "block" });
    await page.goto(`${origin}/?workshop=${id}`);
    return page;
  };
  const cold: number[] = [];
  const warm: number[] = [];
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
  return [...figuresOf("warm", warm, 3), ...figuresOf("cold", cold, 8)];
}

async function secondsToCounterexample(page: Page, source: string): Promise<number> {
  const result = page.getByRole("region", { name: "Result" });
  const found = result.getByText("Found in run");
  const outdated = result.getByText("Outdated");
  const hasResult = (await found.count()) > 0;
  await page.getByRole("textbox", { name: /^Code of / }).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(source);
  if (hasResult) await outdated.waitFor();
  const startedMs = performance.now();
  await page.keyboard.press("Control+Enter");
  await expect
    .poll(async () => (await outdated.count()) === 0 && (await found.count()) > 0, {
      intervals: [100],
      timeout: SEARCH_TIMEOUT_MS,
    })
    .toBe(true);
  return (performance.now() - startedMs) / 1_000;
}

function figuresOf(state: string, seconds: readonly number[], max: number): readonly Figure[] {
  const what = `Run to counterexample, ${state}`;
  return [
    { what: `${what}: median`, value: median(seconds)!, unit: "s" },
    { what: `${what}: p80`, value: quantile(seconds, 0.8)!, unit: "s", max },
  ];
}
