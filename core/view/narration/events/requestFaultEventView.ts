import type { Action, RequestFaultHit, RequestRecord, WorldEvent } from "../../../sim/index.ts";
import { clientText, describeFault, describeHit } from "../../../sim/requests/faultText.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { requestOf } from "../../cluster/requests/lastRequests.ts";
import type { ServingEvents } from "../../inspector/servingEvents.ts";
import type { RichText } from "../../model/text.ts";
import {
  asSentence,
  longSpan,
  nodeList,
  nodeNoun,
  partitionNoun,
  requestNoun,
  say,
} from "../richText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

/** A fault without a limit can hit thousands of requests, which would bury every other event. */
const NARRATED_HITS_MAX = 10;

/** Describes request faults, their hits and consequences, and the test cluster's group and time actions. */
export function requestFaultEventView(
  { node, event }: WorldEvent,
  requests: readonly RequestRecord[],
  served: ServingEvents,
): EventDraft | null {
  switch (event.kind) {
    case "requestFaultHit":
      return event.hit > NARRATED_HITS_MAX ? null : faultHit(node, event);
    case "requestEnded":
      return storedAgain(requestOf(requests, event.request), requests, served);
    case "actionTaken":
      return event.fault === undefined ? taken(event.action) : caused(event.action, event.fault);
    default:
      return null;
  }
}

function faultHit(node: number, hit: RequestFaultHit): EventDraft {
  const rest = hit.hit === NARRATED_HITS_MAX ? " Later hits are only counted." : "";
  return draft(2, "warn", say`${describeHit(hit)}`, say`${consequence(node, hit)}${rest}`);
}

function consequence(id: number, { spec, request }: RequestFaultHit): RichText {
  const node = nodeNoun(id);
  switch (spec.effect) {
    case "error":
      return say`${node} does not execute the part of the request that failed.`;
    case "delay":
      return say`${node} executes it now; later responses on the connection wait behind this one.`;
    case "dropRequest":
    case "disconnect":
      return say`${node} does not execute it, but the client cannot know that.`;
    case "dropResponse":
      return say`${node} executes it, but the client cannot know that and may send it again.`;
    case "killBroker":
      return request.api === "produce" && request.acks === 1
        ? say`acks=1: ${node} responds first, but no follower receives the records.`
        : say`${node} does not execute it.`;
    case "isolateBroker":
      return say`${node} still handles it, but cannot reach the other brokers.`;
    case "rebalance":
      return say`${node} handles it after the rebalance has started.`;
  }
}

/** Describes a retried record whose earlier attempt was stored too, but lost its response to a fault. */
function storedAgain(
  request: RequestRecord | null,
  requests: readonly RequestRecord[],
  served: ServingEvents,
): EventDraft | null {
  if (request === null || request.attempt < 2 || request.facts.kind !== "produce") return null;
  const { id, operation, outcome, facts } = request;
  if (outcome.kind !== "answered" || outcome.errorCode !== 0 || outcome.baseOffset < 0) return null;
  const first = requests
    .filter((one) => one.operation === operation && one.id < id && one.node === request.node)
    .map(({ frames }) => served.hitOn(frames?.request)?.answer?.baseOffset ?? -1)
    .findLast((offset) => offset >= 0);
  if (first === undefined || first === outcome.baseOffset) return null;
  const record = requestNoun(id, `${clientName(request.client)}'s record`);
  return draft(
    2,
    "bad",
    say`${record} was stored twice in ${partitionNoun(facts)}: at offsets ${first} and ${outcome.baseOffset}.`,
    say`The producer is not idempotent, so ${nodeNoun(request.node)} cannot tell its retry from a new record.`,
  );
}

function taken(action: Action): EventDraft | null {
  switch (action.kind) {
    case "injectFault":
      return draft(
        2,
        "warn",
        say`You injected a request fault.`,
        say`${asSentence(`it will ${describeFault(action)}`)}`,
      );
    case "removeFault":
      return draft(
        1,
        "plain",
        say`You removed fault ${action.fault}.`,
        say`It hits no more requests.`,
      );
    case "clearFaults":
      return draft(
        1,
        "plain",
        say`You removed all request faults.`,
        say`They hit no more requests.`,
      );
    case "disconnect": {
      const whom = action.clientId === undefined ? "all clients" : clientText(action.clientId);
      return draft(
        2,
        "warn",
        say`You disconnected ${whom}.`,
        say`Pending requests get no response, although the brokers may execute them.`,
      );
    }
    case "rebalance":
      return draft(
        1,
        "plain",
        say`You started a rebalance of group ${action.group}.`,
        say`Each member finds out from its next heartbeat, and must rejoin.`,
      );
    case "expireMember":
      return draft(
        2,
        "warn",
        say`You expired ${action.member ?? "all members"} in group ${action.group}.`,
        say`The coordinator removes an expired member as if its heartbeats had stopped, and rejects its commits.`,
      );
    case "advanceTime":
      return draft(
        2,
        "warn",
        say`You advanced the brokers' wall clocks by ${longSpan(action.ms)}.`,
        say`Retention and offset expiry use these clocks. The run's own time does not jump.`,
      );
    default:
      return null;
  }
}

/** Power losses, restarts and rebalances are described by their own events. */
function caused(action: Action, fault: number): EventDraft | null {
  switch (action.kind) {
    case "cut":
      return draft(
        2,
        "bad",
        say`${nodeList(action.nodes)} is isolated.`,
        say`Fault ${fault} cut it off from the other brokers; clients can still reach it.`,
      );
    case "heal":
      return draft(
        2,
        "ok",
        say`${nodeList(action.nodes ?? [])} can reach the others again.`,
        say`The outage that fault ${fault} caused has ended.`,
      );
    default:
      return null;
  }
}
