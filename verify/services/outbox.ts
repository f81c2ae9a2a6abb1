/** Relays the rows of an outbox table. The bug: it marks a row as sent before the broker acknowledges it. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { ProduceAcks, Producer, stringSerializers } from "@platformatic/kafka";
import { startCluster } from "../../core/host/cluster.ts";
import { distinct, eventually, valuesOf } from "./service.ts";
import type { Service } from "./service.ts";

interface Row {
  readonly event: string;
  isSent: boolean;
}

function startRelay(bootstrapBrokers: string[], table: readonly Row[], isCorrected: boolean) {
  const producer = new Producer({
    clientId: "outbox-relay",
    bootstrapBrokers,
    serializers: stringSerializers,
  });
  const stopped = new AbortController();

  async function relay(row: Row): Promise<void> {
    if (!isCorrected) row.isSent = true;
    const messages = [{ topic: "events", key: row.event, value: row.event }];
    await producer.send({ messages, acks: ProduceAcks.ALL });
    row.isSent = true;
  }

  async function poll(): Promise<void> {
    while (!stopped.signal.aborted) {
      try {
        for (const row of table.filter(({ isSent }) => !isSent)) await relay(row);
      } catch (error) {
        console.error("The relay failed, and will poll again.", error);
      }
      await sleep(100);
    }
  }

  const polling = poll();
  return async () => {
    stopped.abort();
    await polling;
    await producer.close();
  };
}

export const outbox: Service = {
  name: "outbox marked before the acknowledgement",
  client: "@platformatic/kafka",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { events: {} } });
    const events = ["created", "paid", "packed", "shipped"];
    const table = events.map((event) => ({ event, isSent: false }));
    const stop = startRelay(cluster.brokers, table, isCorrected);
    try {
      await eventually(async () => {
        assert.deepEqual(distinct(await valuesOf(cluster, "events")), events);
      });
    } finally {
      await stop();
      await cluster.stop();
    }
  },
};
