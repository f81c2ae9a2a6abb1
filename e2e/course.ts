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
