import { formatSeconds } from "../../../core/base/format.ts";
import type { BrokerOutput } from "../../../core/broker/index.ts";
import { isInternalTopic } from "../../../core/broker/replicas/internalTopic.ts";
import { isAlive, isReassigning, partitionKey } from "../../../core/metadata/index.ts";
import type { ClusterMetadata, MetadataCommand } from "../../../core/metadata/index.ts";
import { ErrorCode, errorName } from "../../../core/wire/index.ts";
import type { Request, Response } from "../../../core/wire/index.ts";
import type { Forwarded } from "../../../core/wire/interBroker.ts";
import type { Served, ServedStep } from "../requests/servedRequests.ts";
import { ADMIN_RESPONSES, REQUESTS_ANSWERED } from "../../../core/invariants/rules.ts";
import { expectationsOf, outcomesOf } from "./expectations.ts";
import type { Expectation, Outcome } from "./expectations.ts";
import type { Sessions } from "./sessions.ts";
import { isDefaultTopic, isMinIsrUpdate } from "./topicSpecs.ts";
import type { Watch } from "./watch.ts";

/** Only a request may cause these commands, except for topics created on first use and inherited minimums. */
const REQUESTED_KINDS: readonly MetadataCommand["kind"][] = [
  "createTopic",
  "deleteTopic",
  "createPartitions",
  "alterTopic",
  "reassignPartition",
];
/** No broker holds a request that has no timeout of its own for longer. */
const DEFAULT_TIMEOUT_MS = 15_000;

/** One item of a request, and what the states of the metadata since its arrival allow the broker to respond. */
interface Item extends Expectation {
  readonly allowed: Set<ErrorCode>;
  topicId: string | undefined;
  wasValid: boolean;
  wasDone: boolean;
}

interface Pending {
  readonly request: Request;
  /** A client's request, or the sender and correlation id of another. */
  readonly key: Served | string;
  readonly items: readonly Item[];
  readonly beganAtUs: number;
  readonly timeoutUs: number;
  /** Set if no response can be matched with the request. The broker may work on it until then. */
  expiresAtUs: number;
  isJudged: boolean;
  wasFollower: boolean;
  leaderTicks: number;
  appliedIndex: number;
}

/**
 * Checks a broker's responses to requests that change the metadata. The broker may validate a request in any state
 * between its arrival and its response, so each outcome needs one such state that justifies it.
 */
export class AdminRequests {
  readonly #watch: Watch;
  readonly #sessions: Sessions;
  #pending: Pending[] = [];

  constructor(watch: Watch, sessions: Sessions) {
    this.#watch = watch;
    this.#sessions = sessions;
  }

  /** Whether a pending request that is valid, and not just to be validated, asks for this command. */
  explain(command: MetadataCommand): boolean {
    let isExplained = false;
    for (const { request, items } of this.#pending) {
      if (isDryRun(request)) continue;
      // Every item must see the command, because a creation learns its topic's id from it.
      for (const item of items) if (item.wasValid && item.asksFor(command)) isExplained = true;
    }
    return isExplained;
  }

  observe(step: ServedStep): void {
    const watch = this.#watch;
    const { broker } = watch;
    this.#admit(step);
    for (const pending of this.#pending) {
      pending.wasFollower ||= !watch.isLeader;
      if (pending.appliedIndex !== broker.appliedIndex) this.#observeState(pending);
    }
    for (const command of watch.commands) {
      if (!REQUESTED_KINDS.includes(command.kind) || !("topic" in command)) continue;
      if (this.explain(command) || isDefaultTopic(command, broker)) continue;
      if (isMinIsrUpdate(command, broker)) continue;
      const text = `proposed ${command.kind} for ${command.topic} in a form that no valid request asked for`;
      watch.fail(ADMIN_RESPONSES, text);
    }
  }

  judge(step: ServedStep): void {
    if (this.#pending.length === 0) return;
    const { input, nowUs, open } = step;
    const watch = this.#watch;
    this.#pending = this.#pending.filter((pending) => {
      const { key, request, timeoutUs } = pending;
      const response = pending.isJudged ? responseTo(key, step) : undefined;
      if (response !== undefined) {
        // The controller has judged a response that this broker only passes on.
        const message = input.kind === "peerMessage" ? input.message : null;
        const isRelayed = message?.kind === "response" && message.response.api === response.api;
        if (!isRelayed) this.#judgeResponse(pending, response, nowUs);
        return false;
      }
      if (typeof key !== "string" && !open.has(key))
        pending.expiresAtUs = Math.min(pending.expiresAtUs, nowUs + timeoutUs);
      if (input.kind === "tick" && (watch.isLeader || request.api === "admin"))
        pending.leaderTicks++;
      const waitedUs = pending.leaderTicks * watch.broker.config.tickUs;
      if (pending.expiresAtUs === Infinity && waitedUs > timeoutUs + watch.slackUs)
        watch.fail(REQUESTS_ANSWERED, `has held ${nameOf(request)} for longer than its timeout`);
      return nowUs < pending.expiresAtUs;
    });
  }

  #admit({ input, begun, nowUs }: ServedStep): void {
    for (const served of begun) this.#add(served.request, served, nowUs);
    if (input.kind === "adminRequest")
      this.#add(input.request, `c${input.connection} ${input.correlationId}`, nowUs);
    if (input.kind !== "peerMessage" || input.message.kind !== "request") return;
    const { request, correlationId } = input.message;
    const added = this.#add(request, `n${input.from} ${correlationId}`, nowUs);
    if (added === null) return;
    // The broker ignores a request from a disk that has been replaced.
    added.expiresAtUs = nowUs + added.timeoutUs;
    for (const other of this.#pending) {
      if (other !== added && other.key === added.key) other.isJudged = added.isJudged = false;
    }
  }

  #add(request: Request, key: Pending["key"], nowUs: number): Pending | null {
    const expectations = expectationsOf(request, this.#watch, this.#sessions);
    if (expectations === null) return null;
    const { topics } = this.#watch.broker.metadata;
    const items = expectations.map((one): Item => {
      const topicId = topics.get(one.topic ?? "")?.topicId;
      return { allowed: new Set(), topicId, wasValid: false, wasDone: false, ...one };
    });
    const timeoutMs = "timeoutMs" in request ? request.timeoutMs : undefined;
    const pending = {
      request,
      key,
      items,
      beganAtUs: nowUs,
      timeoutUs: Math.max(0, timeoutMs ?? DEFAULT_TIMEOUT_MS) * 1_000,
      expiresAtUs: Infinity,
      isJudged: true,
      wasFollower: false,
      leaderTicks: 0,
      appliedIndex: -1,
    };
    if (request.api === "createTopics") this.#noteRivals(pending);
    this.#pending.push(pending);
    return pending;
  }

  /** A topic that another request or its first use is about to create counts as existing. */
  #noteRivals({ items }: Pending): void {
    const { autoCreateTopics } = this.#watch.broker.config;
    const byName = new Map(items.map((item) => [item.key, item]));
    for (const { key, allowed } of items) {
      if (autoCreateTopics || isInternalTopic(key)) allowed.add(ErrorCode.TOPIC_ALREADY_EXISTS);
    }
    for (const other of this.#pending) {
      for (const rival of other.request.api === "createTopics" ? other.items : []) {
        const item = byName.get(rival.key);
        item?.allowed.add(ErrorCode.TOPIC_ALREADY_EXISTS);
        if (item !== undefined) rival.allowed.add(ErrorCode.TOPIC_ALREADY_EXISTS);
      }
    }
  }

  #observeState(pending: Pending): void {
    const { metadata, appliedIndex } = this.#watch.broker;
    const { seenTopics = [] } = pending.request as Forwarded<object>;
    pending.appliedIndex = appliedIndex;
    for (const item of pending.items) {
      const topicId = metadata.topics.get(item.topic ?? "")?.topicId;
      if (item.topicId !== undefined && item.topicId !== topicId)
        item.allowed.add(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      item.topicId = topicId;
      // A late request must not change a recreated topic.
      const seenId = seenTopics.find(({ topic }) => topic === item.topic)?.topicId;
      const isLate = seenId !== undefined && topicId !== undefined && seenId !== topicId;
      const errors = [isLate && ErrorCode.NOT_CONTROLLER, ...item.errors(metadata)];
      for (const error of errors) if (error !== false) item.allowed.add(error);
      item.wasValid ||= errors.every((error) => error === false);
      item.wasDone ||= item.wasValid && item.isDone(metadata);
    }
  }

  #judgeResponse(pending: Pending, response: Response, nowUs: number): void {
    this.#observeState(pending);
    const outcomes = outcomesOf(response);
    for (const item of pending.items) {
      if (item.key === "") continue;
      const subject = `${nameOf(pending.request)} for ${item.key.slice(0, 60)}`;
      const outcome = outcomes(item.key);
      const problem =
        outcome && (this.#problem(pending, item, outcome, nowUs) ?? messageProblem(outcome));
      if (problem === null) continue;
      const text = outcome
        ? `responded to ${subject} with ${errorName(outcome.errorCode)}, although ${problem}`
        : `omitted the outcome of ${subject}`;
      this.#watch.fail(ADMIN_RESPONSES, text);
    }
  }

  #problem(pending: Pending, item: Item, outcome: Outcome, nowUs: number): string | null {
    const { errorCode, partitionCount = -1 } = outcome;
    const watch = this.#watch;
    const { metadata, config } = watch.broker;
    const { request, timeoutUs } = pending;
    const isForAnyBroker = "resources" in request;
    const verdict = item.wasValid
      ? "the request is valid"
      : `the metadata calls for ${[...item.allowed].map(errorName).join(" or ")}`;
    if (errorCode === ErrorCode.NONE) {
      if (!item.wasValid) return verdict;
      if (partitionCount !== -1 && partitionCount !== item.partitionCount)
        return `it reports ${partitionCount} partitions instead of ${item.partitionCount}`;
      return item.wasDone || isDryRun(request) ? null : "the metadata does not have its effect";
    }
    if (item.allowed.has(errorCode) || item.mayRefuse?.(metadata) === errorCode) return null;
    if (errorCode === ErrorCode.NOT_CONTROLLER)
      return pending.wasFollower && !isForAnyBroker ? null : "it can handle the request itself";
    if (errorCode !== ErrorCode.REQUEST_TIMED_OUT) return verdict;
    const waitedUs = nowUs - pending.beganAtUs;
    if ("timeoutMs" in request && waitedUs < timeoutUs)
      return `only ${formatSeconds(waitedUs)} of its timeout have passed`;
    if (!watch.isLeader && !isForAnyBroker) return "it is not the controller";
    const mayWait = item.mayWait?.(metadata) ?? !isSteady(metadata, item.topic ?? item.key);
    const isStuck = timeoutUs > config.proposalRetryUs && watch.isIdle() && !mayWait;
    return isStuck ? `it has proposed nothing for ${formatSeconds(watch.idleUs)}` : null;
  }
}

/** A single word, such as a name or a code, does not tell the client what is wrong. */
function messageProblem({ errorMessage }: Outcome): string | null {
  const isWord = errorMessage && !errorMessage.includes(" ");
  return isWord ? `its message is only "${errorMessage}"` : null;
}

const isDryRun = (request: Request): boolean => "validateOnly" in request && request.validateOnly;

const nameOf = (request: Request): string =>
  request.api === "admin" ? request.command.kind : request.api;

/** Whether every partition of the topic has a live leader and is not being reassigned. */
function isSteady(metadata: ClusterMetadata, topic: string): boolean {
  const length = metadata.topics.get(topic)?.partitionCount ?? 0;
  return Array.from({ length }, (_, at) => metadata.partitions.get(partitionKey(topic, at))).every(
    (partition) =>
      partition &&
      isAlive(metadata, partition.leader) &&
      !isReassigning(partition) &&
      partition.leaderEpoch >= Math.sign(partition.group),
  );
}

function responseTo(key: Pending["key"], { answered, outputs }: ServedStep): Response | undefined {
  if (typeof key !== "string") return answered.find((one) => one === key)?.response;
  return outputs.map(keyed).find((one) => one?.key === key)?.response;
}

function keyed(output: BrokerOutput): { key: string; response: Response } | null {
  if (output.kind === "adminReply")
    return { key: `c${output.connection} ${output.correlationId}`, response: output.response };
  if (output.kind !== "send" || output.message.kind !== "response") return null;
  const { correlationId, response } = output.message;
  return { key: `n${output.to} ${correlationId}`, response };
}
