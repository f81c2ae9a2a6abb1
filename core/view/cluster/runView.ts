import type { Action } from "../../sim/index.ts";
import type { WorldEvent } from "../../sim/worldEvent.ts";
import { count, longSpan, nodeName } from "../narration/richText.ts";
import type { EventContext } from "./eventContext.ts";
import type { EventView } from "../model/event.ts";
import type { RunDetailView, RunMarkView, RunView, TermBandView } from "../model/run.ts";
import { effectLabel } from "./requests/faultViews.ts";
import { RunDetails } from "./runDetails.ts";
import type { Tone } from "../model/text.ts";

const EMPTY_RUN: RunView = {
  bands: [{ fromUs: 0, toUs: null, term: 0, leader: null }],
  marks: [],
};

/**
 * Builds a run's time bar. Each band is a period in which the same leader (or none) can commit entries. Marks
 * are actions and important events.
 */
export class RunFold {
  view: RunView = EMPTY_RUN;
  details: readonly RunDetailView[] = [];
  readonly #details = new RunDetails();

  /** `context` must already include `event`. `described` is the event's view, if it has one. */
  observe(event: WorldEvent, context: EventContext, described: EventView | null): void {
    const bands = withBand(this.view.bands, event.atUs, context);
    const mark = markOf(event, context, described);
    this.details = this.#details.with(this.details, event, context);
    if (bands === this.view.bands && mark === null) return;
    const marks = mark === null ? this.view.marks : [...this.view.marks, mark];
    this.view = { bands, marks };
  }
}

function withBand(
  bands: readonly TermBandView[],
  atUs: number,
  context: EventContext,
): readonly TermBandView[] {
  const current = bands.at(-1);
  if (current === undefined) return bands;
  const id = context.effectiveLeader();
  const leader = id === null ? null : nodeName(id);
  // Without a leader, use the highest term so far, even if the nodes in that term are down.
  const term = id === null ? Math.max(current.term, context.highestTerm()) : context.node(id).term;
  if (current.leader === leader && current.term === term) return bands;
  const closed = { ...current, toUs: atUs };
  const before = closed.fromUs === atUs ? bands.slice(0, -1) : [...bands.slice(0, -1), closed];
  return [...before, { fromUs: before.length === 0 ? 0 : atUs, toUs: null, term, leader }];
}

function markOf(
  event: WorldEvent,
  context: EventContext,
  described: EventView | null,
): RunMarkView | null {
  const what = event.event;
  const mark = (label: string, tone: Tone): RunMarkView => ({ atUs: event.atUs, label, tone });
  const name = nodeName(event.node);
  const isOneOfAll = context.isOneOfAll(event.atUs);
  const { diskChange } = context.node(event.node);
  switch (what.kind) {
    case "processKilled":
      return mark(`${name} was killed`, "bad");
    case "powerLost":
      return isOneOfAll || diskChange ? null : mark(`${name} lost power`, "bad");
    case "diskReplaced":
      return mark(`${name} ${diskChange}`, "bad");
    case "processStarted":
      return what.incarnation === 1 || isOneOfAll ? null : mark(`${name} restarted`, "plain");
    case "stopped":
      return mark(`${name} stopped`, "bad");
    case "roleChanged":
      return what.to === "leader" ? mark(`${name} elected controller`, "ok") : null;
    case "ruleBroken":
      return mark("invariant violated", "bad");
    case "replicaTruncated":
      return what.committedCount === 0 ? null : mark(lostText(what.committedCount), "bad");
    case "partitionLeaderChanged":
    case "produceAnswered":
      return described?.drama === "loss" ? mark("record lost", "bad") : null;
    case "commandApplied":
      return described?.drama === "loss" ? mark("unclean election", "bad") : null;
    case "requestFaultHit":
      if (described === null) return null;
      return mark(what.spec.effect === "error" ? "error injected" : effectLabel(what.spec), "bad");
    case "actionTaken":
      // A hit has its own mark, at the same time.
      if (what.fault !== undefined && what.action.kind !== "heal") return null;
      return actionMark(event.atUs, what.action);
    default:
      return null;
  }
}

const lostText = (records: number): string => `${count(records, "record", "records")} lost`;

function actionMark(atUs: number, action: Action): RunMarkView | null {
  const mark = (label: string, tone: Tone): RunMarkView => ({ atUs, label, tone });
  switch (action.kind) {
    case "cut":
      return mark(`${action.nodes.map(nodeName).join(", ")} isolated`, "bad");
    case "heal":
      return mark("network healed", "plain");
    case "setLink":
      return action.isCut ? mark(linkText(action), "bad") : null;
    case "powerCut":
      return mark("power off", "bad");
    case "powerOn":
      return mark("power on", "plain");
    case "pause":
      return mark(`${nodeName(action.node)} paused`, "warn");
    case "resume":
      return mark(`${nodeName(action.node)} resumed`, "plain");
    case "disconnect":
      return mark(`${action.clientId ?? "clients"} disconnected`, "warn");
    case "rebalance":
      return mark(`${action.group} rebalanced`, "warn");
    case "expireMember":
      return mark(`${action.group} member expired`, "warn");
    case "advanceTime":
      return mark(`clocks +${longSpan(action.ms)}`, "warn");
    default:
      return null;
  }
}

const linkText = ({ from, to, bothWays }: Extract<Action, { kind: "setLink" }>): string =>
  `${nodeName(from)} ${bothWays ? "↔" : "→"} ${nodeName(to)} cut`;
