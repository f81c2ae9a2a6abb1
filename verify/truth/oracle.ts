/** Judges the texts of runs, and counts them. */
import { formatSeconds } from "../../core/base/format.ts";
import { plainText } from "../../core/base/richText.ts";
import type { Explanation } from "../../core/view/index.ts";
import { judge, Oracle } from "../../core/view/why/oracle.contract.ts";
import { isBrief } from "../../core/view/why/wording.contract.ts";
import type { Claim } from "./claims/claim.ts";
import { COMMAND_CLAIMS } from "./claims/commands.ts";
import { CONSUMER_CLAIMS } from "./claims/consumers.ts";
import { ELECTION_CLAIMS } from "./claims/elections.ts";
import { ENTRY_CLAIMS } from "./claims/entries.ts";
import { FAULT_CLAIMS } from "./claims/faults.ts";
import { PARTITION_CLAIMS } from "./claims/partitions.ts";
import { RACK_CLAIMS } from "./claims/racks.ts";
import { WAIT_CLAIMS } from "./claims/waits.ts";
import { RECORD_CLAIMS } from "./claims/records.ts";
import { consumptionProblems } from "./consumers/consumptionProblems.ts";
import { judgeWait } from "./counterfactual.ts";
import { Ground } from "./ground.ts";
import type { Observed } from "./ground.ts";
import type { Played, Shown } from "./visit.ts";

const CLAIMS: readonly Claim[] = [
  ...COMMAND_CLAIMS,
  ...CONSUMER_CLAIMS,
  ...ELECTION_CLAIMS,
  ...ENTRY_CLAIMS,
  ...FAULT_CLAIMS,
  ...PARTITION_CLAIMS,
  ...RACK_CLAIMS,
  ...RECORD_CLAIMS,
  ...WAIT_CLAIMS,
];

export interface Flag {
  /** The pattern of a false claim, or another problem. */
  readonly problem: string;
  readonly where: string;
  readonly text: string;
}

/** A text that a run repeats counts once, but is checked every time. */
export interface Tally {
  shown: number;
  checked: number;
  flagged: number;
}

interface Checked {
  readonly pattern: string;
  readonly isTrue: boolean;
  /** The position in the text at which the claim ends. */
  readonly end: number;
}

/** Checks each claim in a text. */
export function* claimsIn({ text, time }: Shown, observed: Observed): Generator<Checked> {
  const ground = new Ground(observed, time ?? null);
  const isPresent = time === undefined && !isDated(text, observed.world.nowUs);
  for (const { pattern, isState, expression, check } of CLAIMS) {
    if (isState && !isPresent) continue;
    for (const match of text.matchAll(expression)) {
      const isTrue = check(ground, match.slice(1));
      if (isTrue !== null) yield { pattern, isTrue, end: match.index + match[0].length };
    }
  }
}

/** Whether an answer says that its present tense is about an earlier time. */
const isDated = (text: string, nowUs: number): boolean =>
  text.includes("That was the state when") ||
  (text.startsWith("What is the cluster waiting for at") && !text.includes(formatSeconds(nowUs)));

export class Findings {
  readonly flags: Flag[] = [];
  readonly tallies: Readonly<Record<Shown["source"], Tally>> = {
    headline: { shown: 0, checked: 0, flagged: 0 },
    answer: { shown: 0, checked: 0, flagged: 0 },
    step: { shown: 0, checked: 0, flagged: 0 },
  };
  /** How many writes were compared with a lane in each state. */
  readonly laneCounts: Record<string, number> = {};
  readonly unusedPatterns: Set<string> = new Set(CLAIMS.map(({ pattern }) => pattern));
  /** How often each sentence of a headline or an answer, without its names and numbers, had no checked claim. */
  readonly unchecked: Map<string, number> = new Map();
  sentenceCount = 0;
  /** How many causes of a wait were checked by replays. */
  waitCount = 0;

  add({ visit, texts, hasPlainFaults, hasLanes, hasFewFaults, hasConsumers }: Played): void {
    const [seen, flagged] = [new Set<string>(), new Set<string>()];
    const chains = new Map<string, Shown>();
    const flag = ({ source, text }: Shown, problem: string): void => {
      if (flagged.has(text)) return;
      flagged.add(text);
      this.tallies[source].flagged++;
      this.flags.push({
        problem,
        where: `${visit.name} at ${visit.observed.world.nowUs} µs`,
        text,
      });
    };
    for (const shown of texts) {
      if (hasConsumers && shown.source === "headline")
        for (const problem of consumptionProblems(visit.view, new Ground(visit.observed)))
          flag({ ...shown, text: problem }, "a false count or line");
      const key = `${shown.time} ${shown.text}`;
      // A step is a record, so its verdict cannot change.
      if (shown.source === "step" && seen.has(key)) continue;
      const claims = [...claimsIn(shown, visit.observed)];
      for (const { pattern, isTrue } of claims) {
        this.unusedPatterns.delete(pattern);
        if (!isTrue) flag(shown, pattern);
      }
      for (const problem of flawsOf(shown)) flag(shown, problem);
      if (hasFewFaults && shown.asked !== undefined && !seen.has(key)) {
        const verdict = judgeWait(shown.asked.answer, visit.observed.world, visit.events);
        if (verdict !== null) this.waitCount++;
        if (typeof verdict === "string") flag(shown, verdict);
      }
      if (!seen.has(key)) this.#count(shown, claims);
      seen.add(key);
      const { fact = "", steps = [] } = shown.asked?.answer ?? {};
      if (hasPlainFaults && CHAINS.has(fact))
        chains.set(steps.map(({ eventId }) => eventId).join(), shown);
    }
    for (const { text, state, problem } of hasLanes ? visit.lanes() : []) {
      this.laneCounts[state] = (this.laneCounts[state] ?? 0) + 1;
      if (problem !== null) this.flags.push({ problem, where: visit.name, text });
    }
    if (chains.size === 0) return;
    const causes = new Oracle(visit.observed.world, visit.events, [...visit.flights]);
    for (const shown of chains.values())
      for (const problem of judge(shown.asked!.answer, causes)) flag(shown, problem);
  }

  #count({ source, text }: Shown, claims: readonly Checked[]): void {
    this.tallies[source].shown++;
    if (claims.length > 0) this.tallies[source].checked++;
    if (source === "step") return;
    let start = 0;
    for (const sentence of text.split(/(?<=[.?]) /)) {
      const end = start + sentence.length;
      this.sentenceCount++;
      if (!claims.some((one) => start < one.end && one.end <= end)) {
        const shape = shapeOf(sentence);
        this.unchecked.set(shape, (this.unchecked.get(shape) ?? 0) + 1);
      }
      start = end + 1;
    }
  }
}

/** These answers are one chain of events. The others also list what is missing, or what happened elsewhere. */
const CHAINS: ReadonlySet<string> = new Set<Explanation["fact"]>([
  "leader",
  "steppedDown",
  "voted",
  "committed",
  "inIsr",
  "fenced",
]);

const SUBJECTS = [/\bn\d/g, /term \d+/g, /entry \d+/g, /orders-\d/g, /matchindex \d+/g];

/** The problems of a text's form. */
function* flawsOf({ text, asked }: Shown): Generator<string> {
  if (/undefined|NaN|null|\bn0\b| \.|\.\.| {2}/.test(text)) yield "garbled text";
  if (/\bwill\b/.test(text)) yield "a prediction";
  if (text.includes("not recorded")) yield "no answer";
  if (asked === undefined) return;
  const { title, fact, answer } = asked.answer;
  if (fact === "unknown" || fact === "forgotten") yield "no answer";
  if (asked.isHeadline && !title.endsWith("?")) yield "no question";
  if (!isBrief(plainText(answer))) yield "too long";
  // A sentence that counts nodes does not name them.
  const kinds = SUBJECTS.slice(/ (?:followers|logs)\b/.test(asked.sentence) ? 1 : 0);
  const haveSameSubject = kinds.every((kind) => {
    const [named, stated] = [title, asked.sentence].map((one) => one.toLowerCase().match(kind));
    return !named || !stated || named.some((one) => stated.includes(one));
  });
  if (!haveSameSubject) yield `not about “${asked.sentence}”`;
}

/** A sentence without its names and numbers. */
const shapeOf = (sentence: string): string =>
  sentence
    .replaceAll(/\b[Rr]ack [A-Z]\b/g, "n1")
    .replaceAll(/\bn\d+(?:(?:, | and )n\d+)*/g, "N")
    .replaceAll(/\b(?:orders|topic\d+)(?:-\d+)?(?:(?:, | and )(?:orders|topic\d+)(?:-\d+)?)*/g, "P")
    .replaceAll(/(?<=ecords? )(?:r\d+|[a-z])\b(?:(?:, | and )(?:r\d+|[a-z])\b)*/g, "R")
    .replaceAll(/\d+(?:\.\d+)?/g, "#")
    .replaceAll(/\s/g, " ");
