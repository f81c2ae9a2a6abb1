import { custom } from "../../../base/field.ts";
import type { FieldTable } from "../../../base/field.ts";
import { configFields } from "../../../broker/console/topicConfig.ts";
import { readTopicConfig } from "../../../broker/controller/topicConfigs.ts";
import { isTopicName, OTHER_OPTIONS, TOPIC_OPTIONS } from "../../../metadata/index.ts";
import type { OptionValue } from "../../../metadata/index.ts";
import type { ActionOf } from "../../../actions/actions.ts";
import { clientActions } from "../../../actions/clientActions.ts";
import { checkFields, isObject, show } from "../../arguments.ts";
import { suggest } from "../../terminal/suggest.ts";

/** The settings of a new topic, for `createTopic` and the `topics` option of `startCluster`. */
export interface TopicOptions {
  /** The number of partitions, 1 to 100. Default: the cluster's `defaultPartitions`, which is 1. */
  readonly partitions?: number;
  /** Default: 3, or the number of brokers if there are fewer. */
  readonly replicationFactor?: number;
  /** Writes with acks=all need this many in-sync replicas. Default: the brokers' setting, or a majority. */
  readonly minInsyncReplicas?: number;
  /**
   * Kafka's topic configs, such as `{ "cleanup.policy": "compact", "retention.ms": 500 }`. A string of
   * space-separated `name=value` pairs is also accepted.
   */
  readonly configs?: Readonly<Record<string, string | number | boolean>> | string;
  /** Followers fetch from the leader ("isr", the default), or each partition has a Raft group ("raft"). */
  readonly replicationMode?: "isr" | "raft";
  /** Whether a replica that is neither in sync nor eligible may become the leader, which can lose records. Default: false. */
  readonly uncleanLeaderElection?: boolean;
}

const { fields } = clientActions.createTopic;

export const TOPIC_OPTION_RULES: FieldTable = {
  partitions: fields.partitionCount,
  replicationFactor: fields.replicationFactor,
  ...configFields,
  minInsyncReplicas: fields.minInsyncReplicas,
  configs: custom(
    (value) => isObject(value) || typeof value === "string",
    'an object, such as { "retention.ms": 500 }',
  ),
};

/**
 * Validates a topic's options, and fills in the defaults for a cluster of this size.
 *
 * @throws TypeError
 */
export function createTopicAction(
  where: string,
  topic: string,
  options: TopicOptions,
  brokerCount: number,
  defaultPartitions = 1,
): ActionOf<"createTopic"> {
  if (!isTopicName(topic)) {
    throw new TypeError(`${where}: invalid topic ${show(topic)}. ${fields.topic.rule!(topic)}`);
  }
  checkFields(where, options, { optional: TOPIC_OPTION_RULES });
  const { configs = {}, ...named } = options;
  const chosen: Record<string, OptionValue> = {};
  const choose = (field: string, value: OptionValue): void => {
    if (chosen[field] !== undefined && chosen[field] !== value) {
      const values = `${show(chosen[field])} and ${show(value)}`;
      throw new TypeError(`${where}: ${field} is given twice, as ${values}. Remove one of them.`);
    }
    chosen[field] = value;
  };
  for (const [name, value] of Object.entries<OptionValue | undefined>(named)) {
    if (value !== undefined) choose(name, value);
  }
  const others: string[] = [];
  for (const [name, text] of configEntries(configs)) {
    const { option, value } = readConfig(where, name, text);
    if (option === null) others.push(`${name}=${value}`);
    else choose(option.field, value);
  }
  const {
    partitions = defaultPartitions,
    replicationFactor = Math.min(3, brokerCount),
    ...config
  } = chosen as Omit<TopicOptions, "configs">;
  if (replicationFactor > brokerCount) {
    throw new TypeError(
      `${where}: The replication factor must be between 1 and the number of brokers (${brokerCount}), got ${replicationFactor}.`,
    );
  }
  const { minInsyncReplicas = 1 } = config;
  if (minInsyncReplicas > replicationFactor) {
    throw new TypeError(
      `${where}: minInsyncReplicas must be between 1 and the replication factor (${replicationFactor}), not ${minInsyncReplicas}.`,
    );
  }
  return {
    kind: "createTopic",
    topic,
    partitionCount: partitions,
    replicationFactor,
    ...config,
    ...(others.length > 0 && { configs: others.join(" ") }),
  };
}

function configEntries(configs: NonNullable<TopicOptions["configs"]>): [string, string][] {
  if (typeof configs !== "string") {
    return Object.entries<OptionValue | undefined>(configs).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)] satisfies [string, string]],
    );
  }
  return (configs.match(/\S+/g) ?? []).map((pair) => {
    const [name = "", ...value] = pair.split("=");
    return [name, value.join("=")];
  });
}

function readConfig(where: string, name: string, text: string) {
  const read = readTopicConfig(name, text);
  if (!("errorCode" in read)) return read;
  const names = [...TOPIC_OPTIONS, ...OTHER_OPTIONS].map((option) => option.name);
  if (!names.includes(name)) {
    throw new TypeError(`${where}: unknown topic config "${name}". ${suggest(name, names)}`);
  }
  throw new TypeError(`${where}: ${read.errorMessage}`);
}
