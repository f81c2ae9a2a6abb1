/** Derives what the stage shows, and where its two keys lead, from the run alone. */
import { isEqual } from "@chronik/core/base";
import type { WorldView } from "@chronik/core/view";
import type { StageMove, StageState } from "../../ui/screens/lesson/projector/stage.ts";
import type { Slide } from "../lessons/lectures/chapter.ts";
import type { Command } from "../session/protocol.ts";
import type { OpenRun } from "./openRun.ts";

/** Whether the screen shows exactly the state that the slide's texts describe. */
export const isOnScript = (run: OpenRun): boolean =>
  hasSlideActions(run) && run.frame?.nowUs === run.slide?.atUs;

const hasSlideActions = ({ slide, branch }: OpenRun): boolean =>
  slide !== undefined && isEqual(branch?.run, slide.run);

/** The slide or command that a press leads to; null if there is none. */
export const targetOf = (move: StageMove, run: OpenRun, world: WorldView): Slide | Command | null =>
  move === "script"
    ? (run.slide ?? null)
    : move === "forward"
      ? forward(run, world).target
      : back(run, world);

/** `isStuck` after a Forward that had nothing to deliver. */
export function deriveStageState(run: OpenRun, world: WorldView, isStuck: boolean): StageState {
  const { slide } = run;
  const step = isOnScript(run) && world.raft.followed ? slide?.step : undefined;
  const asked = slide?.at === "question" ? step : undefined;
  return {
    chapter: slide?.chapter ?? null,
    position: positionOf(run),
    isOffScript: slide !== undefined && !isOnScript(run),
    ending: (isOnScript(run) && slide?.ending) || null,
    question: asked?.question ?? null,
    note: isStuck ? suggestion(world) : (asked?.situation ?? step?.note ?? null),
    showsRecords: slide?.step.hidesRecords !== true,
    showsNextIndex: slide === undefined || slide.step.showsNextIndex === true,
    forwardLabel: forward(run, world).label,
    canGoBack: back(run, world) !== null,
  };
}

function positionOf({ slides = [], slide }: OpenRun): StageState["position"] {
  if (slide === undefined || slide.at === "ending") return null;
  const questions = slides.filter(
    ({ chapter, at }) => chapter === slide.chapter && at === "question",
  );
  const index = questions.findIndex(({ step }) => step === slide.step);
  return { step: index + 1, stepCount: questions.length };
}

function forward(
  run: OpenRun,
  { raft: { followed }, flights }: WorldView,
): { label: string | null; target: Slide | Command | null } {
  const next = hasSlideActions(run) ? neighbor(run, 1) : null;
  if (next?.at === "result") return { label: next.step.act.label, target: next };
  if (next?.at === "ending") return { label: "Rules and homework", target: next };
  if (run.slide?.at === "ending" && hasSlideActions(run))
    return { label: next && "Next lecture", target: next };
  if (next) return { label: next.name === "1" ? "Next chapter" : "Next question", target: next };
  if (!followed?.isManual) return { label: "Next event", target: eventStep(1) };
  if (run.frame?.inPast) return { label: "Return to the present", target: { kind: "seekEnd" } };
  if (
    !flights.some(
      ({ group, heldAtUs, lostAtUs }) =>
        group === followed.group && heldAtUs !== null && lostAtUs === null,
    )
  )
    return { label: "What next?", target: null };
  const action = { kind: "deliverInbox", raftGroup: followed.partition } as const;
  return {
    label: "Deliver this round",
    target: { kind: "act", action, settles: true },
  };
}

function back(run: OpenRun, { raft, nowUs }: WorldView): Slide | Command | null {
  const { slide, branch, opening, live } = run;
  const actions = branch?.run.actions ?? [];
  if (isOnScript(run)) return neighbor(run, -1);
  if (slide !== undefined) {
    const scripted = slide.run.actions;
    const hasSeveral =
      actions.length > scripted.length + 1 && isEqual(actions.slice(0, scripted.length), scripted);
    return hasSeveral ? { kind: "retract" } : slide;
  }
  if (!raft.followed?.isManual || live) return nowUs > 0 ? eventStep(-1) : null;
  const last = actions.at(-1);
  const isSetup =
    last?.kind === "setManual" || isEqual(last, opening.script?.[actions.length - 1]?.action);
  return isSetup ? null : { kind: "retract" };
}

const neighbor = ({ slides = [], slide }: OpenRun, by: 1 | -1): Slide | null =>
  slides[slides.indexOf(slide!) + by] ?? null;

const eventStep = (direction: 1 | -1): Command => ({
  kind: "step",
  direction,
  by: "event",
  node: 1,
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
