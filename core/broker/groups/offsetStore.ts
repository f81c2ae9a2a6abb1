import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { CommittedOffset } from "./groupView.ts";
import type { OffsetsRecord } from "./offsetsRecord.ts";

/** The records of one batch. */
export interface OffsetsWrite {
  readonly records: readonly OffsetsRecord[];
  /** Set if the batch is part of this producer's transaction. */
  readonly producerId?: number | undefined;
}

/** An offset in an open transaction. */
interface Pending {
  readonly producerId: number;
  readonly offset: CommittedOffset;
  /** A later record for the partition has been committed. It wins, as it does in compaction. */
  isSuperseded: boolean;
}

/** A group's offsets: the result of applying its replicated records and markers in log order. */
export class OffsetStore {
  readonly committed = new Map<PartitionKey, CommittedOffset>();
  /** The batches that are appended but not applied yet, in log order. */
  readonly unreplicated: OffsetsWrite[] = [];
  /** The wall-clock time at which this coordinator created the group or changed its offsets; else -1. */
  changedAtMs = -1;
  /** No offset expires before this wall-clock time, which saves the coordinator a scan on every tick. */
  nextExpiryMs = -1;
  /** In log order. */
  readonly #pending = new Map<PartitionKey, Pending[]>();

  get isEmpty(): boolean {
    return this.committed.size === 0 && this.#pending.size === 0;
  }

  get isWriting(): boolean {
    return this.unreplicated.length > 0;
  }

  /** The producers whose open transactions have offsets. */
  get producerIds(): number[] {
    return [...this.#pending.values()].flat().map(({ producerId }) => producerId);
  }

  /** See `ShardState`. */
  get durableState(): object {
    return { committed: this.committed, pending: this.#pending };
  }

  /** Whether an open transaction has an offset for the partition (KIP-447). */
  isUnstable(key: PartitionKey): boolean {
    const isForKey = (one: OffsetsRecord): boolean =>
      one.kind === "offset" && partitionKey(one.topic, one.partition) === key;
    return (
      this.#pending.has(key) ||
      this.unreplicated.some((one) => one.producerId !== undefined && one.records.some(isForKey))
    );
  }

  /** The last offset written for each partition, even if it is pending or not replicated yet. */
  latest(): Map<PartitionKey, CommittedOffset> {
    const offsets = new Map(this.committed);
    for (const [key, all] of this.#pending) {
      const last = all.at(-1);
      if (last?.isSuperseded === false) offsets.set(key, last.offset);
    }
    for (const record of this.unreplicated.flatMap(({ records }) => records)) {
      if (record.kind !== "offset") continue;
      const { topic, partition, value } = record;
      if (value === null) offsets.delete(partitionKey(topic, partition));
      else offsets.set(partitionKey(topic, partition), { ...value, topic, partition });
    }
    return offsets;
  }

  /** Applies the offsets among the records. A tombstone also deletes pending offsets. */
  apply({ records, producerId }: OffsetsWrite): void {
    for (const record of records) {
      if (record.kind !== "offset") continue;
      const { topic, partition, value } = record;
      const key = partitionKey(topic, partition);
      if (value === null) {
        this.committed.delete(key);
        this.#pending.delete(key);
        continue;
      }
      const offset = { ...value, topic, partition };
      const earlier = this.#pending.get(key);
      if (producerId === undefined) this.#commit(key, offset, earlier);
      else {
        const others = earlier?.filter((one) => one.producerId !== producerId) ?? [];
        this.#pending.set(key, [...others, { producerId, offset, isSuperseded: false }]);
      }
    }
  }

  /** Commits or discards a producer's pending offsets. Returns those that took effect. */
  endTransaction(producerId: number, isCommit: boolean): CommittedOffset[] {
    const offsets: CommittedOffset[] = [];
    for (const [key, all] of this.#pending) {
      const at = all.findIndex((one) => one.producerId === producerId);
      const pending = all[at];
      if (pending === undefined) continue;
      const { offset, isSuperseded } = pending;
      all.splice(at, 1);
      if (all.length === 0) this.#pending.delete(key);
      if (!isCommit || isSuperseded) continue;
      this.#commit(key, offset, all.slice(0, at));
      offsets.push(offset);
    }
    this.nextExpiryMs = -1;
    return offsets;
  }

  #commit(key: PartitionKey, offset: CommittedOffset, earlier: readonly Pending[] = []): void {
    this.committed.set(key, offset);
    for (const pending of earlier) pending.isSuperseded = true;
  }
}
