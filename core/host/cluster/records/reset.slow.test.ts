import { Consumer, Producer } from "@platformatic/kafka";
import { ConfigResourceTypes, Kafka, logLevel, Partitioners } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import type { Cluster } from "../../cluster.ts";
import { clusterForTest } from "../../testing/clusterForTest.ts";

const kafkaOf = ({ brokers }: Cluster): Kafka =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 10 } });

test("reset restores the initial topics, and removes other topics and groups", async () => {
  const topics = {
    orders: { partitions: 2 },
    deleted: {},
    altered: { configs: { "retention.ms": 9_000 } },
  };
  // The group is still in its first rebalance at the time of the reset.
  const groups = { initialRebalanceDelayMs: 300 };
  const cluster = await clusterForTest({ brokers: 1, topics, groups });
  const admin = kafkaOf(cluster).admin();
  await admin.connect();
  onTestFinished(() => admin.disconnect());
  await cluster.seed("orders", ["a", "b", "c"]);
  await cluster.seed("extra", ["a"]);
  await cluster.deleteTopic("deleted");
  const resource = { type: ConfigResourceTypes.TOPIC, name: "altered" };
  const configEntries = [{ name: "retention.ms", value: "1" }];
  await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
  await cluster.startConsumer({ client: 2, topic: "orders", group: "g" });
  await cluster.waitFor("group g members=1");
  await cluster.act({ kind: "stopClient", client: 2, crash: true });

  await cluster.reset();

  expect((await admin.listTopics()).sort()).toEqual([
    "__consumer_offsets",
    "altered",
    "deleted",
    "orders",
  ]);
  expect(await cluster.group("g")).toEqual({ state: "Dead", members: [], offsets: [], lag: 0 });
  expect(await cluster.seed("orders", ["a", "b"])).toEqual([
    { partition: 0, offset: 0 },
    { partition: 1, offset: 0 },
  ]);
  const resources = [{ ...resource, configNames: ["retention.ms"] }];
  const described = await admin.describeConfigs({ resources, includeSynonyms: false });
  expect(described.resources[0]!.configEntries).toMatchObject([{ configValue: "9000" }]);
});

test("reset undoes faults on brokers, disks, the network and requests", async () => {
  const cluster = await clusterForTest({
    topics: { orders: { partitions: 3, minInsyncReplicas: 3 } },
  });
  await cluster.injectFault({ api: "Produce", effect: "disconnect", times: Infinity });
  await cluster.act({ kind: "diskFault", node: 1, fault: "full", on: true });
  await cluster.act({ kind: "moveWallClock", node: 1, byMs: 3_600_000 });
  await cluster.act({ kind: "failSync", node: 2 });
  await cluster.act({ kind: "pause", node: 2 });
  await cluster.act({ kind: "wipeDisk", node: 3 });
  await cluster.act({ kind: "cut", nodes: [1] });
  await cluster.loseMessages(50);

  await cluster.reset();

  await cluster.waitFor(
    (world) =>
      world.cuts.length + world.network.lossPercent === 0 &&
      world.requestFaults.every(({ isActive }) => !isActive) &&
      world.processes.every(
        ({ node, state, isPaused, clock }) =>
          state === "running" &&
          !isPaused &&
          Math.abs(clock.wallClockMs(world.nowUs) - world.wallClockMs) <= 1 &&
          !Object.values(world.disk(node).faults).includes(true),
      ),
    { timeoutMs: 0 },
  );
  expect(await cluster.seed("orders", ["a", "b", "c"])).toHaveLength(3);
});

test.each(["isr", "raft"] as const)(
  "idempotent producers outlive a reset (%s)",
  async (replicationMode) => {
    const cluster = await clusterForTest({ topics: { orders: { replicationMode } } });
    const createPartitioner = Partitioners.DefaultPartitioner;
    const first = kafkaOf(cluster).producer({ idempotent: true, createPartitioner });
    await first.connect();
    const second = new Producer({
      clientId: "p",
      bootstrapBrokers: cluster.brokers,
      idempotent: true,
    });
    onTestFinished(async () => void (await Promise.all([first.disconnect(), second.close()])));
    for (const round of ["1", "2"]) {
      await first.send({ topic: "orders", messages: [{ value: round }] });
      await second.send({ messages: [{ topic: "orders", value: Buffer.from(round) }] });
      expect(await cluster.records("orders", { encoding: "utf8" })).toMatchObject([
        { offset: 0, value: round },
        { offset: 1, value: round },
      ]);
      await cluster.reset();
    }
  },
);

test("running consumers get each record once across resets", async () => {
  const topics = { orders: { configs: { "cleanup.policy": "compact" } } };
  const cluster = await clusterForTest({ brokers: 1, topics });
  const seen = { kafkajs: [] as string[], platformatic: [] as string[] };
  const first = kafkaOf(cluster).consumer({ groupId: "a", maxWaitTimeInMs: 10 });
  await first.subscribe({ topic: "orders", fromBeginning: true });
  await first.run({
    eachMessage: async ({ message }) => void seen.kafkajs.push(String(message.value)),
  });
  const second = new Consumer({
    clientId: "c",
    groupId: "b",
    bootstrapBrokers: cluster.brokers,
    maxWaitTime: 10,
  });
  onTestFinished(() => first.disconnect());
  onTestFinished(() => second.close(true));
  const stream = await second.consume({ topics: ["orders"], mode: "earliest" });
  stream.on("data", ({ value }) => seen.platformatic.push(String(value)));
  const sent: string[] = [];
  for (const value of ["1", "2", "3"]) {
    sent.push(value);
    await cluster.produce({ topic: "orders", key: value, value });
    await expect
      .poll(() => seen, { timeout: 10_000 })
      .toEqual({ kafkajs: sent, platformatic: sent });
    await cluster.reset();
    expect(await cluster.records("orders")).toEqual([]);
    expect(await cluster.group("a")).toMatchObject({ state: "Stable", lag: 0 });
  }
  await expect(cluster.seed("orders", ["no key"])).rejects.toThrow("compacted");
});
