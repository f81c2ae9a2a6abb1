/** Kafka's own message layouts. The suite does not use the core's schemas, so it also finds errors in those. */
import { readFileSync } from "node:fs";

export const DEFINITIONS_FILE = new URL("definitions.txt", import.meta.url);

export interface Versions {
  readonly min: number;
  readonly max: number;
}

export interface Field {
  readonly name: string;
  /** The type of the value, or of an array's items. */
  readonly type: string;
  readonly isArray: boolean;
  readonly versions: Versions;
  readonly nullable: Versions;
  readonly tag: number | null;
  readonly defaultText: string | null;
  readonly fields: Field[];
}

export interface Message {
  readonly name: string;
  /** NaN unless the message is a request. */
  readonly apiKey: number;
  readonly versions: Versions;
  readonly flexible: Versions;
  readonly fields: Field[];
}

const messages = new Map<string, Message>();
const errorNames = new Map<number, string>();

/** The fields of the open message, and of the open struct at each depth. */
const open: Field[][] = [];
for (const line of readFileSync(DEFINITIONS_FILE, "utf8").split("\n")) {
  const [first = "", second = "", third = "", ...rest] = line.trim().split(" ");
  const options = new Map(rest.map((word) => word.split("=") as [string, string]));
  const depth = line.search(/\S/) / 2;
  const fields: Field[] = [];
  if (depth > 0) {
    open[depth - 1]!.push({
      name: first,
      type: second.replace("[]", ""),
      isArray: second.startsWith("[]"),
      versions: versionsOf(third),
      nullable: versionsOf(options.get("nullable")),
      tag: options.has("tag") ? Number(options.get("tag")) : null,
      defaultText: options.get("default") ?? null,
      fields,
    });
    open[depth] = fields;
  } else if (first === "message") {
    const [apiKey, flexible] = [Number(options.get("key")), versionsOf(options.get("flexible"))];
    messages.set(second, { name: second, apiKey, versions: versionsOf(third), flexible, fields });
    open[0] = fields;
  } else if (first === "error") errorNames.set(Number(third), second);
}

/** Parses "3", "3-13", "3+" or "none". */
function versionsOf(text = "none"): Versions {
  if (text === "none") return { min: 0, max: -1 };
  const [min, max] = text.split(/[-+]/);
  return { min: Number(min), max: max === "" ? Infinity : Number(max ?? min) };
}

export function includes({ min, max }: Versions, version: number): boolean {
  return min <= version && version <= max;
}

export function messageNamed(name: string): Message {
  const message = messages.get(name);
  if (message === undefined) throw new Error(`Unknown message ${name}. See definitions.txt.`);
  return message;
}

export function errorName(code: number): string {
  return errorNames.get(code) ?? `ERROR_${code}`;
}
