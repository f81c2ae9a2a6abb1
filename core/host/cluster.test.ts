import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import type { Consumer, Producer } from "kafkajs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { replayFile } from "./testing/replayFile.ts";

let cluster: Cluster;
let kafka: Kafka;
let producer: Producer;
let consumer: Consumer | null;
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "chronik-cluster-"));
  cluster = await startCluster({ topics: { orders: { partitions: 2 } } });
  kafka = new Kafka({
    clientId: "payments",
    brokers: [...cluster.brokers],
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 20, maxRetryTime: 200, retries: 50 },
  });
  producer = kafka.producer({ idempotent: true });
  consumer = null;
  await producer.connect();
});

afterEach(async () => {
  await consumer?.disconnect();
  await producer.disconnect();
  await cluster.stop();
  await rm(folder, { recursive: true });
});

const send = (value: string, partition = 0) =>
  producer.send({ topic: "orders", acks: -1, messages: [{ value, partition }] });

/** Consumes the topic in a group until `count` values have arrived. */
async function read(count: number): Promise<readonly string[]> {
  const values: string[] = [];
  const reader = kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 100 });
  consumer = reader;
  await reader.connect();
  await reader.subscribe({ topic: "orders", fromBeginning: true });
  await new Promise<void>((resolve, reject) => {
    reader
      .run({
        eachMessage: async ({ message }) => {
          values.push(String(message.value));
          if (values.length === count) resolve();
        },
      })
      .catch(reject);
  });
  return values;
}

async function expectEqualReplay(): Promise<void> {
  const file = join(folder, "run.jsonl");
  const { traceHash } = await cluster.save(file);
  expect((await replayFile(file)).traceHash()).toBe(traceHash);
}

describe("a test cluster with a Kafka client", () => {
  test("stores records, serves them to a group, and replays to the same trace", async () => {
    await Promise.all(["a", "b", "c"].map((value) => send(value)));
    await send("d", 1);
    expect([...(await read(4))].sort()).toEqual(["a", "b", "c", "d"]);
    await expectEqualReplay();
  });

  test("loses no acknowledged records when brokers are killed or isolated", async () => {
    const sent: string[] = [];
    const work = { isOver: false };
    const worked = (async () => {
      while (!work.isOver) {
        const value = `order-${sent.length}`;
        await send(value);
        sent.push(value);
      }
    })();
    const first = await cluster.leaderOf("orders", 0);
    await cluster.kill(first);
    await cluster.waitFor(`orders-0 leader!=n${first}`);
    const before = sent.length;
    await expect.poll(() => sent.length).toBeGreaterThan(before + 10);
    await cluster.restart(first);
    await cluster.waitFor("orders-0 isr=(n1 n2 n3)");
    const second = await cluster.leaderOf("orders", 0);
    await cluster.cut(second);
    await cluster.waitFor(`orders-0 leader!=n${second}`);
    await cluster.heal();
    const after = sent.length;
    await expect.poll(() => sent.length).toBeGreaterThan(after + 10);
    work.isOver = true;
    await worked;
    expect(await read(sent.length)).toEqual(sent);
    await expectEqualReplay();
  });
});
