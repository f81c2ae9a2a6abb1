import { formatSeconds, nodeName } from "../../base/format.ts";
import { capitalize, joined, nodeList, nodeNoun, say } from "../../base/richText.ts";
import type { Noun, RichText } from "../../base/richText.ts";

export * from "../../base/richText.ts";
export { formatSeconds as seconds, nodeName };

export const termNoun = (term: number): Noun => ({ text: `term ${term}`, ref: `term:${term}` });
export const entryNoun = (index: number): Noun => ({
  text: `entry ${index}`,
  ref: `entry:${index}`,
});
export const clientNoun = (client: number): Noun => ({
  text: `c${client}`,
  ref: `client:c${client}`,
});
/** A phrase that links to a client request. */
export const requestNoun = (request: number, text: string): Noun => ({
  text,
  ref: `request:${request}`,
});
/** Capitalizes a noun for the start of a sentence. */
export const atStart = (noun: Noun): Noun => ({
  text: capitalize(noun.text),
  ref: noun.ref,
});

/** Formats a set of replicas, such as the ISR "{n1, n2}". */
export const nodeSet = (nodes: readonly number[]): RichText =>
  say`{${nodes.flatMap((node, at) => say`${at === 0 ? "" : ", "}${nodeNoun(node)}`)}}`;

/** Formats a count, such as "1 entry" or "3 entries". */
export const count = (number: number, one: string, many: string): string =>
  `${number} ${number === 1 ? one : many}`;

/** Spells out a small count, so that it is not mistaken for an index or a term. */
export const spelled = (number: number): string =>
  "no one two three four five six seven eight nine".split(" ")[number] ?? String(number);

/** Returns "entry 4" or "entries 4 to 6". */
export const entrySpan = (from: number, to: number): string =>
  from === to ? `entry ${from}` : `entries ${from} ${to === from + 1 ? "and" : "to"} ${to}`;

/** Returns "offset 4" or "offsets 4 to 6". */
export const offsetRange = (from: number, to: number): string =>
  from === to ? `offset ${from}` : `offsets ${from} to ${to}`;

export const firstSentenceOf = (text: string): string => text.replace(/(?<=\.) .*/, "");

/** Completes a phrase such as "n1 says that it is" with the names of the disks that lied. */
export const reportedOnDisk = (report: RichText, liars: readonly number[]): RichText =>
  liars.length === 1
    ? say`${report} on disk, but ${nodeList(liars)}'s disk lied.`
    : say`${report} on disk, but the disks of ${nodeList(liars)} lied.`;

/** The start of a sentence about partitions: the names of one or two, or else their number, which may leave out the internal ones. */
export const partitionList = (all: readonly Noun[], omitsInternal: boolean): RichText =>
  all.length > 2
    ? say`${capitalize(spelled(all.length))} ${omitsInternal ? "of your " : ""}partitions`
    : joined(all.toSorted((a, b) => (a.text < b.text ? -1 : 1)).map((one) => [one]));

const NAME_LENGTH_MAX = 12;

/** A record's key, if that is short enough to name it; otherwise "". */
export const recordLabel = (key: string): string =>
  key.length <= NAME_LENGTH_MAX ? key.trim() : "";

export const recordName = (key: string): string =>
  recordLabel(key) === "" ? "the record" : `record ${recordLabel(key)}`;

/** Formats a duration, such as "720 ms" or "1.5 s", with a no-break space. */
export function duration(us: number): string {
  return us < 999_500
    ? `${Math.round(us / 1_000)}\u00a0ms`
    : `${Number((us / 1e6).toFixed(1))}\u00a0s`;
}
