/**
 * Eligible leader replicas (KIP-966). The high watermark stands still while the ISR is below its minimum, so a replica
 * that leaves such an ISR has every committed record until the ISR recovers.
 */
import type { NodeId } from "../base/ids.ts";
import { isAlive } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata, TopicMetadata } from "./clusterMetadata.ts";
import type { UpdateIsr } from "./command.ts";
import { metadataVersionOf } from "./metadataVersion.ts";
import { minIsrOf } from "./minIsr.ts";

/** The replicas that have every committed record, in the order in which a clean election tries them. */
export function electableOf({ isr, eligible }: PartitionMetadata): readonly NodeId[] {
  return eligible === undefined ? isr : [...isr, ...eligible];
}

/** The field with which a proposer keeps the replicas eligible that `isr` leaves out; empty if it would keep none. */
export function keptEligible(
  state: ClusterMetadata,
  partition: PartitionMetadata,
  isr: readonly NodeId[],
): Pick<UpdateIsr, "keepsEligible"> {
  const topic = state.topics.get(partition.topic);
  const isShort =
    topic !== undefined && isr.length < Math.min(partition.isr.length, minIsrOf(topic, partition));
  return isShort && metadataVersionOf(state) >= 3 ? { keepsEligible: true } : {};
}

/** Keeps the eligible replicas that are outside the ISR, and none once the ISR can commit records. */
export function withValidEligible(
  topic: TopicMetadata,
  partition: PartitionMetadata,
): PartitionMetadata {
  const { eligible: listed, ...rest } = partition;
  if (listed === undefined) return partition;
  if (partition.isr.length >= minIsrOf(topic, partition)) return rest;
  const eligible = partition.replicas.filter(
    (node) => listed.includes(node) && !partition.isr.includes(node),
  );
  return eligible.length === 0 ? rest : { ...rest, eligible };
}

/** The eligible replicas as Kafka lists them: with the fenced ISR members, which Kafka's ISR would have lost. */
export function listedEligible(
  state: ClusterMetadata,
  partition: PartitionMetadata,
): readonly NodeId[] {
  const live = partition.isr.filter((node) => isAlive(state, node));
  if (
    partition.group !== 0 ||
    live.length >= minIsrOf(state.topics.get(partition.topic)!, partition)
  )
    return [];
  return partition.replicas.filter(
    (node) => electableOf(partition).includes(node) && !live.includes(node),
  );
}
