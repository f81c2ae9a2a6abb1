import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { Cluster } from "../../sim/testing/cluster.contract.ts";

const controllerOf = ({ world }: Cluster) =>
  world.processes.find(({ broker }) => broker?.raft?.role === "leader")!.broker!;

const followersOf = (cluster: Cluster): number[] =>
  cluster.world.processes
    .map(({ node }) => node)
    .filter((node) => node !== controllerOf(cluster).id);

const errorsOf = ({ world }: Cluster): string =>
  world.history.requests
    .map(({ outcome }) => (outcome?.kind === "answered" ? outcome.errorMessage : ""))
    .join("\n");

function remove(cluster: Cluster, node: number): void {
  cluster.each("kill", [node]);
  cluster.wait(2.5);
  cluster.each("removeNode", [node]);
  cluster.wait(2.5);
}

function wipe(cluster: Cluster, node: number): void {
  cluster.each("wipeDisk", [node]);
  cluster.each("restart", [node]);
  cluster.wait(10);
}

test("one of two voters is not removed, even if it returns to commit its own removal", () => {
  const cluster = new Cluster({});
  const [first, second] = followersOf(cluster) as [number, number];
  remove(cluster, first);
  cluster.act({ kind: "setCheckQuorum", on: false });
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  cluster.wait(1);
  remove(cluster, second);
  cluster.wait(5);
  cluster.each("restart", [second]);
  cluster.wait(5);
  expect(cluster.broker(second).isInService).toBe(true);
  expect(errorsOf(cluster)).toMatch(
    /the metadata group without a majority: it needs 2 of its voters \(nodes \d and \d\)/,
  );
});

test("a removal counts an earlier one that is not committed yet", () => {
  const cluster = new Cluster({ checkQuorum: false });
  const [first, second] = followersOf(cluster) as [number, number];
  const hold = (node: number, on: boolean) =>
    cluster.act({ kind: "holdStage", node, stage: "persist", on });
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  cluster.each("kill", [first]);
  cluster.wait(3);
  // Each follower sends heartbeats in turn, but neither acknowledges the first removal.
  hold(second, true);
  cluster.each("removeNode", [first]);
  cluster.wait(0.3);
  cluster.each("kill", [second]);
  cluster.wait(3);
  cluster.each("removeNode", [second]);
  cluster.each("restart", [first]);
  cluster.wait(5);
  cluster.each("restart", [second]);
  cluster.wait(8);
  expect(cluster.broker(second).isInService).toBe(true);
  expect(controllerOf(cluster).raft!.status().confState.voters).toHaveLength(2);
});

test.each([[[5]], [[5, 4]]])(
  "a disk rejoins a Raft partition whose replicas %j were removed",
  (removed) => {
    const cluster = new Cluster({ nodeCount: 5 }, "raft", 5);
    cluster.produce();
    for (const node of removed) remove(cluster, node);
    for (const node of [3, 2]) {
      wipe(cluster, node);
      expect(cluster.broker(node)).toMatchObject({ isInService: true, generation: 1 });
      expect(cluster.records(node)).toBe(3);
      for (const { isr } of cluster.broker(1).metadata.partitions.values())
        expect(isr).toHaveLength(5 - removed.length);
    }
  },
);

test("one of a Raft partition's two replicas is neither removed nor replaced", () => {
  const cluster = new Cluster({}, "raft", 2);
  const obstacle =
    /Raft group of orders-1 without a majority.*nodes 2 and 3.*"delete-topic orders"/;
  remove(cluster, 3);
  cluster.wait(5);
  expect(errorsOf(cluster)).toMatch(obstacle);
  wipe(cluster, 3);
  expect(cluster.broker(3).repairObstacle).toMatch(obstacle);
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  cluster.wait(5);
  expect(cluster.broker(3).isInService).toBe(true);
});

test("a replaced disk counts for a Raft partition only once it is a voter there", () => {
  const cluster = new Cluster({}, "raft");
  const raftGroup = "orders-0";
  cluster.act({ kind: "setManual", raftGroup, on: true });
  wipe(cluster, 3);
  cluster.act({ kind: "setCheckQuorum", on: false });
  cluster.act({ kind: "dropInbox", raftGroup });
  cluster.each("kill", [1]);
  cluster.each("restart", [1]);
  cluster.wait(4);
  cluster.act({ kind: "timeOut", node: 1, raftGroup });
  const partition = () => cluster.broker(1).metadata.partitions.get(raftGroup)!;
  for (const { leaderEpoch } = partition(); partition().leaderEpoch === leaderEpoch;) {
    cluster.wait(0.2);
    cluster.act({ kind: "deliverInbox", raftGroup });
  }
  expect(cluster.broker(1).metadata.nodes.get(nodeId(3))?.state).toBe("member");
  expect(partition().isr).toEqual([1, 2]);
});

test("with emptyRaftLogs, a partition that is created after replacements starts with the new disks", () => {
  const cluster = new Cluster({ emptyRaftLogs: true }, "raft");
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  wipe(cluster, 2);
  wipe(cluster, 3);
  const shape = { partitionCount: 3, replicationFactor: 3, minInsyncReplicas: 2 };
  cluster.act({ kind: "createTopic", topic: "orders", replicationMode: "raft", ...shape });
  cluster.wait(4);
  cluster.produce();
  cluster.expectRepaired(3, 1);
});

test("a lost disk is replaced although a reassignment waits for it, whereas a removal names the fix", () => {
  const cluster = new Cluster({}, "isr", 2);
  cluster.produce();
  cluster.each("kill", [3]);
  const replicas = [1, 3].map(nodeId);
  cluster.wait(4);
  cluster.act({
    kind: "admin",
    command: { kind: "reassign", topic: "orders", partition: 0, replicas },
  });
  cluster.wait(15);
  cluster.each("removeNode", [3]);
  cluster.wait(15);
  expect(errorsOf(cluster)).toMatch('"reassign orders-0 1,2"');
  wipe(cluster, 3);
  expect(cluster.broker(3).metadata.partitions.get("orders-0")).toMatchObject({
    replicas,
    isr: replicas,
  });
});

test("a lost disk of one of two voters reports that no controller can replace it", () => {
  const cluster = new Cluster({ nodeCount: 2 }, "isr", 2);
  const [follower] = followersOf(cluster) as [number];
  wipe(cluster, follower);
  expect(cluster.broker(follower).repairObstacle).toMatch(
    /requires a controller.*restore the latest disk/,
  );
});

test("a topic whose deletion has failed still takes records", () => {
  const cluster = new Cluster({});
  cluster.act({ kind: "powerCut" });
  cluster.act({ kind: "deleteTopic", topic: "orders" });
  cluster.wait(cluster.world.options.clientCreateTimeoutUs / 1e6 + 1);
  cluster.act({ kind: "powerOn" });
  cluster.wait(5);
  cluster.produce();
  expect(cluster.records(1)).toBe(3);
});
