import { expect, test } from "vitest";
import type { ClientFrame } from "../../machines/network/network.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { World } from "../../world/world.ts";

/** The recent requests of a member that has its assignment. */
function steadyRequests(): readonly ClientFrame[] {
  const options = { ...DEFAULT_RUN_OPTIONS, nodeCount: 1, groupConsumerHeartbeatIntervalMs: 200 };
  const world = new World({ seed: 1, options, actions: [] });
  const topic = "orders";
  world.act({
    kind: "createTopic",
    topic,
    partitionCount: 1,
    replicationFactor: 1,
    minInsyncReplicas: 1,
  });
  world.runUntil(3_000_000);
  world.act({
    kind: "startConsumer",
    client: 2,
    topic,
    group: "billing",
    groupProtocol: "consumer",
  });
  world.runUntil(9_000_000);
  return world.flights().flatMap(({ payload }) => (payload.kind === "clientFrame" ? payload : []));
}

test("heartbeats do not wait behind a long-polling fetch", () => {
  const requests = steadyRequests();
  const connectionOf = (name: string): number =>
    requests.find(({ api }) => api === name)!.connection;
  expect(connectionOf("consumerGroupHeartbeat")).not.toBe(connectionOf("fetch"));
});

test("a heartbeat omits partitions that have not changed", () => {
  const heartbeat = steadyRequests().findLast(({ api }) => api === "consumerGroupHeartbeat");
  expect(heartbeat?.request).toMatchObject({ topicPartitions: null });
});
