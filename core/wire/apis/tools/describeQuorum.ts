import type { NodeId } from "../../../base/ids.ts";
import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { grouped, int16, int32, int64, list, message, nullable, since } from "../../schema.ts";
import { string, struct, uint16, uuid, withDefault } from "../../schema.ts";
import type { WithEmptyTopics } from "../../schema.ts";

export interface DescribeQuorumRequest extends WithEmptyTopics {
  readonly api: "describeQuorum";
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}
export interface DescribeQuorumResponse extends WithEmptyTopics {
  readonly api: "describeQuorum";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
    readonly leaderId: number;
    /** The Raft term. */
    readonly leaderEpoch: number;
    /** The commit index. */
    readonly highWatermark: number;
    readonly currentVoters: readonly QuorumReplica[];
    /** The learners. */
    readonly observers: readonly QuorumReplica[];
  }[];
  readonly nodes: readonly {
    readonly nodeId: NodeId;
    readonly listeners: readonly {
      readonly name: string;
      readonly host: string;
      readonly port: number;
    }[];
  }[];
}
/** A replica's progress in the metadata log, according to the leader. */
export interface QuorumReplica {
  readonly replicaId: NodeId;
  readonly replicaDirectoryId: string;
  /** The match index. Kafka counts from 0 and Raft from 1, so an end offset equals a last index. */
  readonly logEndOffset: number;
  /** -1 if the leader has not heard from the replica. */
  readonly lastFetchTimestampMs: number;
  readonly lastCaughtUpTimestampMs: number;
}

const replicas = list(
  struct({
    replicaId: int32,
    replicaDirectoryId: since(2, uuid),
    logEndOffset: int64,
    lastFetchTimestampMs: since(1, withDefault(-1, int64)),
    lastCaughtUpTimestampMs: since(1, withDefault(-1, int64)),
  }),
);

export const describeQuorum: Api<DescribeQuorumRequest, DescribeQuorumResponse> = {
  key: 55,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 0,
  request: message({ partitions: grouped({ topic: string }, { partition: int32 }) }),
  response: message({
    errorCode: int16,
    errorMessage: since(2, nullable(string)),
    partitions: grouped(
      { topic: string },
      {
        partition: int32,
        errorCode: int16,
        errorMessage: since(2, nullable(string)),
        leaderId: int32,
        leaderEpoch: int32,
        highWatermark: int64,
        currentVoters: replicas,
        observers: replicas,
      },
    ),
    nodes: since(
      2,
      list(
        struct({
          nodeId: int32,
          listeners: list(struct({ name: string, host: string, port: uint16 })),
        }),
      ),
    ),
  }),
};
