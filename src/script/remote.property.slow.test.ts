import * as fc from "fast-check";
import { test } from "vitest";
import { IS_FULL_SCALE, sampled } from "../../core/base/testScale.contract.ts";
import { LECTURES, plannedLessons } from "../../ui/screens/learn/classPlan.ts";
import { lessonAddress } from "../../ui/screens/learn/lessonAddress.ts";
import { LESSON_NAMES } from "../lessons/lessons.ts";
import { openTabForEachTest } from "../testing/runningApp.ts";
import { walkStage } from "../testing/stageWalk.ts";

openTabForEachTest();

const seeds = () => fc.sample(fc.noBias(fc.nat()), IS_FULL_SCALE ? 3 : 1);

test.each(sampled(LESSON_NAMES, 2))("Back undoes exactly one press in %s", async (name) => {
  for (const seed of seeds()) await walkStage(lessonAddress(name, { view: "projector" }), seed, 30);
});

test.each(LECTURES)("Back undoes exactly one press in $name", async (lecture) => {
  const classList = plannedLessons(lecture);
  const view = "projector";
  for (const seed of seeds()) {
    await walkStage(
      lessonAddress(classList[0]!, { view, classList }),
      seed,
      IS_FULL_SCALE ? 250 : 40,
    );
    await walkStage(lessonAddress(classList.at(-1)!, { view, classList, step: "end" }), seed, 10);
  }
});

test.each(["failover", "paper-manual"])("Back undoes exactly one press in %s", async (name) => {
  for (const seed of seeds()) await walkStage(`?scenario=${name}&projector=1`, seed, 20);
});
