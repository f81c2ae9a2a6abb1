import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { grouped, int16, int32, int64, message, nullable, since, string } from "../../schema.ts";
import { optional, until, uuid, withDefault } from "../../schema.ts";
import type { WithEmptyTopics } from "../../schema.ts";

export interface OffsetCommitRequest extends WithEmptyTopics {
  readonly api: "offsetCommit";
  readonly groupId: string;
  /** -1, with an empty member id, for a consumer that assigns its own partitions. */
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** Up to version 4: how long the offsets are kept; -1 or absent for the broker's default. */
  readonly retentionTimeMs?: number;
  readonly partitions: readonly OffsetCommitPartition[];
}
/** The position to commit in one partition: the offset of the next record to read, not of the last one read. */
export interface OffsetCommitPartition {
  readonly topic: string;
  /** From version 10 on, identifies the topic instead of `topic`. */
  readonly topicId?: string;
  readonly partition: number;
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly metadata: string | null;
}
export interface OffsetCommitResponse extends WithEmptyTopics {
  readonly api: "offsetCommit";
  readonly partitions: readonly {
    readonly topic: string;
    readonly topicId?: string;
    readonly partition: number;
    readonly errorCode: ErrorCode;
  }[];
}

export const TOPIC_NAME_OR_ID = { topic: until(9, string), topicId: since(10, optional(uuid)) };

export const offsetCommit: Api<OffsetCommitRequest, OffsetCommitResponse> = {
  key: 8,
  minVersion: 2,
  maxVersion: 10,
  flexibleSince: 8,
  request: message({
    groupId: string,
    generationId: int32,
    memberId: string,
    groupInstanceId: since(7, nullable(string)),
    retentionTimeMs: until(4, optional(withDefault(-1, int64))),
    partitions: grouped(TOPIC_NAME_OR_ID, {
      partition: int32,
      committedOffset: int64,
      committedLeaderEpoch: since(6, withDefault(-1, int32)),
      metadata: nullable(string),
    }),
  }),
  response: message({
    _throttleTimeMs: since(3, int32),
    partitions: grouped(TOPIC_NAME_OR_ID, { partition: int32, errorCode: int16 }),
  }),
};
