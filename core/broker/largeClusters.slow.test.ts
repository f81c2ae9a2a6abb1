/** A change of the metadata must cost what it changes, however many topics the cluster has. */
import { expect, test } from "vitest";
import { ConfigOperation, ConfigResourceType, ErrorCode, NO_TOPIC_ID } from "../wire/index.ts";
import type { ClientRequest } from "../wire/index.ts";
import { PROPOSALS_PER_STEP_MAX } from "./consensus/proposer.ts";
import { PRODUCTION_BROKER_CONFIG } from "./productionConfig.ts";
import { EXPANSIONS_IN_FLIGHT_MAX } from "./replicas/isr.ts";
import { produceResult, TestCluster, topicRequest } from "./testing/testCluster.ts";

const timeoutMs = 10_000;

function clusterWith(topicCount: number, partitionCount: number, events = false): TestCluster {
  const config = { ...PRODUCTION_BROKER_CONFIG, preferredLeaderCheckUs: 0 };
  const cluster = new TestCluster(3, { ...config, events });
  cluster.turnUs = 1_000;
  cluster.boot();
  const topics = namesOf(topicCount).flatMap(
    (name) => topicRequest(name, partitionCount, 3).topics,
  );
  send(cluster, { api: "createTopics", topics, timeoutMs, validateOnly: false });
  cluster.run(1_500_000);
  return cluster;
}

function namesOf(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `topic_${at}`);
}

function send(cluster: TestCluster, request: ClientRequest): void {
  const sent = cluster.request(cluster.controller.id, request);
  cluster.runUntil(() => sent.response !== null);
  expect(JSON.stringify(sent.response).match(/"errorCode":[^0]\d*/)).toBeNull();
  cluster.run(20_000);
}

/** Counts the map entries that the brokers read or write. The constructor of a copy calls `set` too. */
function workOf(act: () => void): number {
  let count = 0;
  const iterator: unknown = Object.getPrototypeOf(new Map().keys());
  const methods = [
    [Map.prototype, "get"],
    [Map.prototype, "set"],
    [iterator, "next"],
  ] as [Record<string, (...args: unknown[]) => unknown>, string][];
  // Spies would record millions of calls.
  const restores = methods.map(([owner, name]) => {
    const method = owner[name]!;
    owner[name] = function (this: unknown, ...args) {
      count++;
      return method.apply(this, args);
    };
    return () => (owner[name] = method);
  });
  try {
    act();
  } finally {
    for (const restore of restores) restore();
  }
  return count;
}

function deleteTopics(cluster: TestCluster, names: readonly string[]): void {
  const topics = names.map((topic) => ({ topic, topicId: NO_TOPIC_ID }));
  send(cluster, { api: "deleteTopics", topics, timeoutMs });
}

function liveAndDie(cluster: TestCluster, topic: string): void {
  send(cluster, topicRequest(topic, 3, 3));
  const topics = [{ topic, count: 6, assignments: null }];
  send(cluster, { api: "createPartitions", topics, timeoutMs, validateOnly: false });
  const configs = [{ name: "retention.ms", configOperation: ConfigOperation.SET, value: "60000" }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic, configs }];
  send(cluster, { api: "incrementalAlterConfigs", resources, validateOnly: false });
  deleteTopics(cluster, [topic]);
}

test("a topic's creation, growth, configuration and deletion hardly cost more next to 2,000 topics than next to 200", () => {
  const [few, many] = [200, 2_000].map((count) => {
    const cluster = clusterWith(count, 1);
    // Any one sample may include a periodic full fetch, or the compaction of a table's log.
    const samples = ["a_1", "b_1", "c_1"].map((topic) => {
      cluster.run(600_000);
      return workOf(() => (liveAndDie(cluster, topic), cluster.run(100_000)));
    });
    return Math.min(...samples);
  });
  // The deletion makes each follower copy its list of partitions once.
  expect(many).toBeLessThanOrEqual(2 * few!);
});

test("ten times the topics take at most twelve times the work to fail over, restart and delete", () => {
  const [few, many] = [200, 2_000].map((count) => {
    const cluster = clusterWith(count, 1);
    const failed = (cluster.controller.id % 3) + 1;
    const hasIsrsOf = (size: number) => () =>
      [...cluster.controller.metadata.partitions.values()].every(({ isr }) => isr.length === size);
    const runUntil = (isTrue: () => boolean): void => {
      while (!isTrue() && cluster.nowUs < 30_000_000) cluster.run(1_000_000);
      expect(isTrue()).toBe(true);
    };
    return [
      workOf(() => (cluster.kill(failed), runUntil(hasIsrsOf(2)))),
      workOf(() => (cluster.restart(failed), runUntil(hasIsrsOf(3)))),
      workOf(() => deleteTopics(cluster, namesOf(count))),
    ];
  });
  const ratios = many!.map((work, at) => work / few![at]!);
  expect(Math.max(...ratios), ratios.join()).toBeLessThanOrEqual(12);
});

test("a failover of 2,000 partitions proposes a limited number of commands per step", () => {
  const cluster = clusterWith(1, 2_000, true);
  const { id } = cluster.controller;
  cluster.kill((id % 3) + 1);
  cluster.run(2_000_000);
  const counts = new Map<number, number>();
  for (const { node, atUs, event } of cluster.events) {
    if (node === id && (event.kind === "isrProposed" || event.kind === "leaderProposed"))
      counts.set(atUs, (counts.get(atUs) ?? 0) + 1);
  }
  expect(Math.max(...counts.values())).toBe(PROPOSALS_PER_STEP_MAX);
});

test("a leader has a limited number of ISR expansions in flight when a follower returns", () => {
  const cluster = clusterWith(1, 2_000, true);
  const topics = topicRequest("more", 2_000, 3).topics;
  send(cluster, { api: "createTopics", topics, timeoutMs, validateOnly: false });
  const failed = (cluster.controller.id % 3) + 1;
  cluster.kill(failed);
  cluster.run(3_000_000);
  cluster.restart(failed);
  cluster.run(5_000_000);
  const counts = new Map<string, number>();
  for (const { node, atUs, event } of cluster.events) {
    if (event.kind === "isrProposed" && event.cause === "caughtUp")
      counts.set(`${node} ${atUs}`, (counts.get(`${node} ${atUs}`) ?? 0) + 1);
  }
  expect(Math.max(...counts.values())).toBe(EXPANSIONS_IN_FLIGHT_MAX);
  const { partitions } = cluster.controller.metadata;
  expect([...partitions.values()].filter(({ isr }) => isr.length < 3)).toEqual([]);
});

test("a new partition next to 2,000 others is replicated without delay", () => {
  const cluster = clusterWith(1, 2_000);
  send(cluster, topicRequest("new", 1, 3));
  const { leader } = cluster.controller.metadata.partitions.get("new-0")!;
  const request = cluster.produce(leader, "new", 0, "a", -1);
  cluster.run(20_000);
  expect(produceResult(request).errorCode).toBe(ErrorCode.NONE);
});
