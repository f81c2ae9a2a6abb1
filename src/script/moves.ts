/** Derives where Forward and Back lead: through a script's slides or, on the stage and outside a script, through the run. */
import { isEqual } from "@chronik/core/base";
import type { Action } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import type { Destination } from "../../ui/route.ts";
import type { Detour, ScriptTag, StageMove, StageState } from "../../ui/script.ts";
import type { OpenRun } from "../run/openRun.ts";
import type { Command } from "../session/protocol.ts";
import type { Slide } from "./slides.ts";

/** The state that gives a press on the stage its meaning. */
export interface Staged {
  readonly run: OpenRun;
  readonly world: WorldView;
  readonly slide: Slide | null;
  /** Identifies the slide, or else the run. */
  readonly id: string;
  readonly detour: Detour;
}

/** A move within the script, or to another one. */
export type ScriptTarget =
  | { readonly by: "show" | "play"; readonly place: unknown }
  | { readonly to: Destination }
  | { readonly aside: "exercise" | "experiment" };

export type Target = ScriptTarget | { readonly command: Command };

export const has = (slide: Slide | null, ...tags: readonly ScriptTag[]): boolean =>
  tags.some((tag) => slide?.tags.includes(tag));

/** Whether Forward leads through the run instead of a script. */
export const isFree = ({ slide }: Staged): boolean => slide === null || has(slide, "offScript");

/** Null if the press leads nowhere. */
export function targetInScript(move: StageMove, slide: Slide): ScriptTarget | null {
  const { place, next, previous } = slide;
  const here = place === null ? null : ({ by: "show", place } as const);
  if (move === "script") return here ?? (next && { by: "show", ...next });
  if (move === "exercise" || move === "experiment") return { aside: move };
  if (has(slide, "offScript")) return null;
  if (move === "forward") return next && { by: has(slide, "playing") ? "show" : "play", ...next };
  return has(slide, "shown", "exercise") ? previous && { by: "show", ...previous } : here;
}

export function targetOnStage(move: StageMove, staged: Staged): Target | null {
  if (move === "back") return back(staged);
  if (move === "forward" && isFree(staged)) return forwardInRun(staged).target;
  return staged.slide && targetInScript(move, staged.slide);
}

export function deriveStageState(staged: Staged): StageState {
  const { world, slide, detour } = staged;
  const inRun = isFree(staged) ? forwardInRun(staged) : null;
  const isStuck = inRun?.target === null && detour.forwardsUs.at(-1) === world.nowUs;
  return {
    suggestion: isStuck ? suggestion(world) : null,
    forwardLabel: (inRun ?? slide?.next)?.label ?? null,
    canGoBack: back(staged) !== null,
  };
}

function forwardInRun({ run, world }: Staged): { label: string; target: Target | null } {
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

function back(staged: Staged): Target | null {
  const { run, world, slide, detour } = staged;
  const undo = undoInRun(staged);
  if (undo !== null) return undo;
  if (slide === null) {
    const isManual = world.raft.followed?.isManual === true;
    return (!isManual || run.live) && world.nowUs > 0 ? eventStep(-1) : null;
  }
  if (has(slide, "offScript"))
    return detour.isInOutcome && slide.next
      ? { by: "play", ...slide.next }
      : targetInScript("script", slide);
  // An outcome has its question's URL.
  if (detour.from !== null && !has(slide, "playing")) return { to: detour.from };
  return targetInScript("back", slide);
}

/** Undoes the presenter's last action or Forward in the run. Null if Back leads to a slide instead. */
function undoInRun(staged: Staged): Target | null {
  const { run, world, slide, detour } = staged;
  if (has(slide, "shown", "playing") || run.live) return null;
  const own = ownActions(staged);
  const toUs = detour.forwardsUs.findLast((fromUs) => fromUs <= world.nowUs);
  if (toUs !== undefined && toUs >= (own.at(-1)?.atUs ?? 0))
    return { command: { kind: "seek", toUs } };
  // The script itself undoes the first action, and so restores its text.
  const keptCount = slide === null || has(slide, "exercise") ? 0 : 1;
  return own.length > keptCount ? { command: { kind: "retract" } } : null;
}

/** The actions that Back may delete. Outside a lesson and Manual mode, a run that was built before the talk stays whole. */
function ownActions({ run, world, slide, detour }: Staged): readonly Action[] {
  const { branch, frame, opening, slides } = run;
  const actions = branch?.run.actions ?? [];
  const setupCount = frame?.setupCount ?? 0;
  if (slides?.marksActions)
    return actions.slice(Math.max(setupCount, (detour.isInOutcome && detour.actionCount) || 0));
  const last = actions.at(-1);
  if (detour.actionCount !== null && (last?.atUs ?? 0) <= world.nowUs)
    return actions.slice(Math.max(setupCount, detour.actionCount));
  if (slide !== null || !world.raft.followed?.isManual) return [];
  const isSetup =
    last?.kind === "setManual" || isEqual(last, opening.script?.[actions.length - 1]?.action);
  return isSetup ? [] : actions.slice(-1);
}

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
