import { groupBy } from "../../base/maps.ts";
import type { CausedEvent, Delivery, Turn } from "../../sim/index.ts";
import { flightView, messageNoun } from "../cluster/flightView.ts";
import type { FlightView } from "../model/network.ts";
import type {
  Explanation,
  ExplanationMessage,
  ExplanationSpan,
  ExplanationStep,
} from "../model/why.ts";
import { nodeName, nodeNoun, type RichText, say, termNoun } from "../narration/richText.ts";
import type { Handled, Past, RoleChange } from "./past.ts";

const STEPS_MAX = 7;

export type Maybe<Value> = Value | false | null | undefined;

export interface StepOptions extends Partial<
  Pick<ExplanationStep, "kind" | "tone" | "lane" | "question">
> {
  /** Whether the step summarizes a side chain, which a question about its event explains. */
  readonly isFolded?: boolean;
  /** Such steps are the first to go if there are too many. */
  readonly isMinor?: boolean;
}

interface Step extends StepOptions, Pick<ExplanationStep, "eventId" | "source" | "what" | "why"> {
  readonly of: CausedEvent | Delivery;
  readonly turn: Turn;
  readonly lane: string;
}

interface Arrow {
  readonly delivery: Delivery;
  readonly label: string | undefined;
}

type Mark = Step | Arrow | ExplanationSpan;

/** The parts of a diagram, in any order and nesting. The first description of an event or a message wins. */
export type Marks = Maybe<Mark | { readonly marks: Marks }> | readonly Marks[];

export function step(
  of: Maybe<CausedEvent>,
  what: RichText,
  why: RichText,
  options: StepOptions = {},
): Marks {
  if (!of) return null;
  const { id, node, event, turn } = of;
  const source = event.kind === "actionTaken" ? event.action.kind : event.kind;
  return { of, turn, eventId: id, source, lane: nodeName(node), what, why, ...options };
}

/** A message, and a step for its arrival. */
export function arrival(of: Handled, what: RichText, why: RichText, isMinor = false): Marks {
  const { handledIn: turn, flight } = of;
  const place = { eventId: turn.eventId, source: "message", lane: flight.to.name };
  return [{ of, turn, ...place, what, why, isMinor }, arrow(of)];
}

/** A message, and the fsync that it had to wait for. */
export function arrow(delivery: Maybe<Delivery>, label?: string): Marks {
  if (!delivery) return null;
  const [{ write }, { from }] = [delivery.sentIn, delivery.flight];
  return [
    { delivery, label },
    write?.sync && span("fsync", from.name, write.startedAtUs, write.endsAtUs, "fsync"),
  ];
}

export const span = (
  kind: ExplanationSpan["kind"],
  lane: string,
  fromUs: number,
  toUs: number,
  label: string,
): Marks => toUs > fromUs && { kind, lane, fromUs, toUs, term: null, label };

/** An election as one step, with its own question. */
export function electionStep(elected: Maybe<RoleChange>, why: RichText): Marks {
  if (!elected) return null;
  const what = say`${nodeNoun(elected.node)} won the election for ${termNoun(elected.event.term)}.`;
  return [
    step(elected, what, why, { kind: "elected", isFolded: true }),
    arrow(elected.turn.message),
  ];
}

type Diagram = Pick<Explanation, "lanes" | "steps" | "messages" | "spans" | "eventCount">;

export function diagramOf(past: Past, marks: Marks): Diagram {
  const all = distinct(flatten(marks), (one) =>
    "of" in one
      ? one.of
      : "delivery" in one
        ? one.delivery.flight
        : `${one.kind} ${one.lane} ${one.fromUs}`,
  );
  const steps = chosenSteps(
    past,
    all.filter((one) => "of" in one),
  );
  const [first, last] = [steps[0], steps.at(-1)];
  if (!first || !last) return { lanes: [], steps, messages: [], spans: [], eventCount: 0 };
  const messages = all
    .flatMap((one) => ("delivery" in one ? messageOf(past, one) : []))
    .sort((one, other) => one.id - other.id);
  const periods = all.filter((one) => "fromUs" in one);
  const named = [
    ...[...steps, ...periods].map(({ lane }) => lane),
    ...messages.flatMap(({ from, to }) => [from, to]),
  ];
  const lanes = [...new Set(named)].sort();
  const fromUs = Math.min(first.atUs, ...messages.map(({ sentAtUs }) => sentAtUs));
  const toUs = Math.max(last.atUs, ...messages.map(({ endedAtUs }) => endedAtUs));
  const states = statesOf(past).filter(
    (one) => lanes.includes(one.lane) && one.fromUs <= toUs && one.toUs >= fromUs,
  );
  const eventCount = Math.max(steps.length, last.eventId - first.eventId + 1);
  return { lanes, steps, messages, spans: [...states, ...periods], eventCount };
}

/** The first item with each key. */
export const distinct = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] =>
  Array.from(groupBy(items, keyOf).values(), ([first]) => first);

function flatten(marks: Marks): readonly Mark[] {
  if (!marks) return [];
  if ("length" in marks) return marks.flatMap(flatten);
  return "marks" in marks ? flatten(marks.marks) : [marks];
}

/** Whether one of the steps is for this event. */
export const hasStep = (marks: Marks, event: CausedEvent): boolean =>
  flatten(marks).some((one) => "of" in one && one.of === event);

const isAction = ({ of }: Step): boolean => "event" in of && of.event.kind === "actionTaken";

/** Keeps the outcome, and prefers faults and actions to other steps and those to minor ones. */
function chosenSteps({ atUs }: Past, steps: readonly Step[]): readonly ExplanationStep[] {
  const inOrder = steps.toSorted((a, b) => a.turn.id - b.turn.id || a.eventId - b.eventId);
  const weight = (one: Step): number =>
    one === inOrder.at(-1) ? 3 : one.kind === "fault" || isAction(one) ? 2 : one.isMinor ? 0 : 1;
  const chosen = inOrder.toSorted((one, other) => weight(one) - weight(other)).slice(-STEPS_MAX);
  return inOrder
    .filter((one) => chosen.includes(one))
    .map(({ eventId, source, lane, what, why, kind = "event", tone = "plain", ...one }) => {
      const question = one.question ?? (one.isFolded ? { ref: `event:${eventId}`, atUs } : null);
      return { eventId, source, lane, what, why, kind, tone, question, atUs: one.turn.atUs };
    });
}

function messageOf(past: Past, { delivery, label }: Arrow): ExplanationMessage {
  const view = flightView(delivery.flight);
  const { id, kind, answer: isResponse, from, to, sentAtUs, lostAtUs } = view;
  const [fate, endedAtUs] = past.isLost(delivery)
    ? (["lost", lostAtUs!] as const)
    : past.isHandled(delivery)
      ? (["arrived", delivery.handledIn.atUs] as const)
      : (["pending", past.atUs] as const);
  const isToClient = past.isPlain && delivery.flight.payload.kind !== "raft";
  const text =
    label ?? (isToClient ? (isResponse ? "response" : "request") : messageLabel(delivery, view));
  return { id, kind, isResponse, from, to, sentAtUs, endedAtUs, fate, label: text };
}

/** The times in which a node was down or the Raft leader. */
function statesOf(past: Past): readonly ExplanationSpan[] {
  const period = (node: number, { atUs }: CausedEvent, endUs = Infinity) =>
    ({ lane: nodeName(node), fromUs: atUs, toUs: Math.min(endUs, past.atUs), label: "" }) as const;
  return [
    ...past.faults.all.flatMap(({ kind, target, event, toUs }) =>
      kind === "down" ? { kind, term: null, ...period(target, event, toUs) } : [],
    ),
    ...past.all("roleChanged").flatMap((one) => {
      const { to: kind, term } = one.event;
      return kind === "leader"
        ? { kind, term, ...period(one.node, one, past.endOf(one)?.atUs) }
        : [];
    }),
  ];
}

function messageLabel({ flight }: Delivery, { kind, answer, caption, api }: FlightView): string {
  if (kind === "append") return answer ? caption : `append ${caption}`.trim();
  if (kind === "fetch") return answer ? "Fetch response" : "Fetch";
  if (kind === "produce" && !answer) return "Produce";
  if (flight.payload.kind === "raft") return messageNoun(flight);
  if (kind === "heartbeat") return answer ? "response" : "broker heartbeat";
  if (answer) return caption === "" ? "response" : caption;
  return api === undefined ? "request" : messageNoun(flight).replace(/ request$/, "");
}
