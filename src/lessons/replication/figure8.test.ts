import { scriptedActions } from "@chronik/core/sim/actions";
import { createElement } from "react";
import { expect, test } from "vitest";
import { preloadScenes, SelectedScene } from "../../../ui/scenes/Scene.tsx";
import { sceneBox } from "../../../ui/scenes/sceneBox.ts";
import { Replay } from "../../session/replay.ts";
import { Rehearsal } from "../play/rehearsal.ts";
import { attemptScript } from "../testing/attempts.ts";
import { hasMark, markupOf, shapesOf } from "../testing/drawing.ts";
import { lesson } from "./figure8.ts";

await preloadScenes();

test("the solved exercise labels the no-op that committed entry 12, even on a phone", () => {
  const { scene: spec = lesson.scene, solution } = lesson.exercise;
  const { start } = new Rehearsal(lesson).exercise();
  const actions = [...start.run.actions, ...scriptedActions(solution, start.atUs).actions];
  const { atUs } = attemptScript(lesson, start, solution).ending!;
  const replay = new Replay(start.run, null);
  while (replay.runChunk(actions, atUs).kind === "unfinished");
  const scene = createElement(SelectedScene, {
    spec,
    before: null,
    earlier: [],
    isAnswerHidden: false,
  });
  const cells = shapesOf(markupOf(replay.view(), "lesson", sceneBox(366, 440), scene));
  const copies = cells.filter((cell) => hasMark(cell, "entry:14"));
  expect(copies.map(({ text }) => text)).toEqual(Array(5).fill("term 4no-op"));
});
