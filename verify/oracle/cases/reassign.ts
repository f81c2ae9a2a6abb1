import { admin, ledBy, placement, reassign, reassignments } from "../steps/admin.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import { batch, fetch, filledTopic, metadata, produce, topic } from "../steps/topics.ts";

const KEEP_COUNT = { request: { allowReplicationFactorChange: false } };

/** Moves a partition from brokers 1 and 2, and then reads and writes it. */
function moveTo(replicas: number[], options = {}): Steps {
  const to = replicas[0]!;
  return [
    filledTopic("$t"),
    reassign("$t", replicas, options),
    metadata("$t", { until: { replicaNodes: replicas, isrNodes: replicas.length }, quiet: true }),
    placement("$t"),
    reassignments("$t"),
    ledBy("$t", to),
    fetch("$t", 0, { to, until: { highWatermark: 9 } }),
    produce("$t", batch(1), { to }),
  ];
}

function rejected(replicas: number[] | null, options = {}): Steps {
  return [topic("$t"), reassign("$t", replicas, options), placement("$t")];
}

export default {
  "replace-leader": [moveTo([2, 3]), produce("$t", batch(1), { to: 1, version: 9 })],
  "replace-follower": moveTo([1, 3], KEEP_COUNT),
  "replace-all": moveTo([3]),
  "more-replicas": moveTo([1, 2, 3]),
  "fewer-replicas": moveTo([1], { version: 0 }),
  "only-the-follower": moveTo([2], { to: 3 }),
  "same-replicas": moveTo([1, 2]),
  "unknown-broker": rejected([1, 9]),
  "negative-broker": rejected([1, -1]),
  "broker-twice": rejected([1, 1]),
  "no-broker": rejected([]),
  "cancel-without-move": rejected(null),
  "v1-keep-replica-count": [rejected([1, 2, 3], KEEP_COUNT), reassign("$t", [1], KEEP_COUNT)],
  "unknown-topic": [reassign("$t", [1, 2]), reassign("$t", null)],
  "unknown-partition": [
    topic("$t"),
    admin("AlterPartitionReassignments", 1, {
      topics: [
        {
          name: "$t",
          partitions: [1, -1].map((partitionIndex) => ({ partitionIndex, replicas: [1, 2] })),
        },
      ],
    }),
  ],
  "no-partitions": [
    admin("AlterPartitionReassignments", 1, { topics: [] }),
    admin("AlterPartitionReassignments", 1, { topics: [{ name: "$t", partitions: [] }] }),
  ],
  "list-without-move": [topic("$t"), reassignments("$t", [0, 1]), reassignments("$unknown")],
} satisfies Cases;
