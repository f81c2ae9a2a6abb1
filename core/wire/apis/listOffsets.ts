import type { LeaderEpoch, NodeId } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { grouped, int16, int32, int64, int8, message, since, string } from "../schema.ts";
import { optional, withDefault } from "../schema.ts";

/** Finds the start or end of partitions, or an offset by timestamp. Send it to their leader. */
export interface ListOffsetsRequest {
  readonly api: "listOffsets";
  /** -1 for a consumer. Other ids also see uncommitted records, and -2 may query a follower. */
  readonly replicaId: NodeId | -1;
  /** 1 for read_committed; 0 or absent for read_uncommitted. */
  readonly isolationLevel?: number;
  readonly partitions: readonly ListOffsetsPartition[];
}
/** The partition and the timestamp to look up. */
export interface ListOffsetsPartition {
  readonly topic: string;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch | -1;
  /**
   * A timestamp, or -2 for the earliest offset, -1 for the latest, and -3 for the record with the highest
   * timestamp.
   */
  readonly timestampMs: number;
}
/** One offset per requested partition; there is no top-level error. */
export interface ListOffsetsResponse {
  readonly api: "listOffsets";
  readonly partitions: readonly ListOffsetsPartitionResponse[];
}
/** The first offset at or after the requested timestamp; -1 if there is none. */
export interface ListOffsetsPartitionResponse {
  readonly topic: string;
  readonly partition: number;
  readonly errorCode: ErrorCode;
  readonly timestampMs: number;
  readonly offset: number;
  readonly leaderEpoch: LeaderEpoch | -1;
}

export const listOffsets: Api<ListOffsetsRequest, ListOffsetsResponse> = {
  key: 2,
  minVersion: 1,
  maxVersion: 11,
  flexibleSince: 6,
  request: message({
    replicaId: int32,
    isolationLevel: since(2, optional(int8)),
    partitions: grouped(
      { topic: string },
      {
        partition: int32,
        currentLeaderEpoch: since(4, withDefault(-1, int32)),
        timestampMs: int64,
      },
    ),
    _timeoutMs: since(10, int32),
  }),
  response: message({
    _throttleTimeMs: since(2, int32),
    partitions: grouped(
      { topic: string },
      {
        partition: int32,
        errorCode: int16,
        timestampMs: int64,
        offset: int64,
        leaderEpoch: since(4, withDefault(-1, int32)),
      },
    ),
  }),
};
