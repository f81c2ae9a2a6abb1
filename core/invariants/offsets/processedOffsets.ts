import { cached } from "../../base/maps.ts";
import type { ProcessedRun } from "../../clients/history.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { Evidence } from "../checker.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";
import type { Partitions } from "./consumedOffsets.ts";
import type { Commit } from "./sentOffsets.ts";

/**
 * Checks that a consumer that commits after its work passes no stored record that its group has not processed, unless
 * it was reset. It takes the gaps from the committed batches, not from the consumer.
 */
export class ProcessedOffsets {
  readonly #partitions: Partitions;
  /** By group, the offset before which every record was processed, or passed by a client that may skip records. */
  readonly #doneTo = new WeakMap<PartitionHistory, Map<string, number>>();
  /** By client, the end of the log when it last asked for the latest offset. */
  readonly #resetTo = new WeakMap<PartitionHistory, Map<number, number>>();

  constructor(partitions: Partitions) {
    this.#partitions = partitions;
  }

  reset(client: number, history: PartitionHistory, end: number): void {
    cached(this.#resetTo, history, () => new Map()).set(client, end);
  }

  processed({ client, group, topic, partition, firstOffset, values }: ProcessedRun): void {
    const history = this.#partitions.historyOf(partitionKey(topic, partition));
    if (group === null || history === undefined) return;
    if (this.#firstSkipped(client, group, history, firstOffset) === null)
      this.#advance(group, history, firstOffset + values.length);
  }

  /** `isAfterWork` is false for a commit that may pass any record, such as an operator's. */
  commitProblem(client: number, commit: Commit, isAfterWork: boolean): Evidence | null {
    const { groupId: group, partitions } = commit;
    for (const { topic, partition, committedOffset } of partitions) {
      const key = partitionKey(topic, partition);
      const history = this.#partitions.historyOf(key);
      if (history === undefined || this.#partitions.wasDeleted(key)) continue;
      const position = isAfterWork
        ? this.#firstSkipped(client, group, history, committedOffset)
        : null;
      if (position !== null) {
        const text = `c${client} committed offset ${committedOffset} of ${key} for group ${group}, but no member has processed offset ${position}.`;
        return { text, partition: key, position };
      }
      this.#advance(group, history, committedOffset);
    }
    return null;
  }

  #firstSkipped(
    client: number,
    group: string,
    history: PartitionHistory,
    end: number,
  ): number | null {
    const doneTo = this.#doneTo.get(history)?.get(group) ?? 0;
    return history.firstVisible(
      Math.max(doneTo, this.#resetTo.get(history)?.get(client) ?? 0),
      end,
    );
  }

  #advance(group: string, history: PartitionHistory, to: number): void {
    const groups = cached(this.#doneTo, history, () => new Map<string, number>());
    groups.set(group, Math.max(to, groups.get(group) ?? 0));
  }
}
