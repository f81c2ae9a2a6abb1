import type { Browser } from "@playwright/test";
import { SLIDES } from "../../../src/lessons/lectures/slides.ts";
import { chapterAddress, LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import { openWindow } from "./pageBrowser.ts";
import type { Figure } from "./pageTable.ts";

/** Goes through both lectures and back, and reports the slowest press that leads to a slide of each chapter. */
export async function measureLectures(
  browser: Browser,
  origin: string,
): Promise<readonly Figure[]> {
  const page = await openWindow(browser, {
    serviceWorkers: "block",
    viewport: { width: 1280, height: 720 },
  });
  await page.goto(`${origin}/${chapterAddress(LECTURE_CHAPTERS[0].name)}`);
  await page.locator(".stage-screen[aria-busy=false]").waitFor();
  const slowestMs = new Map<string, number>();
  for (const [move, key, slides] of [
    ["Forward", "PageDown", SLIDES.slice(1)],
    ["Back", "PageUp", SLIDES.toReversed().slice(1)],
  ] as const) {
    for (const { chapter } of slides) {
      const what = `${chapter.title}: slowest ${move}`;
      slowestMs.set(what, Math.max(slowestMs.get(what) ?? 0, await page.evaluate(timePress, key)));
    }
  }
  await page.context().close();
  return [...slowestMs].map(([what, value]) => ({ what, value, unit: "ms", max: 300 }));
}

/** Runs in the page. Measures from the key until the frame with the next headline has been rendered. */
async function timePress(key: string): Promise<number> {
  const before = document.querySelector("h1")!.textContent;
  const startMs = performance.now();
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
  while (document.querySelector("h1")!.textContent === before)
    await new Promise(requestAnimationFrame);
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - startMs;
}
