/** Records payments. The bug: it leaves `acks` at the client's default, which is 1. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { ProduceAcks, Producer, stringSerializers } from "@platformatic/kafka";
import { startCluster } from "../../core/host/cluster.ts";
import { distinct, eventually, valuesOf } from "./service.ts";
import type { Service } from "./service.ts";

const ATTEMPTS = 5;

class Payments {
  readonly #producer: Producer<string, string, string, string>;
  readonly #options: { acks?: number };

  constructor(bootstrapBrokers: string[], isCorrected: boolean) {
    const options = { clientId: "payments", bootstrapBrokers, serializers: stringSerializers };
    this.#producer = new Producer(options);
    this.#options = isCorrected ? { acks: ProduceAcks.ALL } : {};
  }

  async record(id: string): Promise<void> {
    const messages = [{ topic: "payments", key: id, value: id }];
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#producer.send({ messages, ...this.#options });
        return;
      } catch (error) {
        if (attempt === ATTEMPTS) throw error;
      }
      await sleep(200 * attempt);
    }
  }

  close(): Promise<void> {
    return this.#producer.close();
  }
}

export const payments: Service = {
  name: "acks=1",
  client: "@platformatic/kafka",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { payments: { partitions: 3 } } });
    const service = new Payments(cluster.brokers, isCorrected);
    try {
      const ids = ["pay-1", "pay-2", "pay-3", "pay-4", "pay-5", "pay-6"];
      for (const id of ids) await service.record(id);
      await eventually(async () => {
        assert.deepEqual(distinct(await valuesOf(cluster, "payments")).sort(), ids);
      });
    } finally {
      await service.close();
      await cluster.stop();
    }
  },
};
