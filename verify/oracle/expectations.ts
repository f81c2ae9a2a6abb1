import { readFileSync } from "node:fs";
import { diffArrays, diffWordsWithSpace } from "diff";
import { readOutcomes } from "./recordings.ts";
import type { Case, Outcomes } from "./suite.ts";

const TABLE = "docs/compatibility.md";

/** The cases that the tables of deliberate differences name in their comments. */
export function listedCases(): string[] {
  const text = readFileSync(new URL(`../../${TABLE}`, import.meta.url), "utf8");
  return Array.from(text.matchAll(/<!--(\S+)-->/g), ([, id]) => id!);
}

/** The outcome that each case must have: Kafka's, or the pinned one if the table lists the case. */
export class Expectations {
  readonly #listed: ReadonlySet<string>;
  readonly #kafka: Outcomes;
  readonly #pinned: Outcomes;

  constructor(kafka: Outcomes, pinned: Outcomes, listed: readonly string[]) {
    this.#kafka = kafka;
    this.#pinned = pinned;
    this.#listed = new Set(listed);
  }

  static read(cases: readonly Case[]): Expectations {
    const kafka = readOutcomes("recordings", cases);
    return new Expectations(kafka, readOutcomes("pinned", cases), listedCases());
  }

  /** Returns the reason why an outcome is wrong, or null. */
  check(id: string, outcome: string, isRaft = false): string | null {
    const kafka = this.#kafka.get(id);
    if (kafka === undefined) return `No recording. Run npm run oracle -- ${id}`;
    const isListed = this.#listed.has(id);
    if (isListed && outcome === kafka) return `No longer differs. Remove the case from ${TABLE}.`;
    const expected = isListed ? this.#pinned.get(id) : kafka;
    if (expected === undefined) return `Not pinned. Run npm run oracle -- --replay --pin ${id}`;
    const [wanted, actual] = [comparable(expected, isRaft), comparable(outcome, isRaft)];
    if (wanted === actual) return null;
    const title = `Differs from ${isListed ? "its pinned outcome" : "Kafka"} [-expected-]{+actual+}:`;
    return `${title}\n${difference(wanted, actual)}`;
  }
}

/** In Raft mode, a partition's leader epoch follows its Raft term, so its value is not compared. */
export function comparable(outcome: string, isRaft: boolean): string {
  if (!isRaft) return outcome;
  return responsesOf(outcome)
    .join("\n")
    .replaceAll(/(?<=\bleaderEpoch=)\d+/g, "*");
}

/** Each response of an outcome, on one line. */
export function responsesOf(outcome: string): string[] {
  return outcome
    .replaceAll(/(?<=[[{])\n +/g, "")
    .replaceAll(/\n +/g, " ")
    .split("\n");
}

/** The responses that differ, each after its position, with the changed words marked. */
export function difference(expected: string, actual: string): string {
  const changes = diffArrays(responsesOf(expected), responsesOf(actual));
  const lines: string[] = [];
  let position = 1;
  for (let at = 0; at < changes.length; at++) {
    const change = changes[at]!;
    const removed = change.removed ? change.value : [];
    const isReplaced = change.removed && changes[at + 1]?.added;
    const added = change.added || isReplaced ? changes[isReplaced ? ++at : at]!.value : [];
    for (let line = 0; line < Math.max(removed.length, added.length); line++) {
      lines.push(`  ${position + line}: ${markWords(removed[line] ?? "", added[line] ?? "")}`);
    }
    if (!change.added) position += change.count;
  }
  return lines.join("\n");
}

function markWords(expected: string, actual: string): string {
  const parts = diffWordsWithSpace(expected, actual).map(({ value, added, removed }) => {
    if (added || removed) return added ? `{+${value}+}` : `[-${value}-]`;
    return value.length > 160 ? `${value.slice(0, 60)} ... ${value.slice(-90)}` : value;
  });
  return parts.join("");
}
