import { BROKER_OPTIONS, ELECTION_TIMEOUT } from "../../../broker/apis/configs/brokerConfigs.ts";
import type {
  SettableOption,
  TopicDefaultOption,
} from "../../../broker/apis/configs/brokerConfigs.ts";
import { readTopicConfig } from "../../../broker/controller/topicConfigs.ts";
import {
  SESSION_TIMEOUT_MAX_MS,
  SESSION_TIMEOUT_MIN_MS,
} from "../../../broker/groups/groupTimeouts.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/index.ts";
import type { BrokerConfig } from "../../../broker/index.ts";
import { valuesText } from "../../../metadata/optionValue.ts";
import { otherValuesText } from "../../../metadata/otherOptions.ts";
import { ConfigType } from "../../../wire/index.ts";
import { CommandError } from "../../terminal/commandError.ts";
import { boolean, integer, WrongValue } from "./setting.ts";
import type { Setting } from "./setting.ts";

type Config = Partial<BrokerConfig>;

const US_PER_MS = 1_000;
const INTERVALS_PER_TIMEOUT = 3;

/**
 * The settings of the `Broker` itself. Each yields a part of the configuration, and later ones take
 * precedence.
 */
export const BROKER_SETTINGS: readonly Setting<Config>[] = [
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
    meaning: "Kafka's RackAwareReplicaSelector lets consumers read from a replica in their rack",
    mayBeEmpty: true,
    read: (text) => {
      if (/(^|\.)RackAwareReplicaSelector$/.test(text)) return { rackAwareReplicaSelector: true };
      throw new WrongValue(`must be RackAwareReplicaSelector, not "${text}"`);
    },
  },
];

/**
 * Merges the partial configurations. A timeout that is not set is scaled along with the interval that it must
 * exceed.
 */
export function configOf(parts: readonly Config[]): Config {
  const given = parts.reduce(joined, {});
  const { brokerHeartbeatIntervalUs: heartbeatUs = 0, fetchMaxWaitMs = 0 } = given;
  const waitUs = fetchMaxWaitMs * US_PER_MS;
  const config = {
    ...atLeast("brokerSessionTimeoutUs", INTERVALS_PER_TIMEOUT * heartbeatUs),
    ...atLeast("replicaLagTimeMaxUs", INTERVALS_PER_TIMEOUT * waitUs),
    ...given,
  };
  const all = { ...DEFAULT_BROKER_CONFIG, ...config };
  requireLess(
    ["broker.heartbeat.interval.ms", all.brokerHeartbeatIntervalUs / US_PER_MS],
    ["broker.session.timeout.ms", all.brokerSessionTimeoutUs / US_PER_MS],
  );
  requireLess(
    ["replica.fetch.wait.max.ms", all.fetchMaxWaitMs],
    ["replica.lag.time.max.ms", all.replicaLagTimeMaxUs / US_PER_MS],
  );
  const minMs = given.groupMinSessionTimeoutMs ?? SESSION_TIMEOUT_MIN_MS;
  const maxMs = given.groupMaxSessionTimeoutMs ?? SESSION_TIMEOUT_MAX_MS;
  if (minMs > maxMs) {
    const message = `group.min.session.timeout.ms (${minMs}) must not exceed group.max.session.timeout.ms (${maxMs}).`;
    throw new CommandError(message, 2);
  }
  return config;
}

function atLeast(field: "brokerSessionTimeoutUs" | "replicaLagTimeMaxUs", minUs: number): Config {
  return minUs > DEFAULT_BROKER_CONFIG[field] ? { [field]: minUs } : {};
}

function joined(config: Config, part: Config): Config {
  if (part.topicDefaults === undefined) return { ...config, ...part };
  return { ...config, ...part, topicDefaults: { ...config.topicDefaults, ...part.topicDefaults } };
}

type Named = readonly [name: string, value: number];

function requireLess([name, value]: Named, [limitName, limit]: Named): void {
  if (value < limit) return;
  throw new CommandError(`${name} (${value}) must be less than ${limitName} (${limit}).`, 2);
}

function topicDefaultSetting(option: TopicDefaultOption): Setting<Config> {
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

function fieldSetting(option: SettableOption): Setting<Config> {
  const { name, type, meaning, field, factor = 1, min = 0 } = option;
  const setting = (value: string, read: (text: string) => unknown): Setting<Config> => ({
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
