import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import {
  aliveIds,
  assignReplicas,
  targetOf,
  DEFAULT_TOPIC_CONFIG,
  isMember,
  partitionKey,
} from "../../metadata/index.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { anyBrokers, rackGap, spreadOf } from "../../metadata/testing/anyRacks.ts";
import type { RackedBrokers } from "../../metadata/testing/anyRacks.ts";
import { nextForPartition } from "../controller/elector.ts";
import { applyAll, fence, inRacks, nodesOf, withTopic } from "../testing/metadataOf.ts";
import { planRebalance } from "./rebalance.ts";

interface Placement {
  readonly nodeCount: number;
  readonly assignment: readonly (readonly NodeId[])[];
}

const anyPlacement: fc.Arbitrary<Placement> = fc
  .tuple(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 1, max: 3 }))
  .chain(([nodeCount, replicationFactor]) => {
    const nodes = Array.from({ length: nodeCount }, (_, at) => nodeId(at + 1));
    const length = Math.min(replicationFactor, nodeCount);
    const replicas = fc.shuffledSubarray(nodes, { minLength: length, maxLength: length });
    return fc.record({
      nodeCount: fc.constant(nodeCount),
      assignment: fc.array(replicas, { minLength: 1, maxLength: 12 }),
    });
  });

function metadataOf({ nodeCount, assignment }: Placement): ClusterMetadata {
  const created = applyAll(nodesOf(nodeCount), {
    kind: "createTopic",
    topic: "t",
    topicId: "1".repeat(32),
    partitionCount: assignment.length,
    replicationFactor: assignment[0]!.length,
    assignment,
    config: DEFAULT_TOPIC_CONFIG,
  });
  return assignment.reduce(
    (state, replicas, partition) =>
      applyAll(state, { kind: "assignPartition", topic: "t", partition, replicas }),
    created,
  );
}

/** Completes all moves, with all replicas in sync. */
function execute(before: ClusterMetadata): ClusterMetadata {
  let metadata = before;
  for (const { partition, replicas } of planRebalance(before)) {
    const key = partitionKey(partition.topic, partition.partition);
    metadata = applyAll(metadata, {
      kind: "reassignPartition",
      ...seenEpochs(partition),
      replicas,
    });
    const moving = metadata.partitions.get(key)!;
    if (moving.addingReplicas.length === 0) continue;
    const isr = moving.replicas.filter((node) => isMember(metadata, node));
    const brokerEpochs = isr.map((node) => metadata.nodes.get(node)!.brokerEpoch);
    metadata = applyAll(metadata, { kind: "updateIsr", ...seenEpochs(moving), isr, brokerEpochs });
    metadata = applyAll(metadata, nextForPartition(metadata, metadata.partitions.get(key)!)!);
  }
  return metadata;
}

function counts(metadata: ClusterMetadata, of: (replicas: readonly NodeId[]) => readonly NodeId[]) {
  const count = new Map(aliveIds(metadata).map((node) => [node, 0]));
  for (const partition of metadata.partitions.values()) {
    for (const node of of(targetOf(partition))) count.set(node, (count.get(node) ?? 0) + 1);
  }
  return [...count.values()];
}

const replicaCounts = (metadata: ClusterMetadata): number[] =>
  counts(metadata, (replicas) => replicas);
const leaderCounts = (metadata: ClusterMetadata): number[] =>
  counts(metadata, (replicas) => replicas.slice(0, 1));

test("a rebalance spreads replicas and leaders evenly while copying as little as possible", () => {
  fc.assert(
    fc.property(anyPlacement, (placement) => {
      const before = metadataOf(placement);
      const after = execute(before);
      expect(spreadOf(replicaCounts(after))).toBeLessThanOrEqual(1);
      expect(planRebalance(after)).toEqual([]);
      // The replicas in excess of an even spread, which is the minimum that must be copied.
      const loads = replicaCounts(before).sort((a, b) => b - a);
      const total = loads.reduce((sum, load) => sum + load, 0);
      const least = Math.floor(total / loads.length);
      const roomy = total % loads.length;
      const surplus = loads.map((load, at) => Math.max(0, load - least - (at < roomy ? 1 : 0)));
      const copied = [...after.partitions].reduce((sum, [key, { replicas }]) => {
        const was = before.partitions.get(key)!.replicas;
        return sum + replicas.filter((node) => !was.includes(node)).length;
      }, 0);
      expect(copied).toBe(surplus.reduce((sum, load) => sum + load, 0));
      // No node with the most leaders can pass one, even indirectly, to a node with two fewer.
      expect(Math.max(...leaderCounts(after))).toBe(leastMaximum(after));
    }),
    { numRuns: scaled(300) },
  );
});

/** The lowest possible maximum, found by trying every way to pass leadership on. */
function leastMaximum(metadata: ClusterMetadata): number {
  const partitions = [...metadata.partitions.values()].map(targetOf);
  const nodes = aliveIds(metadata);
  for (let most = 1; ; most++) {
    const led = new Map<NodeId, number[]>(nodes.map((node) => [node, []]));
    const place = (at: number, seen: Set<NodeId>): boolean =>
      partitions[at]!.some((node) => {
        if (seen.has(node)) return false;
        seen.add(node);
        const own = led.get(node)!;
        const free = own.length < most ? own.length : own.findIndex((other) => place(other, seen));
        if (free < 0) return false;
        own[free] = at;
        return true;
      });
    if (partitions.every((_, at) => place(at, new Set()))) return most;
  }
}

test("a new node gets its share of replicas, and a fenced node gets none", () => {
  const four = applyAll(withTopic(nodesOf(3), "t", 4, 3), {
    kind: "addNode",
    node: nodeId(4),
    address: "n4:9092",
    generation: 0,
  });
  expect(planRebalance(fence(four, 4))).toEqual([]);
  const after = execute(four);
  expect(replicaCounts(after)).toEqual([3, 3, 3, 3]);
  expect(leaderCounts(after)).toEqual([1, 1, 1, 1]);
});

test("replicas on a removed node move to other nodes if enough of them remain", () => {
  const placed = withTopic(nodesOf(4), "t", 4, 3);
  const dead = [...fence(placed, 4).partitions.keys()].reduce(
    (state, key) => {
      const command = nextForPartition(state, state.partitions.get(key)!);
      return command === null ? state : applyAll(state, command);
    },
    fence(placed, 4),
  );
  const removed = applyAll(dead, { kind: "removeNode", node: nodeId(4), generation: 1 });
  const after = execute(removed);
  expect(replicaCounts(after)).toEqual([4, 4, 4]);
  expect(leaderCounts(after).toSorted((a, b) => a - b)).toEqual([1, 1, 2]);
  const few = withTopic(nodesOf(3), "t", 3, 3);
  const down = [...fence(few, 3).partitions.keys()].reduce(
    (state, key) => {
      return applyAll(state, nextForPartition(state, state.partitions.get(key)!)!);
    },
    fence(few, 3),
  );
  const gone = applyAll(down, { kind: "removeNode", node: nodeId(3), generation: 1 });
  expect(planRebalance(gone)).toEqual([]);
});

test("partitions with a Raft group move too", () => {
  const raft = withTopic(nodesOf(2), "r", 3, 1, { replicationMode: "raft" });
  const grown = applyAll(raft, {
    kind: "addNode",
    node: nodeId(3),
    address: "n3:9092",
    generation: 0,
  });
  expect(planRebalance(grown).map(({ replicas }) => replicas)).toEqual([[3]]);
});

type Assignment = Placement["assignment"];

/** Brokers with partitions that are placed at random, or by the controller before some of the brokers joined. */
const anyRackedCluster: fc.Arbitrary<readonly [RackedBrokers, Assignment]> = anyBrokers.chain(
  (brokers) => {
    const { nodes, racks } = brokers;
    const assignment = fc.integer({ min: 1, max: Math.min(5, nodes.length) }).chain((factor) => {
      const replicas = fc.shuffledSubarray([...nodes], { minLength: factor, maxLength: factor });
      const placed = fc
        .tuple(fc.subarray([...nodes], { minLength: factor }), fc.integer({ min: 1, max: 60 }))
        .map(([some, count]) => assignReplicas(some, count, factor, (node) => racks[node - 1]));
      return fc.oneof(placed, fc.array(replicas, { minLength: 1, maxLength: 40, size: "max" }));
    });
    return fc.tuple(fc.constant(brokers), assignment);
  },
);

/** The assignment once the planned moves are complete. */
function rebalanced({ nodes, racks, fenced }: RackedBrokers, assignment: Assignment): Assignment {
  const placed = inRacks(metadataOf({ nodeCount: nodes.length, assignment }), racks);
  const after = [...assignment];
  const moves = planRebalance(fenced.reduce((state, node) => fence(state, node), placed));
  for (const { partition, replicas } of moves) after[partition.partition] = replicas;
  return after;
}

/** The most leaderships that one broker inherits when another fails. */
function mostInherited(assignment: Assignment): number {
  const pairs = assignment.filter(({ length }) => length > 1).map((one) => one.slice(0, 2).join());
  return Math.max(0, ...pairs.map((pair) => pairs.filter((other) => other === pair).length));
}

test("a rebalance repairs every crowded rack, and otherwise concentrates neither racks nor successors", () => {
  fc.assert(
    fc.property(anyRackedCluster, ([brokers, before]) => {
      const after = rebalanced(brokers, before);
      const live = brokers.nodes.filter((node) => !brokers.fenced.includes(node));
      const isCrowded = (replicas: readonly NodeId[]) => rackGap(brokers, replicas, live) > 1;
      expect(after.filter(isCrowded)).toEqual([]);
      const isWorse = (replicas: readonly NodeId[], at: number): boolean =>
        rackGap(brokers, replicas) > Math.max(1, rackGap(brokers, before[at]!)) ||
        new Set(replicas).size !== before[at]!.length ||
        replicas.some((node) => !live.includes(node) && !before[at]!.includes(node));
      expect(after.filter(isWorse)).toEqual([]);
      // Racks come first: the only broker of a rack must succeed all others, if there are two replicas.
      const limit = before.some(isCrowded) ? Infinity : mostInherited(before);
      expect(mostInherited(after)).toBeLessThanOrEqual(limit);
      expect(rebalanced(brokers, after)).toEqual(after);
    }),
    { numRuns: scaled(1_000) },
  );
});

const brokersIn = (racks: readonly (string | undefined)[]): RackedBrokers => ({
  nodes: racks.map((_, at) => nodeId(at + 1)),
  racks,
  fenced: [],
});

test("a rebalance spreads the successors of a fixed rotation without copying anything", () => {
  const brokers = brokersIn(Array.from({ length: 6 }));
  const rotation = Array.from({ length: 60 }, (_, partition) =>
    [0, 1, 2].map((at) => nodeId(((partition + at) % 6) + 1)),
  );
  const after = rebalanced(brokers, rotation);
  expect([mostInherited(rotation), mostInherited(after)]).toEqual([10, 5]);
  expect(after.map((one) => new Set(one))).toEqual(rotation.map((one) => new Set(one)));
});

test.each([2, 3])("new brokers get varied successors with %i replicas", (factor) => {
  const brokers = brokersIn(Array.from({ length: 6 }));
  const after = rebalanced(brokers, assignReplicas(brokers.nodes.slice(0, 3), 90, factor));
  // Each broker leads 15 partitions. With two replicas, copying the minimum pairs it with only three peers.
  expect(mostInherited(after)).toBeLessThanOrEqual(factor === 2 ? 6 : 5);
});

test("a replica on a removed node moves to the rack that has the fewest", () => {
  const assignment = [[1, 2, 3, 4, 5].map(nodeId)];
  const placed = inRacks(metadataOf({ nodeCount: 7, assignment }), "AABCBAB".split(""));
  const fenced = fence(placed, 5);
  const shrunk = applyAll(fenced, nextForPartition(fenced, fenced.partitions.get("t-0")!)!);
  const removed = applyAll(shrunk, { kind: "removeNode", node: nodeId(5), generation: 1 });
  expect(planRebalance(removed).map(({ replicas }) => replicas.includes(nodeId(7)))).toEqual([
    true,
  ]);
});
