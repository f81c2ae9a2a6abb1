import { inspect } from "node:util";
import { comparable, responsesOf } from "../expectations.ts";
import { runCase } from "../runCase.ts";
import type { Step } from "../steps/steps.ts";
import { CoreTarget } from "../targets/core.ts";
import type { Target } from "../targets/target.ts";
import type { Setting } from "./model.ts";
import { stepsOf } from "./sequence.ts";
import type { Sequence } from "./sequence.ts";

export interface Difference {
  /** The API and the field that differ first. Differences of one kind usually have one cause. */
  readonly kind: string;
  readonly sequence: Sequence;
  readonly kafka: string;
  readonly chronik: string;
}

/** Runs sequences on Kafka and on the core, and compares their outcomes. */
export class Search {
  readonly #kafka: Target;
  readonly #setting: Setting;
  #runs = 0;

  constructor(kafka: Target, setting: Setting) {
    this.#kafka = kafka;
    this.#setting = setting;
  }

  async differenceIn(sequence: Sequence): Promise<Difference | null> {
    const { brokers, isRaft } = this.#setting;
    const steps = stepsOf(sequence, this.#setting);
    const prefix = `g${(this.#runs++).toString(36).padStart(7, "0")}-`;
    const kafka = comparable(await runCase(steps, this.#kafka, { prefix }), isRaft);
    const core = new CoreTarget(brokers);
    const chronik = comparable(await runCase(steps, core, { prefix, isRaft }), isRaft);
    // Equal outcomes prove little if the sequence could not run as planned.
    const failure = /^aborted: .*|\w+: the condition was not met|no response$/m.exec(kafka)?.[0];
    if (kafka === chronik && failure === undefined) return null;
    if (isOvertakenFirstBatch(kafka, chronik)) return null;
    const kind = kafka === chronik ? `both: ${failure}` : kindOf(kafka, chronik);
    return { kind, sequence, kafka, chronik };
  }

  /** Removes operations, in ever smaller runs, for as long as a difference of the same kind remains. */
  async shrink(difference: Difference): Promise<Difference> {
    let smallest = difference;
    for (let count = smallest.sequence.length >> 1; count > 0; count >>= 1) {
      for (let end = smallest.sequence.length; end >= count; end -= count) {
        const found = await this.differenceIn(smallest.sequence.toSpliced(end - count, count));
        if (found?.kind === difference.kind) smallest = found;
      }
    }
    return smallest;
  }
}

/**
 * Whether the first difference is the deliberate one about a producer's first batch. The generator cannot avoid
 * it, because it does not know which batches were rejected.
 */
function isOvertakenFirstBatch(kafka: string, chronik: string): boolean {
  const [expected, actual] = [responsesOf(kafka), responsesOf(chronik)];
  const at = expected.findIndex((response, index) => response !== actual[index]);
  const merged = (response = ""): string =>
    response.replaceAll(/(NONE baseOffset=0|OUT_OF_ORDER_SEQUENCE_NUMBER baseOffset=-1)\b/g, "");
  const rejections = (response = ""): number => response.split("OUT_OF_ORDER").length;
  return (
    merged(expected[at]) === merged(actual[at]) && rejections(actual[at]) > rejections(expected[at])
  );
}

export function kindOf(kafka: string, chronik: string): string {
  const [expected, actual] = [responsesOf(kafka), responsesOf(chronik)];
  const at = expected.findIndex((response, index) => response !== actual[index]);
  const wordsOf = (response = ""): string[] => response.split(/[ []+|(?=[{}\]])/);
  const [ours, theirs] = [wordsOf(actual[at < 0 ? expected.length : at]), wordsOf(expected[at])];
  const word = theirs.findIndex((it, index) => it !== ours[index]);
  const general = (text = "nothing"): string =>
    text.replace(/^\{|(?<==)[^A-Z].*|(?<==)T[+-].*/g, "");
  return `${theirs[0] || ours[0]}: ${general(ours[word])} instead of ${general(theirs[word])}`;
}

/** The source text of a case with these steps. */
export function caseText(name: string, steps: readonly Step[]): string {
  const literal = (value: unknown): string =>
    inspect(value, { depth: null, breakLength: Infinity, compact: true, maxStringLength: null });
  const lines = steps.map((step) => {
    if (step.kind === "receive") return `receive(${literal(step.name)})`;
    if (step.kind === "sleep") return `sleep(${step.ms})`;
    if (step.kind !== "send") return step.kind;
    const { kind: _, api, version, body, show: __, ...options } = step;
    const rest = Object.keys(options).length > 0 ? [options] : [];
    return `send(${[api, version, body, ...rest].map(literal).join(", ")})`;
  });
  return `"${name}": [\n${lines.map((line) => `  ${line},\n`).join("")}],`;
}
