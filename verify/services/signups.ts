/** Announces new users. The bug: it logs a failed send and reports success anyway. */
import assert from "node:assert/strict";
import { Kafka } from "kafkajs";
import { startCluster } from "../../core/host/cluster.ts";
import { distinct, valuesOf } from "./service.ts";
import type { Service } from "./service.ts";

async function connectSignups(brokers: string[], isCorrected: boolean) {
  // The client's default retries take about 10 seconds to run out.
  const producer = new Kafka({ clientId: "signups", brokers }).producer();
  await producer.connect();
  return {
    async register(email: string): Promise<void> {
      try {
        await producer.send({ topic: "users", messages: [{ key: email, value: email }] });
      } catch (error) {
        console.error(`Cannot announce ${email}.`, error);
        if (isCorrected) throw error;
      }
    },
    close: () => producer.disconnect(),
  };
}

export const signups: Service = {
  name: "swallowed send error",
  client: "kafkajs",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { users: {} } });
    const service = await connectSignups(cluster.brokers, isCorrected);
    try {
      const emails = ["ada@example.com", "bob@example.com", "eve@example.com"];
      for (const email of emails) await service.register(email);
      assert.deepEqual(distinct(await valuesOf(cluster, "users")), emails);
    } finally {
      await service.close();
      await cluster.stop();
    }
  },
};
