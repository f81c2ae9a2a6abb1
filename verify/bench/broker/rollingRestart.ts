import { kafkaClient } from "../../clients/kafkajs.ts";
import type { BrokerCluster } from "../../processes/brokerCluster.ts";

const PARTITIONS = 3;
/** Retry quickly, and for as long as Kafka's own producer does (delivery.timeout.ms). */
const RETRY = { initialRetryTime: 20, maxRetryTime: 100, retries: 1_200 };

/** The maximum latency of one client's sequential produce requests during a rolling restart. */
export async function longestWaitMs(cluster: BrokerCluster, topic: string): Promise<number> {
  await cluster.createTopic(topic, PARTITIONS);
  const producer = kafkaClient(cluster.addresses, { retry: RETRY }).producer({ idempotent: true });
  await producer.connect();
  const restarted = new AbortController();
  const restart = async (): Promise<void> => {
    try {
      for (const at of cluster.addresses.keys()) {
        await cluster.stopBroker(at + 1);
        await cluster.startBroker(at + 1);
      }
    } finally {
      restarted.abort();
    }
  };
  const send = async (): Promise<number> => {
    let longestMs = 0;
    for (let count = 0; !restarted.signal.aborted; count++) {
      const sentMs = performance.now();
      const partition = count % PARTITIONS;
      await producer.send({ topic, messages: [{ value: "order", partition }] });
      longestMs = Math.max(longestMs, performance.now() - sentMs);
    }
    return longestMs;
  };
  const both = [send(), restart()] as const;
  // If one task fails, wait for the other before stopping the cluster.
  await Promise.allSettled(both);
  await producer.disconnect();
  const [longestMs] = await Promise.all(both);
  return longestMs;
}
