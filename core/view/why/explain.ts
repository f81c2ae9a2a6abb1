import type { Action, CausedEvent, CauseLog } from "../../sim/index.ts";
import { partitionName } from "../cluster/eventContext.ts";
import { messageNoun } from "../cluster/flightView.ts";
import { groupOfEvent } from "../cluster/followedGroup.ts";
import { requestOf } from "../cluster/requests/lastRequests.ts";
import type { EventView } from "../model/event.ts";
import type { Explanation, Question } from "../model/why.ts";
import type { Narration } from "../narration/facts.ts";
import { nameNoun, say, seconds } from "../narration/richText.ts";
import type { WorldSource } from "../source.ts";
import { forgotten, Ladder, paragraph, plainAnswer } from "./answer.ts";
import type { Answer } from "./answer.ts";
import {
  explainCampaign,
  explainElection,
  explainLeadership,
  explainNode,
  explainStepDown,
} from "./election.ts";
import { explainEntry } from "./entry.ts";
import {
  explainLeaderChange,
  explainPartition,
  explainReplica,
  explainSessionEnd,
  findPartition,
} from "./partition.ts";
import { isKind, Past, RunIndex } from "./past.ts";
import { explainRequest } from "./request.ts";

/** The recorded run that `explain` reads. */
export interface ExplainedRun {
  /** Must have reached the time of the question. It may be further. */
  readonly world: WorldSource;
  /** The log that was passed to that world as `causes`. */
  readonly causes: CauseLog;
  /** `WorldView.events`, which describes the events that have no explanation of their own. */
  readonly events?: readonly EventView[];
  /** With "facts", the answer lists only what happened, because the code may not follow the rules. */
  readonly narration?: Narration;
  /** The elements of `World.run.actions` that a lesson took. The answer attributes all others to "you". */
  readonly lessonActions?: readonly Action[];
  /** `FollowedGroupView.group`, which questions about the leader, a node or an entry are about. Default: the metadata. */
  readonly group?: number;
}

/** Explains why an object was in its state at the time of the question. */
export function explain(question: Question, run: ExplainedRun): Explanation {
  const { world, narration = "explained" } = run;
  const answer =
    question.atUs > world.nowUs
      ? unknown(
          "The run has not reached that time.",
          `It ends at ${seconds(world.nowUs)}, and the question is about ${seconds(question.atUs)}.`,
        )
      : answerInGroup(question, run);
  if (narration === "explained" || answer.steps.length === 0) return { question, ...answer };
  const steps = answer.steps.map((step) => ({ ...step, why: [] }));
  const note = say`The code is edited, so the steps show only what happened, and not the rules that correct code follows.`;
  return { question, ...answer, steps, answer: note };
}

const OF_METADATA = "metadata:";
const OF_RAFT = /^(leader$|node:|entry:)/;

/** Partitions and requests depend on the metadata group, whichever group is followed. */
function answerInGroup({ ref, atUs }: Question, run: ExplainedRun): Answer {
  const { world, causes, events = [], lessonActions = [], group: followed = 0 } = run;
  const eventId = Number(/^event:(\d+)$/.exec(ref)?.[1]);
  const event = causes.events.find(({ id }) => id === eventId)?.event;
  const group = (event && groupOfEvent(event)) ?? (OF_RAFT.test(ref) ? followed : 0);
  const past = new Past(new RunIndex(causes, world, lessonActions, group), atUs);
  const answer = answerTo(
    ref.startsWith(OF_METADATA) ? ref.slice(OF_METADATA.length) : ref,
    past,
    events,
  );
  if (group === followed) return answer;
  const steps = answer.steps.map(({ question, ...step }) => ({
    ...step,
    question:
      question && OF_RAFT.test(question.ref)
        ? { ...question, ref: OF_METADATA + question.ref }
        : question,
  }));
  return { ...answer, steps };
}

const unknown = (title: string, text: string): Answer =>
  plainAnswer("unknown", title, say`${text}`);

function answerTo(ref: string, past: Past, events: readonly EventView[]): Answer {
  const [kind = "", name = "", member = ""] = ref.split(":");
  const missing = (what: string): Answer =>
    unknown(`There is no ${what}.`, `The run has none as of ${seconds(past.atUs)}.`);
  const isNumber = /^[1-9]\d{0,14}$/.test(name) && member === "";
  const { requests, operations } = past.world.history;
  if (ref === "leader") return explainLeadership(past);
  if (ref === "record") {
    const newest = operations.findLast(
      (one) => one.kind === "produce" && one.startedAtUs <= past.atUs,
    );
    return newest === undefined ? missing("record") : answerTo(`record:${newest.id}`, past, events);
  }
  if (kind === "node" && member === "") {
    const node = past.nodes.find((one) => `n${one}` === name);
    return node === undefined ? missing(`node ${name}`) : explainNode(past, node);
  }
  if (kind === "partition" || kind === "replica") {
    const partition = findPartition(past, name);
    if (partition === null) return missing(`partition ${name}`);
    if (kind === "partition") return explainPartition(past, partition);
    const node = partition.replicas.find((one) => `n${one}` === member);
    return node === undefined
      ? missing(`replica of ${name} on ${member}`)
      : explainReplica(past, partition, node);
  }
  const id = Number(name);
  if (kind === "entry" && isNumber) return explainEntry(past, id);
  if (kind === "request" && isNumber) {
    const request = requestOf(requests, id);
    if (id < (requests[0]?.id ?? 0)) return forgotten(`What became of request ${id}?`);
    return request === null || request.sentAtUs > past.atUs
      ? missing(`request ${id}`)
      : explainRequest(past, request);
  }
  if (kind === "record" && isNumber) {
    const { record, startedAtUs = Infinity, endedAtUs = null } = operations[id - 1] ?? {};
    if (record === undefined || startedAtUs > past.atUs) return missing(`record ${id}`);
    const own = requests.filter((one) => one.operation === id && one.sentAtUs <= past.atUs);
    const request = own.findLast(({ facts }) => facts.kind === "produce");
    if (request !== undefined) return explainRequest(past, request);
    const lookup = own.at(-1);
    if (lookup === undefined) return forgotten(`What became of record ${id}?`);
    const place = partitionName(record.topic, record.partition);
    const inner = explainRequest(past, lookup);
    const result =
      inner.fact === "acknowledged" ? say`The last response named no leader.` : inner.answer;
    const answer = paragraph(say`The producer must first look up the leader of ${place}.`, result);
    const fact = endedAtUs !== null && endedAtUs <= past.atUs ? "unanswered" : "waiting";
    if (inner.fact === "forgotten") return inner;
    return { ...inner, fact, title: "Why has the record not been sent?", answer };
  }
  if (kind === "event" && isNumber) {
    const event = past.event(id);
    const view = events.find((one) => one.id === id && one.atUs <= past.atUs);
    if (event !== null) return explainEvent(past, event, view);
    const isOld =
      id <= (events.at(-1)?.id ?? Infinity) && !(past.keeps("records") && past.keeps("control"));
    if (view === undefined)
      return isOld ? forgotten("Why did this happen?") : missing(`event ${id} to explain`);
    return plainAnswer("event", "Why did this happen?", paragraph(view.what, view.why));
  }
  return unknown(
    "This question cannot be answered.",
    `“${ref}” does not name a node, entry, partition, replica, request or event.`,
  );
}

/** Resolves an event to the question that it raises. */
function explainEvent(now: Past, one: CausedEvent, view: EventView | undefined): Answer {
  const past = now.at(one.atUs);
  const { event, turn } = one;
  if (isKind(one, "roleChanged")) {
    if (one.event.to === "leader") return explainElection(now, one);
    if (one.event.from === "leader") return explainStepDown(now, one);
    if (one.event.to !== "follower") return explainCampaign(past, one);
  }
  if (isKind(one, "brokerSessionEnded")) return explainSessionEnd(now, one);
  if (event.kind === "raftDeclined" && event.decision?.kind === "commitWithheld")
    return explainEntry(past, event.decision.index);
  if (event.kind === "committed") return explainEntry(now, event.to);
  if (event.kind === "commandApplied" && "partition" in event.command) {
    const partition = findPartition(
      past,
      partitionName(event.command.topic, event.command.partition),
    );
    const isOwn = ({ applied }: { readonly applied: CausedEvent }): boolean =>
      isKind(applied, "commandApplied") && applied.event.index === event.index;
    const led = partition?.leaderChanges.find(isOwn);
    if (partition && led)
      return explainLeaderChange(now, findPartition(now, partition.name) ?? partition, led);
    const { from = [], to = [] } = partition?.isrChanges.find(isOwn)?.change ?? {};
    const [changed] = [...from, ...to].filter((node) => from.includes(node) !== to.includes(node));
    if (partition && changed !== undefined) return explainReplica(past, partition, changed);
  }
  if (event.kind === "commandApplied") return explainEntry(now, event.index);
  if (event.kind === "requestSent" || event.kind === "requestEnded")
    return answerTo(`request:${event.request}`, now, []);
  const frame = turn.message?.flight.payload;
  const request = now.world.history.requests.findLast(
    ({ frames }) => frame?.kind === "clientFrame" && frames?.request === frame.frame,
  );
  if (request !== undefined) return explainRequest(now, request);
  return explainTrigger(past, one, view);
}

/** Shows the input that an event came from, with the event list's description. */
function explainTrigger(past: Past, one: CausedEvent, view: EventView | undefined): Answer {
  const { message, write } = one.turn;
  const title = "Why did this happen?";
  const trigger =
    message !== null
      ? say`It happened when ${nameNoun(message.flight.to.name)} handled a message from ${nameNoun(message.flight.from.name)}: ${messageNoun(message.flight)}.`
      : write !== null && say`It happened when a disk write completed.`;
  const answer = paragraph(
    view?.what ?? say`Event ${one.id} (${one.event.kind}) was at ${seconds(one.atUs)}.`,
    view?.why,
    trigger,
  );
  if (view === undefined || one.node === 0) return plainAnswer("event", title, answer);
  const ladder = new Ladder(past);
  ladder.event(one, view.what, view.why, { tone: view.tone });
  ladder.message(message);
  return ladder.finish("event", title, answer);
}
