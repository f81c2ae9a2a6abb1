import { expect, test } from "vitest";
import { Cluster } from "../../sim/testing/cluster.contract.ts";

const METHODS = ["copy", "overwrite"] as const;

function move(cluster: Cluster, node: number): void {
  for (const kind of ["kill", "backUpDisk", "restoreDisk", "restart"] as const)
    cluster.each(kind, [node]);
}

test.each(METHODS)("a backup (%s) cannot outvote the only broker that knows better", (method) => {
  const cluster = new Cluster({});
  cluster.each("kill", [3]);
  cluster.wait(6);
  cluster.each("backUpDisk", [2]);
  cluster.produce();
  cluster.each("kill", [1]);
  cluster.act({ kind: "restoreDisk", node: 2, method });
  cluster.wait(1);
  cluster.each("restart", [2, 3]);
  cluster.wait(8);
  expect(cluster.broker(2).diskProblem).toContain("Waiting for n1 to confirm");
  expect(cluster.broker(3).isInService).toBe(false);
  cluster.each("restart", [1]);
  cluster.wait(15);
  cluster.expectRepaired(2, 1);
});

test("a current copy waits through restarts, but only until it is confirmed once", () => {
  const cluster = new Cluster({});
  cluster.produce();
  cluster.each("kill", [3]);
  move(cluster, 2);
  for (const kind of ["kill", "restart"] as const) cluster.each(kind, [2]);
  cluster.wait(5);
  expect(cluster.broker(2)).toMatchObject({ outOfService: null, isInService: false });
  cluster.each("restart", [3]);
  cluster.wait(8);
  cluster.expectRepaired(2, 0);
  cluster.each("kill", [2, 3]);
  cluster.each("restart", [2]);
  cluster.wait(8);
  expect(cluster.broker(2).isInService).toBe(true);
});

test("a copy proceeds once the voter that is gone has been removed, as it advises", () => {
  const cluster = new Cluster({ nodeCount: 5 }, "isr", 5);
  cluster.each("kill", [5]);
  move(cluster, 2);
  cluster.wait(8);
  expect(cluster.broker(2).waitingReason).toMatch(/Waiting for n5 .* remove that voter/);
  cluster.each("removeNode", [5]);
  cluster.wait(8);
  expect(cluster.broker(2)).toMatchObject({ isInService: true, generation: 0 });
});

test("a message from before the lost writes does not confirm a backup", () => {
  const cluster = new Cluster({});
  const { world } = cluster;
  const inFlight = () =>
    world
      .flights()
      .find(
        ({ arrivesAtUs, from, to }) =>
          arrivesAtUs > world.nowUs && from.name === "n1" && to.name === "n2",
      );
  cluster.each("kill", [3]);
  cluster.wait(6);
  for (let left = 1_000; left > 0 && inFlight() === undefined; left--) cluster.wait(0.001);
  const message = inFlight()!.id;
  cluster.act({ kind: "holdMessage", message });
  cluster.each("backUpDisk", [2]);
  cluster.produce();
  cluster.each("kill", [1]);
  cluster.each("restoreDisk", [2]);
  cluster.wait(1);
  cluster.each("restart", [2, 3]);
  cluster.act({ kind: "releaseMessage", message });
  cluster.wait(8);
  expect(cluster.broker(2).diskProblem).toContain("Waiting for n1 to confirm");
});

test("the current copies of a whole cluster confirm each other", () => {
  const cluster = new Cluster({});
  cluster.produce();
  for (const kind of ["kill", "backUpDisk", "restoreDisk", "restart"] as const)
    cluster.each(kind, [1, 2, 3]);
  cluster.wait(10);
  for (const node of [1, 2, 3]) cluster.expectRepaired(node, 0);
});
