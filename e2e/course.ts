import { expect } from "@playwright/test";
import type { Locator, Page } from "@playwright/test";
// oxlint-disable-next-line no-restricted-imports -- each lesson has its own tests, which are declared before a page opens.
export { LESSON_NAMES as COURSE } from "../src/lessons/lessons.ts";

export const FIRST_VISIT = "first-visit";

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
