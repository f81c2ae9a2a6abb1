import type { BrokerEvent } from "../../../broker/event.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import { eventSubject } from "./eventSubject.ts";
import { raftEventView } from "./raftEventView.ts";
import { asSentence, say } from "../richText.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";

/** Describes non-Raft events. */
export type DescribeEvent = (event: WorldEvent, context: EventContext) => EventDraft | null;

/**
 * Describes an event in two sentences: what happened and why. Returns null for routine events. `context` must
 * not include the event yet.
 */
export function eventView(
  event: WorldEvent,
  context: EventContext,
  describeMore: DescribeEvent,
): EventView | null {
  const described =
    ruleBroken(event) ??
    raftEventView(event.node, event.event as BrokerEvent, context) ??
    describeMore(event, context);
  if (described === null) return null;
  const drama = dramaOf(event, described);
  if (context.followed !== null && drama !== "loss" && CONTROLLER_EVENTS.has(event.event.kind))
    return null;
  return { id: event.id, atUs: event.atUs, drama, ...described, ...eventSubject(event, described) };
}

/** These would distract from a partition's Raft group, which elects its leader and commits without the controller. */
const CONTROLLER_EVENTS: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "commandApplied",
  "brokerSessionEnded",
  "leaderProposed",
  "isrProposed",
  "isrChanged",
  "eligibleChanged",
  "partitionLeaderChanged",
  "produceWaiting",
  "highWatermarkAdvanced",
  "recovered",
  "operationEnded",
]);

function ruleBroken({ event }: WorldEvent): EventDraft | null {
  if (event.kind !== "ruleBroken") return null;
  const { rule, text } = event.violation;
  return draft(2, "bad", say`The invariant “${rule}” was violated.`, say`${asSentence(text)}`);
}

/** Classifies the events that make the page slow down. */
function dramaOf({ event }: WorldEvent, { importance, tone }: EventDraft): EventView["drama"] {
  switch (event.kind) {
    case "ruleBroken":
      return "violation";
    case "roleChanged":
      return importance === 2 ? "election" : null;
    case "logTruncated":
      return "truncation";
    case "replicaTruncated":
      return tone === "bad" || event.committedCount > 0 ? "loss" : "truncation";
    case "partitionLeaderChanged":
    case "produceAnswered":
      return tone === "bad" ? "loss" : null;
    case "commandApplied":
      return event.command.kind === "setPartitionLeader" && event.command.unclean ? "loss" : null;
    default:
      return null;
  }
}
