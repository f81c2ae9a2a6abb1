import type { Run } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import { groupOfScene } from "../../ui/scenes/scene.ts";
import type { LessonNotes } from "../../ui/screens/learn/paper/notes.ts";
import type { LessonState } from "../../ui/screens/lesson/lesson.ts";
import type { Lesson } from "../lessons/lesson.ts";
import type { Cue, CuedPosition, StepCue } from "../lessons/play/cue.ts";
import { Referee } from "../lessons/play/referee.ts";
import type { Attempt } from "../lessons/play/referee.ts";
import { Rehearsal } from "../lessons/play/rehearsal.ts";
import { createBaseWorld } from "./createWorld.ts";
import { Replay } from "./replay.ts";
import type { Explain } from "./replay.ts";

/** The worker's side of a lesson: it supplies each step's cue, and judges the exercise. */
export class Prompter {
  readonly rehearsal: Rehearsal;
  /** By step; the exercise comes last. */
  readonly #cues: Cue[] = [];
  #referee: Referee | null = null;
  /** The index of the latest cue. */
  #current = 0;
  /** Produces the past views. It never looks at one disk or partition, so they include all details. */
  #replay: Replay | null = null;
  #options: Run["options"] | null = null;

  constructor(lesson: Lesson) {
    this.rehearsal = new Rehearsal(lesson);
  }

  cue(position: CuedPosition): Cue {
    const { steps, exercise } = this.rehearsal.lesson;
    const index = position.at === "exercise" ? steps.length : position.step;
    this.#current = index;
    const cue = (this.#cues[index] ??=
      position.at === "exercise" ? this.#exerciseCue() : this.stepCue(index));
    this.#referee = cue.kind === "exercise" ? new Referee(exercise, cue.start.atUs) : null;
    return cue;
  }

  /** Null outside the exercise. */
  attempt(run: Run, nowUs: number): Attempt | null {
    return this.#referee?.judge(run, nowUs) ?? null;
  }

  /** The question behind the result's "Why?"; null unless `shown` is at the current step's result. */
  why(shown: Replay | null, explain: Explain | null): LessonState["why"] {
    const ref = this.rehearsal.lesson.steps[this.#current]?.why;
    const cue = this.#cues[this.#current];
    if (ref === undefined || cue?.kind !== "step" || shown?.nowUs !== cue.end.atUs) return null;
    const question = { ref, atUs: shown.nowUs };
    return { question, title: explain?.(question, shown.explained()).title ?? "Why?" };
  }

  stepCue(index: number): StepCue {
    const step = this.rehearsal.step(index);
    const { run, atUs } = step.start;
    const earlier = step.earlier.map(({ atUs: thenUs, ...words }) => ({
      words,
      world: this.#viewAt(run, thenUs),
    }));
    return { ...step, kind: "step", earlier, before: this.#viewAt(run, atUs) };
  }

  #exerciseCue(): Cue {
    const exercise = this.rehearsal.exercise();
    const { run, atUs } = exercise.start;
    const before = this.#viewAt(run, atUs);
    this.#replay = null;
    return { ...exercise, kind: "exercise", before };
  }

  #viewAt(run: Run, atUs: number): WorldView {
    // A setup script may have started a new run.
    if (this.#replay === null || this.#replay.nowUs > atUs || this.#options !== run.options) {
      this.#replay = new Replay(
        run,
        null,
        "explained",
        createBaseWorld,
        groupOfScene(this.rehearsal.lesson.scene),
      );
      this.#options = run.options;
    }
    while (this.#replay.runChunk(run.actions, atUs).kind === "unfinished");
    return this.#replay.view();
  }
}

/** Plays a whole lesson, so that its answer key comes from the run. */
export function lessonNotes(name: string, lesson: Lesson): LessonNotes {
  const prompter = new Prompter(lesson);
  const steps = lesson.steps.map(({ scene: spec = lesson.scene }, step) => {
    const { situation, question, answers, result, before, earlier } = prompter.stepCue(step);
    const scene = { spec, isAnswerHidden: true, before, earlier };
    return { situation, question, answers, result, scene, world: before };
  });
  const { task, goals, hint } = prompter.rehearsal.exercise();
  const solution = lesson.exercise.solution.trim().split(/\s*\n\s*/);
  const { goals: learningGoals, discussion, takeaway, experiment = null } = lesson;
  return {
    name,
    learningGoals,
    discussion,
    takeaway,
    steps,
    exercise: { task, goals, hint, solution },
    experiment,
  };
}
