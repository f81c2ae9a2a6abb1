import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import { scriptedRun } from "@chronik/core/sim/actions";
import { preloadScenes } from "../../ui/scenes/Scene.tsx";
import { groupOfScene } from "../../ui/scenes/scene.ts";
import { FIRST_VISIT } from "../../ui/screens/learn/firstVisit.ts";
import type { Paper } from "../../ui/screens/learn/lessonAddress.ts";
import type { ProblemState } from "../../ui/page.ts";
import { createOpening, SEED_DEFAULT } from "../share/openRequest.ts";
import type { Opening } from "../share/openRequest.ts";
import type { Parsed } from "../share/parsed.ts";
import { parsePresentation } from "../share/presentation.ts";
import type { Lesson, Step } from "./lesson.ts";
import { parseClassList, parsePaper, parseStep, stepName, unknownLesson } from "./lessonLink.ts";
import { lessonPlace } from "./lessonPlace.ts";
import { findLesson, loadLesson } from "./lessons.ts";
import type { Position } from "./play/cue.ts";
import { LessonPlayer } from "./play/lessonPlayer.ts";
import type { PlacedLesson } from "./play/lessonState.ts";

/** The lesson, step and mode that a URL selects. */
export interface LessonOpening extends PlacedLesson {
  readonly position: Position;
  readonly isProjected: boolean;
  readonly paper: Paper | null;
  /** Set if the URL had to be corrected. */
  readonly problem: ProblemState | null;
  /** The first visit's setup or an empty run, which the player replaces with the step's run. */
  readonly opening: Opening;
  readonly Player: typeof LessonPlayer;
}

const FIRST_VISIT_TITLE = "A Raft cluster elects a leader, stores a record and survives a failure.";

const EMPTY = {
  run: { seed: SEED_DEFAULT, options: DEFAULT_RUN_OPTIONS, actions: [] },
  endsAtUs: 0,
};

/** Loads the lesson named in a query string, or the first visit if it names none. */
export async function openLesson(search: string): Promise<Parsed<LessonOpening>> {
  const query = new URLSearchParams(search);
  const name = query.get("lesson") ?? FIRST_VISIT.name;
  const presentation = parsePresentation(query);
  if (!presentation.ok) {
    const title = "This URL has an invalid parameter.";
    return { ok: false, problem: { title, detail: `${presentation.error}.` } };
  }
  if (findLesson(name) === undefined) return { ok: false, problem: unknownLesson(name) };
  const isProjected = query.get("projector") === "1";
  // The first visit shows only the Cluster scene.
  const [written] = await Promise.all([
    loadLesson(name),
    name !== FIRST_VISIT.name && preloadScenes(),
  ]);
  const lesson = isProjected ? waitingForClass(written) : written;
  const position = parseStep(query.get("step"), lesson.steps.length, "experiment" in lesson);
  const classList = parseClassList(query.get("lessons"));
  const place = lessonPlace(name, classList.value);
  const paper = parsePaper(query.get("view"));
  // A newcomer sees the cluster while the worker is still rehearsing the first step.
  const showsSetup = name === FIRST_VISIT.name && stepName(position.value) === "1";
  const { run, endsAtUs } = showsSetup ? scriptedRun(lesson.script) : EMPTY;
  const opening = createOpening({
    run,
    viewAtUs: endsAtUs,
    followed: groupOfScene(lesson.scene),
    title: place.title || FIRST_VISIT_TITLE,
    address: search === "" ? location.pathname : search,
    presentation: presentation.value,
  });
  const value = {
    name,
    lesson,
    classList: classList.value,
    place,
    position: position.value,
    isProjected,
    paper: paper.value,
    problem: position.problem ?? classList.problem ?? paper.problem,
    opening,
    ...(showsSetup && { setupEndsAtUs: endsAtUs }),
    Player: LessonPlayer,
  };
  return { ok: true, value };
}

/** Adds a button to every step, so that a class has time to vote before anything happens. */
function waitingForClass(lesson: Lesson): Lesson {
  const [first, ...others] = lesson.steps;
  const wait = (step: Step): Step => ({ act: { label: "Let time run", script: "" }, ...step });
  return { ...lesson, steps: [wait(first), ...others.map(wait)] };
}
