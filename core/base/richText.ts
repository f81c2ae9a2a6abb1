import { formatCount, formatSeconds, nodeName } from "./format.ts";

/** Text whose segments may refer to objects. */
export type RichText = readonly { readonly text: string; readonly ref: string | null }[];

/** Whether a text reports something neutral, good, worrying or bad. The page chooses its color by this. */
export type Tone = "plain" | "ok" | "warn" | "bad";

/** A word or phrase that names an object. `ref` is the object's highlight id. */
export interface Noun {
  readonly text: string;
  readonly ref: string | null;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export const nameNoun = (name: string): Noun => ({ text: name, ref: `node:${name}` });
export const nodeNoun = (node: number): Noun => nameNoun(nodeName(node));
export const partitionNoun = ({ topic, partition }: TopicPartition): Noun => ({
  text: `${topic}-${partition}`,
  ref: `partition:${topic}-${partition}`,
});
/** Returns "from n1 to n2", or "between n1 and n2" for both directions. */
export const linkNoun = (from: number, to: number, bothWays: boolean): Noun => ({
  text: `${bothWays ? "between" : "from"} ${nodeName(from)} ${bothWays ? "and" : "to"} ${nodeName(to)}`,
  ref: `link:${nodeName(from)}>${nodeName(to)}`,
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
  return unit === undefined ? formatSeconds(ms * 1_000) : formatCount(ms / unitMs, unit);
}

/** Capitalizes a text, unless it starts with a name such as "n2". */
export const capitalize = (text: string): string =>
  /^[nc]\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);

/** Capitalizes a text and adds a period. */
export const asSentence = (text: string): string =>
  capitalize(text.endsWith(".") ? text : `${text}.`);
