import { expect, test } from "vitest";
import { DEFAULT_RUN_OPTIONS, World } from "../../sim/index.ts";
import { Projector } from "../project.ts";

test("the view shows the records of a topic that compresses", () => {
  const projector = new Projector();
  const options = { ...DEFAULT_RUN_OPTIONS, nodeCount: 1 };
  const world = new World({ seed: 1, options, actions: [] }, { onEvent: projector.onEvent });
  const topic = "orders";
  const sizes = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
  world.act({ kind: "createTopic", topic, ...sizes, configs: "compression.type=lz4" });
  world.runUntil(3_000_000);
  world.act({ kind: "produce", topic, partition: 0, key: "k", value: "pear", acks: -1, node: 1 });
  world.runUntil(4_000_000);
  projector.lookAt({ disk: null, partition: "orders-0" });
  expect(projector.project(world).partitions["orders-0"]!.replicaLogs).toMatchObject([
    { records: [{ key: "k", value: "pear" }] },
  ]);
});
