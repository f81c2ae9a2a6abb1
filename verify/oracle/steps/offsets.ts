/** Steps for the cases that read a log or its offsets. */
import { isrOnly, send } from "./steps.ts";
import type { Step, Steps } from "./steps.ts";
import { batch, listOffsets, metadata, produce, TIMEOUT_MS, topic } from "./topics.ts";
import type { PartitionOptions } from "./topics.ts";

/** The leader epoch of `movedTopic` after the move. Its value depends on the controller's steps. */
export const CURRENT_EPOCH = "@moved.topics.0.partitions.0.leaderEpoch";

/** Offsets 0-2 are written in epoch 0 on broker 3, and 3-5 in a later epoch on broker 1. Broker 2 follows. */
export function movedTopic(name: string): Steps {
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  return [
    isrOnly,
    topic(name, { replicas: [3, 2] }),
    produce(name, batch(3), { to: 3, quiet: true }),
    send("AlterPartitionReassignments", 0, { timeoutMs: TIMEOUT_MS, topics }, { quiet: true }),
    metadata(name, { until: { leaderId: 1, replicaNodes: 2 }, show: () => null }),
    listOffsets(name, -1, { as: "moved", until: { errorCode: "NONE" }, quiet: true }),
    listOffsets(name, -1, {
      to: 2,
      fields: { currentLeaderEpoch: CURRENT_EPOCH },
      until: { errorCode: "NOT_LEADER_OR_FOLLOWER" },
      quiet: true,
    }),
    produce(name, batch(3), { quiet: true }),
  ];
}

export function deleteRecords(
  name: string,
  offset: number,
  { version = 2, partition = 0, request, ...options }: PartitionOptions = {},
): Step {
  const topics = [{ name, partitions: [{ partitionIndex: partition, offset }] }];
  return send("DeleteRecords", version, { topics, timeoutMs: TIMEOUT_MS, ...request }, options);
}
