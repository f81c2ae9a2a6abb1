import type { Action } from "../../../actions/actions.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import type { EventView } from "../../model/event.ts";
import type { EventDraft } from "./eventDraft.ts";

type Event = WorldEvent["event"];

/** The actions that change which nodes can reach each other. */
const DISRUPTIONS: ReadonlySet<Action["kind"]> = new Set<Action["kind"]>([
  "cut",
  "heal",
  "pause",
  "resume",
  "powerCut",
  "powerOn",
  "restart",
]);

const INTERVENTIONS: ReadonlySet<Event["kind"]> = new Set<Event["kind"]>([
  "powerLost",
  "processKilled",
  "diskReplaced",
  "groupOpened",
]);

/** The kinds whose answers add to their own reasons, even if the event is a minor one. */
const OUTCOMES: ReadonlySet<Event["kind"]> = new Set<Event["kind"]>([
  "recovered",
  "roleChanged",
  "termRaised",
  "voteGranted",
  "voteRefused",
  "raftDeclined",
  "committed",
  "logTruncated",
  "snapshotSent",
  "messageLost",
  "outOfService",
  "brokerSessionEnded",
  "produceDecided",
]);

/** Whether an event disrupts the cluster or reconnects it, and has no cause in the run. */
export function isIntervention(event: Event): boolean {
  if (event.kind === "processKilled" && event.shutdown !== undefined) return false;
  if (event.kind !== "actionTaken") return INTERVENTIONS.has(event.kind);
  return event.action.kind === "setLink" ? event.action.isCut : DISRUPTIONS.has(event.action.kind);
}

/** The fact of an event's sentence. Every event that can be the headline has one. */
export function eventSubject(
  { id, event }: WorldEvent,
  draft: EventDraft,
): Pick<EventView, "subject" | "isIntervention"> {
  if (draft.importance === 1 && !isTraced(event)) return {};
  return { subject: `event:${id}`, ...(isIntervention(event) && { isIntervention: true }) };
}

function isTraced(event: Event): boolean {
  switch (event.kind) {
    case "commandApplied":
      return event.noOpReason === null;
    case "requestEnded":
      return true;
    case "readProgressed":
      return event.read.state !== "confirming";
    default:
      return isIntervention(event) || OUTCOMES.has(event.kind);
  }
}
