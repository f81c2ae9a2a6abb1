import { cached } from "../../../base/maps.ts";
import { errorName } from "../../../wire/index.ts";
import type { RequestOutcome, RequestRecord, WorldEvent } from "../../../sim/index.ts";
import { errorReason } from "../../narration/errorReason.ts";
import { LastRequests } from "./lastRequests.ts";
import { adminWords } from "./requestFacts.ts";
import { adminTask, requestSentence } from "./requestSentence.ts";
import { count, nodeName, seconds } from "../../narration/richText.ts";
import { clientName, partitionName } from "../eventContext.ts";
import type { EventContext } from "../eventContext.ts";
import type { RequestView } from "../../model/request.ts";

const REQUESTS_MAX = 30;

/** Builds views of user-initiated requests, oldest first. Background requests are left out. */
export class RequestViews {
  readonly #last = new LastRequests(REQUESTS_MAX, keyOf);
  /** Request records are immutable, so views can be cached by identity. */
  readonly #known = new WeakMap<RequestRecord, RequestView>();
  #hasSetup = false;
  #firstOwnActionUs = Infinity;

  observe({ atUs, event }: WorldEvent, context?: EventContext): void {
    if (event.kind !== "actionTaken") return;
    if (context?.setupActions.has(event.action)) this.#hasSetup = true;
    else this.#firstOwnActionUs = Math.min(this.#firstOwnActionUs, atUs);
  }

  of(requests: readonly RequestRecord[]): readonly RequestView[] {
    return this.#last.of(requests).map((request) => this.view(request));
  }

  view(request: RequestRecord): RequestView {
    return cached(this.#known, request, () => ({
      ...requestView(request),
      ...(this.#hasSetup && request.sentAtUs < this.#firstOwnActionUs && { isSetup: true }),
    }));
  }
}

function keyOf({ id, operation, facts }: RequestRecord): string | null {
  if (operation === 0 || facts.kind === "metadata") return null;
  // The client retries until there is a controller, so only the last attempt is shown.
  return facts.kind === "createTopics" ? `operation ${operation}` : `request ${id}`;
}

function requestView(request: RequestRecord): RequestView {
  const { facts, outcome } = request;
  const code = outcome.kind === "answered" ? outcome.errorCode : 0;
  const hint = outcome.kind === "answered" ? outcome.leaderHint : 0;
  const acks = facts.kind === "produce" ? ACKS[facts.acks] : null;
  const text = outcomeText(request);
  return {
    id: request.id,
    kind: facts.kind,
    operation: request.operation,
    attempt: request.attempt,
    client: clientName(request.client),
    to: nodeName(request.node),
    target: targetOf(facts),
    acks,
    sentAtUs: request.sentAtUs,
    answeredAtUs: outcome.kind === "sent" ? null : request.endedAtUs,
    state: requestState(outcome),
    errorName: code === 0 ? null : errorName(code),
    errorCode: code,
    text,
    sentence: requestSentence(request, text),
    leaderHint: hint === 0 ? null : nodeName(hint),
    records:
      outcome.kind === "answered"
        ? outcome.records.map((record) => ({ ...record, durable: true }))
        : [],
  };
}

/** Rewords a request for the paper's scenarios. Returns null for one that only the Kafka underneath needs. */
export function plainRequest(view: RequestView, { facts }: RequestRecord): RequestView | null {
  const { state, to, errorName: error } = view;
  if (facts.kind === "initProducerId" || (facts.kind === "admin" && state !== "error")) return null;
  if (error === "NOT_CONTROLLER") return null;
  if (facts.kind !== "produce") return view;
  const serial = facts.sequence === undefined ? "" : ` with serial number ${facts.sequence}`;
  const failure = error === "NOT_LEADER_OR_FOLLOWER" ? `${to} is not the leader` : view.text;
  const text = state === "ok" && facts.acks !== 0 ? "committed" : failure;
  return {
    ...view,
    original: view,
    plainTitle: `Record ${facts.key}${serial} to ${to}`,
    acks: null,
    errorName: null,
    text,
  };
}

export const ACKS = { 0: "0", 1: "1", [-1]: "all" } as const;

function targetOf(facts: RequestRecord["facts"]): string {
  switch (facts.kind) {
    case "produce":
    case "fetch":
      return partitionName(facts.topic, facts.partition);
    case "createTopics":
    case "alterConfigs":
      return facts.topic;
    case "admin":
      return adminTarget(facts.command);
    case "group":
      return facts.group;
    case "transaction":
      return facts.transactionalId;
    case "metadata":
    case "initProducerId":
    case "listOffsets":
      return "";
  }
}

type AdminCommand = Extract<RequestRecord["facts"], { kind: "admin" }>["command"];

/** Returns a label such as "remove node n3" or "delete topic users". */
export function adminTarget(command: AdminCommand): string {
  const words = adminWords(command.kind);
  if ("node" in command) return `${words} ${nodeName(command.node)}`;
  if (!("topic" in command) || command.topic === null) return words;
  return "partition" in command
    ? `${words} ${partitionName(command.topic, command.partition)}`
    : `${words} ${command.topic}`;
}

function requestState(outcome: RequestOutcome): RequestView["state"] {
  switch (outcome.kind) {
    case "waiting":
      return "waiting";
    case "sent":
      return "ok";
    case "unanswered":
      return "unanswered";
    case "answered":
      return outcome.errorCode === 0 ? "ok" : "error";
  }
}

function outcomeText(request: RequestRecord): string {
  const { facts, outcome } = request;
  switch (outcome.kind) {
    case "waiting":
      return "no response yet";
    case "sent":
      return "sent; acks=0 expects no response";
    case "unanswered":
      return noResponseText(request, outcome.reason);
    case "answered":
      return outcome.errorCode === 0 ? responseText(facts, outcome) : errorText(request, outcome);
  }
}

type Outcome<Kind extends RequestOutcome["kind"]> = Extract<RequestOutcome, { kind: Kind }>;

function noResponseText(
  { node, sentAtUs, endedAtUs }: RequestRecord,
  reason: Outcome<"unanswered">["reason"],
): string {
  switch (reason) {
    case "refused":
      return `${nodeName(node)} is down`;
    case "closed":
      return "the connection was closed";
    case "timedOut":
      return `no response after ${seconds((endedAtUs ?? sentAtUs) - sentAtUs)}`;
  }
}

function responseText(facts: RequestRecord["facts"], outcome: Outcome<"answered">): string {
  switch (facts.kind) {
    case "produce":
      return `offset ${outcome.baseOffset}`;
    case "fetch":
      return outcome.records.length === 0
        ? "no records"
        : count(outcome.records.length, "record", "records");
    case "createTopics":
      return "created";
    case "admin":
      return adminTask(facts.command, outcome.result)[1];
    default:
      return "";
  }
}

/** Names the leader or controller if the response has a hint, and otherwise explains the error. */
function errorText(request: RequestRecord, outcome: Outcome<"answered">): string {
  const { node } = request;
  const name = errorName(outcome.errorCode);
  const isElsewhere = outcome.leaderHint !== 0 && outcome.leaderHint !== node;
  const leader = nodeName(outcome.leaderHint);
  if (isElsewhere && name === "NOT_CONTROLLER") return `${leader} is the controller`;
  if (isElsewhere && name === "NOT_LEADER_OR_FOLLOWER") return `${leader} is the partition leader`;
  return outcome.errorMessage ?? errorReason(name);
}
