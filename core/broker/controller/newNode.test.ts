import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { AdminResponse } from "../../wire/index.ts";
import { adminResult, produceResult, TestCluster } from "../testing/testCluster.ts";
import type { TestRequest } from "../testing/testCluster.ts";

const FOUR = nodeId(4);
const ADD = { kind: "addNode", node: FOUR, address: "n4:9092" } as const;

function createCluster(config = {}): TestCluster {
  const cluster = new TestCluster(3, config);
  cluster.boot();
  cluster.createTopic("orders", 3, 3, 2);
  return cluster;
}

function awaitResponse(cluster: TestCluster, request: TestRequest): AdminResponse {
  cluster.runUntil(() => request.response !== null);
  return adminResult(request);
}

function stateOf(cluster: TestCluster): string {
  return cluster.controller.metadata.nodes.get(FOUR)?.state ?? "unknown";
}

function votersOf(cluster: TestCluster): readonly number[] {
  return cluster.controller.raft!.status().confState.voters;
}

describe("a new node", () => {
  test("is admitted once it has sent a join request and an administrator has added it", () => {
    const cluster = createCluster();
    cluster.start(FOUR);
    cluster.run(2_000_000);
    expect(stateOf(cluster)).toBe("unknown");
    const added = awaitResponse(cluster, cluster.administer(cluster.controller.id, ADD));
    expect(added).toMatchObject({
      errorCode: ErrorCode.NONE,
      result: {
        facts: [
          { name: "node", value: "n4" },
          { name: "generation", value: 0 },
        ],
      },
    });
    expect(stateOf(cluster)).toBe("member");
    expect(votersOf(cluster)).toEqual([1, 2, 3, 4]);
    cluster.run(1_000_000);
    expect(cluster.broker(4).metadata.nodes.get(FOUR)).toMatchObject({
      address: "n4:9092",
      brokerEpoch: 1,
      isFenced: false,
    });
  });

  test("is not admitted before it sends a join request", () => {
    const cluster = createCluster();
    const early = cluster.administer(cluster.controller.id, ADD, 1_000);
    expect(awaitResponse(cluster, early)).toMatchObject({
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: "Node 4 has not sent a join request. Start it with an empty disk.",
    });
    expect(stateOf(cluster)).toBe("unknown");
    const pending = cluster.administer(cluster.controller.id, ADD);
    cluster.run(500_000);
    cluster.start(FOUR);
    expect(awaitResponse(cluster, pending).errorCode).toBe(ErrorCode.NONE);
  });

  test("can have replicas assigned to it and moved away again", () => {
    const cluster = createCluster();
    cluster.start(FOUR);
    awaitResponse(cluster, cluster.administer(cluster.controller.id, ADD));
    const produce = (value: string): void => {
      const { leader } = cluster.controller.metadata.partitions.get("orders-0")!;
      const request = cluster.produce(leader, "orders", 0, value, -1);
      cluster.runUntil(() => request.response !== null);
      expect(produceResult(request).errorCode).toBe(ErrorCode.NONE);
    };
    produce("before");
    const move = (...ids: number[]): void => {
      const replicas = ids.map(nodeId);
      const command = { kind: "reassign", topic: "orders", partition: 0, replicas } as const;
      expect(
        awaitResponse(cluster, cluster.administer(cluster.controller.id, command)).errorCode,
      ).toBe(0);
      cluster.runUntil(() => {
        const partition = cluster.controller.metadata.partitions.get("orders-0")!;
        return partition.addingReplicas.length === 0 && partition.replicas.join() === ids.join();
      });
    };
    move(4, 2, 3);
    cluster.run(200_000);
    expect(cluster.controller.metadata.partitions.get("orders-0")!.leader).toBe(4);
    produce("after");
    cluster.run(1_000_000);
    expect(cluster.broker(4).replicas.get("orders-0")!.logEndOffset).toBe(2);
    expect(cluster.broker(1).replicas.has("orders-0")).toBe(false);
    move(1, 2, 3);
    produce("last");
    cluster.run(1_000_000);
    expect(cluster.broker(1).replicas.get("orders-0")!.logEndOffset).toBe(3);
    expect(cluster.broker(4).replicas.has("orders-0")).toBe(false);
  });

  test("gets its share of the replicas in a rebalance", () => {
    const cluster = createCluster();
    cluster.createTopic("more", 5, 3, 2);
    cluster.start(FOUR);
    awaitResponse(cluster, cluster.administer(cluster.controller.id, ADD));
    const { result } = awaitResponse(
      cluster,
      cluster.administer(cluster.controller.id, { kind: "rebalance" }),
    );
    expect(result!.rows.length).toBeGreaterThan(0);
    cluster.runUntil(() =>
      [...cluster.controller.metadata.partitions.values()].every(
        ({ addingReplicas, isr, replicas }) =>
          addingReplicas.length === 0 && isr.length === replicas.length,
      ),
    );
    const keeps = [1, 2, 3, 4].map(
      (id) =>
        [...cluster.controller.metadata.partitions.values()].filter(({ replicas }) =>
          replicas.includes(nodeId(id)),
        ).length,
    );
    expect(keeps).toEqual([6, 6, 6, 6]);
    const again = awaitResponse(
      cluster,
      cluster.administer(cluster.controller.id, { kind: "rebalance" }),
    );
    expect(again.result!.rows).toEqual([]);
    for (const broker of cluster.alive) expect(broker.stopped).toBe(null);
  });

  test("can recover from a crash at any point while joining", () => {
    let isDone = false;
    let crashes = 0;
    for (let at = 0; !isDone; at += 3) {
      const cluster = createCluster({ snapshotEntries: 8, snapshotTrailingEntries: 2 });
      let count = 0;
      let mustCrash = false;
      cluster.onOutput = (node, output) => {
        if (node === 4 && output.kind === "disk" && count++ === at) mustCrash = true;
      };
      cluster.start(FOUR);
      const added = cluster.administer(cluster.controller.id, ADD, 60_000);
      cluster.runUntil(() => {
        if (mustCrash) {
          cluster.kill(4, at % 2 === 0 ? 0 : 7);
          cluster.restart(4);
          mustCrash = false;
          crashes++;
        }
        return added.response !== null;
      }, 30_000_000);
      expect(adminResult(added).errorCode).toBe(ErrorCode.NONE);
      isDone = count <= at;
    }
    expect(crashes).toBeGreaterThan(2);
  });

  const steps: readonly [string, (cluster: TestCluster) => boolean][] = [
    ["admitted", (cluster) => stateOf(cluster) === "joining"],
    ["a voter", (cluster) => votersOf(cluster).includes(4)],
  ];
  test.each(steps)(
    "becomes a member under the next controller if the first one dies when the node is %s",
    (_, is) => {
      const cluster = createCluster();
      cluster.start(FOUR);
      cluster.run(500_000);
      cluster.administer(cluster.controller.id, ADD);
      cluster.runUntil(() => is(cluster));
      cluster.kill(cluster.controller.id);
      cluster.runUntil(() =>
        cluster.alive.every(({ metadata }) => metadata.nodes.get(FOUR)?.state === "member"),
      );
      const { controller } = cluster;
      const request = cluster.administer(controller.id, ADD);
      expect(awaitResponse(cluster, request).errorCode).toBe(ErrorCode.NONE);
    },
  );

  test("can be removed, and rejoins with the next disk generation", () => {
    const cluster = createCluster();
    cluster.start(FOUR);
    awaitResponse(cluster, cluster.administer(cluster.controller.id, ADD));
    cluster.kill(4);
    const removed = awaitResponse(cluster, cluster.removeNode(4));
    expect(removed.result!.facts).toContainEqual({ name: "generation", value: 1 });
    expect(votersOf(cluster)).toEqual([1, 2, 3]);
    cluster.wipe(4, 1);
    cluster.restart(4);
    cluster.runUntil(() => stateOf(cluster) === "member");
    cluster.run(1_000_000);
    expect(cluster.controller.metadata.nodes.get(FOUR)).toMatchObject({
      generation: 1,
      isFenced: false,
    });
  });
});
