import type { MetadataCommand } from "../../../metadata/command.ts";
import type { Action } from "../../../sim/actions/actions.ts";
import type { WorldEvent } from "../../../sim/world/worldEvent.ts";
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

const INTERVENTIONS = [
  "actionTaken",
  "powerLost",
  "processKilled",
  "diskReplaced",
  "recovered",
  "groupOpened",
] as const;

const OUTCOMES = [
  "roleChanged",
  "termRaised",
  "voteGranted",
  "voteRefused",
  "raftDeclined",
  "committed",
  "logTruncated",
  "snapshotSent",
  "snapshotInstalled",
  "membershipChanged",
  "readProgressed",
  "messageLost",
  "ruleBroken",
  "diskFull",
  "syncLied",
  "syncFailed",
  "writeTorn",
  "damageFound",
  "outOfService",
  "brokerSessionEnded",
  "commandApplied",
  "partitionLeaderChanged",
  "replicaTruncated",
  "produceDecided",
  "produceAnswered",
  "duplicateFound",
  "requestEnded",
] as const;

/** The kinds of events for which `explain` must have an answer. */
export type ExplainedKind = (typeof INTERVENTIONS | typeof OUTCOMES)[number];

const EXPLAINED_COMMANDS: ReadonlySet<MetadataCommand["kind"]> = new Set<MetadataCommand["kind"]>([
  "fenceBroker",
  "setPartitionLeader",
  "reportPartitionLeader",
  "updateIsr",
]);

/** Whether an event is an action or its immediate effect, and so has no cause in the run. */
export const isIntervention = ({ kind }: Event): boolean =>
  INTERVENTIONS.some((one) => one === kind);

/** The fact of an event's sentence; nothing if the sentence's own reason is all that is known. */
export function eventSubject(
  { id, event }: WorldEvent,
  draft: EventDraft,
): Pick<EventView, "subject" | "isIntervention"> {
  if (!hasAnswer(event, draft)) return {};
  return { subject: `event:${id}`, ...(isIntervention(event) && { isIntervention: true }) };
}

function hasAnswer(event: Event, { tone }: EventDraft): boolean {
  switch (event.kind) {
    case "actionTaken":
      return event.action.kind === "setLink"
        ? event.action.isCut
        : DISRUPTIONS.has(event.action.kind);
    case "commandApplied":
      return event.noOpReason === null && EXPLAINED_COMMANDS.has(event.command.kind);
    case "membershipChanged":
      return tone === "ok";
    case "requestEnded":
      return tone !== "ok";
    case "readProgressed":
      return event.read.state !== "confirming";
    case "messageLost":
      // Lost heartbeats are not kept.
      return (
        event.flight.payload.kind === "raft" &&
        !event.flight.payload.message.type.startsWith("MsgHeartbeat")
      );
    default:
      return isIntervention(event) || OUTCOMES.some((kind) => kind === event.kind);
  }
}
