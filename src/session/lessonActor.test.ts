import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { loadLesson } from "../lessons/lessons.ts";
import { openPage } from "./sessionPage.ts";
import type { SessionPage } from "./sessionPage.ts";

/** The answer and its steps, as one text. */
function explained(page: SessionPage, ref: string): string {
  page.ask({ kind: "explain", question: { ref, atUs: page.world.nowUs } });
  const { answer, steps } = page.frame.explanation!;
  const texts = [answer, ...steps.map(({ what }) => what)];
  return texts.map((parts) => parts.map(({ text }) => text).join("")).join(" ");
}

test("Why? tells a lesson's actions from the user's", async () => {
  const page = openPage({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] }, 0);
  const lesson = await loadLesson("ask-before-a-new-term");
  page.ask({ kind: "cue", ticket: 1, lesson, position: { at: "result", step: 1 } });
  expect(explained(page, "leader")).toContain("The lesson timed out n1, which");
  expect(explained(page, "node:n3")).toContain("because the lesson isolated n3");
  expect(explained(page, "node:n3")).toContain("The lesson isolated n3.");
  expect(explained(page, "node:n3")).not.toMatch(/\byou\b/i);

  page.ask({ kind: "act", action: { kind: "kill", node: 2 } });
  page.ask({ kind: "runFor", spanUs: 1_000 });
  expect(explained(page, "node:n2")).toContain("because you powered off n2");
  expect(explained(page, "node:n3")).toContain("because the lesson isolated n3");
});
