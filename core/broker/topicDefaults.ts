import { partitionKeysOf } from "../metadata/clusterMetadata.ts";
import { dynamicConfigsOf } from "../metadata/dynamicConfigs.ts";
import { configOf } from "../metadata/index.ts";
import type {
  ClusterMetadata,
  OtherOptions,
  TopicConfig,
  TopicMetadata,
} from "../metadata/index.ts";
import { majorityOf } from "../metadata/majority.ts";
import {
  inheritedMinIsr,
  MIN_ISR,
  minIsrOriginOf,
  settledReplicaCount,
} from "../metadata/minIsr.ts";
import type { InheritedMinIsr } from "../metadata/minIsr.ts";
import { areOptionsSet, withOtherOptions } from "../metadata/otherOptionChanges.ts";
import { rowsOf } from "../metadata/table.ts";
import { parseOption } from "../metadata/optionValue.ts";
import { topicOptionOf } from "./brokerSynonyms.ts";
import type { BrokerConfig } from "./config.ts";

type Defaults = Pick<BrokerConfig, "topicDefaults">;

/** This broker's default `TopicConfig`. A topic gets its minimum ISR from `withDefaultMinIsr`. */
export function defaultTopicConfig({ topicDefaults }: Defaults): TopicConfig {
  return configOf((option) => {
    return parseOption(option, topicDefaults?.[option.name] ?? "") ?? option.defaultValue;
  });
}

/** The minimum ISR of a topic that sets none: the brokers' setting, or else a majority of the replicas. */
function defaultMinIsr(broker: Defaults, replicaCount: number): InheritedMinIsr {
  return broker.topicDefaults?.[MIN_ISR] === undefined
    ? inheritedMinIsr("majority", majorityOf(replicaCount))
    : inheritedMinIsr("brokers", defaultTopicConfig(broker).minInsyncReplicas);
}

export function withDefaultMinIsr<Topic extends Pick<TopicMetadata, "config" | "otherOptions">>(
  topic: Topic,
  broker: Defaults,
  replicaCount: number,
): Topic {
  const { minInsyncReplicas, otherOptions } = defaultMinIsr(broker, replicaCount);
  return {
    ...topic,
    config: { ...topic.config, minInsyncReplicas },
    otherOptions: withOtherOptions(topic.otherOptions, otherOptions),
  };
}

/** A topic stores one minimum, which is that of its partition with the most replicas. */
export function largestReplicaCount({ partitions }: ClusterMetadata, topic: TopicMetadata): number {
  const counts = rowsOf(partitions, partitionKeysOf(topic)).map(settledReplicaCount);
  return counts.length === 0 ? topic.replicationFactor : Math.max(...counts);
}

/** The change that brings an inherited minimum ISR up to date; null if the topic needs none. */
export function minIsrUpdate(
  metadata: ClusterMetadata,
  topic: TopicMetadata,
  broker: Defaults,
): InheritedMinIsr | null {
  if (minIsrOriginOf(topic) === null) return null;
  const wanted = defaultMinIsr(broker, largestReplicaCount(metadata, topic));
  return areOptionsSet(topic.otherOptions, wanted.otherOptions) ? null : wanted;
}

/** The value of an option outside `TopicConfig`; undefined if neither the topic nor the broker sets it. */
export function otherOptionOf(
  topic: Pick<TopicMetadata, "otherOptions"> | undefined,
  { topicDefaults }: Defaults,
  name: string,
): string | undefined {
  return topic?.otherOptions?.[name] ?? topicDefaults?.[name];
}

/** Describes a conflict between a topic's options; null if there is none. */
export function optionConflict(
  topic: Pick<TopicMetadata, "otherOptions">,
  broker: Defaults,
): string | null {
  const min = otherOptionOf(topic, broker, "min.compaction.lag.ms");
  const max = otherOptionOf(topic, broker, "max.compaction.lag.ms");
  if (min === undefined || max === undefined || Number(min) <= Number(max)) return null;
  return `min.compaction.lag.ms (${min}) must not be greater than max.compaction.lag.ms (${max}).`;
}

/** Returns a function that puts the current dynamic broker configs into effect by replacing `topicDefaults`. */
export function defaultsUpdater(
  config: BrokerConfig,
  state: { readonly metadata: ClusterMetadata },
): () => void {
  const { id, topicDefaults: given } = config;
  return () => {
    const of = (broker: string) =>
      topicDefaultsOf(dynamicConfigsOf(state.metadata, "broker", broker));
    const topicDefaults = { ...given, ...of(""), ...of(String(id)) };
    Object.assign(config, { topicDefaults });
  };
}

/** Renames dynamic broker configs to the topic options whose defaults they provide, and drops the others. */
export function topicDefaultsOf(configs: OtherOptions): OtherOptions {
  const entries = Object.entries(configs).flatMap(([name, value]) => {
    const topicOption = topicOptionOf(name);
    return topicOption === undefined ? [] : [[topicOption, value] as const];
  });
  return Object.fromEntries(entries);
}
