import { equalBytes } from "../../../base/bytes.ts";
import { leaderEpoch, nodeId, offset } from "../../../base/ids.ts";
import type { LeaderEpoch, NodeId, Offset } from "../../../base/ids.ts";
import type { Appended, LedLog } from "../../../broker/coordinator/coordinatorTopic.ts";
import { partitionOfKey } from "../../../broker/coordinator/partitionOfKey.ts";
import type { OffsetsTopic } from "../../../broker/groups/offsetsTopic.ts";
import { topicOfId } from "../../../metadata/clusterMetadata.ts";
import type { OtherOptions } from "../../../metadata/index.ts";
import { decodeRecordBatch, encodeRecordBatch, ErrorCode } from "../../../wire/index.ts";
import type { RecordInput } from "../../../wire/index.ts";
import type { Topics } from "../../checkers/consumerGroups/groupState.ts";

/** Kafka's record types in the offsets topic. The lower ones are offsets, and the higher ones belong to KIP-848. */
export const CLASSIC_RECORD = 2;
export const typeOf = ({ key }: RecordInput): number => key![1]!;

/** An offsets topic without a disk or replicas, of which the coordinator leads the partition of one group. */
export class MemoryTopic implements OffsetsTopic {
  readonly self: NodeId = nodeId(1);
  readonly partitionCount = 7;
  readonly groupHash = "absolute";
  readonly writeTimeoutUs: number = Infinity;
  topics: Topics = new Map();
  groupConfigs: OtherOptions = {};
  batchBytesMax = 0;
  leaderEpoch: LeaderEpoch = leaderEpoch(0);
  isFull = false;
  /** These count batches instead of records. */
  endOffset = 0;
  highWatermark = 0;
  /** The result of the writes below the high watermark. */
  result: ErrorCode = ErrorCode.NONE;
  /** The compacted log, without offsets. */
  readonly stored: Map<string, RecordInput> = new Map();
  /** The types of the records that were stored since this was last emptied, and whether each changed nothing. */
  written: { readonly type: number; readonly isRepeated: boolean }[] = [];
  readonly #partition: number;

  constructor(groupId: string) {
    this.#partition = partitionOfKey(groupId, this.partitionCount, this.groupHash);
  }

  store(record: RecordInput): void {
    const { key, value } = record;
    const id = key!.join();
    const known = this.stored.get(id)?.value;
    const isRepeated = known && value ? equalBytes(known, value) : false;
    this.written.push({ type: typeOf(record), isRepeated });
    if (value === null) this.stored.delete(id);
    else this.stored.set(id, { key, value });
  }

  append(_partition: number, batch: Uint8Array): Appended {
    if (this.isFull) return { ok: false, errorCode: ErrorCode.NOT_ENOUGH_REPLICAS };
    const decoded = decodeRecordBatch(batch);
    for (const record of decoded.ok ? decoded.batch.records : [])
      if (typeOf(record) >= CLASSIC_RECORD) this.store(record);
    return { ok: true, leaderEpoch: this.leaderEpoch, lastOffset: offset(this.endOffset++) };
  }

  read(partition: number): LedLog | null {
    if (partition !== this.#partition) return null;
    return { leaderEpoch: this.leaderEpoch, isComplete: true, batches: this.#batches() };
  }

  *#batches(): Iterable<Uint8Array> {
    const header = { baseOffset: 0, leaderEpoch: 0, firstTimestampMs: 0 };
    if (this.stored.size > 0)
      yield encodeRecordBatch({ ...header, records: [...this.stored.values()] });
  }

  resultOf(_partition: number, _epoch: LeaderEpoch, lastOffset: Offset): ErrorCode | null {
    return lastOffset < this.highWatermark ? this.result : null;
  }

  topicIdOf(topic: string, partition: number): string | null {
    const known = this.topics.get(topic);
    return known && partition >= 0 && partition < known.partitionCount ? known.topicId : null;
  }

  topicNameOf(topicId: string): string | null {
    return topicOfId(this.topics, topicId)?.topic ?? null;
  }

  configsOf(): OtherOptions {
    return this.groupConfigs;
  }

  verify(_partition: number, _transaction: object, done: (errorCode: ErrorCode) => void): void {
    done(ErrorCode.NONE);
  }

  requestCreation(): void {}

  leaderOf(): null {
    return null;
  }
}
