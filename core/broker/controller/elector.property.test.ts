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
      const of = partitions.get(partitionKey(topic, 0))!;
      const isr = of.replicas.filter((id) => id === of.leader || members.includes(id));
      const brokerEpochs = isr.map((id) => nodes.get(id)!.brokerEpoch);
      return { kind: "updateIsr", ...seenEpochs(of), isr, brokerEpochs };
    }),
  fc
    .record({
      topic: fc.constantFrom(...TOPICS),
      replicas: fc.shuffledSubarray(NODES, { minLength: 3, maxLength: 3 }),
    })
    .map(({ topic, replicas }): ClusterChange => ({ partitions }) => {
      const of = partitions.get(partitionKey(topic, 0))!;
      return { kind: "reassignPartition", ...seenEpochs(of), replicas };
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
      (of) => nextForPartition(metadata, of) ?? [],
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

function expectGood(metadata: ClusterMetadata, of: PartitionMetadata): void {
  const alive = (id: PartitionMetadata["leader"]): boolean => isAlive(metadata, id);
  const isUnclean = metadata.topics.get(of.topic)!.config.uncleanLeaderElection;
  if (of.leader === NO_NODE) {
    expect(of.isr.some(alive)).toBe(false);
    if (isUnclean) expect(of.replicas.some(alive)).toBe(false);
    return;
  }
  expect(alive(of.leader)).toBe(true);
  expect(of.isr.every(alive)).toBe(true);
  const isMoved = of.replicas
    .filter((id) => !of.removingReplicas.includes(id))
    .every((id) => of.isr.includes(id));
  expect(of.addingReplicas.length > 0 && isMoved).toBe(false);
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
        for (const of of metadata.partitions.values()) {
          const command = preferredLeader(metadata, of);
          const preferred = of.replicas[0]!;
          const canLead = of.isr.includes(preferred) && isAlive(metadata, preferred);
          expect(command !== null).toBe(of.group === 0 && canLead && of.leader !== preferred);
          if (command === null) continue;
          const { state, noOpReason } = applyCommand(metadata, command);
          expect(noOpReason).toBe(null);
          expect(state.partitions.get(partitionKey(of.topic, of.partition))!.isr).toEqual(of.isr);
          metadata = state;
        }
      }
    }),
  );
});
