import { expect, test } from "vitest";
import { encodeRequest, ErrorCode } from "../../wire/index.ts";
import type { FetchResponse } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { booted } from "../testing/clusterRequests.ts";
import { fetchRequest, produceResult } from "../testing/testCluster.ts";
import type { TestRequest } from "../testing/testCluster.ts";

const BUDGET_BYTES = 2_000_000;
const BATCH_BYTES = 50_000;
const METADATA = { api: "metadata", topics: null, allowAutoTopicCreation: false } as const;
const ON_DISK = { partitionFlushBytes: 1, partitionMemoryBytes: 0 };

/** A cluster with 500 kB in orders-0, whose host sends nothing until the test frees its memory. */
function withUnsentResponses(config: Partial<BrokerConfig> = {}) {
  const host = { unsentBytes: 0, diskBytes: 0, replyCount: 0, backlogBytesMax: Infinity };
  const responseMemory = {
    bytesMax: BUDGET_BYTES,
    freeBytes: () => BUDGET_BYTES - host.unsentBytes,
    isBacklogged: (_: number, newBytes: number) =>
      Math.max(host.unsentBytes, newBytes) > host.backlogBytesMax,
  };
  const cluster = booted({ responseMemory, ...config });
  cluster.createTopic("orders");
  const produce = (): TestRequest => {
    const asked = cluster.produce(1, "orders", 0, "x".repeat(BATCH_BYTES), -1);
    cluster.runUntil(() => asked.response !== null);
    return asked;
  };
  for (let count = 0; count < 10; count++) produce();
  cluster.run(1_000_000);
  cluster.onOutput = (_, output) => {
    if (output.kind === "disk" && output.operation.kind === "read")
      host.diskBytes += output.operation.sizeBytes;
    if (output.kind !== "reply") return;
    host.unsentBytes += output.frame.length;
    host.replyCount++;
  };
  return { cluster, host, produce };
}

const fetchOf = (of = {}, maxWaitMs = 0) =>
  fetchRequest({ maxBytes: 1_000_000, ...of }, { maxWaitMs });

const recordBytesOf = ({ response }: TestRequest): number =>
  (response as FetchResponse | null)?.partitions[0]?.records.length ?? 0;

test.each([
  ["memory", {}],
  ["disk", ON_DISK],
])("fetches from %s shrink, then wait, and continue in order", (_, config) => {
  const { cluster, host } = withUnsentResponses(config);
  const asked = Array.from({ length: 60 }, () => cluster.request(1, fetchOf(), 12));
  cluster.run(2_000_000);
  const batchCounts = asked.map((one) => Math.floor(recordBytesOf(one) / BATCH_BYTES));
  expect([...new Set(batchCounts)]).toEqual(expect.arrayContaining([4, 3, 1, 0]));
  expect(batchCounts).toEqual(batchCounts.toSorted((a, b) => b - a));
  expect(host.unsentBytes).toBeLessThan(BUDGET_BYTES + 2 * BATCH_BYTES);
  expect(host.diskBytes).toBeLessThan(2 * BUDGET_BYTES);

  const next = batchCounts.indexOf(0);
  host.unsentBytes = BUDGET_BYTES - 1;
  const late = cluster.request(1, fetchOf(), 12);
  cluster.run(500_000);
  expect([asked[next]!, asked[next + 1]!, late].map((one) => recordBytesOf(one) > 0)).toEqual([
    true,
    false,
    false,
  ]);
  for (let round = 0; round < 3; round++) {
    host.unsentBytes = 0;
    cluster.run(500_000);
  }
  expect([...asked, late].every((one) => recordBytesOf(one) > 0)).toBe(true);
});

test("a consumer that reads is served before new ones that have not shown it", () => {
  const { cluster } = withUnsentResponses(ON_DISK);
  const frame = encodeRequest(fetchOf(), { apiVersion: 12, correlationId: 1, clientId: "test" });
  const replies: { connection: number; sizeBytes: number }[] = [];
  cluster.onOutput = (_, output) => {
    if (output.kind === "reply")
      replies.push({ connection: output.connection, sizeBytes: output.frame.length });
  };
  cluster.request(1, fetchOf(), 12);
  cluster.run(500_000);
  const { connection } = replies.pop()!;
  for (let count = 0; count < 200; count++) cluster.request(1, fetchOf(), 12);
  cluster.step(1, { kind: "clientFrame", connection, frame });
  cluster.run(2_000_000);
  expect(replies).toHaveLength(201);
  const position = replies.findIndex((reply) => reply.connection === connection);
  expect(position).toBeLessThan(10);
  expect(replies[position]!.sizeBytes).toBeGreaterThan(2 * BATCH_BYTES);
  expect(replies[100]!.sizeBytes).toBeLessThan(2 * BATCH_BYTES);
});

test("one write that wakes many fetches stays within the budget", () => {
  const { cluster, host, produce } = withUnsentResponses();
  for (let count = 0; count < 100; count++)
    cluster.request(1, fetchOf({ fetchOffset: 10 }, 60_000), 12);
  produce();
  cluster.run(500_000);
  expect(host.unsentBytes).toBeGreaterThan(BUDGET_BYTES);
  expect(host.unsentBytes).toBeLessThan(BUDGET_BYTES + 2 * BATCH_BYTES);
});

test("without memory, Metadata waits, but replication, writes and empty fetches continue", () => {
  const { cluster, host, produce } = withUnsentResponses();
  host.unsentBytes = BUDGET_BYTES;
  const metadata = cluster.request(1, METADATA);
  expect(produceResult(produce()).errorCode).toBe(ErrorCode.NONE);
  expect(cluster.broker(3).replicas.values().next().value?.logEndOffset).toBe(11);
  expect(cluster.request(1, fetchOf({ fetchOffset: 11 }), 12).response).not.toBeNull();
  expect(metadata.response).toBeNull();
  host.unsentBytes = 0;
  cluster.run(200_000);
  expect(metadata.response).not.toBeNull();
});

test("listings that have waited a second for memory continue, one backlog at a time", () => {
  const { cluster, host } = withUnsentResponses();
  host.unsentBytes = BUDGET_BYTES;
  const fetch = cluster.request(1, fetchOf(), 12);
  const listings = Array.from({ length: 3 }, () => cluster.request(1, METADATA));
  const responded = (): boolean[] => listings.map(({ response }) => response !== null);
  host.backlogBytesMax = 0;
  cluster.run(800_000);
  expect(responded()).toEqual([false, false, false]);
  cluster.run(2_000_000);
  expect(responded()).toEqual([true, false, false]);
  host.backlogBytesMax = Infinity;
  cluster.run(200_000);
  expect(responded()).toEqual([true, true, true]);
  expect(fetch.response).toBeNull();
});

test("consumers that disconnect return their share, and their waiting fetches read nothing", () => {
  const { cluster, host } = withUnsentResponses(ON_DISK);
  const frame = encodeRequest(fetchOf(), { apiVersion: 12, correlationId: 1, clientId: "gone" });
  const connections = Array.from({ length: 200 }, (_, at) => 1_000 + at);
  for (const connection of connections) cluster.step(1, { kind: "clientFrame", connection, frame });
  for (const connection of connections.toReversed())
    cluster.step(1, { kind: "clientDisconnected", connection });
  cluster.run(2_000_000);
  expect(host.diskBytes).toBeLessThan(2 * BUDGET_BYTES);
  const asked = cluster.request(1, fetchOf(), 12);
  cluster.run(500_000);
  expect(recordBytesOf(asked)).toBeGreaterThan(4 * BATCH_BYTES);
});

test("a client that pipelines its fetches gets one response for each that it has read", () => {
  const { cluster, host } = withUnsentResponses();
  host.backlogBytesMax = BATCH_BYTES;
  const frame = encodeRequest(fetchOf(), { apiVersion: 12, correlationId: 1, clientId: "test" });
  let connection = -1;
  const count = cluster.onOutput;
  cluster.onOutput = (id, output) => {
    if (output.kind === "reply") connection = output.connection;
    count(id, output);
  };
  cluster.request(1, fetchOf(), 12);
  for (let left = 5; left > 0; left--) cluster.step(1, { kind: "clientFrame", connection, frame });
  cluster.run(500_000);
  expect(host.replyCount).toBe(1);
  host.unsentBytes = 0;
  cluster.step(1, { kind: "responsesSent", connection });
  expect(host.replyCount).toBe(2);
});
