/** Requests one shipment per order. The bug: its producer retries, but is not idempotent. */
import assert from "node:assert/strict";
import { Kafka } from "kafkajs";
import { startCluster } from "../../core/host/cluster.ts";
import { valuesOf } from "./service.ts";
import type { Service } from "./service.ts";

async function connectShipping(brokers: string[], isCorrected: boolean) {
  const kafka = new Kafka({ clientId: "shipping", brokers });
  const producer = kafka.producer(isCorrected ? { idempotent: true, maxInFlightRequests: 1 } : {});
  await producer.connect();
  return {
    ship: (order: string) =>
      producer.send({ topic: "shipments", messages: [{ key: order, value: order }] }),
    close: () => producer.disconnect(),
  };
}

export const shipping: Service = {
  name: "retries without idempotence",
  client: "kafkajs",
  // Like many tests, this one cleans up only if it gets that far.
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { shipments: { partitions: 2 } } });
    const service = await connectShipping(cluster.brokers, isCorrected);
    const orders = ["order 1", "order 2", "order 3", "order 4"];
    for (const order of orders) await service.ship(order);
    assert.deepEqual((await valuesOf(cluster, "shipments")).sort(), orders);
    await service.close();
    await cluster.stop();
  },
};
