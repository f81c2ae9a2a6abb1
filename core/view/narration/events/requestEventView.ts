import { errorName } from "../../../wire/index.ts";
import type { RequestOutcome, RequestRecord } from "../../../clients/history.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import { errorReason } from "../errorReason.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import { requestOf } from "../../cluster/requests/lastRequests.ts";
import { adminWords } from "../../cluster/requests/requestFacts.ts";
import {
  asSentence,
  count,
  nodeNoun,
  partitionNoun,
  requestNoun,
  say,
  seconds,
} from "../richText.ts";
import { clientName } from "../../cluster/eventContext.ts";
import type { RichText } from "../../model/text.ts";

type Facts<Kind> = Extract<RequestRecord["facts"], { kind: Kind }>;

/** Describes user-initiated requests and their outcomes. */
export function requestEventView(
  { event }: WorldEvent,
  requests: readonly RequestRecord[],
): EventDraft | null {
  if (event.kind !== "requestSent" && event.kind !== "requestEnded") return null;
  const request = requestOf(requests, event.request);
  // Skip requests that were evicted from the history, and a client's background requests.
  if (request === null || request.operation === 0) return null;
  return event.kind === "requestSent" ? requestSent(request) : requestEnded(request);
}

function requestSent(request: RequestRecord): EventDraft | null {
  const client = clientName(request.client);
  const to = nodeNoun(request.node);
  const { facts } = request;
  switch (facts.kind) {
    case "produce":
      // Low importance, because the response usually arrives before the user could read this.
      return draft(
        1,
        "plain",
        request.attempt > 1
          ? say`${client} retried ${requestNoun(request.id, "its record")} via ${to} (attempt ${request.attempt}).`
          : say`${client} sent ${requestNoun(request.id, "a record")} to ${to} for ${partitionNoun(facts)}.`,
        ACKS_MEANING[facts.acks],
      );
    case "fetch":
      return draft(
        1,
        "plain",
        say`${client} ${requestNoun(request.id, "requested")} records of ${partitionNoun(facts)} from ${to}.`,
        say`The fetch reads from offset ${facts.fetchOffset} up to the high watermark.`,
      );
    case "createTopics":
      // The client retries until there is a controller, so describe only the first attempt.
      if (request.attempt > 1) return null;
      return draft(
        1,
        "plain",
        say`${client} ${requestNoun(request.id, "asked")} ${to} to create topic ${facts.topic}.`,
        say`Only the controller, the leader of the metadata log, can create topics.`,
      );
    case "admin":
      if (request.attempt > 1) return null;
      return draft(
        1,
        "plain",
        say`${client} ${requestNoun(request.id, "sent a command")} to ${to}: ${adminWords(
          facts.command.kind,
        )}.`,
        say`Any node can serve a query; only the controller can make changes.`,
      );
    default:
      return null;
  }
}

const ACKS_MEANING: Readonly<Record<0 | 1 | -1, RichText>> = {
  0: say`acks=0: it expects no response, so it cannot know whether the record was stored.`,
  1: say`acks=1: it expects a response once the partition leader has the record.`,
  [-1]: say`acks=all: it expects a response once every in-sync replica has the record.`,
};

function requestEnded(request: RequestRecord): EventDraft | null {
  const { outcome } = request;
  // A metadata request is routine, unless it makes the interactive client wait for a timeout.
  const isTimedOut = outcome.kind === "unanswered" && outcome.reason === "timedOut";
  if (request.facts.kind === "metadata" && !(isTimedOut && request.operation !== 0)) return null;
  if (outcome.kind === "unanswered") return unanswered(request, outcome.reason);
  if (outcome.kind !== "answered") return null;
  if (outcome.errorCode !== 0) return refused(request, outcome, errorName(outcome.errorCode));
  return answered(request, outcome);
}

function unanswered(
  request: RequestRecord,
  reason: Extract<RequestOutcome, { kind: "unanswered" }>["reason"],
): EventDraft {
  const client = clientName(request.client);
  const node = nodeNoun(request.node);
  if (reason === "refused") {
    return draft(
      request.attempt > 1 ? 1 : 2,
      "warn",
      say`${client} could not reach ${node}${request.attempt > 1 ? ` (attempt ${request.attempt})` : ""}.`,
      say`${node} is down, so ${requestNoun(request.id, "the request")} fails. With a real powered-off machine, the request would time out instead.`,
    );
  }
  if (reason === "closed") {
    return draft(
      2,
      "warn",
      say`${client} lost its connection to ${node}.`,
      say`The outcome of ${requestNoun(request.id, "its request")} is unknown.`,
    );
  }
  const waitedUs = (request.endedAtUs ?? request.sentAtUs) - request.sentAtUs;
  return draft(
    2,
    "warn",
    say`${client}'s request to ${node} timed out.`,
    request.facts.kind === "produce"
      ? say`No response after ${seconds(waitedUs)}; it cannot know whether ${requestNoun(request.id, "its record")} was stored.`
      : say`${requestNoun(request.id, "Its request")} got no response within ${seconds(waitedUs)}.`,
  );
}

type Answered = Extract<RequestOutcome, { kind: "answered" }>;

/** Describes an error response. Returns null for automatic retries. */
function refused(request: RequestRecord, outcome: Answered, name: string): EventDraft | null {
  if (name === "NOT_CONTROLLER" && request.attempt > 1) return null;
  const node = nodeNoun(request.node);
  const { kind } = request.facts;
  const importance = kind === "produce" || kind === "fetch" ? 2 : 1;
  return draft(
    importance,
    "warn",
    say`${node} responded to ${clientName(request.client)} with ${requestNoun(request.id, name)}.`,
    rejectionReason(request, outcome, name),
  );
}

function rejectionReason(request: RequestRecord, outcome: Answered, name: string): RichText {
  const { facts } = request;
  const client = clientName(request.client);
  const leader = outcome.leaderHint;
  const isKnown = leader !== 0 && leader !== request.node;
  if (name === "NOT_CONTROLLER" && isKnown) {
    return say`${nodeNoun(leader)} is the controller; ${client} should retry there.`;
  }
  if (facts.kind !== "produce" && facts.kind !== "fetch") {
    return say`${asSentence(outcome.errorMessage ?? errorReason(name))}`;
  }
  if (name === "NOT_LEADER_OR_FOLLOWER" && isKnown) {
    return say`${nodeNoun(leader)} is the partition leader of ${partitionNoun(facts)}; ${client} should retry there.`;
  }
  return say`${partitionNoun(facts)}: ${errorReason(name)}.`;
}

function answered(request: RequestRecord, outcome: Answered): EventDraft | null {
  const { facts } = request;
  const client = clientName(request.client);
  const node = nodeNoun(request.node);
  const tookUs = (request.endedAtUs ?? request.sentAtUs) - request.sentAtUs;
  const took = say`The request took ${seconds(tookUs)}.`;
  switch (facts.kind) {
    case "produce":
      return draft(
        1,
        "ok",
        say`${client} received the response for ${requestNoun(request.id, "its record")}: offset ${outcome.baseOffset} of ${partitionNoun(facts)}.`,
        took,
      );
    case "fetch":
      return fetched(request, facts, outcome);
    case "createTopics":
      return draft(
        1,
        "ok",
        say`${node} told ${client} that topic ${facts.topic} ${requestNoun(
          request.id,
          "was created",
        )}.`,
        took,
      );
    case "admin":
      return draft(
        1,
        "ok",
        say`${node} ${requestNoun(request.id, "responded")} to ${client}: ${adminWords(facts.command.kind)} succeeded.`,
        took,
      );
    default:
      return null;
  }
}

function fetched(request: RequestRecord, facts: Facts<"fetch">, outcome: Answered): EventDraft {
  const number = outcome.records.length;
  return draft(
    2,
    "ok",
    say`${clientName(request.client)} ${requestNoun(request.id, "read")} ${number === 0 ? "no records" : count(number, "record", "records")} of ${partitionNoun(facts)} from ${nodeNoun(request.node)}.`,
    say`Consumers see only records below the high watermark, ${outcome.highWatermark}.`,
  );
}
