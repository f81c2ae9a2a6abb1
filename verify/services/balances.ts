/** Adds deposits to a balance. The bug: a deposit that is delivered again is added again. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Consumer, stringDeserializers } from "@platformatic/kafka";
import { startCluster } from "../../core/host/cluster.ts";
import { eventually } from "./service.ts";
import type { Service } from "./service.ts";

interface Deposit {
  readonly id: string;
  readonly cents: number;
}

class Balances {
  cents = 0;
  readonly #applied = new Set<string>();
  readonly #isCorrected: boolean;
  readonly #running: Promise<void>;
  #consumer: Consumer<string, string, string, string> | undefined;
  #isStopped = false;

  constructor(brokers: string[], isCorrected: boolean) {
    this.#isCorrected = isCorrected;
    this.#running = this.#supervise(brokers);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#close();
    await this.#running;
  }

  /** The client's types omit the promise that a forced close returns. */
  #close(): Promise<void> {
    return Promise.resolve(this.#consumer?.close(true));
  }

  #apply({ id, cents }: Deposit): void {
    if (this.#isCorrected && this.#applied.has(id)) return;
    this.#applied.add(id);
    this.cents += cents;
  }

  /** Restarts the consumer whenever it fails. */
  async #supervise(bootstrapBrokers: string[]): Promise<void> {
    while (!this.#isStopped) {
      const consumer = new Consumer({
        clientId: "balances",
        groupId: "balances",
        bootstrapBrokers,
        deserializers: stringDeserializers,
        maxWaitTime: 100,
        retryDelay: 250,
      });
      this.#consumer = consumer;
      try {
        const stream = await consumer.consume({
          topics: ["deposits"],
          mode: "committed",
          fallbackMode: "earliest",
          autocommit: false,
        });
        for await (const message of stream) {
          this.#apply(JSON.parse(message.value) as Deposit);
          await message.commit();
        }
      } catch (error) {
        console.error("The consumer failed, and will restart.", error);
        await this.#close().catch(console.error);
        await sleep(250);
      }
    }
  }
}

export const balances: Service = {
  name: "handler that is not idempotent",
  client: "@platformatic/kafka",
  async test(isCorrected) {
    const cluster = await startCluster({ topics: { deposits: {} } });
    const deposits = [100, 250, 75, 500].map((cents, at) => ({ id: `deposit-${at}`, cents }));
    await cluster.seed(
      "deposits",
      deposits.map((deposit) => ({ key: "alice", value: JSON.stringify(deposit) })),
    );
    const service = new Balances(cluster.brokers, isCorrected);
    try {
      await eventually(async () => {
        const { offsets } = await cluster.group("balances");
        assert.equal(offsets[0]?.offset, deposits.length, "every deposit is committed");
      });
      assert.equal(service.cents, 925);
    } finally {
      await service.stop();
      await cluster.stop();
    }
  },
};
