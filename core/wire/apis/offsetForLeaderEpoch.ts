import type { LeaderEpoch, NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { grouped, int16, int32, int64, message, since, string, withDefault } from "../schema.ts";
import type { WithEmptyTopics } from "../schema.ts";

/** Looks up where leader epochs end in the leader's log, so that a client can detect truncation. */
export interface OffsetForLeaderEpochRequest extends WithEmptyTopics {
  readonly api: "offsetForLeaderEpoch";
  /** -1 for a consumer, -2 if unspecified. */
  readonly replicaId: NodeId | -1 | -2;
  readonly partitions: readonly OffsetForLeaderEpochPartition[];
}
/** One partition of the request. A `currentLeaderEpoch` of -1 skips the check of the leader's epoch. */
export interface OffsetForLeaderEpochPartition {
  readonly topic: string;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch | -1;
  /** The epoch whose end offset is requested. */
  readonly leaderEpoch: LeaderEpoch | -1;
}
export interface OffsetForLeaderEpochResponse extends WithEmptyTopics {
  readonly api: "offsetForLeaderEpoch";
  readonly partitions: readonly OffsetForLeaderEpochPartitionResponse[];
}
/** Where an epoch ends in the leader's log. A reader beyond `endOffset` has diverged from it. */
export interface OffsetForLeaderEpochPartitionResponse {
  readonly topic: string;
  readonly errorCode: ErrorCode;
  readonly partition: number;
  /** The log's latest epoch that is not above the requested one; -1 if the end is unknown. */
  readonly leaderEpoch: LeaderEpoch | -1;
  readonly endOffset: number;
}

export const offsetForLeaderEpoch: Api<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> =
  {
    key: 23,
    minVersion: 0,
    maxVersion: 4,
    flexibleSince: 4,
    request: message({
      replicaId: since(3, withDefault(-2, int32)),
      partitions: grouped(
        { topic: string },
        {
          partition: int32,
          currentLeaderEpoch: since(2, withDefault(-1, int32)),
          leaderEpoch: int32,
        },
      ),
    }),
    response: message({
      _throttleTimeMs: since(2, int32),
      partitions: grouped(
        { topic: string },
        {
          errorCode: int16,
          partition: int32,
          leaderEpoch: since(1, withDefault(-1, int32)),
          endOffset: int64,
        },
      ),
    }),
  };
