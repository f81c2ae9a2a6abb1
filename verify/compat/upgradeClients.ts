import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import type { Consumer, Producer } from "kafkajs";
import { expect } from "vitest";

/** The number of further records that each writer must get acknowledged in every stage. */
const PROGRESS = 3;
const PAUSE_MS = 100;
const RETRY = { retries: 100, initialRetryTime: 50, maxRetryTime: 300 };

interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** Producers that write to every partition without a pause for faults, and a consumer group that reads it all. */
export class UpgradeClients {
  readonly #kafka: Kafka;
  readonly #places: readonly Place[];
  /** The acknowledged values of each writer. */
  readonly #acknowledged = new Map<string, string[]>();
  readonly #aborted: string[] = [];
  /** The positions at which the group has read each value. A rebalance may repeat a position. */
  readonly #read = new Map<string, Set<string>>();
  readonly #consumers: Consumer[] = [];
  readonly #writers: Promise<void>[] = [];
  #isWriting = true;

  constructor(brokers: string[], places: readonly Place[]) {
    this.#kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: RETRY });
    this.#places = places;
  }

  async start(): Promise<void> {
    await Promise.all([this.#consume(), this.#consume()]);
    for (const { topic, partition } of this.#places) {
      this.#write(`${topic}-${partition}`, {}, async (producer, value) => {
        await producer.send({ topic, messages: [{ partition, value }] });
        return [value];
      });
    }
    let count = 0;
    this.#write("transactions", { transactionalId: "upgrade" }, (producer, name) =>
      this.#transact(producer, name, ++count % 3 === 0),
    );
  }

  /** Waits until every writer has new acknowledgments, and the group has read them. */
  async expectProgress(stage: string): Promise<void> {
    const due = [...this.#acknowledged].map(([writer, values]) => {
      const each = writer === "transactions" ? this.#places.length : 1;
      return { writer, values, count: values.length + PROGRESS * each };
    });
    const stalled = (): string[] =>
      due.filter(({ values, count }) => values.length < count).map(({ writer }) => writer);
    await expect.poll(stalled, { message: `Stalled writers when ${stage}` }).toEqual([]);
    await this.#expectRead(stage);
  }

  async expectEachRecordOnce(): Promise<void> {
    await this.#stopWriting();
    await this.#expectRead("the writers have stopped");
    expect([...this.#read].filter(([, positions]) => positions.size > 1)).toEqual([]);
    expect(this.#aborted).not.toEqual([]);
    expect(this.#aborted.filter((value) => this.#read.has(value))).toEqual([]);
  }

  async stop(): Promise<void> {
    await this.#stopWriting();
    await Promise.all(this.#consumers.map((consumer) => consumer.disconnect()));
  }

  async #stopWriting(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers);
  }

  async #expectRead(stage: string): Promise<void> {
    const values = [...this.#acknowledged.values()].flat();
    const unread = (): string[] => values.filter((value) => !this.#read.has(value));
    await expect.poll(unread, { message: `Unread records when ${stage}` }).toEqual([]);
  }

  async #consume(): Promise<void> {
    const timing = { sessionTimeout: 10_000, heartbeatInterval: 500, maxWaitTimeInMs: 200 };
    // KafkaJS looks for a new coordinator only after it has used up its retries and restarted.
    const retry = { ...RETRY, retries: 8 };
    const consumer = this.#kafka.consumer({ groupId: "upgrade", retry, ...timing });
    this.#consumers.push(consumer);
    await consumer.connect();
    const topics = [...new Set(this.#places.map(({ topic }) => topic))];
    await consumer.subscribe({ topics, fromBeginning: true });
    await consumer.run({
      eachMessage: ({ topic, partition, message }) => {
        const value = String(message.value);
        const positions = this.#read.get(value) ?? new Set();
        this.#read.set(value, positions.add(`${topic}-${partition}@${message.offset}`));
        return Promise.resolve();
      },
    });
  }

  /** Returns the committed values. */
  async #transact(producer: Producer, name: string, isAborted: boolean): Promise<string[]> {
    const transaction = await producer.transaction();
    const values: string[] = [];
    // One partition at a time, because KafkaJS drops a record whose new leader has already responded to the batch.
    for (const { topic, partition } of this.#places) {
      const value = `${name} in ${topic}-${partition}`;
      values.push(value);
      await transaction.send({ topic, messages: [{ partition, value }] });
    }
    if (isAborted) this.#aborted.push(...values);
    await (isAborted ? transaction.abort() : transaction.commit());
    return isAborted ? [] : values;
  }

  #write(
    writer: string,
    config: { readonly transactionalId?: string },
    send: (producer: Producer, value: string) => Promise<string[]>,
  ): void {
    const acknowledged: string[] = [];
    this.#acknowledged.set(writer, acknowledged);
    const createPartitioner = Partitioners.DefaultPartitioner;
    const own = { idempotent: true, maxInFlightRequests: 1, retry: RETRY, createPartitioner };
    let count = 0;
    const session = async (producer: Producer): Promise<void> => {
      await producer.connect();
      while (this.#isWriting) {
        acknowledged.push(...(await send(producer, `${writer} ${count++}`)));
        await sleep(PAUSE_MS);
      }
    };
    const run = async (): Promise<void> => {
      while (this.#isWriting) {
        // After an error the outcome is unknown, and KafkaJS would reuse the sequence number for another record.
        const producer = this.#kafka.producer({ ...own, ...config });
        await session(producer).catch(() => sleep(PAUSE_MS));
        await producer.disconnect();
      }
    };
    this.#writers.push(run());
  }
}
