/**
 * Simulations as the page runs them, with all invariants checked. Each workload runs at two sizes;
 * equal rates show that its cost is linear.
 */
import { threeBrokers } from "@chronik/core/sim";
import type { World } from "@chronik/core/sim";
import { createWorld } from "@chronik/core/sim/clients";
import type { Suite, Workload } from "../suite.ts";

const READY_US = 4_000_000;
const SECOND_US = 1_000_000;
const PARTITIONS_PER_TOPIC = 50;
const RECORDS_PER_SECOND = 1_000;
/** Slow enough that each action completes before the next one starts. */
const ACTIONS_PER_SECOND = 5;

/** An idle cluster with one topic. */
function worldAtRest(): World {
  const world = createWorld(threeBrokers(1), { keepHistory: false });
  world.runUntil(READY_US);
  return world;
}

function act(world: World, action: Parameters<World["act"]>[0]): void {
  const result = world.act(action);
  if (!result.ok) throw new Error(result.message);
}

/** The common setup is not measured, so the result reflects only the work that grows with `size`. */
function growing(
  name: string,
  what: string,
  unit: string,
  size: number,
  play: (world: World) => number,
): Workload {
  return {
    name: `${name}${size}`,
    what: `${size} ${what}`,
    unit,
    units: size,
    expected: { counted: size, violations: 0 },
    prepare: () => {
      const world = worldAtRest();
      return () => ({ counted: play(world), violations: world.violation === null ? 0 : 1 });
    },
  };
}

const partitions = (size: number): Workload =>
  growing("partitions", "partitions created", "partitions", size, (world) => {
    const count = () =>
      [...world.processes[0]!.broker!.metadata.partitions.values()].filter(
        ({ leader }) => leader > 0,
      ).length;
    const before = count();
    for (let topic = 0; topic < size / PARTITIONS_PER_TOPIC; topic++) {
      act(world, {
        kind: "createTopic",
        topic: `t${topic}`,
        partitionCount: PARTITIONS_PER_TOPIC,
        replicationFactor: 3,
        minInsyncReplicas: 2,
      });
    }
    while (count() - before < size) world.runUntil(world.nowUs + SECOND_US);
    return count() - before;
  });

const actions = (size: number): Workload =>
  growing("actions", "records sent manually, 5 per second", "actions", size, (world) => {
    const record = { topic: "orders", partition: 0, node: null, key: "k", value: "v" };
    for (let at = 0; at < size; at++) {
      act(world, { kind: "produce", ...record, acks: -1 });
      world.runUntil(world.nowUs + SECOND_US / ACTIONS_PER_SECOND);
    }
    world.runUntil(world.nowUs + SECOND_US);
    return endOf(world, 0);
  });

const records = (size: number): Workload =>
  growing("records", "records from a producer, 1,000 per second", "records", size, (world) => {
    act(world, {
      kind: "startProducer",
      client: 2,
      topic: "orders",
      recordsPerSecond: RECORDS_PER_SECOND,
      acks: -1,
      idempotent: true,
      keyCount: 100,
      valueBytes: 100,
    });
    const count = () => endOf(world, 0) + endOf(world, 1) + endOf(world, 2);
    while (count() < size) world.runUntil(world.nowUs + SECOND_US / 10);
    return size;
  });

const seconds = (size: number): Workload =>
  growing("seconds", "simulated seconds of an idle cluster", "seconds", size, (world) => {
    const fromUs = world.nowUs;
    world.runUntil(fromUs + size * SECOND_US);
    return (world.nowUs - fromUs) / SECOND_US;
  });

/** The number of records in a partition. */
function endOf({ processes }: World, partition: number): number {
  return processes[0]!.broker!.replicas.get(`orders-${partition}`)?.logEndOffset ?? 0;
}

/** Each workload at its typical size and at ten times that size. Tests pass `share` to scale them down. */
export function worldWorkloads(share = 1): readonly Workload[] {
  return [
    ...[100, 1_000].map((size) => partitions(size * Math.max(share, 0.5))),
    ...[100, 1_000].map((size) => actions(size * share)),
    ...[10_000, 100_000].map((size) => records(size * share)),
    ...[60, 600].map((size) => seconds(size * share)),
  ];
}

export const worldSuite: Suite = {
  name: "world",
  what: "full three-broker simulations as the page runs them, at a typical size and ten times larger",
  workloads: worldWorkloads(),
};
