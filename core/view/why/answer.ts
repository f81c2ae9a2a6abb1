import { groupBy } from "../../base/groupBy.ts";
import { capitalize } from "../../base/richText.ts";
import { actionDescription } from "../../sim/actions/actions.ts";
import type { CausedEvent, Delivery, Turn } from "../../sim/index.ts";
import { flightView, messageNoun } from "../cluster/flightView.ts";
import type { FlightView } from "../model/network.ts";
import type { RichText } from "../model/text.ts";
import type {
  ExplainedFact,
  Explanation,
  ExplanationMessage,
  ExplanationSpan,
  ExplanationStep,
} from "../model/why.ts";
import { flightLabel } from "../narration/flightLabel.ts";
import {
  asSentence,
  joined,
  nodeList,
  nodeName,
  nodeNoun,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import type { Blame, Fault } from "./faults.ts";
import { type Handled, isKind, type Past, type RoleChange } from "./past.ts";

const STEPS_MAX = 7;

/** An explanation without its question. */
export type Answer = Omit<Explanation, "question">;

interface StepOptions extends Partial<
  Pick<ExplanationStep, "kind" | "tone" | "lane" | "question">
> {
  /** Whether the step summarizes a side chain, which a question about its event explains. */
  readonly isFolded?: boolean;
  /** Such steps are the first to go if there are too many. */
  readonly isMinor?: boolean;
}

interface DraftStep {
  readonly step: ExplanationStep;
  readonly turn: Turn;
  readonly isMinor: boolean;
}

/** Collects the steps, messages and spans of an answer, in any order. */
export class Ladder {
  readonly #past: Past;
  readonly #steps = new Map<CausedEvent | Delivery, DraftStep>();
  readonly #messages = new Map<Delivery, ExplanationMessage>();
  readonly #spans: ExplanationSpan[] = [];

  constructor(past: Past) {
    this.#past = past;
  }

  /** Adds a step for an event. The first description of an event wins. */
  event(one: CausedEvent, what: RichText, why: RichText, options: StepOptions = {}): void {
    const source = one.event.kind === "actionTaken" ? one.event.action.kind : one.event.kind;
    const own = options.isFolded ? { ref: `event:${one.id}`, atUs: this.#past.atUs } : null;
    const question = options.question ?? own;
    const place = { eventId: one.id, source, lane: nodeName(one.node), question };
    this.#add(one, one.turn, { ...place, what, why }, options);
  }

  /** Adds a step for the arrival of a message, and draws the message. */
  arrival(one: Handled, what: RichText, why: RichText, options: StepOptions = {}): void {
    const { handledIn: turn, flight } = one;
    const place = { eventId: turn.eventId, source: "message", lane: flight.to.name };
    this.#add(one, turn, { ...place, question: null, what, why }, options);
    this.message(one);
  }

  /**
   * Adds a step for a fault, and draws the message that it blocked. Returns a clause such as ", because you powered
   * off n2 at 4.000 s", or nothing if no fault is to blame.
   */
  blame(cause: Blame | Fault | null | undefined, effect: RichText): RichText {
    if (cause == null) return [];
    const { fault, message } = "fault" in cause ? cause : { fault: cause, message: null };
    const { event, kind, target } = fault;
    const flight = isKind(event, "actionTaken") ? event.event.message : undefined;
    const action = isKind(event, "actionTaken") ? event.event.action : null;
    const isolated = action?.kind === "cut" && !action.nodes.includes(target) ? fault.to : target;
    const lane = kind === "message" && flight ? flight.from.name : nodeName(isolated);
    const reason = stopReason(fault);
    this.event(event, faultSentence(fault), reason.length > 0 ? reason : effect, {
      kind: "fault",
      tone: "bad",
      lane,
    });
    this.message(message);
    return because({ fault });
  }

  /** Completes a clause with the fault that is to blame for it, and draws that fault. */
  blamed(clause: RichText, cause: Blame | Fault | null | undefined): RichText {
    return say`${clause}${this.blame(cause, say`${clause}.`)}.`;
  }

  /** Like `blamed`, with one sentence for all nodes that are affected by the same fault, or by simultaneous ones. */
  blamedEach(
    nodes: readonly number[],
    causeOf: (node: number) => Blame | Fault | null,
    clause: (nodes: RichText) => RichText,
  ): RichText {
    const causes = nodes.map((node) => {
      const cause = causeOf(node);
      return { node, cause, fault: cause && ("fault" in cause ? cause.fault : cause) };
    });
    const groups = groupBy(causes, ({ fault }) => fault && `${fault.actor} ${fault.event.atUs}`);
    return paragraph(
      ...Array.from(groups.values(), (group) => {
        const effect = clause(nodeList(group.map(({ node }) => node)));
        const distinct = [...groupBy(group, ({ fault }) => fault?.event)].map(
          ([, [first]]) => first,
        );
        for (const { cause } of distinct) this.blame(cause, say`${effect}.`);
        const [fault, ...others] = distinct.flatMap((one) => one.fault ?? []);
        return fault === undefined
          ? say`${effect}.`
          : say`${effect}, because ${faultClause(fault, others)}.`;
      }),
    );
  }

  /** Adds an election as one step, with its own question. */
  election(elected: RoleChange | null, why: RichText): void {
    if (elected === null) return;
    const what = say`${nodeNoun(elected.node)} won the election for ${termNoun(elected.event.term)}.`;
    this.event(elected, what, why, { kind: "elected", isFolded: true });
    this.message(elected.turn.message);
  }

  /** Draws the end of a leadership, and returns a clause such as "n2 stepped down at 4.000 s". */
  leadershipEnd({ node, event }: RoleChange, end: CausedEvent): RichText {
    const n = nodeNoun(node);
    const role = say`${n} was the leader of ${termNoun(event.term)}.`;
    const crash = this.#past.faults.crashAt(end);
    this.blame(crash, role);
    if (crash !== null) return faultClause(crash);
    this.event(end, say`${n} stepped down.`, role, { tone: "warn", isFolded: true });
    return say`${n} stepped down at ${seconds(end.atUs)}`;
  }

  /** Draws a message, and the fsync that it had to wait for. */
  message(one: Delivery | null | undefined, label?: string): void {
    if (one == null || this.#messages.has(one)) return;
    const view = flightView(one.flight);
    const { id, kind, answer: isResponse, from, to, sentAtUs, lostAtUs } = view;
    const { atUs } = this.#past;
    const isLost = lostAtUs !== null && lostAtUs <= atUs;
    const handledAtUs = this.#past.isHandled(one) ? one.handledIn.atUs : null;
    this.#messages.set(one, {
      id,
      kind,
      isResponse,
      from,
      to,
      sentAtUs,
      endedAtUs: isLost ? lostAtUs : (handledAtUs ?? atUs),
      fate: isLost ? "lost" : handledAtUs === null ? "pending" : "arrived",
      label: label ?? messageLabel(one, view),
    });
    const { write } = one.sentIn;
    if (write?.sync) this.span("fsync", from, write.startedAtUs, write.endsAtUs, "fsync");
  }

  span(
    kind: ExplanationSpan["kind"],
    lane: string,
    fromUs: number,
    toUs: number,
    label = "",
  ): void {
    const isKnown = this.#spans.some(
      (one) => one.kind === kind && one.lane === lane && one.fromUs === fromUs,
    );
    if (!isKnown && toUs > fromUs)
      this.#spans.push({ kind, lane, fromUs, toUs, term: null, label });
  }

  finish(fact: ExplainedFact, title: string, answer: RichText): Answer {
    const steps = this.#chosenSteps();
    const messages = [...this.#messages.values()].sort((one, other) => one.id - other.id);
    const named = [
      ...[...steps, ...this.#spans].map(({ lane }) => lane),
      ...messages.flatMap(({ from, to }) => [from, to]),
    ];
    const lanes = [...new Set(named)].sort();
    const [first, last] = [steps[0], steps.at(-1)];
    if (first === undefined || last === undefined) return plainAnswer(fact, title, answer);
    const fromUs = Math.min(first.atUs, ...messages.map(({ sentAtUs }) => sentAtUs));
    const toUs = Math.max(last.atUs, ...messages.map(({ endedAtUs }) => endedAtUs));
    const states = lanes.flatMap((lane) => this.#states(lane, fromUs, toUs));
    const spans = [...states, ...this.#spans];
    const eventCount = Math.max(steps.length, last.eventId - first.eventId + 1);
    return { fact, title, answer, lanes, steps, messages, spans, eventCount };
  }

  #add(
    key: CausedEvent | Delivery,
    turn: Turn,
    fields: Omit<ExplanationStep, "atUs" | "kind" | "tone">,
    { kind = "event", tone = "plain", lane = fields.lane, isMinor = false }: StepOptions,
  ): void {
    const step = { ...fields, atUs: turn.atUs, kind, tone, lane };
    if (!this.#steps.has(key)) this.#steps.set(key, { step, turn, isMinor });
  }

  /** Keeps the outcome, and prefers faults to other steps and those to minor ones. */
  #chosenSteps(): readonly ExplanationStep[] {
    const inOrder = [...this.#steps.values()].sort(
      (one, other) => one.turn.id - other.turn.id || one.step.eventId - other.step.eventId,
    );
    const weight = (one: DraftStep): number =>
      one === inOrder.at(-1) ? 3 : one.step.kind === "fault" ? 2 : one.isMinor ? 0 : 1;
    const chosen = inOrder.toSorted((one, other) => weight(one) - weight(other)).slice(-STEPS_MAX);
    return inOrder.filter((one) => chosen.includes(one)).map(({ step }) => step);
  }

  /** The times in which a node was down or the Raft leader, if they overlap the period. */
  #states(lane: string, fromUs: number, toUs: number): readonly ExplanationSpan[] {
    const past = this.#past;
    const spans: ExplanationSpan[] = [];
    const add = (kind: "down" | "leader", startUs: number, endUs: number, term: number | null) => {
      if (startUs > toUs || endUs < fromUs) return;
      spans.push({
        kind,
        lane,
        fromUs: startUs,
        toUs: Math.min(endUs, past.atUs),
        term,
        label: "",
      });
    };
    for (const { kind, target, event, toUs: endUs } of past.faults.all) {
      if (kind === "down" && nodeName(target) === lane) add("down", event.atUs, endUs, null);
    }
    for (let beforeId = Infinity; ;) {
      const lastId = beforeId;
      const leadership = past.leadership((one) => nodeName(one.node) === lane && one.id < lastId);
      if (leadership === null || (leadership.end?.atUs ?? Infinity) < fromUs) return spans;
      add(
        "leader",
        leadership.elected.atUs,
        leadership.end?.atUs ?? Infinity,
        leadership.elected.event.term,
      );
      beforeId = leadership.elected.id;
    }
  }
}

/** An answer without a diagram. */
export function plainAnswer(fact: ExplainedFact, title: string, answer: RichText): Answer {
  return { fact, title, answer, lanes: [], steps: [], messages: [], spans: [], eventCount: 0 };
}

export const FORGOTTEN: RichText = say`The cause is older than the history that is kept.`;

export const forgotten = (title: string): Answer => plainAnswer("forgotten", title, FORGOTTEN);

export const UNRECORDED: RichText = say`The run has not recorded the cause.`;

/** The answer if the events behind a fact cannot be found. */
export function untraced(past: Past, title: string): Answer {
  return past.keeps("control") && past.keeps("records")
    ? plainAnswer("event", title, UNRECORDED)
    : forgotten(title);
}

/** Returns ", because you powered off n2 at 4.000 s", or nothing if no fault is to blame. */
export function because(blame: Pick<Blame, "fault"> | null): RichText {
  return blame === null ? [] : say`, because ${faultClause(blame.fault)}`;
}

/** Returns "you powered off n2 at 4.000 s". `others` have the same actor and time. */
function faultClause(fault: Fault, others: readonly Fault[] = []): RichText {
  const deeds = [faultWords(fault, `${fault.actor} `), ...others.map((one) => faultWords(one, ""))];
  return say`${joined(deeds)} at ${seconds(fault.event.atUs)}`;
}

const faultSentence = (fault: Fault): RichText =>
  say`${faultWords(fault, `${capitalize(fault.actor)} `)}.`;

function faultWords({ event: { event, node } }: Fault, actor: string): RichText {
  switch (event.kind) {
    case "actionTaken": {
      const name = event.message && say`${flightLabel(flightView(event.message))}`;
      const { did = "" } = actionDescription(event.action, name && { name });
      return say`${actor}${did}`;
    }
    case "powerLost":
      return say`${nodeNoun(node)} lost power during a write`;
    case "outOfService":
      return say`${nodeNoun(node)} went out of service`;
    default:
      return say`${nodeNoun(node)} stopped itself`;
  }
}

/** The reason that a broker gave for stopping, or nothing. */
export function stopReason({ event: { event } }: Fault): RichText {
  const isStop = event.kind === "stopped" || event.kind === "outOfService";
  return isStop ? say`${asSentence(event.reason)}` : [];
}

/** Joins sentences with spaces, and skips empty ones. */
export function paragraph(
  ...sentences: readonly (RichText | false | null | undefined)[]
): RichText {
  return sentences.reduce<RichText>((all, one) => {
    if (!one || one.length === 0) return all;
    return all.length === 0 ? one : say`${all} ${one}`;
  }, []);
}

/** Formats a duration, such as "720 ms" or "1.5 s", with a no-break space. */
export function duration(us: number): string {
  return us < 999_500
    ? `${Math.round(us / 1_000)}\u00a0ms`
    : `${Number((us / 1e6).toFixed(1))}\u00a0s`;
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
