import { Partitioners } from "kafkajs";
import type { Producer } from "kafkajs";
import { kafkaClient } from "../../clients/kafkajs.ts";

/** The first half of the batches is a warm-up; with a shorter warm-up, unoptimized code would be measured. */
const BATCHES = 800;
const RECORDS_PER_BATCH = 1_000;
/** The number of batches that a busy service has in flight. */
export const IN_FLIGHT = 4;

export async function connect(brokers: readonly string[]): Promise<Producer> {
  const kafka = kafkaClient(brokers);
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  return producer;
}

/** Measures batched records per second with `inFlight` concurrent batches. */
export async function batchRate(producer: Producer, inFlight: number): Promise<number> {
  const messages = Array.from({ length: RECORDS_PER_BATCH }, (_, at) => ({
    key: `${at}`,
    value: `order ${at} `.padEnd(100, "."),
  }));
  const sendHalf = async (): Promise<void> => {
    let left = BATCHES / 2;
    const sendSome = async (): Promise<void> => {
      while (left-- > 0) await producer.send({ topic: "orders", messages });
    };
    await Promise.all(Array.from({ length: inFlight }, sendSome));
  };
  await sendHalf();
  const startedMs = performance.now();
  await sendHalf();
  return (1_000 * RECORDS_PER_BATCH * (BATCHES / 2)) / (performance.now() - startedMs);
}
