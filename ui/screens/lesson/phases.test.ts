import { describe, expect, test } from "vitest";
import { nextAnswer } from "./answers.ts";
import { headingOf } from "./heading.ts";
import type { LessonState } from "./lesson.ts";
import { primaryAction } from "./primaryAction.ts";
import { exercising, PREDICTING, result } from "./testing.ts";

describe("the headline", () => {
  test("grades the prediction, separately from what happened", () => {
    const outcome = "Half of it is left.";
    expect(headingOf(result(true))).toEqual({ text: "Correct", grade: "right", outcome });
    expect(headingOf(result(false))).toEqual({ text: "Not quite", grade: "wrong", outcome });
  });

  test("names the lesson while it opens", () => {
    expect(headingOf({ ...PREDICTING, phase: "opening" }).text).toContain(PREDICTING.title);
  });

  test("states what happened if there was no prediction", () => {
    expect(headingOf(result(null))).toMatchObject({ text: "Half of it is left.", grade: null });
  });

  test("grades an exercise only once it is solved or has failed", () => {
    expect(headingOf(exercising({})).grade).toBeNull();
    expect(headingOf(exercising({ isDone: true })).grade).toBe("right");
    expect(headingOf(exercising({ failure: "It was synced." })).grade).toBe("wrong");
  });
});

describe("the primary button", () => {
  const labelOf = (lesson: LessonState, { isPaused = true } = {}) =>
    primaryAction(lesson, isPaused)?.label;

  test("leads from the question through the exercise to the next lesson", () => {
    expect(labelOf({ ...PREDICTING, phase: "opening" })).toBeUndefined();
    expect(labelOf(PREDICTING)).toBe("Power off");
    expect(labelOf(result(true))).toBe("Try it: tear a write");
    expect(labelOf(exercising({}))).toBe("Show a hint");
    expect(labelOf(exercising({ isDone: true }))).toBe("Next lesson");
    expect(labelOf({ ...exercising({ isDone: true }), next: null })).toBe("All lessons");
  });

  test("leads from the exercise through an experiment to the next lesson", () => {
    const texts = { label: "vary it", question: "", setup: "", note: "", finding: "" };
    const experiment = { name: "slowDisk", ...texts } as const;
    expect(labelOf({ ...exercising({ isDone: true }), experiment })).toBe("Experiment: vary it");
    expect(labelOf({ ...PREDICTING, phase: "experiment", experiment })).toBe("Next lesson");
  });

  test("pauses and resumes while the outcome is playing", () => {
    expect(labelOf({ ...PREDICTING, phase: "watch" }, { isPaused: false })).toBe("Pause");
    expect(labelOf({ ...PREDICTING, phase: "watch" })).toBe("Play");
  });

  test("skips the rounds of Manual mode, which have no time to pause", () => {
    expect(labelOf({ ...PREDICTING, phase: "watch", isManual: true })).toBe("Skip to the result");
  });

  test("offers a way back after a failed attempt or a deviation", () => {
    expect(labelOf(exercising({ failure: "It was synced." }))).toBe("Try again");
    expect(labelOf({ ...PREDICTING, phase: "offScript" })).toBe("Return to the lesson");
  });

  test("does not skip an unsolved exercise", () => {
    const hinted = exercising({ hint: "Be quick." });
    expect(labelOf(hinted)).toBeUndefined();
  });
});

test("arrow keys cycle through the answers", () => {
  expect(nextAnswer(null, 3, 1)).toBe(0);
  expect(nextAnswer(null, 3, -1)).toBe(2);
  expect(nextAnswer(2, 3, 1)).toBe(0);
  expect(nextAnswer(0, 3, -1)).toBe(2);
});
