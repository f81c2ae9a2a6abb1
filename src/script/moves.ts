/** Derives where the stage's two keys lead: through the lesson or the notes or, outside its script, through the run. */
import { isEqual } from "@chronik/core/base";
import type { Action } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import type { Intent } from "../../ui/page.ts";
import type { Destination } from "../../ui/route.ts";
import { LECTURES, plannedLessons, planOf } from "../../ui/screens/learn/classPlan.ts";
import { lessonAddress } from "../../ui/screens/learn/lessonAddress.ts";
import type { LessonIntent, LessonState } from "../../ui/screens/lesson/lesson.ts";
import type { NotesState } from "../../ui/screens/notes/notes.ts";
import type { Detour, StageMove, StageState } from "../../ui/script.ts";
import type { Command } from "../session/protocol.ts";
import type { OpenRun } from "../run/openRun.ts";

export interface Staged {
  readonly run: OpenRun;
  readonly world: WorldView;
  readonly lesson: LessonState | null;
  readonly notes: NotesState | null;
  /** Identifies a lesson's step, or else the run. */
  readonly slide: string;
  readonly detour: Detour;
}

export type Target = { readonly intent: Intent } | { readonly command: Command };

interface Forward {
  readonly label: string | null;
  readonly target: Target | null;
}

const toLesson = (kind: Exclude<LessonIntent["kind"], "choose" | "showCode">): Target => ({
  intent: { kind: "lesson", intent: { kind } },
});

/** Null if the press leads nowhere. */
export function targetOf(move: StageMove, staged: Staged): Target | null {
  if (move === "script") return (staged.lesson ?? staged.notes) && toLesson("retry");
  if (move === "exercise" || move === "experiment") return toLesson(move);
  return move === "forward" ? forward(staged).target : back(staged);
}

export function deriveStageState(staged: Staged): StageState {
  const { world, detour } = staged;
  const { label, target } = forward(staged);
  const isStuck = target === null && isFree(staged) && detour.forwardsUs.at(-1) === world.nowUs;
  return {
    suggestion: isStuck ? suggestion(world) : null,
    forwardLabel: label,
    canGoBack: back(staged) !== null,
  };
}

/** Whether Forward leads through the run instead of a script. */
export const isFree = ({ lesson, notes }: Staged): boolean =>
  ((lesson ?? notes)?.phase ?? "offScript") === "offScript";

function forward({ run, world, lesson, notes }: Staged): Forward {
  if (notes !== null && notes.phase !== "offScript") {
    const label = notes.forwardLabel;
    return { label, target: label === null ? null : toLesson("continue") };
  }
  if (lesson !== null && lesson.phase !== "offScript") return forwardInLesson(lesson);
  const { followed } = world.raft;
  if (!followed?.isManual) return { label: "Next event", target: eventStep(1) };
  if (run.frame?.inPast)
    return { label: "Return to the present", target: { command: { kind: "seekEnd" } } };
  const isWaiting = world.flights.some(
    ({ group, heldAtUs, lostAtUs }) =>
      group === followed.group && heldAtUs !== null && lostAtUs === null,
  );
  if (!isWaiting) return { label: "What next?", target: null };
  const action = { kind: "deliverInbox", raftGroup: followed.partition } as const;
  return {
    label: "Deliver this round",
    target: { command: { kind: "act", action, settles: true } },
  };
}

/** A presenter never has to pick an answer or solve an exercise. */
function forwardInLesson(lesson: LessonState): Forward {
  const { phase, question, step, stepCount, next } = lesson;
  const plan = planOf(lesson.classList);
  if (phase === "predict")
    return { label: question?.button ?? "Let time run", target: toLesson("act") };
  if (phase === "watch") return { label: "Skip to the result", target: toLesson("skip") };
  if (step + 1 < stepCount) return { label: "Next question", target: toLesson("continue") };
  if (phase === "result" && !lesson.isEnd) {
    const label = next === null && plan?.ending ? "Rules and homework" : "Takeaway";
    return { label, target: toLesson("conclude") };
  }
  if (next !== null) return { label: "Next lesson", target: navigate({ lesson: next.name }) };
  const lecture = LECTURES.find((_, at) => at > 0 && LECTURES[at - 1] === plan);
  if (lecture === undefined) return { label: null, target: null };
  const classList = plannedLessons(lecture);
  const to = lessonAddress(classList[0]!, { view: "projector", classList });
  return { label: "Next lecture", target: navigate(to) };
}

function back(staged: Staged): Target | null {
  const { run, world, lesson, notes, detour } = staged;
  const undo = undoInRun(staged);
  if (undo !== null) return undo;
  if (notes !== null) return notes.canGoBack ? toLesson("back") : null;
  if (lesson?.phase === "offScript") return toLesson(detour.isInOutcome ? "replay" : "retry");
  if (lesson !== null) return backInLesson(lesson, detour);
  const isManual = world.raft.followed?.isManual === true;
  return (!isManual || run.live) && world.nowUs > 0 ? eventStep(-1) : null;
}

/** Undoes the presenter's last action or Forward in the run. Null if Back leads to a slide instead. */
function undoInRun(staged: Staged): Target | null {
  const { run, world, lesson, notes, detour } = staged;
  const phase = (lesson ?? notes)?.phase;
  const isScripted = lesson ? phase !== "offScript" && phase !== "exercise" : phase === "shown";
  if (isScripted || run.live) return null;
  const own = ownActions(staged);
  const toUs = detour.forwardsUs.findLast((fromUs) => fromUs <= world.nowUs);
  if (toUs !== undefined && toUs >= (own.at(-1)?.atUs ?? 0))
    return { command: { kind: "seek", toUs } };
  // The script itself undoes the first action, and so restores its text.
  const keptCount = phase === undefined || phase === "exercise" ? 0 : 1;
  return own.length > keptCount ? { command: { kind: "retract" } } : null;
}

/** The actions that Back may delete. Outside a lesson and Manual mode, a run that was built before the talk stays whole. */
function ownActions({ run, world, lesson, notes, detour }: Staged): readonly Action[] {
  const { branch, frame, opening } = run;
  const actions = branch?.run.actions ?? [];
  const setupCount = frame?.setupCount ?? 0;
  if (lesson !== null)
    return actions.slice(Math.max(setupCount, (detour.isInOutcome && detour.actionCount) || 0));
  const last = actions.at(-1);
  if (detour.actionCount !== null && (last?.atUs ?? 0) <= world.nowUs)
    return actions.slice(Math.max(setupCount, detour.actionCount));
  if (notes !== null || !world.raft.followed?.isManual) return [];
  const isSetup =
    last?.kind === "setManual" || isEqual(last, opening.script?.[actions.length - 1]?.action);
  return isSetup ? [] : actions.slice(-1);
}

function backInLesson(lesson: LessonState, { from }: Detour): Target | null {
  const { phase, canGoBack, previous, classList } = lesson;
  // An outcome has its question's URL.
  if (from !== null && phase !== "watch") return navigate(from);
  if (canGoBack) return toLesson("back");
  if (previous !== null) return navigate({ lesson: previous.name, step: "end" });
  const lecture = LECTURES[LECTURES.indexOf(planOf(classList)!) - 1];
  if (lecture === undefined) return null;
  const names = plannedLessons(lecture);
  return navigate(
    lessonAddress(names.at(-1)!, { view: "projector", step: "end", classList: names }),
  );
}

const navigate = (to: Destination): Target => ({ intent: { kind: "navigate", to } });

const eventStep = (direction: 1 | -1): Target => ({
  command: { kind: "step", direction, by: "event", node: 1 },
});

function suggestion({ summary: { leader }, nodes }: WorldView): string {
  const down = Object.values(nodes).filter(({ process }) => process !== "running");
  if (down.length === Object.keys(nodes).length)
    return "Every node is down. Click one to restart it.";
  const restart = down[0] === undefined ? "" : `, or restart ${down[0].name}`;
  return leader === null
    ? `No message is waiting. Click a node to time it out${restart}.`
    : `No message is waiting. Send a record or a heartbeat from ${leader}, or time out a follower${restart}.`;
}
