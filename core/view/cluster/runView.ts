import { actionDescription } from "../../actions/actions.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { count, nodeName, plainText } from "../narration/richText.ts";
import type { EventContext } from "./eventContext.ts";
import type { EventView } from "../model/event.ts";
import type { RunDetailView, RunMarkView, RunView, TermBandView } from "../model/run.ts";
import { effectLabel } from "./requests/faultViews.ts";
import { RunDetails } from "./runDetails.ts";
import { runMark } from "./runMark.ts";
import type { Tone } from "../model/text.ts";

const EMPTY_RUN: RunView = {
  bands: [{ fromUs: 0, toUs: null, term: 0, leader: null }],
  marks: [],
};

/** The events that change a node's state, role, term, voters or links, and so may end a band. */
const BAND_EVENTS: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "actionTaken",
  "processStarted",
  "processKilled",
  "powerLost",
  "recovered",
  "groupOpened",
  "started",
  "stopped",
  "outOfService",
  "termRaised",
  "roleChanged",
  "membershipChanged",
]);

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
    const bands = withBand(this.view.bands, event, context);
    const mark = eventMark(event, context, described);
    this.details = this.#details.with(this.details, event, context);
    if (bands === this.view.bands && mark === null) return;
    const marks = mark === null ? this.view.marks : [...this.view.marks, mark];
    this.view = { bands, marks };
  }
}

function withBand(
  bands: readonly TermBandView[],
  { atUs, event }: WorldEvent,
  context: EventContext,
): readonly TermBandView[] {
  const current = bands.at(-1);
  if (current === undefined || !BAND_EVENTS.has(event.kind)) return bands;
  const id = context.effectiveLeader();
  const leader = id === null ? null : nodeName(id);
  // Without a leader, use the highest term so far, even if the nodes in that term are down.
  const term = id === null ? Math.max(current.term, context.highestTerm()) : context.node(id).term;
  if (current.leader === leader && current.term === term) return bands;
  const closed = { ...current, toUs: atUs };
  const before = closed.fromUs === atUs ? bands.slice(0, -1) : [...bands.slice(0, -1), closed];
  return [...before, { fromUs: before.length === 0 ? 0 : atUs, toUs: null, term, leader }];
}

function eventMark(
  event: WorldEvent,
  context: EventContext,
  described: EventView | null,
): RunMarkView | null {
  const what = event.event;
  const fault = (label: string): RunMarkView => runMark(event.atUs, "bad", [], label);
  const ofNode = (tone: Tone, predicate: string, kind?: RunMarkView["kind"]): RunMarkView =>
    runMark(event.atUs, tone, [nodeName(event.node)], predicate, kind);
  const isOneOfAll = context.isOneOfAll(event.atUs);
  const { diskChange } = context.node(event.node);
  switch (what.kind) {
    case "processKilled":
      return what.shutdown ? ofNode("plain", "shut down") : ofNode("bad", "was killed");
    case "powerLost":
      return isOneOfAll || diskChange ? null : ofNode("bad", "lost power", "powerLoss");
    case "diskReplaced":
      return ofNode("bad", `${diskChange}`);
    case "processStarted":
      return what.incarnation === 1 || isOneOfAll ? null : ofNode("plain", "restarted", "restart");
    case "stopped":
      return ofNode("bad", "stopped");
    case "roleChanged":
      if (what.to !== "leader") return null;
      return ofNode("ok", context.followed === null ? "elected controller" : "elected", "election");
    case "ruleBroken":
      return fault("invariant violated");
    case "replicaTruncated":
      return what.committedCount === 0 ? null : fault(lostText(what.committedCount));
    case "partitionLeaderChanged":
    case "produceAnswered":
      return described?.drama === "loss" ? fault("record lost") : null;
    case "commandApplied":
      return described?.drama === "loss" ? fault("unclean election") : null;
    case "requestFaultHit":
      if (described === null) return null;
      return fault(what.spec.effect === "error" ? "error injected" : effectLabel(what.spec));
    case "actionTaken":
      // A hit has its own mark, at the same time.
      if (what.fault !== undefined && what.action.kind !== "heal") return null;
      return actionMark(event.atUs, what);
    default:
      return null;
  }
}

const lostText = (records: number): string => `${count(records, "record", "records")} lost`;

function actionMark(
  atUs: number,
  { action, racks }: Extract<WorldEvent["event"], { kind: "actionTaken" }>,
): RunMarkView | null {
  const { effect, tone, isMarked } = actionDescription(action, { racks });
  if (!isMarked) return null;
  // An effect that starts with its nodes has them as its subjects.
  const predicateAt =
    effect[0]?.ref === null ? 0 : effect.findLastIndex(({ ref }) => ref !== null) + 1;
  const subjects = effect
    .slice(0, predicateAt)
    .flatMap(({ text, ref }) => (ref === null ? [] : text));
  const predicate = plainText(effect.slice(predicateAt)).trimStart();
  // The time bar keeps its only green for elections.
  return runMark(atUs, tone === "ok" ? "plain" : tone, subjects, predicate);
}
