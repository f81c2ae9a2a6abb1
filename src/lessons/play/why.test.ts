import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { sampled } from "../../../core/base/testScale.contract.ts";
import { openPage } from "../../session/sessionPage.ts";
import type { SessionPage } from "../../session/sessionPage.ts";
import type { Lesson } from "../lesson.ts";
import { LESSON_NAMES, loadLesson } from "../lessons.ts";

const openEmpty = (): SessionPage =>
  openPage({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] }, 0);

/** The title of the explanation that a step's result offers; null if it offers none. */
function titleAt(page: SessionPage, lesson: Lesson, step: number): string | null {
  page.ask({ kind: "cue", ticket: step, lesson, position: { at: "result", step } });
  const question = page.frame.why;
  if (question === undefined) return null;
  page.ask({ kind: "explain", question });
  expect(page.frame.explanation?.steps).not.toEqual([]);
  return page.frame.explanation!.title;
}

test.each([
  ["one-two-or-three-nodes", 0, "Why did record b get no response?"],
  ["a-real-outage", 0, "Why is there no Raft leader?"],
  ["a-real-outage", 2, "Why did n1 start an election?"],
  ["a-leader-is-elected", 0, "Why is n3 the Raft leader?"],
  ["a-leader-without-a-majority", 0, "Why is entry 12 not committed yet?"],
  ["any-leader-at-any-price", 0, "Why does orders-0 have no leader?"],
  // The scene's entry and the leader are older than the step, so its last important event is explained.
  ["the-old-leader-returns", 0, "Why did n1 step down?"],
  // The step has no events.
  ["the-life-of-an-entry", 1, "Why is entry 8 committed?"],
  ["linearizability", 1, "Why is entry 8 committed?"],
  ["linearizability", 2, "Why is entry 8 committed?"],
  // The same node also wins the metadata group's election, which the scene does not draw.
  ["first-visit", 2, "Why is n1 the Raft leader?"],
  ["first-visit", 1, "Why was record a acknowledged?"],
])("%s, step index %i, asks: %s", async (name, step, title) => {
  expect(titleAt(openEmpty(), await loadLesson(name), step)).toBe(title);
});

test.each(sampled(LESSON_NAMES))("%s offers an explanation of a result", async (name) => {
  const [page, lesson] = [openEmpty(), await loadLesson(name)];
  expect(lesson.steps.some((_, step) => titleAt(page, lesson, step) !== null)).toBe(true);
});
