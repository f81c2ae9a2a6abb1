import { expect } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { Broker } from "../../broker/index.ts";
import type { ReplicationMode } from "../../metadata/topicOptions.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { createWorld } from "../../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { World } from "../../world/world.ts";

/** A cluster with one topic whose three partitions have different leaders. */
export class Cluster {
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

  each(
    kind: "kill" | "restart" | "removeNode" | "wipeDisk" | "backUpDisk" | "restoreDisk",
    nodes: readonly number[],
  ): void {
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
    const all = this.world.processes;
    const { nodes, partitions } = this.broker(node).metadata;
    expect(nodes.get(nodeId(node))).toMatchObject({ state: "member", generation });
    expect([...partitions.values()].map(({ isr }) => isr.length)).toEqual(
      Array(3).fill(all.length),
    );
    expect(all.map((each) => this.records(each.node))).toEqual(all.map(() => this.#sent));
  }
}
