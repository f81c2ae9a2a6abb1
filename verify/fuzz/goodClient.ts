import type { Kafka } from "kafkajs";
import { kafkaClient, withAdmin } from "../clients/kafkajs.ts";

const TOPIC = "kept";

/** A well-behaved client that produces records one at a time and reads them all back at the end. */
export class GoodClient {
  acknowledged = 0;
  /** The highest produce latency so far. */
  slowestMs = 0;
  readonly #kafka: Kafka;
  #isRunning = true;
  #load: Promise<void> | null = null;

  constructor(addresses: readonly string[]) {
    // Leadership may move while the machine is busy.
    const retry = { retries: 50, maxRetryTime: 500 };
    this.#kafka = kafkaClient(addresses, { retry });
  }

  async start(): Promise<void> {
    const topics = [{ topic: TOPIC, numPartitions: 1, replicationFactor: 3 }];
    await withAdmin(this.#kafka, (admin) => admin.createTopics({ topics, waitForLeaders: true }));
    const producer = this.#kafka.producer({ idempotent: true });
    await producer.connect();
    this.#load = (async () => {
      while (this.#isRunning) {
        const startedMs = performance.now();
        await producer.send({ topic: TOPIC, messages: [{ value: `${this.acknowledged}` }] });
        this.slowestMs = Math.max(this.slowestMs, performance.now() - startedMs);
        this.acknowledged++;
      }
      await producer.disconnect();
    })();
    // Avoid an unhandled rejection; `finish` rethrows the error.
    this.#load.catch(() => {});
  }

  /** Stops producing and reads everything back. Throws if a record was rejected, lost or reordered. */
  async finish(): Promise<void> {
    this.#isRunning = false;
    await this.#load;
    const consumer = this.#kafka.consumer({ groupId: "good" });
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await new Promise<void>((resolve, reject) => {
      let read = 0;
      void consumer.run({
        // oxlint-disable-next-line typescript/require-await -- kafkajs wants a promise.
        eachMessage: async ({ message }) => {
          const value = message.value?.toString();
          if (value !== `${read}`) reject(new Error(`expected record ${read}, got ${value}`));
          if (++read === this.acknowledged) resolve();
        },
      });
    });
    await consumer.disconnect();
  }
}
