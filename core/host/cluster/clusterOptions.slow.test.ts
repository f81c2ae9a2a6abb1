import { Kafka, logLevel } from "kafkajs";
import type { Admin, Producer } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import { startCluster } from "../cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster.ts";
import { clusterForTest } from "../testing/clusterForTest.ts";

async function clientsOf({ brokers }: Cluster): Promise<{ producer: Producer; admin: Admin }> {
  const retry = { initialRetryTime: 20, retries: 3 };
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry });
  const [producer, admin] = [kafka.producer(), kafka.admin()];
  await Promise.all([producer.connect(), admin.connect()]);
  onTestFinished(async () => void (await Promise.all([producer.disconnect(), admin.disconnect()])));
  return { producer, admin };
}

test.each([1, 3])("%i brokers create a topic on first use", async (brokers) => {
  const cluster = await clusterForTest({ brokers, defaultPartitions: 2, topics: ["orders"] });
  const { producer, admin } = await clientsOf(cluster);
  await producer.send({ topic: "math.sum", messages: [{ value: "1" }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: ["orders", "math.sum"] });
  for (const { partitions } of topics) {
    expect(partitions.map(({ replicas }) => replicas.length)).toEqual([brokers, brokers]);
  }
});

test("autoCreateTopics: false rejects a send to an unknown topic", async () => {
  const { producer } = await clientsOf(await clusterForTest({ autoCreateTopics: false }));
  const sent = producer.send({ topic: "math.sum", messages: [{ value: "1" }] });
  await expect(sent).rejects.toThrow("does not host this topic-partition");
});

test("retention and compaction run by default, and keep new records that have old timestamps", async () => {
  const clicks = { configs: { "retention.ms": 50, "segment.ms": 50 } };
  const prices = { configs: { "cleanup.policy": "compact", "segment.ms": 50 } };
  const cluster = await clusterForTest({ brokers: 1, topics: { clicks, prices, orders: {} } });
  const { producer, admin } = await clientsOf(cluster);
  const firstOffset = async (topic: string) => (await admin.fetchTopicOffsets(topic))[0]?.low;
  await producer.send({ topic: "orders", messages: [{ value: "old", timestamp: "1" }] });
  await cluster.killProcess(1);
  await cluster.restart(1);
  for (const value of ["1", "2"]) {
    await producer.send({ topic: "prices", messages: [{ key: "tea", value }] });
    await producer.send({ topic: "clicks", messages: [{ value }] });
  }
  await expect.poll(() => firstOffset("clicks"), { timeout: 5_000 }).toBe("2");
  const values = async () => (await cluster.records("prices")).map(({ value }) => String(value));
  await expect.poll(values, { timeout: 5_000 }).toEqual(["2"]);
  expect(await firstOffset("orders")).toBe("0");
});

test("cleanLogs: false turns off retention and compaction", async () => {
  const topics = { clicks: { configs: { "retention.ms": 1, "segment.ms": 1 } } };
  const cluster = await clusterForTest({ brokers: 1, cleanLogs: false, topics });
  const { producer, admin } = await clientsOf(cluster);
  await producer.send({ topic: "clicks", messages: [{ value: "1" }] });
  let untilUs: number | undefined;
  await cluster.waitFor(({ nowUs }) => nowUs > (untilUs ??= nowUs + 1_000_000));
  expect(await admin.fetchTopicOffsets("clicks")).toMatchObject([{ low: "0", high: "1" }]);
});

test.each<[unknown, string]>([
  [{ autoCreateTopic: true }, 'unknown option "autoCreateTopic". Did you mean "autoCreateTopics"?'],
  [{ topics: { orders: { numPartitions: 3 } } }, '"numPartitions". Did you mean "partitions"?'],
  [{ topics: { orders: 3 } }, 'topic "orders": expected an object, not 3.'],
  [{ topics: [{ topic: "orders" }] }, "topics[0] must be a string"],
  [{ topics: "orders" }, "topics must be an array of names"],
  [{ run: { tickMs: 5 } }, 'option run: unknown option "tickMs". Did you mean "tickUs"?'],
  [{ run: { tickUs: "5" } }, "tickUs must be a whole number from 1 to"],
  [
    { topics: { orders: { partitions: 101 } } },
    "partitions must be a whole number from 1 to 100, not 101.",
  ],
  [{ worker: true, onLogg: () => {} }, 'Did you mean "onLog"?'],
  [{ cleanLogs: "false" }, 'cleanLogs must be true or false, not "false".'],
  [{ brokers: ["localhost:9092"] }, "The number of brokers must be from 1 to 9, not ["],
  [{ firstPort: 65_535 }, "3 brokers do not fit in the ports 65535 to 65535."],
  [3, "startCluster(): expected an object, not 3."],
])("rejects the options %j", async (options, message) => {
  await expect(startCluster(options as ClusterOptions)).rejects.toThrow(message);
});

test("each broker takes one port, which disposal releases", async () => {
  const listeners = () => process.getActiveResourcesInfo().filter((one) => one === "TCPServerWrap");
  const cluster = await startCluster({ brokers: 1 });
  // Closed listeners are counted until the end of the turn.
  await expect.poll(listeners).toHaveLength(1);
  await cluster.addNode();
  expect(listeners()).toHaveLength(2);
  await cluster[Symbol.asyncDispose]();
  await expect.poll(listeners).toHaveLength(0);
});
