import { LESSON_OF_SCENE } from "../course.ts";
import { auditLesson, SCREENS } from "../lessonAudit.ts";
import { expect, test } from "./tab.ts";
import type { Tab } from "./tab.ts";

const VERDICT = /^(Correct|Not quite)$/;

/** Chooses an answer, runs the step, and skips to its result unless playback gets there first. */
async function predict(tab: Tab, answer?: RegExp): Promise<void> {
  await tab.click("[role=radiogroup] label", answer);
  const advance = async (): Promise<string> => {
    await tab.tryClick("[data-phase=predict] [data-primary]");
    await tab.tryClick("button", /^Skip to the result$/);
    return tab.text("h1");
  };
  await expect.poll(advance).toMatch(VERDICT);
}

/** Runs in the page. WebKit leaves such a label half painted, which no script can observe directly. */
function labelsOutsideTheirBox(): string[] {
  if (navigator.vendor !== "Apple Computer, Inc.") return [];
  return [...document.querySelectorAll(".mark-label")].flatMap((label) => {
    const { left, top, right, bottom, width } = label.getBoundingClientRect();
    const box = label.closest("foreignObject")!.getBoundingClientRect();
    const excess = Math.max(box.left - left, box.top - top, right - box.right, bottom - box.bottom);
    return width > 0 && label.textContent !== "" && excess > 1 ? [label.textContent] : [];
  });
}

async function expectReadable(tab: Tab): Promise<void> {
  await expect.poll(() => tab.evaluate(labelsOutsideTheirBox)).toEqual([]);
  await expect.poll(() => auditLesson(tab, SCREENS.desktop.minTextPx)).toEqual([]);
}

test("a first-time visitor predicts the election and continues by keyboard", async ({ tab }) => {
  await tab.open("/");
  await predict(tab, /n2$/);
  await tab.see("h1", /^Correct$/);
  await expectReadable(tab);
  await tab.see("[data-primary]:not([aria-disabled=true])", "Next");
  await tab.pressEnter();
  await tab.see("[data-step='2'] [role=radiogroup]", /\S/);
});

for (const [scene, lesson] of Object.entries(LESSON_OF_SCENE)) {
  test(`${lesson} plays a step, and its ${scene} scene is readable`, async ({ tab }) => {
    await tab.open(`/?lesson=${lesson}&step=2`);
    await predict(tab);
    await tab.see(`[data-step='2-result'] [data-scene=${scene}]`, /\S/);
    await expectReadable(tab);
  });
}

test("links, link buttons and glossary terms are underlined", async ({ tab }) => {
  await tab.open("/?lesson=the-high-watermark&step=2-result");
  const selectors = [".lesson-aside a", ".lesson .link", ".term-word"];
  const lineOf = (selector: string): string | null => {
    const element = document.querySelector(selector);
    return element && getComputedStyle(element).textDecorationLine;
  };
  for (const selector of selectors) {
    await expect.poll(() => tab.evaluate(lineOf, selector), selector).toBe("underline");
  }
});
