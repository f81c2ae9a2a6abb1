/** Writes responses as text, with placeholders for the values that vary between runs and systems. */
import { crc32c } from "../../core/base/crc32c.ts";
import { UUID } from "./placeholders.ts";
import type { Placeholders } from "./placeholders.ts";
import { NO_UUID } from "./protocol/codec.ts";
import type { Struct } from "./protocol/codec.ts";
import type { Normalization } from "./steps/steps.ts";

const LINE_LENGTH_MAX = 160;
const TEXT_LENGTH_MAX = 80;
/** The arrays of structs whose order always has a meaning. */
const ORDERED = new Set(["", "records", "headers", "synonyms"]);
/** The arrays of numbers and strings whose order has no meaning. */
const UNORDERED = new Set([
  "isrNodes",
  "offlineReplicas",
  "eligibleLeaderReplicas",
  "partitions",
  "subscribedTopicNames",
]);
/** A broker's clock is read in whole milliseconds, and a simulated one may lag. */
const CLOCK_SLACK_MS = 5_000;

export interface Environment {
  readonly placeholders: Placeholders;
  readonly addresses: readonly string[];
  readonly endMs: number;
}

/** A value on one line, and its parts in case that line is too long. */
interface Text {
  readonly line: string;
  readonly parts?: readonly Text[];
  /** The text before the parts. */
  readonly opening?: string;
}

/** Returns `title` and the value, on as many lines as needed. */
export function normalize(
  title: string,
  value: unknown,
  options: Normalization,
  environment: Environment,
): string[] {
  const text = new Normalizer(options, environment).text(value, "", "", {});
  return wrap(prefixed(`${title} `, text), "");
}

function prefixed(prefix: string, text: Text): Text {
  return { ...text, line: prefix + text.line, opening: prefix + text.opening };
}

function wrap({ line, parts = [], opening }: Text, indent: string): string[] {
  if (indent.length + line.length <= LINE_LENGTH_MAX || parts.length === 0) return [indent + line];
  const lines = [indent + opening];
  // Short fields share a line, whereas each struct in an array has its own.
  let isOpen = opening!.endsWith("{");
  for (const part of parts) {
    const fits = lines.at(-1)!.length + part.line.length < LINE_LENGTH_MAX;
    const isItem = part.line.startsWith("{");
    if (isOpen && fits && !isItem) {
      lines.push(`${lines.pop()}${part === parts[0] ? "" : " "}${part.line}`);
    } else {
      const wrapped = wrap(part, `${indent}  `);
      lines.push(...wrapped);
      isOpen = wrapped.length === 1 && !isItem;
    }
  }
  lines.push(`${lines.pop()}${line.at(-1)}`);
  return lines;
}

function group(brackets: "{}" | "[]", parts: readonly Text[]): Text {
  const line = brackets[0] + parts.map((part) => part.line).join(" ") + brackets[1];
  return { line, parts, opening: brackets[0]! };
}

class Normalizer {
  readonly #options: Normalization;
  readonly #environment: Environment;

  constructor(options: Normalization, environment: Environment) {
    this.#options = options;
    this.#environment = environment;
  }

  /** `value` is the field `name` of `struct`, which is in the field `parent`. */
  text(value: unknown, name: string, parent: string, struct: Struct): Text {
    if (Array.isArray(value)) {
      const parts = value.map((item) => this.text(item, name, parent, struct));
      const isSorted =
        typeof value[0] === "object"
          ? !this.#options.ordered && !ORDERED.has(name)
          : UNORDERED.has(name);
      return group("[]", isSorted ? parts.sort(byLine) : parts);
    }
    const { mask = [], omit = [] } = this.#options;
    const isMasked = mask.includes(name) || mask.includes(`${parent}.${name}`);
    if (isMasked && value !== null && value !== -1) return { line: "*" };
    if (value instanceof Uint8Array) return { line: this.#bytes(value) };
    if (typeof value === "string") return { line: this.#string(value, name) };
    if (typeof value === "number") return { line: this.#number(value, name, struct) };
    if (typeof value !== "object" || value === null) return { line: `${value}` };
    const fields = Object.entries(value)
      .filter(
        ([key, it]) => !key.endsWith("rrorMessage") && !(key === "throttleTimeMs" && it === 0),
      )
      .filter(([key]) => !omit.includes(key) && !omit.includes(`${name}.${key}`));
    return group(
      "{}",
      fields.map(([key, it]) => prefixed(`${key}=`, this.text(it, key, name, value))),
    );
  }

  #number(value: number, name: string, struct: Struct): string {
    const { placeholders, addresses, endMs } = this.#environment;
    const brokerAt = (port: unknown): number =>
      addresses.findIndex((address) => address.endsWith(`:${port}`)) + 1;
    // Only the endpoints of FindCoordinator have an error code. Its broker depends on random placement.
    const isCoordinator = "errorCode" in struct && brokerAt(struct["port"]) === struct["nodeId"];
    if (isCoordinator && (name === "nodeId" || name === "port")) return "<coordinator>";
    if (name === "port" && brokerAt(value) > 0) return `<port ${brokerAt(value)}>`;
    if (name === "controllerId" && addresses[value - 1] !== undefined) return "<broker>";
    const kind = { producerId: "producer", sessionId: "session" }[name];
    if (kind !== undefined) return placeholders.labels.get(`${kind} ${value}`) ?? `${value}`;
    const isNow = placeholders.startMs - CLOCK_SLACK_MS <= value && value <= endMs + CLOCK_SLACK_MS;
    return placeholders.times.get(value) ?? (isNow ? "<now>" : `${value}`);
  }

  #string(value: string, name: string): string {
    const { labels, prefix } = this.#environment.placeholders;
    if (name.endsWith("rrorCode")) return value;
    if (value === NO_UUID) return "<no id>";
    if (value !== "" && (name === "clusterId" || name === "logDir")) return `<${name}>`;
    const label = labels.get(`member ${value}`) ?? labels.get(`uuid ${value}`);
    if (label !== undefined) return label;
    if (UUID.test(value)) return "<id>";
    // A member whose JoinGroup response the case has not read.
    if (/^(memberId|leader)$/.test(name) && /-[\da-f]{8}/.test(value)) return "<other member>";
    return abbreviated(value.replaceAll(prefix, "$"));
  }

  #bytes(bytes: Uint8Array): string {
    const { prefix } = this.#environment.placeholders;
    const text = Buffer.from(bytes).toString("latin1").replaceAll(prefix, "$");
    return abbreviated(text).replaceAll(/\\u00(..)|[\u007F-\u00FF]/g, (match, hex?: string) => {
      return `\\x${hex ?? match.codePointAt(0)!.toString(16)}`;
    });
  }
}

function abbreviated(text: string): string {
  if (text.length <= TEXT_LENGTH_MAX) return JSON.stringify(text);
  const checksum = crc32c(Buffer.from(text)).toString(16);
  return `<${JSON.stringify(text.slice(0, 12))}... length ${text.length} crc ${checksum}>`;
}

const COLLATOR = new Intl.Collator("en", { numeric: true });

function byLine(a: Text, b: Text): number {
  return COLLATOR.compare(a.line, b.line);
}
