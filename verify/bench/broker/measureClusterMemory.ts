/**
 * `node --expose-gc measureClusterMemory.js DEV MINUTES`: kafkajs sends 1,000 records per second both to an
 * in-process test cluster and to `chronik dev`. DEV is the compiled `devProcess.ts`. Prints a `MemorySample`
 * as JSON.
 */
import { startCluster } from "@chronik/core/cluster";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "./batchRate.ts";
import { startDevCluster } from "./devCluster.ts";

export interface MemorySample {
  readonly records: number;
  /** The growth in retained memory, measured after garbage collection. */
  readonly heldBytes: number;
  /** The resident set size of this process. */
  readonly residentBytes: number;
  /** The resident set size of `chronik dev`. */
  readonly devBytes: number;
}

const RECORDS_PER_SECOND = 1_000;
/** Records that become due within this time are sent in one batch. */
const LINGER_MS = 10;
const VALUE_BYTES = 100;

const heldBytes = (): number => {
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
};

const [, , devProgram = "", minutes] = process.argv;
const cluster = await startCluster({ topics: { orders: { partitions: 3 } } });
const dev = await startDevCluster(devProgram);
const producers = await Promise.all([cluster, dev].map(({ brokers }) => connect(brokers)));
const before = heldBytes();
const startedMs = performance.now();
let sent = 0;
for (const total = Number(minutes) * 60 * RECORDS_PER_SECOND; sent < total;) {
  await sleep(LINGER_MS);
  const due = Math.ceil(((performance.now() - startedMs) / 1_000) * RECORDS_PER_SECOND);
  const messages = Array.from({ length: Math.min(due, total) - sent }, (_, at) => ({
    value: `order ${sent + at} `.padEnd(VALUE_BYTES, "."),
  }));
  await Promise.all(producers.map((producer) => producer.send({ topic: "orders", messages })));
  sent += messages.length;
}
if (cluster.log.length > 0) throw new Error(cluster.log[0]?.text);
const sample: MemorySample = {
  records: sent,
  heldBytes: heldBytes() - before,
  residentBytes: process.memoryUsage().rss,
  devBytes: dev.residentBytes(),
};
await Promise.all(producers.map((producer) => producer.disconnect()));
dev.stop();
await cluster.stop();
console.log(JSON.stringify(sample));
