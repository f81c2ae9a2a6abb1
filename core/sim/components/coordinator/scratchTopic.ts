import { leaderEpoch, nodeId, offset } from "../../../base/ids.ts";
import type { LeaderEpoch, Offset } from "../../../base/ids.ts";
import type { Appended, LedLog } from "../../../broker/coordinator/coordinatorTopic.ts";
import type { OffsetsTopic } from "../../../broker/groups/offsetsTopic.ts";
import { ErrorCode } from "../../../wire/index.ts";

/** An offsets topic with one partition, whose leadership and replication a run controls. Each batch takes one offset. */
export class ScratchTopic implements OffsetsTopic {
  readonly self = nodeId(1);
  readonly partitionCount = 1;
  readonly groupHash = "absolute";
  readonly batchBytesMax = Infinity;
  readonly writeTimeoutUs = 450_000;
  readonly retentionMs = 720_000;
  readonly batches: Uint8Array[] = [];
  /** The results of the first batches. The others are still being replicated. */
  readonly results: ErrorCode[] = [];
  topics: OffsetsTopic["topics"] = new Map();
  /** The id of every other topic. */
  topicId = "0".repeat(32);
  /** Null while another broker leads. */
  leaderEpoch: LeaderEpoch | null = leaderEpoch(0);
  appendError: ErrorCode = ErrorCode.NONE;
  readonly requestCreation: OffsetsTopic["requestCreation"] = () => {};
  readonly leaderOf: OffsetsTopic["leaderOf"] = () => null;
  readonly topicIdOf: OffsetsTopic["topicIdOf"] = () => this.topicId;
  readonly topicNameOf: OffsetsTopic["topicNameOf"] = () => null;
  readonly configsOf: OffsetsTopic["configsOf"] = () => ({});
  readonly verify: OffsetsTopic["verify"] = (_partition, _producer, done) => done(ErrorCode.NONE);

  get isReplicated(): boolean {
    return this.results.length === this.batches.length;
  }

  read(): LedLog | null {
    const { leaderEpoch, isReplicated: isComplete, batches } = this;
    return leaderEpoch === null ? null : { leaderEpoch, isComplete, batches };
  }

  append(_partition: number, batch: Uint8Array): Appended {
    if (this.appendError !== ErrorCode.NONE) return { ok: false, errorCode: this.appendError };
    const lastOffset = offset(this.batches.push(batch) - 1);
    return { ok: true, leaderEpoch: this.leaderEpoch!, lastOffset };
  }

  resultOf(_partition: number, epoch: LeaderEpoch, lastOffset: Offset): ErrorCode | null {
    if (epoch !== this.leaderEpoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return this.results[lastOffset] ?? null;
  }
}
