import type { NodeId } from "../base/ids.ts";
import { isAlive } from "./clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata, TopicMetadata } from "./clusterMetadata.ts";
import { dynamicConfigsOf } from "./dynamicConfigs.ts";
import { parseThrottledReplicas } from "./throttledReplicas.ts";

type Side = "leader" | "follower";
type Place = Pick<PartitionMetadata, "topic" | "partition">;

/** A broker's limit on the records that it sends as a leader, or receives as a follower. */
export interface ThrottleLimit {
  readonly side: Side;
  readonly node: NodeId;
  /** In bytes per second. */
  readonly rate: number;
}

export const rateConfigOf = (side: Side): string => `${side}.replication.throttled.rate`;

/** The limits that apply while a follower is out of sync, the lowest first. */
export function throttleLimits(
  metadata: ClusterMetadata,
  place: Place,
  leader: NodeId,
  follower: NodeId,
): ThrottleLimit[] {
  if (metadata.dynamicConfigs === undefined) return [];
  const limitOf = (side: Side, node: NodeId): ThrottleLimit[] => {
    const rate = isListed(metadata, side, place, node) ? rateOf(metadata, side, node) : Infinity;
    return rate < Infinity ? [{ side, node, rate }] : [];
  };
  const limits = [...limitOf("leader", leader), ...limitOf("follower", follower)];
  return limits.sort((a, b) => a.rate - b.rate);
}

/** The lowest of those limits, in bytes per second; Infinity if there is none. */
export function throttledRate(...transfer: Parameters<typeof throttleLimits>): number {
  return throttleLimits(...transfer)[0]?.rate ?? Infinity;
}

/** The running brokers that lead a partition in which this follower is throttled and out of sync. */
export function leadersCopyingTo(metadata: ClusterMetadata, follower: NodeId): NodeId[] {
  return [...metadata.partitions.values()]
    .filter(({ replicas, isr }) => replicas.includes(follower) && !isr.includes(follower))
    .filter(
      (partition) =>
        isAlive(metadata, partition.leader) && isListed(metadata, "follower", partition, follower),
    )
    .map(({ leader }) => leader);
}

function rateOf(metadata: ClusterMetadata, side: Side, node: NodeId): number {
  const of = (broker: string): string | undefined =>
    dynamicConfigsOf(metadata, "broker", broker)[rateConfigOf(side)];
  return Number(of(String(node)) ?? of("") ?? Infinity);
}

/** Saves parsing a topic's lists for every message. */
const LISTS = new WeakMap<TopicMetadata, Record<Side, "all" | ReadonlySet<string>>>();

function isListed({ topics }: ClusterMetadata, side: Side, place: Place, node: NodeId): boolean {
  const topic = topics.get(place.topic);
  if (topic?.otherOptions === undefined) return false;
  const lists = LISTS.get(topic) ?? {
    leader: listOf(topic, "leader"),
    follower: listOf(topic, "follower"),
  };
  LISTS.set(topic, lists);
  const list = lists[side];
  return list === "all" || list.has(`${place.partition}:${node}`);
}

function listOf({ otherOptions }: TopicMetadata, side: Side): "all" | ReadonlySet<string> {
  const text = otherOptions?.[`${side}.replication.throttled.replicas`] ?? "";
  const list = parseThrottledReplicas(text) ?? [];
  return list === "all" ? list : new Set(list.map(({ partition, node }) => `${partition}:${node}`));
}
