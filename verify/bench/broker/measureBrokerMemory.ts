import { setTimeout as sleep } from "node:timers/promises";
import { Cluster } from "../../../core/host/client/cluster.ts";
import { createTopics } from "../../../core/host/client/createTopics.ts";
import { openTopicWriter } from "../../../core/host/client/topicWriter.ts";
import type { BrokerCluster } from "../../processes/brokerCluster.ts";

const TOPIC = "orders";
const RECORDS_PER_SECOND = 10_000;
const RECORD_BYTES = 100;
const PAUSE_MS = 50;
export const MEMORY_SAMPLES = 10;
/** Per-partition limits that are small enough for retention to delete most records. */
const CONFIGS = [
  { name: "retention.bytes", value: "10000000" },
  { name: "segment.bytes", value: "2000000" },
];

/**
 * Produces 10,000 records per second to a topic with size-based retention, and prints the brokers' memory
 * usage ten times during the run.
 */
export async function measureBrokerMemory(
  brokers: BrokerCluster,
  minutes: number,
  partitionCount: number,
): Promise<void> {
  const cluster = new Cluster(brokers.addresses);
  await createTopics(cluster, [TOPIC], {
    partitionCount,
    replicationFactor: brokers.addresses.length,
    configs: CONFIGS,
  });
  const writer = await openTopicWriter(cluster, TOPIC, -1);
  const value = new Uint8Array(RECORD_BYTES).fill(0x78);
  const total = minutes * 60 * RECORDS_PER_SECOND;
  const startedMs = performance.now();
  for (let sent = 0, sample = 1; sent < total;) {
    await sleep(PAUSE_MS);
    const passed = (performance.now() - startedMs) / 1_000;
    const due = Math.min(total, Math.ceil(passed * RECORDS_PER_SECOND));
    await writer.write(Array.from({ length: due - sent }, () => ({ key: null, value })));
    sent = due;
    if (sent < (sample * total) / MEMORY_SAMPLES) continue;
    sample++;
    const after = (passed / 60).toFixed(1);
    console.log(
      `after ${after} minutes, ${sent.toLocaleString("en")} records: ${residentMegabytes(brokers)}`,
    );
  }
  cluster.close();
}

export function residentMegabytes(brokers: BrokerCluster): string {
  return brokers
    .residentBytes()
    .map((bytes) => `${Math.round(bytes / 1e6)} MB`)
    .join(", ");
}
