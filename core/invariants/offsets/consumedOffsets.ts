import type { Evidence } from "../checker.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { readBatchHeader, splitBatches } from "../../wire/index.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import type { Commit } from "./sentOffsets.ts";

/** The partitions as the checkers have seen them. */
export interface Partitions {
  historyOf(key: PartitionKey): PartitionHistory | undefined;
  /** Whether a partition with this name has ever been deleted. */
  wasDeleted(key: PartitionKey): boolean;
}

/** Checks the commits of simulated consumers against the records that brokers have sent them. */
export class ConsumedOffsets {
  readonly #partitions: Partitions;
  /** By client and partition. */
  readonly #ends = new Map<string, number>();

  constructor(partitions: Partitions) {
    this.#partitions = partitions;
  }

  fetched(client: number, key: PartitionKey, records: Uint8Array): void {
    const split = splitBatches(records);
    const last = split.ok ? split.batches.at(-1) : undefined;
    const end = ((last && readBatchHeader(last))?.lastOffset ?? -1) + 1;
    this.reached(client, key, end);
  }

  /** The client has received the records before `end`, or has been reset to it. */
  reached(client: number, key: PartitionKey, end: number): void {
    this.#ends.set(`${client} ${key}`, Math.max(end, this.#ends.get(`${client} ${key}`) ?? 0));
  }

  commitProblem(client: number, { groupId, partitions }: Commit): Evidence | null {
    for (const { topic, partition, committedOffset } of partitions) {
      const key = partitionKey(topic, partition);
      const history = this.#partitions.historyOf(key);
      // As in Kafka, a consumer may commit its position in a deleted topic for the new one with that name.
      if (history === undefined || this.#partitions.wasDeleted(key)) continue;
      const commit = `c${client} committed offset ${committedOffset} of ${key} for group ${groupId}`;
      const highWatermark = (history.committed.at(-1)?.lastOffset ?? -1) + 1;
      const site = { partition: key, position: committedOffset };
      if (committedOffset > highWatermark)
        return { text: `${commit}, but the high watermark is ${highWatermark}.`, ...site };
      // A consumer skips deleted records.
      const end = Math.max(this.#ends.get(`${client} ${key}`) ?? 0, history.deletableTo);
      if (committedOffset > end)
        return { text: `${commit}, but it has not read offset ${end}.`, ...site };
    }
    return null;
  }
}
