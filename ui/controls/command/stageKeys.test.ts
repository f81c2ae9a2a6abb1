import { expect, test } from "vitest";
import type { PageState } from "../../page.ts";
import { LECTURE_CHAPTERS } from "../../screens/learn/lectures.ts";
import { keyCommands } from "./objectCommands.ts";
import { stageEffect } from "./stageKeys.ts";
import { pageWith } from "./testing.ts";

const KEYS = [".", "B", "Home", "Space"];
const lab = pageWith();
const stage: PageState = { ...lab, route: { screen: "lab", isProjected: true } };
const chapter = { ...stage, stage: { chapter: LECTURE_CHAPTERS[0] } } as PageState;

test.each([
  ["the Lab", lab, [undefined, undefined, undefined, undefined]],
  ["the stage", stage, ["blank", undefined, undefined, "forward"]],
  ["a chapter", chapter, ["blank", "blank", "script", "forward"]],
])("in %s, a key has either the stage's effect or a command", (_, state, effects) => {
  expect(KEYS.map((key) => stageEffect(key, state))).toEqual(effects);
  const hasCommand = (key: string) => keyCommands(state).some((one) => one.key === key);
  expect(KEYS.map(hasCommand)).toEqual(effects.map((effect) => effect === undefined));
});
