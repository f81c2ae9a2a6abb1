import { boolean, integer, WrongValue } from "../../../base/settingValue.ts";
import { valuesText } from "../../../metadata/optionValue.ts";
import { otherValuesText } from "../../../metadata/otherOptions.ts";
import { ConfigType } from "../../../wire/index.ts";
import { DEFAULT_BROKER_CONFIG } from "../../config.ts";
import type { BrokerConfig } from "../../config.ts";
import { readTopicConfig } from "../../controller/topicConfigs.ts";
import { SESSION_TIMEOUT_MAX_MS, SESSION_TIMEOUT_MIN_MS } from "../../groups/groupTimeouts.ts";
import { BROKER_OPTIONS, ELECTION_TIMEOUT } from "./brokerConfigs.ts";
import type { SettableOption, TopicDefaultOption } from "./brokerConfigs.ts";

/** A setting of Kafka's `server.properties` that `parseBrokerProperties` accepts. */
export interface BrokerProperty {
  /** Kafka's name: "num.partitions". */
  readonly name: string;
  /** The value's placeholder for a help text: "N". */
  readonly value: string;
  /** The help text, without a final period. */
  readonly meaning: string;
  /** Whether an empty value means "unset". By default it is an error. */
  readonly mayBeEmpty?: boolean;
  /** True if the value is only validated and reported to clients. */
  readonly hasNoEffect?: boolean;
}

/** The result of `parseBrokerProperties`. */
export type BrokerPropertiesParsed =
  | { readonly ok: true; readonly config: Partial<BrokerConfig> }
  /** `message` is a complete sentence about the first invalid setting. */
  | { readonly ok: false; readonly message: string };

type Config = Partial<BrokerConfig>;

interface Setting extends BrokerProperty {
  /** Returns a part of the configuration. Throws `WrongValue` if the value is invalid. */
  readonly read: (text: string) => Config;
}

const US_PER_MS = 1_000;
const INTERVALS_PER_TIMEOUT = 3;

/** Later settings take precedence. */
const SETTINGS: readonly Setting[] = [
  ...BROKER_OPTIONS.flatMap((option) => {
    if ("topicOption" in option) return topicDefaultSetting(option);
    return "field" in option ? fieldSetting(option) : [];
  }),
  {
    name: "auto.leader.rebalance.enable",
    value: "true|false",
    meaning: "whether leadership returns to preferred replicas (default true)",
    read: (text) => (boolean(text) ? {} : { preferredLeaderCheckUs: 0 }),
  },
  {
    name: ELECTION_TIMEOUT,
    value: "N",
    meaning: "the shortest time without a Raft leader before an election starts (default 1000)",
    read: (text) => {
      const { heartbeatTicks, tickUs } = DEFAULT_BROKER_CONFIG;
      const tickMs = tickUs / US_PER_MS;
      const timeoutMs = integer((heartbeatTicks + 1) * tickMs, 0x7fff_ffff)(text);
      return { electionTicks: Math.ceil(timeoutMs / tickMs) };
    },
  },
  {
    name: "replica.selector.class",
    value: "CLASS",
    meaning:
      "set to Kafka's RackAwareReplicaSelector to let consumers read from a replica in their rack",
    mayBeEmpty: true,
    read: (text) => {
      if (/(^|\.)RackAwareReplicaSelector$/.test(text)) return { rackAwareReplicaSelector: true };
      throw new WrongValue(`must be RackAwareReplicaSelector, not "${text}"`);
    },
  },
];

/** The settings that configure a `Broker`. Listeners, security and directories are up to the host. */
export const BROKER_PROPERTIES: readonly BrokerProperty[] = SETTINGS;

/**
 * Converts settings with Kafka's names and units, such as `{ "num.partitions": "3" }`, to `BrokerConfig` fields.
 * Check the result's `ok`, then spread its `config` over your configuration. Every name must be in `BROKER_PROPERTIES`. `label` returns the words for a setting in
 * the error about its value, which can tell the user where it was set.
 */
export function parseBrokerProperties(
  properties: Readonly<Record<string, string>>,
  label: (name: string) => string = (name) => name,
): BrokerPropertiesParsed {
  const unknown = Object.keys(properties).find((key) => !SETTINGS.some(({ name }) => name === key));
  if (unknown !== undefined) {
    return {
      ok: false,
      message: `Unknown setting ${unknown}. BROKER_PROPERTIES lists the valid names.`,
    };
  }
  let given: Config = {};
  for (const { name, mayBeEmpty = false, read } of SETTINGS) {
    const text = properties[name];
    if (text === undefined || (text === "" && mayBeEmpty)) continue;
    try {
      given = joined(given, read(text));
    } catch (error) {
      if (!(error instanceof WrongValue)) throw error;
      return { ok: false, message: `${label(name)} ${error.message}.` };
    }
  }
  const config = withScaledTimeouts(given);
  const message = findConflict({ ...DEFAULT_BROKER_CONFIG, ...config });
  return message === null ? { ok: true, config } : { ok: false, message };
}

/** A timeout that is not set is scaled along with the interval that it must exceed. */
function withScaledTimeouts(given: Config): Config {
  const { brokerHeartbeatIntervalUs: heartbeatUs = 0, fetchMaxWaitMs = 0 } = given;
  const waitUs = fetchMaxWaitMs * US_PER_MS;
  return {
    ...atLeast("brokerSessionTimeoutUs", INTERVALS_PER_TIMEOUT * heartbeatUs),
    ...atLeast("replicaLagTimeMaxUs", INTERVALS_PER_TIMEOUT * waitUs),
    ...given,
  };
}

function findConflict(all: typeof DEFAULT_BROKER_CONFIG): string | null {
  const minMs = all.groupMinSessionTimeoutMs ?? SESSION_TIMEOUT_MIN_MS;
  const maxMs = all.groupMaxSessionTimeoutMs ?? SESSION_TIMEOUT_MAX_MS;
  return (
    unlessLess(
      ["broker.heartbeat.interval.ms", all.brokerHeartbeatIntervalUs / US_PER_MS],
      ["broker.session.timeout.ms", all.brokerSessionTimeoutUs / US_PER_MS],
    ) ??
    unlessLess(
      ["replica.fetch.wait.max.ms", all.fetchMaxWaitMs],
      ["replica.lag.time.max.ms", all.replicaLagTimeMaxUs / US_PER_MS],
    ) ??
    (minMs > maxMs
      ? `group.min.session.timeout.ms (${minMs}) must not exceed group.max.session.timeout.ms (${maxMs}).`
      : null)
  );
}

function atLeast(field: "brokerSessionTimeoutUs" | "replicaLagTimeMaxUs", minUs: number): Config {
  return minUs > DEFAULT_BROKER_CONFIG[field] ? { [field]: minUs } : {};
}

function joined(config: Config, part: Config): Config {
  if (part.topicDefaults === undefined) return { ...config, ...part };
  return { ...config, ...part, topicDefaults: { ...config.topicDefaults, ...part.topicDefaults } };
}

type Named = readonly [name: string, value: number];

function unlessLess([name, value]: Named, [limitName, limit]: Named): string | null {
  return value < limit ? null : `${name} (${value}) must be less than ${limitName} (${limit}).`;
}

function topicDefaultSetting(option: TopicDefaultOption): Setting {
  const { name, meaning, topicOption, factor } = option;
  const read = (text: string): Config => {
    const min = "min" in topicOption ? topicOption.min : 0;
    const inUnit = factor === 1 ? text : String(integer(min ?? 0, 0x7fff_ffff)(text) * factor);
    const parsed = readTopicConfig(topicOption.name, inUnit);
    if ("value" in parsed) return { topicDefaults: { [topicOption.name]: String(parsed.value) } };
    const expected = "kind" in topicOption ? valuesText(topicOption) : otherValuesText(topicOption);
    throw new WrongValue(`must be ${expected}, not "${text}"`);
  };
  const hasNoEffect = "hasEffect" in topicOption && !topicOption.hasEffect;
  return { name, value: "VALUE", meaning, hasNoEffect, read };
}

function fieldSetting(option: SettableOption): Setting {
  const { name, type, meaning, field, factor = 1, min = 0 } = option;
  const setting = (value: string, read: (text: string) => unknown): Setting => ({
    name,
    value,
    meaning,
    read: (text) => ({
      [field]: read(text),
      ...(field === "segmentBytesMax" && { topicDefaults: { "segment.bytes": text } }),
    }),
  });
  if (type === ConfigType.BOOLEAN) return setting("true|false", boolean);
  if (type === ConfigType.STRING) return { ...setting("TEXT", String), mayBeEmpty: true };
  const readNumber = integer(min, type === ConfigType.INT ? 0x7fff_ffff : undefined);
  return setting("N", (text) => scaled(readNumber(text), factor));
}

/** -1 means no limit, in any unit. */
function scaled(value: number, factor: number): number {
  return value < 0 ? value : Math.min(value * factor, Number.MAX_SAFE_INTEGER);
}
