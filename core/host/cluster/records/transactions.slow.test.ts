import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import type { Producer } from "kafkajs";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { exploreFaults, startCluster } from "../../cluster.ts";
import type { Cluster, ReadOptions } from "../../cluster.ts";

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ topics: ["orders", "invoices"] });
});
beforeEach(() => cluster.reset());
afterAll(() => cluster.stop());

function kafkaOf({ brokers }: Cluster, clientId: string): Kafka {
  const retry = { retries: 30, initialRetryTime: 5, maxRetryTime: 50 };
  return new Kafka({
    clientId,
    brokers,
    retry,
    connectionTimeout: 20_000,
    logLevel: logLevel.NOTHING,
  });
}

async function producerOf(on: Cluster, clientId = "shop"): Promise<Producer> {
  const producer = kafkaOf(on, clientId).producer({
    transactionalId: `${clientId}-1`,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  return producer;
}

async function begin(producer: Producer, ...values: readonly string[]) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: "orders", messages: values.map((value) => ({ value })) });
  return transaction;
}

/** Leaves "a" committed, "b" aborted, "c" committed, "d" open, and "e" outside any transaction. */
async function writeAllKinds() {
  const producer = await producerOf(cluster);
  onTestFinished(() => producer.disconnect());
  await (await begin(producer, "a")).commit();
  await (await begin(producer, "b")).abort();
  await (await begin(producer, "c")).commit();
  const open = await begin(producer, "d");
  await cluster.seed("orders", ["e"]);
  return open;
}

async function valuesOf(options: ReadOptions = {}): Promise<string> {
  return (await cluster.records("orders", options)).map(({ value }) => String(value)).join("");
}

test("records() stops at an open transaction, skips an aborted one, and never returns a marker", async () => {
  const open = await writeAllKinds();
  expect(await valuesOf()).toBe("ac");
  expect(await valuesOf({ isolationLevel: "read_uncommitted" })).toBe("abcde");
  expect(await valuesOf({ fromOffset: 2 })).toBe("c");
  await open.commit();
  expect(await valuesOf()).toBe("acde");
  await expect(valuesOf({ isolationLevel: "committed" as never })).rejects.toThrow(
    '"read_committed" or "read_uncommitted"',
  );
});

test("records() and group() include a committed transaction whose markers are still in flight", async () => {
  const producer = await producerOf(cluster);
  onTestFinished(() => producer.disconnect());
  const transaction = await begin(producer, "a");
  const topics = [{ topic: "invoices", partitions: [{ partition: 0, offset: "1" }] }];
  await transaction.sendOffsets({ consumerGroupId: "billing", topics });
  await cluster.setNetwork({ latencyMinUs: 40_000, latencyMaxUs: 40_000, lossPercent: 0 });
  await transaction.commit();
  const results = await Promise.all([valuesOf(), cluster.group("billing")]);
  expect(results).toMatchObject(["a", { offsets: [{ offset: 1 }] }]);
});

test("waitForRecords() waits for the commit, and names the open transaction when it times out", async () => {
  const open = await writeAllKinds();
  await expect(cluster.waitForRecords("orders", { count: 3, timeoutMs: 50 })).rejects.toThrow(
    "but found 2. An open transaction hides orders-0 from offset 6.",
  );
  const all = { count: 5, isolationLevel: "read_uncommitted" } as const;
  expect(await cluster.waitForRecords("orders", all)).toHaveLength(5);
  const waiting = cluster.waitForRecords("orders", { count: 3 });
  await open.abort();
  expect((await waiting).map(({ offset }) => offset)).toEqual([0, 4, 7]);
});

test("the report lists an open transaction, and counts neither markers nor aborted records", async () => {
  await writeAllKinds();
  const { kind, text, openTransactions, topics } = await cluster.report();
  expect(kind).toBe("transactionOpen");
  expect(openTransactions).toMatchObject([
    { transactionalId: "shop-1", clientId: "shop", partitions: ["orders-0"] },
  ]);
  expect(topics).toMatchObject([{ topic: "orders", stored: 4, aborted: 1, duplicates: 0 }]);
  expect(text).toMatch(/Open transactions:\n {2}shop-1: begun by shop at [\d.]+ s, with orders-0/);
});

test("the report counts the offsets of a committed transaction only", async () => {
  const producer = await producerOf(cluster);
  onTestFinished(() => producer.disconnect());
  for (const offset of ["1", "2"]) {
    const transaction = await begin(producer, offset);
    const topics = [{ topic: "invoices", partitions: [{ partition: 0, offset }] }];
    await transaction.sendOffsets({ consumerGroupId: "billing", topics });
    await (offset === "1" ? transaction.commit() : transaction.abort());
  }
  const { groups, openTransactions } = await cluster.report();
  expect(groups).toMatchObject([{ name: "billing", partitions: [{ committed: 1 }] }]);
  expect(openTransactions).toBeUndefined();
});

test("reset() aborts an open transaction", async () => {
  const open = await writeAllKinds();
  await cluster.reset();
  await expect(open.commit()).rejects.toThrow(/epoch|fenced/i);
  expect((await cluster.report()).openTransactions).toBeUndefined();
});

test("exploreFaults finds a producer that repeats a transaction whose commit got no response", async () => {
  const directory = mkdtempSync(join(tmpdir(), "chronik-explore-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const apis = new Set<unknown>();
  const found = exploreFaults(
    async () => {
      const own = await startCluster({ brokers: 1, topics: ["orders"] });
      const producer = await producerOf(own);
      try {
        await (await begin(producer, "a")).commit();
        // Stands in for a service that takes any trouble with its commit for a failure.
        if ((await own.requests({ api: "EndTxn" })).length > 1)
          await (await begin(producer, "a")).commit();
        expect(await own.records("orders")).toHaveLength(1);
      } finally {
        await producer.disconnect();
        await own.stop();
      }
    },
    {
      directory,
      budgetMs: Infinity,
      hangMs: Infinity,
      onProgress: () => {},
      filter: ({ api, effect }) => apis.add(api) && api === "EndTxn" && effect === "dropResponse",
    },
  );
  await expect(found).rejects.toThrow(
    "the response to the 1st EndTxn request from client shop is lost",
  );
  expect(apis).toContain("AddPartitionsToTxn");
});
