import type { PageState } from "../../ui/page.ts";
import { SPEED_DEFAULT } from "../machines/playback.ts";
import { readAutoSlow, readLessonProgress, readShowsRoutine, readTheme } from "./settings.ts";
import type { Opening } from "../share/openRequest.ts";

/** The state until the worker's first frame arrives. */
export function initialState({ scenario, title, options, run }: Opening): PageState {
  return {
    world: null,
    sentence: null,
    playback: {
      mode: "paused",
      speed: SPEED_DEFAULT,
      endUs: 0,
      inPast: false,
      seeking: null,
      stepBy: "event",
      autoSlow: readAutoSlow(),
      slowedBy: null,
    },
    scenario: { name: scenario, title, options, seed: run.seed, link: "" },
    branch: { name: "A", others: [], bands: [], marks: [], recordsAtUs: [] },
    caption: "",
    selection: null,
    selectionsBelow: [],
    explanation: null,
    message: null,
    followed: null,
    showsRoutine: readShowsRoutine(),
    selectedNode: "n1",
    selectedPartition: null,
    inspected: null,
    commandRefusal: null,
    brush: null,
    cutDraft: null,
    comparison: null,
    density: "lab",
    lesson: null,
    report: null,
    lessonProgress: readLessonProgress(),
    showsLessons: false,
    classList: null,
    workshop: null,
    editedCode: null,
    paper: null,
    isProjected: false,
    embed: null,
    isKept: true,
    toast: null,
    problem: null,
    theme: readTheme(),
    boot: "loading",
  };
}
