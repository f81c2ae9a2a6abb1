import { leaderEpoch, nodeId, partitionEpoch } from "../../base/ids.ts";
import type {
  NodeMetadata,
  PartitionMetadata,
  TopicMetadata,
} from "../../metadata/clusterMetadata.ts";
import { DEFAULT_TOPIC_CONFIG } from "../../metadata/topicOptions.ts";
import type { TopicConfig } from "../../metadata/topicOptions.ts";

/** Partition orders-0 with replicas on nodes 1 and 2 and leader 1. `fields` override these defaults. */
export function partitionFixture(fields: Partial<PartitionMetadata> = {}): PartitionMetadata {
  const replicas = [nodeId(1), nodeId(2)];
  return {
    topic: "orders",
    partition: 0,
    replicas,
    addingReplicas: [],
    removingReplicas: [],
    group: 0,
    leader: nodeId(1),
    leaderEpoch: leaderEpoch(0),
    isr: fields.replicas ?? replicas,
    partitionEpoch: partitionEpoch(0),
    ...fields,
  };
}

export function topicFixture(
  of: Partial<TopicMetadata> = {},
  config: Partial<TopicConfig> = {},
): TopicMetadata {
  return {
    topic: "orders",
    topicId: "0123456789abcdef0123456789abcdef",
    partitionCount: 9,
    replicationFactor: 2,
    assignment: null,
    config: { ...DEFAULT_TOPIC_CONFIG, ...config },
    ...of,
  };
}

export function nodeFixture(node: number, of: Partial<NodeMetadata> = {}): NodeMetadata {
  return {
    node: nodeId(node),
    address: `n${node}:9092`,
    generation: 0,
    state: "member",
    brokerEpoch: 1,
    incarnation: 0,
    isFenced: false,
    ...of,
  };
}
