import { scriptedActions, scriptedRun } from "@chronik/core/sim/actions";
import { pageOptions } from "@chronik/core/sim/base";
import type { ChapterTitle } from "../../../ui/screens/learn/lectures.ts";
import type { Ending } from "../../../ui/screens/lesson/projector/stage.ts";
import type { ActionRole, ScriptedAction } from "../../share/script.ts";
import { SEED_DEFAULT } from "../../share/openRequest.ts";
import type { Step } from "../lesson.ts";
import { stepName } from "../lessonLink.ts";
import type { RunPoint } from "../play/rehearsal.ts";

/** A lesson's step without answers or narration: the class predicts aloud, and the headline states the outcome. */
export interface ChapterStep
  extends Pick<Step, "script" | "question">, Required<Pick<Step, "act" | "checks">> {
  /** The seed of the run that `script` starts, for a step that depends on random timeouts. */
  readonly seed?: number;
  /** The line below the question. */
  readonly situation: string;
  /** Claims that prove the situation. */
  readonly given?: readonly string[];
  /** The line below the outcome, which `checks` prove. */
  readonly note: string;
  /**
   * The evidence that each picture must draw: a text, or a mark's accessible name. "n2 n3: matchIndex 2" looks
   * at both of these nodes, and "n1: not leader" requires an absence.
   */
  readonly visible?: Readonly<Record<"question" | "result", readonly string[]>>;
  /** Whether the logs show only terms, as in the paper's Figure 7. */
  readonly hidesRecords?: boolean;
  /** Only while the leader probes does nextIndex follow Figure 2, so other steps leave it out. */
  readonly showsNextIndex?: boolean;
}

/** The first step's script starts a run. */
export type Chapter = readonly [ChapterStep & { readonly script: string }, ...ChapterStep[]];

interface ScriptedPoint extends RunPoint {
  readonly script: readonly ScriptedAction[];
}

/** A step's question, its result or a lecture's ending, with the run that leads there. */
export interface Slide extends ScriptedPoint {
  readonly chapter: ChapterTitle;
  /** The `step` parameter. */
  readonly name: string;
  readonly at: "question" | "result" | "ending";
  readonly step: ChapterStep;
  /** An ending keeps the run and the step of the result before it. */
  readonly ending?: Ending;
}

/** Manual mode stops the timers, so the scripts alone give every time, without a rehearsal. */
export function slidesOf(chapter: ChapterTitle, steps: Chapter): readonly Slide[] {
  let point: ScriptedPoint;
  return steps.flatMap((step, index) => {
    const { script = "", act } = step;
    const question = /^\s*cluster\b/.test(script)
      ? start(script, step.seed)
      : extend(point, script, "setup");
    point = extend(question, act.script, "step");
    return (["question", "result"] as const).map((at) => ({
      ...(at === "question" ? question : point),
      chapter,
      name: stepName({ at, step: index }),
      at,
      step,
    }));
  });
}

function start(text: string, seed = SEED_DEFAULT): ScriptedPoint {
  const { run, endsAtUs } = scriptedRun(text);
  return {
    run: { ...run, seed, options: pageOptions(run.options) },
    atUs: endsAtUs,
    script: run.actions.map((action) => ({ action, role: "setup" })),
  };
}

function extend(
  { run, atUs, script }: ScriptedPoint,
  text: string,
  role: ActionRole,
): ScriptedPoint {
  const { actions, endsAtUs } = scriptedActions(text, atUs + 1);
  const added = actions.map((action, at): ScriptedAction => ({
    action,
    role: role === "step" && at > 0 ? "continuing" : role,
  }));
  return {
    run: { ...run, actions: [...run.actions, ...actions] },
    atUs: endsAtUs,
    script: [...script, ...added],
  };
}
