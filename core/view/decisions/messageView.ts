import type { RaftDecision } from "../../raft/trace.ts";
import type { Flight, Payload } from "../../machines/network/network.ts";
import type { Delivery } from "../../world/causeLog.ts";
import { Commands } from "../cluster/commands.ts";
import { flightView, messageNoun } from "../cluster/flightView.ts";
import { payloadFacts } from "../cluster/requests/requestFacts.ts";
import type { MessageView, RuleView } from "../model/message.ts";
import { entryFacts } from "../narration/commandText.ts";
import type { Narration } from "../narration/facts.ts";
import { capitalize, say } from "../narration/richText.ts";
import type { Ruling } from "./decisions.ts";
import { distinct, rulingOf } from "./decisions.ts";
import type { PaperMessage } from "./paperMessage.ts";
import { departureOf, paperMessage } from "./paperMessage.ts";
import type { Rule, RuleId } from "./rules.ts";
import { RULES, rulesFor } from "./rules.ts";

/** The outcome of a message. */
export interface MessageFate extends Pick<Delivery, "loss" | "decisions"> {
  readonly state: MessageView["state"];
}

const ENTRIES_MAX = 3;

/** If a message has several effects, the first of these is its headline. Without any, its last decision is. */
const NOTABLE: readonly RaftDecision["kind"][] = ["conflictFound", "entriesMissing"];

/**
 * Describes a message from the decisions that its receiver reported; no rule is evaluated here. `isPreview` means that
 * `fate` comes from a copy of the world, and the message is still in flight.
 */
export function messageView(
  flight: Flight,
  fate: MessageFate,
  isPreview: boolean,
  narration: Narration = "explained",
): MessageView {
  const { payload } = flight;
  const paper = payload.kind === "raft" ? paperMessage(payload.message) : otherMessage(payload);
  const rules = payload.kind === "raft" ? rulesFor(payload.message) : [];
  const decisions = (narration === "explained" && rules.length > 0 && fate.decisions) || [];
  const rulings = distinct(decisions).flatMap((decision) => {
    const ruling = rulingOf(decision);
    return ruling !== null && rules.includes(ruling.rule) ? { ...ruling, decision } : [];
  });
  const outcomes = rulings.filter(({ outcome }) => outcome !== undefined);
  const deciding =
    outcomes.find(({ decision }) => NOTABLE.includes(decision.kind)) ??
    // A response that deposes its receiver is then ignored, which is the lesser news.
    outcomes.findLast(({ rule }) => rule !== "role") ??
    outcomes[0];
  const [response] = decisions.flatMap((one) =>
    one.kind === "messageQueued" && one.message.type.endsWith("Resp") && one.message.to !== one.node
      ? paperMessage(one.message)
      : [],
  );
  const predicate = deciding?.outcome ?? fateText(flight, fate);
  const departures = [
    paper.departure,
    ...decisions.map((one) => departureOf(one, response)),
    response?.departure,
  ];
  return {
    flight: flightView(flight),
    name: paper.name,
    fields: paper.fields,
    entries: entriesOf(payload),
    state: isPreview ? "inFlight" : fate.state,
    isPreview,
    headline: say`This ${messageNoun(flight)} ${isPreview ? `would ${predicate[0]}` : predicate[1]}.`,
    decision: deciding?.decision ?? null,
    rules: narration === "explained" ? ruleViews(rules, rulings, deciding) : [],
    response: response?.fields ?? null,
    departures: [...new Set(departures.filter((one) => one !== undefined))],
  };
}

function ruleViews(
  ids: readonly RuleId[],
  rulings: readonly Ruling[],
  deciding: Ruling | undefined,
): RuleView[] {
  const reached = ids.findLastIndex((id) => rulings.some(({ rule }) => rule === id));
  return ids.flatMap((id, at) => {
    const { text, fields = [], otherwise, isRare, isBeyondPaper }: Rule = RULES[id];
    const ruling = rulings.find(({ rule }) => rule === id);
    if (ruling === undefined && isRare) return [];
    const isPassed = at < reached && otherwise !== undefined;
    return {
      id,
      text,
      isInPaper: !isBeyondPaper,
      fields,
      verdict: ruling?.verdict ?? (isPassed ? "passed" : "notReached"),
      isDeciding: id === deciding?.rule,
      sentence: ruling?.sentence ?? (isPassed ? say`${otherwise}` : []),
    };
  });
}

function fateText(
  { to, payload, heldAtUs }: Flight,
  { state, loss, decisions }: MessageFate,
): readonly [future: string, past: string] {
  const is = (text: string): [string, string] => [`be ${text}`, `was ${text}`];
  if (state === "inFlight")
    return ["", heldAtUs === null ? `is on its way to ${to.name}` : "is held"];
  if (state === "queued")
    return [`wait until ${to.name} resumes`, `arrived while ${to.name} was paused`];
  if (loss === "dropped") return is("dropped");
  if (loss === "nodeDown") return is(`lost, because ${to.name} is down`);
  if (loss !== null) return is(`lost on a ${loss === "cut" ? "cut" : "lossy"} link`);
  return is(
    payload.kind === "raft" && decisions === undefined
      ? `discarded by ${to.name}'s broker, unseen by Raft`
      : "delivered",
  );
}

function entriesOf(payload: Payload): MessageView["entries"] {
  if (payload.kind !== "raft" || payload.message.type !== "MsgApp") return [];
  const commands = new Commands(payload.group > 0);
  return payload.message.entries.slice(0, ENTRIES_MAX).map((entry) => ({
    term: entry.term,
    text: `#${entry.index} ${entryFacts(entry, commands.of(entry)).label}, term ${entry.term}`,
  }));
}

/** Lists a Kafka message's plain fields, and the lengths of its lists. */
function otherMessage(payload: Exclude<Payload, { kind: "raft" }>): PaperMessage {
  const body =
    "request" in payload ? payload.request : "response" in payload ? payload.response : payload;
  const fields = Object.entries(body).flatMap(([name, value]: [string, unknown]) => {
    if (Array.isArray(value)) return [[name, value.length]];
    return typeof value === "object" || value === undefined ? [] : [[name, value]];
  });
  return {
    name: capitalize(payloadFacts(payload).title),
    fields: Object.fromEntries(fields),
  };
}
