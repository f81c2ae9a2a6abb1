/** Draws the commands that partition leaders and earlier controllers commit. Some of them have no effect. */
import { leaderEpoch, nodeId } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { leadBy, seenEpochs, smallerIsr } from "../../../broker/controller/elector.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../broker/replicas/internalTopic.ts";
import { DEFAULT_TOPIC_CONFIG, NO_TOPIC_ID } from "../../../metadata/index.ts";
import type { ClusterMetadata, CreateTopic, MetadataCommand } from "../../../metadata/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";

export const PEERS: readonly NodeId[] = [1, 2, 3].map(nodeId);
export const INTERNAL_TOPICS: readonly string[] = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC];
export const TOPICS: readonly string[] = ["a", "b", "_.consumer_offsets", ...INTERNAL_TOPICS];
/** Only a topic from an earlier release can have these. */
export const LEGACY_CONFIGS: Readonly<Record<string, string>> = {
  "segment.bytes": "14",
  "leader.replication.throttled.replicas": "x",
  "min.compaction.lag.ms": "9",
};

export function anyChange(metadata: ClusterMetadata, chance: Chance): MetadataCommand[] {
  const of = pick(chance, [undefined, ...metadata.partitions.values()]);
  if (of === undefined) return replacement(pick(chance, TOPICS), metadata, chance);
  const { topic, topicId, partitionCount } = metadata.topics.get(of.topic)!;
  const target = { ...seenEpochs(of), topicId };
  const node = pick(chance, PEERS.slice(1));
  const { generation, brokerEpoch } = metadata.nodes.get(node) ?? { generation: 0, brokerEpoch: 0 };
  const isr = of.replicas.filter((id) => id === of.leader || chance.below(2) === 0);
  const elected = { leader: pick(chance, of.isr), leaderEpoch: leaderEpoch(of.leaderEpoch + 1) };
  const report = { kind: "reportPartitionLeader", ...target, ...elected } as const;
  const configs = { name: pick(chance, ["", null]) };
  const command = weighted<MetadataCommand>(chance, [
    [of.group > 0 ? report : smallerIsr(metadata, of, isr), 4],
    [of.group > 0 ? report : leadBy(of, elected.leader, false), 4],
    [{ kind: "reassignPartition", ...target, replicas: anyReplicas(chance) }, 3],
    [{ kind: "fenceBroker", node, brokerEpoch }, 1],
    [{ kind: "removeNode", node, generation: generation + 1 }, 1],
    [{ kind: "createPartitions", topic, topicId, partitionCount: partitionCount + 1 }, 2],
    [{ kind: "alterTopic", topic, topicId, minInsyncReplicas: chance.between(1, 3) }, 2],
    [{ kind: "alterConfigs", resource: "group g", configs }, 1],
    [{ kind: "deleteTopic", topic, topicId }, 1],
  ]);
  return [command];
}

/** Creates a topic, after deleting any other of that name. */
export function replacement(
  topic: string,
  { topics }: ClusterMetadata,
  chance: Chance,
): MetadataCommand[] {
  const replicas = anyReplicas(chance);
  return [
    { kind: "deleteTopic", topic, topicId: topics.get(topic)?.topicId ?? NO_TOPIC_ID },
    creation(topic, pick(chance, [1, 1, 2]), replicas, chance),
    { kind: "assignPartition", topic, partition: chance.below(4) === 0 ? 1 : 0, replicas },
  ];
}

export function creation(
  topic: string,
  partitionCount: number,
  replicas: NodeId[],
  chance: Chance,
): CreateTopic {
  const replicationMode = pick(chance, ["isr", "isr", "raft"] as const);
  return {
    kind: "createTopic",
    topic,
    topicId: `${chance.between(1, 2 ** 30)}`.padStart(NO_TOPIC_ID.length, "0"),
    partitionCount,
    replicationFactor: replicas.length,
    assignment:
      chance.below(4) === 0 ? Array.from({ length: partitionCount }, () => replicas) : null,
    config: {
      ...DEFAULT_TOPIC_CONFIG,
      replicationMode,
      uncleanLeaderElection: chance.below(3) === 0,
    },
    ...(chance.below(2) === 0 && { otherOptions: LEGACY_CONFIGS }),
  };
}

function anyReplicas(chance: Chance): NodeId[] {
  const start = chance.below(PEERS.length);
  return [...PEERS, ...PEERS].slice(start, start + pick(chance, [1, 2, 2, 3, 3]));
}
