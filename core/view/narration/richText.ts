import { formatSeconds, nodeName } from "../../base/format.ts";
import type { RichText } from "../model/text.ts";

/** A word or phrase that names an object. `ref` is the object's highlight id. */
export interface Noun {
  readonly text: string;
  readonly ref: string | null;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export { formatSeconds as seconds, nodeName };

export const nameNoun = (name: string): Noun => ({ text: name, ref: `node:${name}` });
export const nodeNoun = (node: number): Noun => nameNoun(nodeName(node));
export const termNoun = (term: number): Noun => ({ text: `term ${term}`, ref: `term:${term}` });
export const entryNoun = (index: number): Noun => ({
  text: `entry ${index}`,
  ref: `entry:${index}`,
});
export const partitionNoun = ({ topic, partition }: TopicPartition): Noun => ({
  text: `${topic}-${partition}`,
  ref: `partition:${topic}-${partition}`,
});
/** Returns "from n1 to n2", or "between n1 and n2" for both directions. */
export const linkNoun = (from: number, to: number, bothWays: boolean): Noun => ({
  text: `${bothWays ? "between" : "from"} ${nodeName(from)} ${bothWays ? "and" : "to"} ${nodeName(to)}`,
  ref: `link:${nodeName(from)}>${nodeName(to)}`,
});
/** A phrase that links to a client request. */
export const requestNoun = (request: number, text: string): Noun => ({
  text,
  ref: `request:${request}`,
});
/** Capitalizes a noun for the start of a sentence. */
export const atStart = (noun: Noun): Noun => ({
  text: noun.text.charAt(0).toUpperCase() + noun.text.slice(1),
  ref: noun.ref,
});

/** Template tag that builds rich text and keeps the `ref` of each interpolated noun. */
export function say(
  strings: TemplateStringsArray,
  ...parts: readonly (Noun | RichText | string | number)[]
): RichText {
  const result: { text: string; ref: string | null }[] = [];
  const add = (text: string, ref: string | null): void => {
    const last = result.at(-1);
    if (text === "") return;
    if (last !== undefined && last.ref === null && ref === null) last.text += text;
    else result.push({ text, ref });
  };
  strings.forEach((text, at) => {
    add(text, null);
    const part = parts[at];
    if (part === undefined) return;
    if (typeof part !== "object") add(String(part), null);
    else if ("text" in part) add(part.text, part.ref);
    else for (const piece of part) add(piece.text, piece.ref);
  });
  return result;
}

/** Formats a list such as "n1, n2 and n3". */
export const nodeList = (nodes: readonly number[]): RichText =>
  joined(nodes.map((node) => [nodeNoun(node)]));

/** Formats a set of replicas, such as the ISR "{n1, n2}". */
export const nodeSet = (nodes: readonly number[]): RichText =>
  say`{${nodes.flatMap((node, at) => say`${at === 0 ? "" : ", "}${nodeNoun(node)}`)}}`;

/** Joins items with commas and a final "and". */
export function joined(parts: readonly RichText[]): RichText {
  return parts.flatMap((part, at) => {
    if (at === 0) return part;
    return [{ text: at === parts.length - 1 ? " and " : ", ", ref: null }, ...part];
  });
}

export const plainText = (text: RichText): string => text.map((part) => part.text).join("");

/** Formats a short duration, such as "14.9 ms" or "200 ms". */
export const milliseconds = (us: number): string =>
  `${(us / 1000).toFixed(us % 1000 === 0 ? 0 : 1)} ms`;

const UNITS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
] as const;

/** Formats a duration in the largest unit that divides it, such as "7 days" or "1.500 s". */
export function longSpan(ms: number): string {
  const [unit, unitMs] = UNITS.find(([, size]) => ms % size === 0) ?? [];
  return unit === undefined ? formatSeconds(ms * 1_000) : count(ms / unitMs, unit, `${unit}s`);
}

/** Formats a count, such as "1 entry" or "3 entries". */
export const count = (number: number, one: string, many: string): string =>
  `${number} ${number === 1 ? one : many}`;

/** Returns "offset 4" or "offsets 4 to 6". */
export const offsetRange = (from: number, to: number): string =>
  from === to ? `offset ${from}` : `offsets ${from} to ${to}`;

/** Capitalizes a text and adds a period. Names such as "n2" stay lowercase. */
export function asSentence(text: string): string {
  const isName = /^[nc]\d/.test(text);
  const opened = isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
  return opened.endsWith(".") ? opened : `${opened}.`;
}

export const firstSentenceOf = (text: string): string => text.replace(/(?<=\.) .*/, "");

/** Completes a phrase such as "n1 says that it is" with the names of the disks that lied. */
export const reportedOnDisk = (report: RichText, liars: readonly number[]): RichText =>
  liars.length === 1
    ? say`${report} on disk, but ${nodeList(liars)}'s disk lied.`
    : say`${report} on disk, but the disks of ${nodeList(liars)} lied.`;
