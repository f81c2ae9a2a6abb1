/** Measures a test cluster and kafkajs in one process. Prints a `ClusterSample` as JSON. */
import type { ClusterOptions } from "@chronik/core/cluster";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "d3-array";
import { batchRate, connect, IN_FLIGHT } from "./batchRate.ts";

export interface ClusterSample {
  /** The time from importing the package to the first acknowledged record (acks=all) in a new process. */
  readonly coldStartMs: number;
  /** The same measurement after several starts in one process. */
  readonly warmStartMs: number;
  /** The latency of one produce request with acks=all. */
  readonly produceMs: number;
  /** Throughput with acks=all and one batch in flight. */
  readonly recordsPerSecond: number;
  /** Throughput with the cluster in a worker thread and several batches in flight. */
  readonly workerRecordsPerSecond: number;
  /** CPU usage without a connected client, as a percentage of one core. */
  readonly idlePercent: number;
}

const STARTS = 15;
const PRODUCES = 5_000;
const IDLE_MS = 5_000;

const starts: number[] = [];
for (let run = 0; run < STARTS; run++) {
  const startedMs = performance.now();
  const { stop } = await clusterWithRecord();
  starts.push(performance.now() - startedMs);
  await stop();
}

const { cluster, producer, stop } = await clusterWithRecord();
const produces: number[] = [];
for (let record = 0; record < PRODUCES; record++) {
  const sentMs = performance.now();
  await producer.send({ topic: "orders", messages: [{ value: `order ${record}` }] });
  produces.push(performance.now() - sentMs);
}
const recordsPerSecond = await batchRate(producer, 1);
// Disconnect, because kafkajs polls 100 times per second and that would count as the cluster's CPU time.
await producer.disconnect();
await sleep(IDLE_MS / 5);
const before = process.cpuUsage();
await sleep(IDLE_MS);
const { user, system } = process.cpuUsage(before);
if (cluster.log.length > 0) throw new Error(cluster.log[0]?.text);
await stop();

const inWorker = await clusterWithRecord({ worker: true });
const workerRecordsPerSecond = await batchRate(inWorker.producer, IN_FLIGHT);
await inWorker.stop();

const sample: ClusterSample = {
  coldStartMs: starts[0] ?? 0,
  warmStartMs: median(starts.slice(-5)) ?? 0,
  produceMs: median(produces.slice(-PRODUCES / 2)) ?? 0,
  recordsPerSecond,
  workerRecordsPerSecond,
  idlePercent: (user + system) / 10 / IDLE_MS,
};
console.log(JSON.stringify(sample));

async function clusterWithRecord(options: ClusterOptions = {}) {
  const { startCluster } = await import("@chronik/core/cluster");
  const cluster = await startCluster({ ...options, topics: { orders: { partitions: 3 } } });
  const producer = await connect(cluster.brokers);
  await producer.send({ topic: "orders", messages: [{ value: "first" }] });
  const stop = async (): Promise<void> => {
    await producer.disconnect();
    await cluster.stop();
  };
  return { cluster, producer, stop };
}
