import { actionDescription } from "../../actions/actions.ts";
import { groupBy } from "../../base/maps.ts";
import type { CausedEvent } from "../../sim/index.ts";
import { flightView } from "../cluster/flightView.ts";
import type { ExplainedFact } from "../model/why.ts";
import { flightLabel } from "../narration/flightLabel.ts";
import {
  asSentence,
  capitalize,
  firstSentenceOf,
  joined,
  nodeList,
  nodeName,
  nodeNoun,
  type Noun,
  plainText,
  type RichText,
  say,
  termNoun,
} from "../narration/richText.ts";
import { arrow, distinct, type Marks, type Maybe, step, type StepOptions } from "./diagram.ts";
import type { Fault } from "./faults.ts";
import { type EventOf, isKind, type Past, type RoleChange } from "./past.ts";

/** A clause or a single sentence, and the parts of the diagram that show it. */
export interface Finding {
  readonly text: RichText;
  readonly marks: Marks;
}

/** The sentences of an answer: the deciding cause, and at most one more. */
export type Reasons = readonly [deciding: Finding, more?: Maybe<Finding>];

export interface Answer {
  readonly fact: ExplainedFact;
  readonly title: string;
  readonly reasons: Reasons;
  /** The steps that no sentence mentions. */
  readonly marks: Marks;
}

export const answer = (
  fact: ExplainedFact,
  title: string,
  reasons: Reasons,
  ...marks: Marks[]
): Answer => ({ fact, title, reasons, marks });

type Part = Finding | Noun | RichText | string | number;

const isFinding = (part: Part): part is Finding => typeof part === "object" && "marks" in part;

/** Like `say`, and keeps the marks of each interpolated finding. */
export function tell(strings: TemplateStringsArray, ...parts: readonly Part[]): Finding {
  const text = say(strings, ...parts.map((part) => (isFinding(part) ? part.text : part)));
  return { text, marks: parts.filter(isFinding) };
}

/** A finding with more marks. */
export const shown = (finding: Finding, ...marks: Marks[]): Finding => ({
  text: finding.text,
  marks: [finding, marks],
});

export const sentenceOf = ({ text }: Finding): RichText =>
  plainText(text).endsWith(".") ? text : say`${text}.`;

/** A clause as the start of a sentence. Names keep their case. */
export function opening({ text: [first, ...rest], marks }: Finding): Finding {
  const start = first?.ref === null ? { ...first, text: capitalize(first.text) } : first;
  return { text: start ? [start, ...rest] : [], marks };
}

export const FORGOTTEN: Finding = tell`The cause is older than the history that is kept`;
export const UNRECORDED: Finding = tell`The run has not recorded the cause`;

export const forgotten = (title: string): Answer => answer("forgotten", title, [FORGOTTEN]);

/** The answer if the events behind a fact cannot be found. */
export const untraced = (past: Past, title: string): Answer =>
  past.keeps("control") && past.keeps("records")
    ? answer("event", title, [UNRECORDED])
    : forgotten(title);

/** A step for a fault, and the message that it blocked. */
export function faultStep(fault: Maybe<Fault>, effect: RichText): Marks {
  if (!fault) return null;
  const { event, kind, target, actor, blocked } = fault;
  const { action, message } = isKind(event, "actionTaken") ? event.event : {};
  const isolated = action?.kind === "cut" && !action.nodes.includes(target) ? fault.to : target;
  const lane = kind === "message" && message ? message.from.name : nodeName(isolated);
  const what = say`${faultWords(fault, `${capitalize(actor)} `)}.`;
  const why = say`${stopReason(fault) ?? effect}`;
  return [step(event, what, why, { kind: "fault", tone: "bad", lane }), arrow(blocked)];
}

/** A fault as a clause such as "you powered off n2", and as a step. */
export const faultClause = (fault: Fault, effect: RichText): Finding => ({
  text: faultWords(fault),
  marks: faultStep(fault, effect),
});

/** Completes a clause with ", because you powered off n2", if a fault is to blame. */
export const blamed = (
  clause: Finding,
  fault: Maybe<Fault>,
  effect = sentenceOf(clause),
): Finding => (fault ? tell`${clause}, because ${faultClause(fault, effect)}` : clause);

const NAMED_FAULTS_MAX = 3;
/** Leaves room for the clause in a short sentence. The steps show the other faults. */
const DEED_WORDS_MAX = 20;

/** Like `blamed`, for several nodes. If there are faults, the clause is about the nodes that the named ones affect. */
export const blamedAll = (
  nodes: readonly number[],
  faultOf: (node: number) => Maybe<Fault>,
  clause: (nodes: RichText) => Finding,
): Finding => blamedEach(nodes, faultOf, (some) => clause(nodeList(some)));

/** Like `blamedAll`, for any items. */
export function blamedEach<Item>(
  items: readonly Item[],
  faultOf: (item: Item) => Maybe<Fault>,
  clause: (items: readonly Item[]) => Finding,
): Finding {
  const hits = items.flatMap((item) => {
    const fault = faultOf(item);
    return fault ? { item, fault } : [];
  });
  if (hits.length === 0) return clause(items);
  const about = (some: typeof hits): Finding => clause(some.map(({ item }) => item));
  const groups = [...groupBy(hits, ({ fault }) => fault.event).values()];
  const deedsOf = (some: typeof hits): RichText => deedList(some.map(({ fault }) => fault));
  const choices = groups.slice(0, NAMED_FAULTS_MAX).map((_, at) => groups.slice(0, at + 1).flat());
  const named =
    choices.findLast((some) => plainText(deedsOf(some)).split(" ").length <= DEED_WORDS_MAX) ??
    choices[0]!;
  const deeds = deedsOf(named);
  return shown(
    tell`${about(hits.filter((one) => named.includes(one)))}, because ${deeds}`,
    groups.map((group) => faultStep(group[0].fault, sentenceOf(about(group)))),
  );
}

/** Lists faults without repeating a common actor or verb: "you powered off n1 and n2". */
function deedList(faults: readonly Fault[]): RichText {
  const all = distinct(faults, (one) => plainText(faultWords(one)));
  const [first = [], ...others] = all.map((one) => faultWords(one));
  if ([first, ...others].every((one) => one.length === 2 && one[0]!.text === first[0]!.text))
    return joined([first, ...others.map((one) => one.slice(1))]);
  const isOneActor = all.every(({ actor }) => actor === all[0]!.actor);
  return joined([first, ...(isOneActor ? all.slice(1).map((one) => faultWords(one, "")) : others)]);
}

/** A clause such as "n2 stepped down" or "you powered off n2". */
export function leadershipEnd(past: Past, { node, event }: RoleChange, end: CausedEvent): Finding {
  const [n, crash] = [nodeNoun(node), past.faults.crashAt(end)];
  const role = say`${n} was the leader of ${termNoun(event.term)}.`;
  if (crash !== null) return faultClause(crash, role);
  return stated(end, tell`${n} stepped down`, role, { tone: "warn", isFolded: true });
}

/** A finding that is also the step for an event. */
export const stated = (
  event: CausedEvent,
  what: Finding,
  why: RichText,
  options?: StepOptions,
): Finding => shown(what, step(event, sentenceOf(what), why, options));

function faultWords(fault: Fault, actor = `${fault.actor} `): RichText {
  const { event, node } = fault.event;
  switch (event.kind) {
    case "actionTaken":
      return actionWords(event, actor);
    case "powerLost":
      return say`${nodeNoun(node)} lost power in a torn write`;
    case "processKilled":
      return say`${nodeNoun(node)} ${event.shutdown ? "stopped after a controlled shutdown" : "was killed"}`;
    case "outOfService":
      return say`${nodeNoun(node)} went out of service`;
    default:
      return say`${nodeNoun(node)} stopped itself${fault.isAfterFailedSync ? " after a failed fsync" : ""}`;
  }
}

/** A clause such as "you restarted n1". `actor` is empty or ends with a space. */
export function actionWords(
  { action, message, racks }: EventOf<"actionTaken">["event"],
  actor: string,
): RichText {
  const name = message && say`${flightLabel(flightView(message))}`;
  const { did = "" } = actionDescription(action, { racks, ...(name && { name }) });
  return say`${actor}${did}`;
}

/** The reason that a broker gave for stopping, or null. */
export const stopReason = ({ event: { event } }: Fault): string | null =>
  event.kind === "stopped" || event.kind === "outOfService" ? asSentence(event.reason) : null;

/** The first sentence of a text that another layer wrote, without the advice after a semicolon. */
export const quoted = (text: string): Finding =>
  tell`${firstSentenceOf(asSentence(text.split(";")[0]!))}`;
