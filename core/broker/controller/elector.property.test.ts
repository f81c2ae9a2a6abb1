import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NO_NODE, nodeId } from "../../base/ids.ts";
import { applyCommand, isAlive, partitionKey } from "../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand, PartitionMetadata } from "../../metadata/index.ts";
import { nodesOf, withTopic } from "../testing/metadataOf.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { nextForPartition, preferredLeader } from "./elector.ts";

const NODES = [1, 2, 3, 4].map(nodeId);
const TOPICS = ["clean", "unclean", "raft"];
const node = fc.constantFrom(...NODES);

/** Cluster changes that the elector does not cause itself. */
type ClusterChange = (metadata: ClusterMetadata) => MetadataCommand;

const anyChange: fc.Arbitrary<ClusterChange> = fc.oneof(
  fc.record({ id: node }).map(({ id }): ClusterChange => ({ nodes }) => {
    const { brokerEpoch, isFenced } = nodes.get(id)!;
    return { kind: isFenced ? "unfenceBroker" : "fenceBroker", node: id, brokerEpoch };
  }),
  fc
    .record({ topic: fc.constantFrom(...TOPICS), members: fc.subarray(NODES) })
    .map(({ topic, members }): ClusterChange => ({ nodes, partitions }) => {
      const partition = partitions.get(partitionKey(topic, 0))!;
      const isr = partition.replicas.filter(
        (id) => id === partition.leader || members.includes(id),
      );
      const brokerEpochs = isr.map((id) => nodes.get(id)!.brokerEpoch);
      return { kind: "updateIsr", ...seenEpochs(partition), isr, brokerEpochs };
    }),
  fc
    .record({
      topic: fc.constantFrom(...TOPICS),
      replicas: fc.shuffledSubarray(NODES, { minLength: 3, maxLength: 3 }),
    })
    .map(({ topic, replicas }): ClusterChange => ({ partitions }) => {
      const partition = partitions.get(partitionKey(topic, 0))!;
      return { kind: "reassignPartition", ...seenEpochs(partition), replicas };
    }),
  fc.record({ id: node }).map(({ id }): ClusterChange => ({ nodes }) => {
    const { incarnation } = nodes.get(id)!;
    return { kind: "registerBroker", node: id, incarnation: incarnation + 1 };
  }),
);

const start = withTopic(
  withTopic(withTopic(nodesOf(4), "clean", 2, 3), "unclean", 1, 3, { uncleanLeaderElection: true }),
  "raft",
  1,
  3,
  { replicationMode: "raft" },
);

/** Applies the elector's commands until there are none left. Each must have an effect. */
function settle(before: ClusterMetadata): ClusterMetadata {
  let metadata = before;
  for (let round = 0; round < 10; round++) {
    const commands = [...metadata.partitions.values()].flatMap(
      (partition) => nextForPartition(metadata, partition) ?? [],
    );
    if (commands.length === 0) return metadata;
    for (const command of commands) {
      const { state, noOpReason } = applyCommand(metadata, command);
      expect([command, noOpReason]).toEqual([command, null]);
      metadata = state;
    }
  }
  throw new Error("the elector does not converge");
}

function expectGood(metadata: ClusterMetadata, partition: PartitionMetadata): void {
  const alive = (id: PartitionMetadata["leader"]): boolean => isAlive(metadata, id);
  const isUnclean = metadata.topics.get(partition.topic)!.config.uncleanLeaderElection;
  if (partition.leader === NO_NODE) {
    expect(partition.isr.some(alive)).toBe(false);
    if (isUnclean) expect(partition.replicas.some(alive)).toBe(false);
    return;
  }
  expect(alive(partition.leader)).toBe(true);
  expect(partition.isr.every(alive)).toBe(true);
  const isMoved = partition.replicas
    .filter((id) => !partition.removingReplicas.includes(id))
    .every((id) => partition.isr.includes(id));
  expect(partition.addingReplicas.length > 0 && isMoved).toBe(false);
}

test("the elector chooses the best possible leader after any sequence of failures", () => {
  fc.assert(
    fc.property(fc.array(anyChange, { maxLength: 25, size: "max" }), (changes) => {
      let metadata = settle(start);
      for (const change of changes) {
        const before = metadata;
        metadata = settle(applyCommand(metadata, change(metadata)).state);
        for (const [key, of] of metadata.partitions) {
          const was = before.partitions.get(key)!;
          if (of.group !== 0) {
            expect(of).toBe(was);
            continue;
          }
          expectGood(metadata, of);
          // A leader that remained eligible throughout keeps its leadership.
          if (was.leader !== of.leader && of.replicas.includes(was.leader)) {
            expect(isAlive(metadata, was.leader)).toBe(false);
          }
        }
      }
    }),
  );
});

test("leadership returns to the preferred replica only if no record would be lost", () => {
  fc.assert(
    fc.property(fc.array(anyChange, { maxLength: 25, size: "max" }), (changes) => {
      let metadata = settle(start);
      for (const change of changes) {
        metadata = settle(applyCommand(metadata, change(metadata)).state);
        for (const partition of metadata.partitions.values()) {
          const command = preferredLeader(metadata, partition);
          const preferred = partition.replicas[0]!;
          const canLead = partition.isr.includes(preferred) && isAlive(metadata, preferred);
          expect(command !== null).toBe(
            partition.group === 0 && canLead && partition.leader !== preferred,
          );
          if (command === null) continue;
          const { state, noOpReason } = applyCommand(metadata, command);
          expect(noOpReason).toBe(null);
          expect(
            state.partitions.get(partitionKey(partition.topic, partition.partition))!.isr,
          ).toEqual(partition.isr);
          metadata = state;
        }
      }
    }),
  );
});
