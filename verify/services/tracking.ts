/** Publishes a parcel's status updates. The bug: it sends them concurrently, so a retry can overtake. */
import assert from "node:assert/strict";
import { ProduceAcks, Producer, stringSerializers } from "@platformatic/kafka";
import { startCluster } from "../../core/host/cluster.ts";
import { distinct, valuesOf } from "./service.ts";
import type { Service } from "./service.ts";

function connectTracking(bootstrapBrokers: string[], isCorrected: boolean) {
  const producer = new Producer({
    clientId: "tracking",
    bootstrapBrokers,
    serializers: stringSerializers,
  });
  return {
    async publish(parcel: string, statuses: readonly string[]): Promise<void> {
      const send = (value: string) =>
        producer.send({
          acks: ProduceAcks.ALL,
          messages: [{ topic: "parcels", key: parcel, value }],
        });
      if (isCorrected) for (const status of statuses) await send(status);
      else await Promise.all(statuses.map(send));
    },
    close: () => producer.close(),
  };
}

export const tracking: Service = {
  name: "reordering by retries",
  client: "@platformatic/kafka",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { parcels: { partitions: 3 } } });
    const service = connectTracking(cluster.brokers, isCorrected);
    try {
      await service.publish("parcel-7", ["ordered"]);
      await service.publish("parcel-7", ["packed", "shipped", "delivered"]);
      const statuses = distinct(await valuesOf(cluster, "parcels"));
      assert.deepEqual(statuses, ["ordered", "packed", "shipped", "delivered"]);
    } finally {
      await service.close();
      await cluster.stop();
    }
  },
};
