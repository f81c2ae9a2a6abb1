import { expect, test } from "vitest";
import { primaryAction } from "../primaryAction.ts";
import { PREDICTING, result } from "../testing.ts";
import { projectorKey } from "./projectorKey.ts";

function press(key: string, lesson = PREDICTING, hasLetters = true) {
  const primary = primaryAction(lesson, { isPaused: true, isProjected: true });
  return projectorKey(key, { lesson, primary, hasLetters });
}

test("Space presses the primary button, and does nothing until the lesson has opened", () => {
  expect(press(" ")).toEqual([{ kind: "lesson", intent: { kind: "act" } }]);
  expect(press(" ", result(true))).toEqual([{ kind: "lesson", intent: { kind: "continue" } }]);
  expect(press(" ", { ...PREDICTING, phase: "opening" })).toEqual([]);
});

test("a presentation remote's PageDown advances and PageUp goes back", () => {
  expect(press("PageDown")).toEqual(press(" "));
  expect(press("PageUp")).toBeNull();
  expect(press("PageUp", result(true))).toEqual([{ kind: "lesson", intent: { kind: "back" } }]);
});

test("a letter picks the matching answer while the question is open", () => {
  expect(press("b")).toEqual([{ kind: "lesson", intent: { kind: "choose", answer: 1 } }]);
  expect(press("B")).toEqual(press("b"));
  expect(press("c")).toBeNull();
  expect(press("a", result(true))).toBeNull();
});

test("letters do nothing if single-key shortcuts are off", () => {
  expect(press("a", PREDICTING, false)).toBeNull();
  expect(press("Escape", PREDICTING, false)).toEqual([
    { kind: "navigate", to: { screen: "lesson", isProjected: false }, replaces: true },
  ]);
});
