import { expect } from "@playwright/test";
import type { Locator, Page } from "@playwright/test";
// oxlint-disable-next-line no-restricted-imports -- each lesson has its own tests, which are declared before a page opens.
import { LESSON_NAMES } from "../src/lessons/lessons.ts";
import { IS_EXHAUSTIVE } from "./sweeps.ts";

export const COURSE: readonly string[] = LESSON_NAMES;
export const FIRST_VISIT = "first-visit";

export const LESSON_OF_SCENE = {
  cluster: "two-ask-at-once",
  log: "copies-are-not-enough",
  ready: "the-ready-loop",
  disk: "half-a-write",
  partition: "the-high-watermark",
  transaction: "transactions",
  group: "rebalances",
  history: "linearizability",
} as const;

/** The lessons to play. One per scene is enough, because `src/lessons/lessons.slow.test.ts` plays them all without a browser. */
export const PLAYED: readonly string[] = [
  FIRST_VISIT,
  ...(IS_EXHAUSTIVE ? COURSE : Object.values(LESSON_OF_SCENE)),
];

/** Loads the page only once, and then navigates as the Back button does. */
export async function navigate(page: Page, address: string): Promise<void> {
  if (page.url() === "about:blank") await page.goto(address);
  else {
    await page.evaluate((url) => {
      history.pushState(null, "", url);
      dispatchEvent(new PopStateEvent("popstate"));
    }, address);
  }
}

/** No control of a lesson may be further than this from the previous one. */
const TABS_MAX = 16;

/** Moves the focus to a control with Tab or Shift+Tab, and presses Enter. */
export async function tabAndEnter(control: Locator): Promise<void> {
  const { keyboard } = control.page();
  for (let tabs = 0; tabs < TABS_MAX; tabs++) {
    const key = await control.evaluate(keyToward);
    if (key === null) break;
    await keyboard.press(key);
  }
  await expect(control).toBeFocused();
  await expect(control).toBeInViewport();
  await keyboard.press("Enter");
}

export function pressButton(page: Page, name: string): Promise<void> {
  return tabAndEnter(page.getByRole("button", { name }));
}

/** Runs in the page. */
function keyToward(control: Element): "Tab" | "Shift+Tab" | null {
  const focused = document.activeElement ?? document.body;
  if (focused === control) return null;
  const isBefore = focused.compareDocumentPosition(control) & Node.DOCUMENT_POSITION_PRECEDING;
  return isBefore === 0 ? "Tab" : "Shift+Tab";
}

/**
 * Freezes the frames' timestamps, so that playback cannot reach a result while a test is skipping to it. The
 * attribute `data-time-runs` fast-forwards an open question until it closes, or the main button until it is enabled.
 */
export async function stopTime(page: Page): Promise<void> {
  await page.addInitScript(() => {
    const requestFrame = globalThis.requestAnimationFrame.bind(globalThis);
    let shownMs = 1;
    globalThis.requestAnimationFrame = (draw) =>
      requestFrame(() => {
        const waiting = "[data-phase=predict], [data-primary][aria-disabled=true]";
        if (document.querySelector(`[data-time-runs] :is(${waiting})`)) shownMs += 100;
        else document.documentElement.removeAttribute("data-time-runs");
        draw(shownMs);
      });
  });
}

/** The lesson and step on the stage, such as "snapshots 2-result", once it differs from `before`. */
export async function nextSlide(page: Page, before = ""): Promise<string> {
  const slide = await page.waitForFunction((left) => {
    const stage = document.querySelector<HTMLElement>("main.stage-screen[aria-busy=false]");
    const shown = `${stage?.dataset["lesson"]} ${stage?.dataset["step"]}`;
    return stage !== null && shown !== left && shown;
  }, before);
  return String(await slide.jsonValue());
}

/** Presses Page Down until a slide is the last, and returns all slides. A result must keep its question and its picture's place. */
export async function present(
  page: Page,
  isLast: (slide: string) => boolean,
  inspect: (slide: string) => Promise<void>,
): Promise<string[]> {
  const slides: string[] = [];
  const [words, picture] = [page.locator(".stage-words"), page.locator(".stage-picture")];
  let asked = { question: "", box: await picture.boundingBox() };
  for (let slide = await nextSlide(page); ; slide = await nextSlide(page, slide)) {
    if (/ \d+$/.test(slide)) {
      await expect(words.getByRole("button", { name: /^B / })).toBeVisible();
      await expect(words.getByRole("button", { name: /^Why\?/ })).toHaveCount(0);
      const question = (await words.getByRole("heading").textContent()) ?? "";
      asked = { question, box: await picture.boundingBox() };
    } else if (slide.endsWith("result")) {
      await expect(words).toContainText(asked.question);
      await expect(words.getByRole("img", { name: "Correct" })).toBeVisible();
      expect.soft(await picture.boundingBox(), slide).toEqual(asked.box);
    }
    if (!slide.endsWith("watch")) {
      slides.push(slide);
      await inspect(slide);
    }
    if (isLast(slide)) return slides;
    await page.keyboard.press("PageDown");
  }
}
