import { expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import { partitionKey } from "../metadata/index.ts";
import { ErrorCode } from "../wire/index.ts";
import { otherThan } from "./testing/clusterRequests.ts";
import { produceResult, TestCluster } from "./testing/testCluster.ts";

function startCluster(): TestCluster {
  const cluster = new TestCluster(3, {});
  cluster.boot();
  cluster.createTopic("orders", 3);
  return cluster;
}

test.each(["the controller", "another broker"])(
  "during a controlled shutdown, %s hands over all of its partitions before its session expires",
  (which) => {
    const cluster = startCluster();
    const id = which === "the controller" ? cluster.controller.id : otherThan(cluster);
    const leaving = cluster.broker(id);
    const inSync = () =>
      [...cluster.controller.metadata.partitions.values()].map(({ isr }) => isr.length);
    expect(leaving.led.size).toBe(1);
    cluster.step(id, { kind: "handOver" });
    cluster.run(500_000);
    expect(leaving.led.size).toBe(0);
    expect(leaving.raft?.role).toBe("follower");
    const leaders = [...cluster.controller.metadata.partitions.values()].map(
      ({ leader }) => leader,
    );
    expect(leaders).not.toContain(id);
    expect(inSync()).toEqual([2, 2, 2]);

    cluster.kill(id);
    const { leader } = cluster.controller.metadata.partitions.get(partitionKey("orders", id - 1))!;
    const produced = cluster.produce(leader, "orders", id - 1, "while it is away", -1);
    cluster.run(100_000);
    expect(produceResult(produced).errorCode).toBe(ErrorCode.NONE);

    cluster.restart(id);
    cluster.runUntil(() => inSync().every((count) => count === 3));
  },
);

test.each([0, 1, 2, 3])(
  "a shutdown %d ticks into a preferred election calls only one successor at a time",
  (ticks) => {
    const cluster = new TestCluster(3);
    cluster.boot();
    cluster.createTopic("orders", 1, 3, 1, { "replication.mode": "raft" });
    const replicas = [3, 1, 2].map(nodeId);
    const commands = [
      { kind: "reassign", topic: "orders", partition: 0, replicas },
      { kind: "electPreferredLeaders", topic: null },
    ] as const;
    for (const command of commands) {
      cluster.run(2_000_000);
      cluster.administer(cluster.controller.id, command);
    }
    const { groups } = cluster.broker(1).raftPartitions!;
    cluster.runUntil(() => groups.get("orders-0")!.metadata.transferee === 3);
    const calledAtUs: number[] = [];
    cluster.fateOf = (_from, _to, message) => {
      if (message.kind !== "raft" || message.group === 0) return "arrives";
      if (message.message.type !== "MsgTimeoutNow") return "arrives";
      calledAtUs.push(cluster.nowUs);
      return "lost";
    };
    cluster.run(ticks * 100_000);
    cluster.step(1, { kind: "handOver" });
    cluster.run(500_000);
    expect(calledAtUs).not.toEqual([]);
    expect(calledAtUs).toEqual([...new Set(calledAtUs)]);
  },
);
