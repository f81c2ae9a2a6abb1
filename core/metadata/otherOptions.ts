import { TOPIC_OPTIONS } from "./topicOptions.ts";

/**
 * The definition of a Kafka topic config that has no field in `TopicConfig`. Its value is stored as a string.
 */
export interface OtherOption {
  readonly name: string;
  readonly type: "boolean" | "int" | "long" | "double" | "string" | "list";
  readonly defaultValue: string;
  /** Inclusive bounds of a numeric option. */
  readonly min?: number;
  readonly max?: number;
  /** Allowed values of a string or boolean option, or allowed items of a list. */
  readonly values?: readonly string[];
  /**
   * False if the option is only stored and reported. Such options never affect which records a topic retains.
   */
  readonly hasEffect: boolean;
  /** Kafka 4 has "removed" the option, or describes it only where it is set ("internal"). */
  readonly status?: "removed" | "internal";
}

const BOOLEANS = ["true", "false"];
const DECIMAL = /^\+?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const INT_MAX = 0x7fff_ffff;
export const LONG_MAX_DIGITS = "9223372036854775807";
const LONG_MAX = BigInt(LONG_MAX_DIGITS);

/**
 * Kafka's remaining topic options, which its tools expect to set and read back. Options that appear in forms
 * or are always stored are in `topicOptions.ts`.
 */
export const OTHER_OPTIONS: readonly OtherOption[] = [
  enforced("cleanup.policy", "list", "delete", { values: ["delete", "compact"] }),
  enforced("compression.gzip.level", "int", "-1", { min: -1, max: 9 }),
  enforced("compression.lz4.level", "int", "9", { min: 1, max: 17 }),
  enforced("compression.type", "string", "producer", {
    values: ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"],
  }),
  enforced("compression.zstd.level", "int", "3", { min: -131_072, max: 22 }),
  enforced("delete.retention.ms", "long", "86400000"),
  storedOnly("errors.deadletterqueue.group.enable", "boolean", "false"),
  storedOnly("file.delete.delay.ms", "long", "60000"),
  storedOnly("flush.messages", "long", LONG_MAX_DIGITS, { min: 1 }),
  storedOnly("flush.ms", "long", LONG_MAX_DIGITS),
  enforced("follower.replication.throttled.replicas", "list", ""),
  storedOnly("index.interval.bytes", "int", "4096"),
  enforced("internal.segment.bytes", "int", "1073741824", { min: 14, status: "internal" }),
  enforced("leader.replication.throttled.replicas", "list", ""),
  // As in Kafka, local retention applies only with remote storage.
  storedOnly("local.retention.bytes", "long", "-2", { min: -2 }),
  storedOnly("local.retention.ms", "long", "-2", { min: -2 }),
  enforced("max.compaction.lag.ms", "long", LONG_MAX_DIGITS, { min: 1 }),
  enforced("max.decompressed.message.bytes", "int", "2147483639", { min: 1, max: 2_147_483_639 }),
  enforced("max.message.bytes", "int", "1048588"),
  storedOnly("message.downconversion.enable", "boolean", "true", { status: "removed" }),
  enforced("message.timestamp.after.max.ms", "long", "3600000"),
  enforced("message.timestamp.before.max.ms", "long", LONG_MAX_DIGITS),
  enforced("message.timestamp.difference.max.ms", "long", LONG_MAX_DIGITS, { status: "removed" }),
  enforced("message.timestamp.type", "string", "CreateTime", {
    values: ["CreateTime", "LogAppendTime"],
  }),
  enforced("min.cleanable.dirty.ratio", "double", "0.5", { max: 1 }),
  enforced("min.compaction.lag.ms", "long", "0"),
  storedOnly("preallocate", "boolean", "false"),
  storedOnly("remote.copy.lag.bytes", "long", "-1", { min: -1 }),
  storedOnly("remote.copy.lag.ms", "long", "0", { min: -1 }),
  storedOnly("remote.log.copy.disable", "boolean", "false"),
  storedOnly("remote.log.delete.on.disable", "boolean", "false"),
  // Remote storage is not supported, and a topic that relied on it would keep everything on the brokers'
  // disks.
  enforced("remote.storage.enable", "boolean", "false", { values: ["false"] }),
  enforced("retention.bytes", "long", "-1", { min: -(2 ** 63) }),
  enforced("retention.ms", "long", "604800000", { min: -1 }),
  enforced("segment.bytes", "int", "1073741824", { min: 14 }),
  storedOnly("segment.index.bytes", "int", "10485760", { min: 4 }),
  enforced("segment.jitter.ms", "long", "0"),
  enforced("segment.ms", "long", "604800000", { min: 1 }),
];

export function storedOnly(
  name: string,
  type: OtherOption["type"],
  defaultValue: string,
  limits: Pick<OtherOption, "min" | "max" | "values" | "status"> = {},
): OtherOption {
  return { name, type, defaultValue, ...limits, hasEffect: false };
}

export function enforced(...row: Parameters<typeof storedOnly>): OtherOption {
  return { ...storedOnly(...row), hasEffect: true };
}

/**
 * `TopicConfig` cannot show that a client has set an option to its default value, so such an option also gets
 * this entry in the topic's `otherOptions`. So does any minimum ISR that a client sets, because its default varies.
 */
export const PINNED = "pinned";

/** A topic's `otherOptions` without the entries that only give the origin of a `TopicConfig` value. */
export function otherEntries<Value>(
  options: Readonly<Record<string, Value>> = {},
): [string, Value][] {
  return Object.entries(options).filter(
    ([name]) => !TOPIC_OPTIONS.some((one) => one.name === name),
  );
}

/** Normalizes a client's value for storage. Returns null if the value is invalid. */
export function readOtherOption(option: OtherOption, text: string): string | null {
  const { type, values } = option;
  const word = text.trim();
  switch (type) {
    case "boolean":
      return (values ?? BOOLEANS).find((value) => value === word.toLowerCase()) ?? null;
    case "int":
    case "long":
    case "double":
      return isNumberOf(option, word) ? word : null;
    case "string":
      return values?.includes(word) === false ? null : word;
    case "list": {
      const items = listItems(word);
      const isKnown = items.every((item) => values?.includes(item) !== false);
      return isKnown ? items.join(",") : null;
    }
  }
}

/** Spells a valid value as Kafka does after parsing it: "+01" as "1", and the double "1e-4" as "1.0E-4". */
export function canonicalText({ type, values }: OtherOption, text: string): string {
  if (type === "int" || type === "long") return String(BigInt(text));
  if (type === "list" && values !== undefined) return [...new Set(listItems(text))].join(",");
  if (type !== "double") return text;
  const value = Number(text);
  const digits = value > 0 && value < 0.001 ? value.toExponential().toUpperCase() : String(value);
  return digits.replace(/^\d+(?=E|$)/, "$&.0");
}

/** Describes the valid values, such as "a whole number from 0". */
export function otherValuesText({ type, values, min = 0, max }: OtherOption): string {
  if (type === "boolean") return (values ?? BOOLEANS).join(" or ");
  if (type === "string") return values?.join(" or ") ?? "any text";
  if (type === "list") return values ? `a list of ${values.join(" and ")}` : "a list";
  if (min < -INT_MAX) return "a whole number";
  const range = max === undefined ? `from ${min}` : `from ${min} to ${max}`;
  return `a ${type === "double" ? "" : "whole "}number ${range}`;
}

/** Splits a stored list into its items. An empty string has none. */
export function listItems(text: string): readonly string[] {
  return text === "" ? [] : text.split(",").map((item) => item.trim());
}

/** Parses integers as BigInt, since they may exceed JavaScript's safe range. */
function isNumberOf({ type, min = 0, max }: OtherOption, word: string): boolean {
  if (type === "double") {
    return DECIMAL.test(word) && Number(word) >= min && Number(word) <= (max ?? INT_MAX);
  }
  if (!/^[+-]?\d{1,19}$/.test(word)) return false;
  const value = BigInt(word);
  return value >= min && value <= (max ?? (type === "int" ? INT_MAX : LONG_MAX));
}
