import type { BrokerEvent } from "../../broker/event.ts";
import { cached } from "../../base/maps.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { AppendedBatch } from "../appendedBatch.ts";
import { Line, PAIR_BYTES, Peaks } from "./line.ts";
import { Ranges } from "./ranges.ts";
import type { Range } from "./ranges.ts";

/** No simulated log reaches this offset. */
const OFFSETS_PER_EPOCH = 2 ** 32;

/** A record's number in its partition, which differs from that of a record that later takes its offset. */
export const recordId = (leaderEpoch: number, offset: number): number =>
  leaderEpoch * OFFSETS_PER_EPOCH + offset;

export const offsetOf = (id: number): number => id % OFFSETS_PER_EPOCH;

type Batch = Pick<AppendedBatch, "leaderEpoch" | "baseOffset" | "lastOffset">;

const idsOf = ({ leaderEpoch, baseOffset, lastOffset }: Batch): Range => [
  recordId(leaderEpoch, baseOffset),
  recordId(leaderEpoch, lastOffset + 1),
];

/** The part of a partition's history that covers the whole run, and that the ledger never forgets. */
export class LogSummary {
  readonly topic: string;
  readonly partition: number;
  readonly key: PartitionKey;
  readonly createdAtUs: number;
  isDeleted = false;
  /** The last replica that has led the partition. */
  leader = 0;
  /** The high watermark. */
  readonly written = new Line();
  /** The log start offset. */
  readonly deleted = new Line();
  readonly acknowledgmentTimes = new Peaks();
  /** The ids of all that the log has had, except what a leader has dropped. */
  readonly #stored = new Ranges();
  /** The ids of markers and aborted records, and of any other gap that a consumer has met. */
  readonly #gaps = new Ranges();
  /** The ids that each replica has removed, because replicas compact on their own. */
  readonly #compacted = new Map<number, Ranges>();
  /** The records of each producer's open transaction. */
  readonly #open = new Map<number, Ranges>();

  constructor(topic: string, partition: number, createdAtUs: number) {
    this.topic = topic;
    this.partition = partition;
    this.key = partitionKey(topic, partition);
    this.createdAtUs = createdAtUs;
    this.written.add([createdAtUs, 0]);
  }

  get highWatermark(): number {
    return this.written.last![1];
  }

  get startOffset(): number {
    return this.deleted.last?.[1] ?? 0;
  }

  get sizeBytes(): number {
    const { written, deleted, acknowledgmentTimes } = this;
    const pointCount = written.length + deleted.length + acknowledgmentTimes.points.length;
    const sets = [this.#stored, this.#gaps, ...this.#compacted.values()];
    return sets.reduce((sum, { all }) => sum + all.length, pointCount) * PAIR_BYTES;
  }

  /** The ids of the offsets in a range. */
  idsIn([from, to]: Range): Range[] {
    const found: Range[] = [];
    const { all } = this.#stored;
    if (from >= to) return found;
    for (let at = this.#stored.search((one) => offsetOf(one[1]) > from); ; at++) {
      const one = all[at];
      if (one === undefined || offsetOf(one[0]) >= to) break;
      const base = one[0] - offsetOf(one[0]);
      found.push([Math.max(one[0], base + from), Math.min(one[1], base + to)]);
    }
    return found;
  }

  /** The ids of the records that a consumer could have got from a range of offsets. */
  recordsIn(offsets: Range): Range[] {
    const compacted = this.#compacted.get(this.leader);
    return this.idsIn(offsets)
      .flatMap((ids) => this.#gaps.outside(ids))
      .flatMap((ids) => compacted?.outside(ids) ?? [ids]);
  }

  appended(
    batch: Batch,
    transaction?: Extract<BrokerEvent, { kind: "recordsAppended" }>["transaction"],
  ): void {
    const ids = idsOf(batch);
    this.#stored.add(ids);
    if (transaction === undefined) return;
    const { producerId, part } = transaction;
    const open = cached(this.#open, producerId, () => new Ranges());
    if (part === "data") return open.add(ids);
    for (const gap of part === "abort" ? [...open.all, ids] : [ids]) this.#gaps.add(gap);
    this.#open.delete(producerId);
  }

  /** Notes that these offsets have no records. */
  emptied(offsets: Range): void {
    for (const ids of this.idsIn(offsets)) this.#gaps.add(ids);
  }

  compacted(node: number, removed: readonly Range[]): void {
    const compacted = cached(this.#compacted, node, () => new Ranges());
    for (const ids of removed.flatMap((offsets) => this.idsIn(offsets))) compacted.add(ids);
  }

  truncated(atUs: number, offset: number): void {
    for (const ids of this.idsIn([offset, Infinity])) this.#stored.delete(ids);
    if (offset >= this.highWatermark) return;
    this.written.add([atUs, this.highWatermark]);
    this.written.add([atUs, offset]);
  }

  /** A new leader may not know yet how far its predecessor had committed. */
  committed(atUs: number, highWatermark: number): void {
    if (highWatermark > this.highWatermark) this.written.moveTo(atUs, highWatermark);
  }

  startMoved(atUs: number, offset: number): void {
    if (offset <= this.startOffset) return;
    this.deleted.add([atUs, this.startOffset]);
    this.deleted.add([atUs, offset]);
  }
}
