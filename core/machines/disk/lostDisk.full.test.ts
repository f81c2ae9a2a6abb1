import { describe, expect, test } from "vitest";
import { PRODUCTION_LIMITS } from "../../broker/productionConfig.ts";
import { nodeId } from "../../base/ids.ts";
import { Cluster } from "../../sim/testing/cluster.contract.ts";

const NODES = [1, 2, 3];

describe.each([
  { mode: "isr", hasLimits: false },
  { mode: "isr", hasLimits: true },
  { mode: "raft", hasLimits: false },
  { mode: "raft", hasLimits: true },
] as const)("mode $mode, limits of a real broker: $hasLimits", ({ mode, hasLimits }) => {
  const cases = NODES.flatMap((node) =>
    (["wipeDisk", "restoreDisk"] as const).flatMap((kind) =>
      [[], NODES].map((killed) => ({ node, kind, killed })),
    ),
  );

  test.each(cases)(
    "$kind on n$node loses no records while nodes $killed are down",
    ({ node, kind, killed }) => {
      const cluster = new Cluster(hasLimits ? PRODUCTION_LIMITS : {}, mode);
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
    const cluster = new Cluster(hasLimits ? PRODUCTION_LIMITS : {}, mode);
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
  const cluster = new Cluster(PRODUCTION_LIMITS);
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
