/**
 * Copies clicks to a database, which also stores the next offset. The bug: it seeks to that offset only at
 * startup, so a rebalance loses the position.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "kafkajs";
import { startCluster } from "../../core/host/cluster.ts";
import { eventually } from "./service.ts";
import type { Service } from "./service.ts";

class Database {
  readonly rows: string[] = [];
  nextOffset = 0;

  /** Stores the row and the offset in one transaction. */
  async insert(row: string, offset: number, isConditional: boolean): Promise<void> {
    await sleep(20);
    // After a failed ListOffsets request, kafkajs can deliver a record twice even without a rebalance.
    if (isConditional && offset < this.nextOffset) return;
    this.rows.push(row);
    this.nextOffset = offset + 1;
  }
}

async function startLoader(brokers: string[], database: Database, isCorrected: boolean) {
  const consumer = new Kafka({ clientId: "warehouse", brokers }).consumer({
    groupId: "warehouse",
    heartbeatInterval: 100,
    maxWaitTimeInMs: 100,
  });
  const seek = (): void =>
    consumer.seek({ topic: "clicks", partition: 0, offset: `${database.nextOffset}` });
  if (isCorrected) consumer.on(consumer.events.GROUP_JOIN, seek);
  await consumer.connect();
  await consumer.subscribe({ topic: "clicks", fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ message }) =>
      database.insert(String(message.value), Number(message.offset), isCorrected),
  });
  if (!isCorrected) seek();
  return () => consumer.disconnect();
}

export const warehouse: Service = {
  name: "offsets lost on rebalance",
  client: "kafkajs",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { clicks: {} } });
    const clicks = Array.from({ length: 15 }, (_, at) => `click ${at + 1}`);
    await cluster.seed(
      "clicks",
      clicks.map((value) => ({ value })),
    );
    const database = new Database();
    const stop = await startLoader(cluster.brokers, database, isCorrected);
    try {
      await eventually(() => assert.equal(database.nextOffset, clicks.length));
      assert.deepEqual(database.rows, clicks);
    } finally {
      await stop();
      await cluster.stop();
    }
  },
};
