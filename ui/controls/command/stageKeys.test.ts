import { expect, test } from "vitest";
import type { PageState } from "../../page.ts";
import { PREDICTING } from "../../screens/lesson/testing.ts";
import { keyCommands } from "./objectCommands.ts";
import { stageEffect } from "./stageKeys.ts";
import { pageWith } from "./testing.ts";

const KEYS = [".", "B", "Home", "Space"];
const lab = pageWith();
const stage: PageState = { ...lab, route: { screen: "lab", isProjected: true } };
const lesson: PageState = {
  ...lab,
  route: { screen: "lesson", isProjected: true },
  lesson: PREDICTING,
  script: { tags: ["shown"], position: null, forwardLabel: "Power off", canGoBack: false },
};

test.each([
  ["the Lab", lab, [undefined, undefined, undefined, undefined]],
  ["the stage", stage, ["blank", undefined, undefined, "forward"]],
  ["a lesson on the stage", lesson, ["blank", "blank", "script", "forward"]],
])("in %s, a key has either the stage's effect or a command", (_, state, effects) => {
  expect(KEYS.map((key) => stageEffect(key, state))).toEqual(effects);
  const hasCommand = (key: string) => keyCommands(state).some((one) => one.key === key);
  expect(KEYS.map(hasCommand)).toEqual(effects.map((effect) => effect === undefined));
});
