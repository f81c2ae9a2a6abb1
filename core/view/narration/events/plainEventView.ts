import type { RequestRecord } from "../../../clients/history.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import { errorName } from "../../../wire/index.ts";
import { requestOf } from "../../cluster/requests/lastRequests.ts";
import { nodeNoun, requestNoun, say } from "../richText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

/** The events that only Kafka's words can describe. */
const KAFKA_EVENTS: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "batchesFlushed",
  "eligibleChanged",
  "fetchRefused",
  "highWatermarkAdvanced",
  "isrChanged",
  "isrProposed",
  "joinAsked",
  "leaderProposed",
  "logStartMoved",
  "partitionEntryReached",
  "partitionLeaderChanged",
  "produceDecided",
  "produceForwarded",
  "produceWaiting",
  "readReplicaPreferred",
  "recordsAppended",
  "recordsDurable",
  "recordsExpired",
  "replicaRemoved",
  "replicaTruncated",
  "segmentsCompacted",
  "segmentsDeleted",
]);

/** Describes the client's events in the Raft paper's words. Returns null for an event that keeps its usual words. */
export function plainEventView(
  { node, event }: WorldEvent,
  requests: readonly RequestRecord[],
): EventDraft | "hidden" | null {
  switch (event.kind) {
    case "requestSent":
    case "requestEnded": {
      const request = requestOf(requests, event.request);
      if (request?.facts.kind !== "produce" || request.operation === 0) return "hidden";
      if (event.kind === "requestEnded") return requestEnded(request);
      const what = say`The client ${request.attempt > 1 ? "resent" : "sent"} ${requestNoun(request.id, "its record")} to ${nodeNoun(request.node)}.`;
      return draft(1, "plain", what, say`A leader responds once the record is committed.`);
    }
    case "duplicateFound":
      return draft(
        2,
        "ok",
        say`${nodeNoun(node)} did not apply the resent record again.`,
        say`It has already applied a record with that serial number.`,
      );
    case "requestFaultHit":
      return draft(
        2,
        "warn",
        say`An injected fault hit the client's request.`,
        say`The client may send it again.`,
      );
    case "produceAnswered":
      return event.errorCode === 0 && event.acks !== 0 ? null : "hidden";
    default:
      return KAFKA_EVENTS.has(event.kind) ? "hidden" : null;
  }
}

function requestEnded({ id, node, outcome }: RequestRecord): EventDraft | "hidden" {
  const [n, record] = [nodeNoun(node), requestNoun(id, "the record")];
  const unknown = say`The client cannot know whether ${record} was committed.`;
  if (outcome.kind === "unanswered")
    return outcome.reason === "refused"
      ? draft(2, "warn", say`The client could not reach ${n}.`, say`That node was down.`)
      : draft(2, "warn", say`The client got no response from ${n}.`, unknown);
  if (outcome.kind !== "answered") return "hidden";
  if (outcome.errorCode === 0)
    return draft(
      1,
      "ok",
      say`The client received ${n}'s response.`,
      say`It now knows that ${record} is committed.`,
    );
  return errorName(outcome.errorCode) === "NOT_LEADER_OR_FOLLOWER"
    ? draft(
        2,
        "warn",
        say`${n} told the client to find the leader.`,
        say`Only the leader can commit ${record}.`,
      )
    : draft(2, "warn", say`${n} responded to the client with an error.`, unknown);
}
