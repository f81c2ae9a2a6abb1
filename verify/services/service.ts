import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../core/host/cluster.ts";

/** A small service with one planted bug, and the test that its author would write. */
export interface Service {
  readonly name: string;
  readonly client: "kafkajs" | "@platformatic/kafka";
  /** Tests the service, with or without its bug. Both versions pass if nothing fails. */
  readonly test: (isCorrected: boolean) => Promise<void>;
}

/** Repeats an assertion until it passes, and rethrows its error after 10 seconds. */
export async function eventually(check: () => void | Promise<void>): Promise<void> {
  const endMs = Date.now() + 10_000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
    await sleep(50);
  }
}

/** The values of a topic's records, in order. */
export async function valuesOf(cluster: Cluster, topic: string): Promise<string[]> {
  return (await cluster.records(topic)).map(({ value }) => String(value));
}

/** The first occurrence of each value, for tests that allow duplicates. */
export function distinct(values: readonly string[]): string[] {
  return [...new Set(values)];
}
