import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { Broker } from "../../broker/index.ts";
import type { ReplicationMode } from "../../metadata/topicOptions.ts";
import type { ActionBody } from "../actions/actions.ts";
import { createWorld } from "../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../run/runOptions.ts";
import type { RunOptions } from "../run/runOptions.ts";
import type { World } from "../world/world.ts";

const NODES = [1, 2, 3];

/** A cluster with one topic whose three partitions have different leaders. */
class Cluster {
  readonly world: World;
  #sent = 0;

  constructor(
    options: Partial<RunOptions>,
    replicationMode: ReplicationMode = "isr",
    replicationFactor = 3,
  ) {
    const run = { seed: 1, options: { ...DEFAULT_RUN_OPTIONS, ...options }, actions: [] };
    this.world = createWorld(run);
    const minInsyncReplicas = Math.min(2, replicationFactor);
    const shape = { partitionCount: 3, replicationFactor, minInsyncReplicas, replicationMode };
    this.act({ kind: "createTopic", topic: "orders", ...shape });
    this.wait(8);
  }

  act(action: ActionBody): void {
    expect(this.world.act(action)).toMatchObject({ ok: true });
  }

  each(kind: "kill" | "restart" | "wipeDisk", nodes: readonly number[]): void {
    for (const node of nodes) this.act({ kind, node });
  }

  wait(seconds: number): void {
    this.world.runUntil(this.world.nowUs + seconds * 1_000_000);
    expect(this.world.violation).toBeNull();
  }

  /** Adds one record to each partition. */
  produce(): void {
    for (const partition of [0, 1, 2]) {
      const record = { key: "k", value: `${this.#sent++}`, acks: -1, node: null } as const;
      this.act({ kind: "produce", topic: "orders", partition, ...record });
    }
    this.wait(2);
  }

  broker(node: number): Broker {
    return this.world.processes[node - 1]!.broker!;
  }

  /** The number of records that a broker stores. */
  records(node: number): number {
    return [...this.broker(node).replicas.values()].reduce((sum, log) => sum + log.logEndOffset, 0);
  }

  expectRepaired(node: number, generation: number): void {
    const { nodes, partitions } = this.broker(node).metadata;
    expect(nodes.get(nodeId(node))).toMatchObject({ state: "member", generation });
    expect([...partitions.values()].map(({ isr }) => isr.length)).toEqual([3, 3, 3]);
    expect(NODES.map((each) => this.records(each))).toEqual(NODES.map(() => this.#sent));
  }
}

describe.each([
  { mode: "isr", shippedConfig: false },
  { mode: "isr", shippedConfig: true },
  { mode: "raft", shippedConfig: false },
  { mode: "raft", shippedConfig: true },
] as const)("mode $mode, shipped configuration: $shippedConfig", ({ mode, shippedConfig }) => {
  const cases = NODES.flatMap((node) =>
    (["wipeDisk", "restoreDisk"] as const).flatMap((kind) =>
      [[], NODES].map((killed) => ({ node, kind, killed })),
    ),
  );

  test.each(cases)(
    "$kind on n$node loses no records while nodes $killed are down",
    ({ node, kind, killed }) => {
      const cluster = new Cluster({ shippedConfig }, mode);
      cluster.produce();
      cluster.act({ kind: "backUpDisk", node });
      cluster.produce();
      cluster.each("kill", killed);
      cluster.act({ kind, node });
      cluster.each("restart", killed.length > 0 ? killed : [node]);
      cluster.wait(20);
      cluster.expectRepaired(node, 1);
    },
  );

  test("a disk restored from a backup that predates an earlier replacement is replaced again", () => {
    const cluster = new Cluster({ shippedConfig }, mode);
    cluster.act({ kind: "backUpDisk", node: 3 });
    for (const kind of ["wipeDisk", "restoreDisk"] as const) {
      cluster.produce();
      cluster.act({ kind, node: 3 });
      cluster.each("restart", [3]);
      cluster.wait(20);
    }
    cluster.expectRepaired(3, 2);
  });
});

test("a disk restored from an up-to-date backup is not replaced", () => {
  const cluster = new Cluster({});
  cluster.produce();
  cluster.each("kill", [3]);
  cluster.act({ kind: "backUpDisk", node: 3 });
  cluster.act({ kind: "restoreDisk", node: 3 });
  cluster.each("restart", [3]);
  cluster.wait(10);
  cluster.expectRepaired(3, 0);
});

test("a broker with an empty disk cannot form a majority with a broker that is missing records", () => {
  const cluster = new Cluster({});
  cluster.each("kill", [1]);
  cluster.wait(6);
  cluster.produce();
  cluster.each("kill", [2]);
  cluster.each("wipeDisk", [3]);
  cluster.each("restart", [1, 3]);
  cluster.wait(15);
  expect(cluster.broker(1).raft?.lead).toBe(0);
  expect(cluster.broker(3).outOfService).toMatch(/is empty.*requires a controller/);
  cluster.each("restart", [2]);
  cluster.wait(20);
  cluster.expectRepaired(3, 1);
});

test("two brokers with wiped disks do not overwrite the third broker's data", () => {
  const cluster = new Cluster({ shippedConfig: true });
  cluster.produce();
  cluster.each("wipeDisk", [2, 3]);
  cluster.each("restart", [2, 3]);
  cluster.wait(20);
  expect(cluster.records(1)).toBe(3);
  for (const node of [2, 3]) expect(cluster.broker(node).outOfService).toMatch(/is empty/);
});

test("a lost disk that held a partition's only replica is not replaced until the topic is deleted", () => {
  const cluster = new Cluster({}, "isr", 1);
  cluster.produce();
  cluster.each("wipeDisk", [3]);
  cluster.each("restart", [3]);
  cluster.wait(15);
  expect(cluster.broker(3).outOfService).toMatch(
    /only in-sync copy of orders-\d.*delete the topic/,
  );
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  cluster.wait(15);
  expect(cluster.broker(3).metadata.nodes.get(nodeId(3))).toMatchObject({ state: "member" });
});
