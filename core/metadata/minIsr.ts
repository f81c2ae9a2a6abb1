import type { PartitionMetadata, TopicMetadata } from "./clusterMetadata.ts";
import { majorityOf } from "./majority.ts";
import type { OtherOptions } from "./otherOptionChanges.ts";

export const MIN_ISR = "min.insync.replicas";

/** The origin of a minimum that a topic does not set itself: the brokers' setting, or its replica count. */
export type MinIsrOrigin = "brokers" | "majority";

/** The fields of an alterTopic command that give a topic a minimum that is not its own. */
export interface InheritedMinIsr {
  readonly minInsyncReplicas: number;
  readonly otherOptions: OtherOptions;
}

/**
 * An inherited minimum is stored like any other, so that all brokers enforce the same one, even those of release
 * 0.8.0. An entry in `otherOptions` names its origin and repeats it, so that a command which sets only another
 * value makes that the topic's own.
 */
export function inheritedMinIsr(origin: MinIsrOrigin, minInsyncReplicas: number): InheritedMinIsr {
  return { minInsyncReplicas, otherOptions: { [MIN_ISR]: `${origin} ${minInsyncReplicas}` } };
}

/** Null if the topic keeps its minimum, because a client set it or an earlier release stored it. */
export function minIsrOriginOf({
  config,
  otherOptions,
}: Pick<TopicMetadata, "config" | "otherOptions">): MinIsrOrigin | null {
  const entry = otherOptions?.[MIN_ISR];
  if (entry === undefined) return null;
  if (entry === `majority ${config.minInsyncReplicas}`) return "majority";
  return entry === `brokers ${config.minInsyncReplicas}` ? "brokers" : null;
}

/** The smaller of the counts before and after a move, so that writes never wait for an added replica. */
export function settledReplicaCount(partition: PartitionMetadata): number {
  return (
    partition.replicas.length -
    Math.max(partition.addingReplicas.length, partition.removingReplicas.length)
  );
}

/** The in-sync replicas that acks=all needs in "isr" mode, at most all replicas (Kafka: effectiveMinIsr). */
export function minIsrOf(
  topic: Pick<TopicMetadata, "config" | "otherOptions">,
  partition: PartitionMetadata,
): number {
  if (minIsrOriginOf(topic) === "majority") return majorityOf(settledReplicaCount(partition));
  return Math.min(topic.config.minInsyncReplicas, partition.replicas.length);
}
