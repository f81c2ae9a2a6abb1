import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { PartitionMetadata } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import { booted, responseTo } from "../testing/clusterRequests.ts";
import { produceResult } from "../testing/testCluster.ts";
import type { TestCluster } from "../testing/testCluster.ts";

const BACKLOG = 30;

/** Kafka's lag limit, and one batch per fetch. */
function createCluster(replicationFactor: number): TestCluster {
  const cluster = booted({ replicaLagTimeMaxUs: 30_000_000, fetchMaxBytes: 1 });
  cluster.createTopic("orders", 1, replicationFactor, 1);
  return cluster;
}

function orders(cluster: TestCluster): PartitionMetadata {
  return cluster.broker(1).metadata.partitions.get("orders-0")!;
}

/** Returns the time until the acknowledgment. */
function write(cluster: TestCluster): number {
  const { nowUs } = cluster;
  const request = cluster.produce(orders(cluster).leader, "orders", 0, "a", -1);
  cluster.runUntil(() => request.response !== null);
  expect(produceResult(request).errorCode).toBe(ErrorCode.NONE);
  return request.atUs - nowUs;
}

/** Leaves n3 with records that take it three seconds to copy. */
function writeBacklog(cluster: TestCluster): void {
  for (let count = 0; count < BACKLOG; count++) write(cluster);
  cluster.diskUs.set(3, 100_000);
}

function reassign(cluster: TestCluster, replicas: readonly number[]): void {
  const partitions = [{ topic: "orders", partition: 0, replicas: replicas.map(nodeId) }];
  responseTo(cluster, { api: "alterPartitionReassignments", partitions, timeoutMs: 3_000 });
}

function expectPromptWritesWhileCopying(cluster: TestCluster): void {
  const copied = (): number => cluster.broker(3).replicas.get("orders-0")?.logEndOffset ?? 0;
  const before = copied();
  cluster.runUntil(
    () => copied() > before + 2 && !cluster.broker(1).metadata.nodes.get(nodeId(3))!.isFenced,
  );
  expect(orders(cluster).isr).not.toContain(3);
  expect(write(cluster)).toBeLessThan(50_000);
  cluster.runUntil(() => orders(cluster).isr.includes(nodeId(3)));
}

describe("acks=all does not wait for a follower outside the ISR", () => {
  test("that a move has added", () => {
    const cluster = createCluster(2);
    writeBacklog(cluster);
    reassign(cluster, [1, 3]);
    expectPromptWritesWhileCopying(cluster);
  });

  test("after a change of leader", () => {
    const cluster = createCluster(2);
    writeBacklog(cluster);
    reassign(cluster, [2, 1, 3]);
    const partitions = [{ topic: "orders", partition: 0 }];
    responseTo(cluster, { api: "electLeaders", electionType: 0, partitions, timeoutMs: 3_000 });
    cluster.runUntil(() => orders(cluster).leader === 2);
    expectPromptWritesWhileCopying(cluster);
  });

  test("that was caught up before it was fenced", () => {
    const cluster = createCluster(3);
    write(cluster);
    cluster.cut(3);
    cluster.runUntil(() => orders(cluster).isr.length === 2);
    writeBacklog(cluster);
    cluster.heal();
    expectPromptWritesWhileCopying(cluster);
  });

  test("that kept fetching while it was fenced, and then restarted", () => {
    const cluster = createCluster(3);
    cluster.step(3, { kind: "handOver" });
    cluster.runUntil(() => orders(cluster).isr.length === 2);
    write(cluster);
    cluster.run(500_000);
    cluster.kill(3);
    writeBacklog(cluster);
    cluster.restart(3);
    expectPromptWritesWhileCopying(cluster);
  });
});
