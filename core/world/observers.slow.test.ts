import { describe, expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import type { ReplicationMode } from "../metadata/topicOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { runOptionsError } from "../run/runSchema.ts";
import { Cluster } from "../sim/testing/cluster.contract.ts";

const SIX = { nodeCount: 6, controllerCount: 3, rackCount: 3, checkProgress: true };

function start(options: Partial<RunOptions> = SIX, mode: ReplicationMode = "isr") {
  const cluster = new Cluster(options, mode);
  const { world } = cluster;
  const controller = () =>
    world.processes.find(({ broker }) => broker?.raft?.role === "leader")?.broker ?? undefined;
  return {
    cluster,
    controller,
    members: () => controller()?.raft?.status().confState,
    nodeOf: (node: number) => controller()?.metadata.nodes.get(nodeId(node)),
    /** Sends a record to each partition, and returns the outcomes. */
    write: () => {
      cluster.produce();
      return world.history.operations.slice(-3).map(({ state }) => state);
    },
    place: (partition: number, replicas: readonly number[]) => {
      const command = { topic: "orders", partition, replicas: replicas.map(nodeId) };
      cluster.act({ kind: "admin", command: { kind: "reassign", ...command } });
      cluster.wait(4);
    },
  };
}

const WRITTEN = ["done", "done", "done"];

test.each([
  [3, true],
  [undefined, false],
])("with controllerCount %s, six brokers outlast a rack and n5: %s", (controllerCount, lasts) => {
  const { controllerCount: _, ...others } = SIX;
  const { cluster, controller } = start({ ...others, ...(controllerCount && { controllerCount }) });
  // A partition may lose two of its three replicas, so it can only be written with a minimum of one.
  const config = { minInsyncReplicas: 1, uncleanLeaderElection: false };
  cluster.act({ kind: "admin", command: { kind: "alterTopic", topic: "orders", ...config } });
  cluster.produce();
  cluster.each("kill", [1, 4, 5]);
  cluster.wait(8);
  cluster.produce();
  // The client first waits for the old leader.
  cluster.wait(4);
  expect(controller() !== undefined).toBe(lasts);
  const states = cluster.world.history.operations.slice(-3).map(({ state }) => state);
  expect(states.every((state) => state === "done")).toBe(lasts);
});

test("observers elect no controller, however many of them run", () => {
  const { cluster, controller } = start();
  cluster.each("kill", [1, 2]);
  cluster.wait(8);
  expect(controller()).toBeUndefined();
  expect(cluster.world.act({ kind: "timeOut", node: 4 })).toMatchObject({ ok: false });
});

describe.each(["isr", "raft"] as const)("in %s mode", (mode) => {
  test("observers alone hold and lead a partition, and replace its leader", () => {
    const { cluster, controller, place, write } = start(SIX, mode);
    for (const partition of [0, 1, 2]) place(partition, [4, 5, 6]);
    cluster.each("kill", [controller()!.metadata.partitions.get("orders-0")!.leader]);
    cluster.wait(6);
    expect(write()).toEqual(WRITTEN);
  });

  test.each([
    ["wipeDisk", 2],
    ["wipeDisk", 5],
    ["restoreDisk", 2],
    ["restoreDisk", 5],
  ] as const)("after %s, n%i returns in its old role", (kind, node) => {
    const options = { ...SIX, snapshotEntries: 8, snapshotTrailingEntries: 0 };
    const { cluster, members, nodeOf, place, write } = start(options, mode);
    place(0, [2, 5, 6]);
    cluster.each("backUpDisk", [node]);
    place(1, [2, 5, 4]);
    write();
    cluster.each(kind, [node]);
    cluster.each("restart", [node]);
    cluster.wait(14);
    expect(nodeOf(node)).toMatchObject({ state: "member", generation: 1, isFenced: false });
    expect(members()).toMatchObject({ voters: [1, 2, 3], learners: [4, 5, 6] });
    expect(write()).toEqual(WRITTEN);
    expect(cluster.broker(node).replicas.get("orders-0")?.logEndOffset).toBe(2);
  });
});

test("an added node becomes a member that holds partitions, but no voter", () => {
  const { cluster, members, nodeOf, place, write } = start();
  expect(cluster.world.act({ kind: "addLearner" })).toMatchObject({ ok: false });
  cluster.act({ kind: "addNode" });
  cluster.wait(4);
  expect(nodeOf(7)).toMatchObject({ state: "member" });
  expect(members()).toMatchObject({ voters: [1, 2, 3], learners: [4, 5, 6, 7] });
  expect(cluster.broker(7).raft?.status().confState).toEqual(members());
  place(0, [7, 5, 6]);
  expect(write()).toEqual(WRITTEN);
  expect(cluster.records(7)).toBe(1);
});

test.each([
  [2, { voters: [1, 3], learners: [4, 5, 6] }],
  [5, { voters: [1, 2, 3], learners: [4, 6] }],
])("no other node takes the role of a removed n%i, until it is repaired", (node, left) => {
  const { cluster, members, write } = start();
  cluster.each("kill", [node]);
  cluster.wait(5);
  cluster.each("removeNode", [node]);
  cluster.wait(3);
  expect(members()).toMatchObject(left);
  expect(write()).toEqual(WRITTEN);
  cluster.act({ kind: "repair", node });
  cluster.wait(5);
  expect(members()).toMatchObject({ voters: [1, 2, 3], learners: [4, 5, 6] });
});

test("an observer can be removed while a voter of two is fenced", () => {
  const { cluster, controller, nodeOf } = start({ nodeCount: 5, controllerCount: 2 });
  cluster.each("kill", [5]);
  cluster.wait(4);
  cluster.act({ kind: "handOver", node: 3 - controller()!.id });
  cluster.wait(2);
  cluster.each("removeNode", [5]);
  cluster.wait(3);
  expect(nodeOf(5)).toMatchObject({ state: "removed" });
});

describe("a single controller", () => {
  const ONE = { nodeCount: 4, controllerCount: 1, checkProgress: true };

  test("replaces the disks of two observers at once", () => {
    const { cluster, members, nodeOf, place } = start(ONE);
    for (const partition of [0, 1, 2]) place(partition, [1, 2, 3]);
    cluster.each("wipeDisk", [2, 3]);
    cluster.each("restart", [2, 3]);
    cluster.wait(10);
    const repaired = { state: "member", generation: 1 };
    expect([2, 3].map(nodeOf)).toMatchObject([repaired, repaired]);
    expect(members()).toMatchObject({ voters: [1], learners: [2, 3, 4] });
  });

  test("founds no second cluster on an empty disk, and resumes on its own", () => {
    const { cluster, controller, write } = start(ONE);
    cluster.each("kill", [1]);
    cluster.each("backUpDisk", [1]);
    cluster.each("wipeDisk", [1]);
    cluster.each("restart", [1]);
    cluster.wait(6);
    expect(cluster.broker(1).outOfService).toContain("is empty");
    expect(controller()).toBeUndefined();
    cluster.each("restoreDisk", [1]);
    cluster.each("restart", [1]);
    cluster.wait(8);
    expect(write()).toEqual(WRITTEN);
  });

  test("learns from the observers that its disk is outdated", () => {
    const { cluster, place } = start(ONE);
    cluster.each("backUpDisk", [1]);
    place(0, [4, 3, 2]);
    cluster.each("restoreDisk", [1]);
    cluster.each("restart", [1]);
    cluster.wait(6);
    expect(cluster.broker(1).outOfService).toContain("is outdated");
  });
});

test("a controllerCount of 0, or above the number of nodes, is rejected", () => {
  expect(runOptionsError({ controllerCount: 0 })).toMatch(/controllerCount .*1 to 9/);
  expect(runOptionsError({ nodeCount: 6, controllerCount: 7 })).toBe(
    "controllerCount (7) must not exceed nodeCount (6)",
  );
});
