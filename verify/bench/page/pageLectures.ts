import type { Browser, Page } from "@playwright/test";
import { mean } from "d3-array";
import { SLIDES } from "../../../src/lessons/lectures/slides.ts";
import { chapterAddress, LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import { openWindow, slowDown } from "./pageBrowser.ts";
import type { Figure } from "./pageTable.ts";

/** A presenter talks for at least this long between two presses. */
const PAUSE_MS = 2_000;

/** Goes through both lectures and back, and reports the slowest response to a press in each chapter. */
export async function measureLectures(
  browser: Browser,
  origin: string,
): Promise<readonly Figure[]> {
  const page = await openStage(browser, origin, chapterAddress(LECTURE_CHAPTERS[0].name));
  const slowestMs = new Map<string, number>();
  for (const [move, key, slides] of [
    ["Forward", "PageDown", SLIDES.slice(1)],
    ["Back", "PageUp", SLIDES.toReversed().slice(1)],
  ] as const) {
    for (const { chapter } of slides) {
      const what = `${chapter.title}: slowest ${move}`;
      await page.waitForTimeout(PAUSE_MS);
      slowestMs.set(what, Math.max(slowestMs.get(what) ?? 0, await page.evaluate(timePress, key)));
      if ((await page.locator(AT_REST).count()) === 0 && move === "Forward")
        await page.keyboard.press(key);
      await page.locator(AT_REST).waitFor();
    }
  }
  await page.context().close();
  const figures = [...slowestMs].map(([what, value]): Figure => ({
    what,
    value,
    unit: "ms",
    max: 150,
  }));
  return [...figures, ...(await measureMotion(browser, origin))];
}

/** The frame rate of every step's motion, by chapter. */
async function measureMotion(browser: Browser, origin: string): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const { name, title } of LECTURE_CHAPTERS) {
    const page = await openStage(browser, origin, chapterAddress(name));
    await slowDown(page);
    const spansMs: number[] = [];
    for (const _ of SLIDES.filter(({ chapter, at }) => chapter.name === name && at === "result")) {
      await page.waitForTimeout(PAUSE_MS / 2);
      spansMs.push(...(await page.evaluate(timeMotion, AT_REST)));
      await page.keyboard.press("PageDown");
      await page.locator(AT_REST).waitFor();
    }
    await page.context().close();
    const what = `${title}, CPU 4x slower: frames per second in motion`;
    figures.push({ what, value: 1_000 / mean(spansMs)!, unit: "", min: 50 });
  }
  return figures;
}

/** Runs in the page. Presses Forward, and returns the intervals between the frames up to the result. */
async function timeMotion(atRest: string): Promise<number[]> {
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown", bubbles: true }));
  const times: number[] = [];
  do times.push(await new Promise(requestAnimationFrame));
  while (document.querySelector(atRest) === null);
  return times.slice(1).map((time, at) => time - times[at]!);
}

const AT_REST = ".stage-screen[aria-busy=false]";

async function openStage(browser: Browser, origin: string, address: string): Promise<Page> {
  const viewport = { width: 1280, height: 720 };
  const page = await openWindow(browser, { serviceWorkers: "block", viewport });
  await page.goto(`${origin}/${address}`);
  await page.locator(AT_REST).waitFor();
  return page;
}

/** Runs in the page. Measures from the key until the next slide, or the first frame of its motion, has been rendered. */
async function timePress(key: string): Promise<number> {
  const shown = (): string =>
    [...document.querySelectorAll("h1, .stage-picture")].map((one) => one.innerHTML).join();
  const before = shown();
  const startMs = performance.now();
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
  while (shown() === before) await new Promise(requestAnimationFrame);
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - startMs;
}
