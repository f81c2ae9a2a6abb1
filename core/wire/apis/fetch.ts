import type { LeaderEpoch, NodeId, Offset } from "../../base/ids.ts";
import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { currentLeader, nodeEndpoint } from "./leader.ts";
import type { CurrentLeader, NodeEndpoint } from "./leader.ts";
import { bytes, flat, grouped, int16, int32, int64, int8, list, message } from "../schema.ts";
import {
  nullable,
  nullAsEmpty,
  optional,
  since,
  string,
  struct,
  tagged,
  until,
  uuid,
} from "../schema.ts";
import { withDefault } from "../schema.ts";

/**
 * Reads records from their leader, which waits up to `maxWaitMs` for `minBytes`. Consumers and followers both
 * send it.
 */
export interface FetchRequest {
  readonly api: "fetch";
  /** -1 for a consumer. Other negative ids also count as consumers. */
  readonly replicaId: NodeId | -1;
  /** The follower's broker epoch (KIP-903); -1 for a consumer. */
  readonly replicaEpoch: number;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  /** The limit for the whole response. The first batch is sent even if it is larger (KIP-74). */
  readonly maxBytes: number;
  /** 1 for read_committed; 0 or absent for read_uncommitted. */
  readonly isolationLevel?: number;
  /** The consumer's fetch session (KIP-227); 0 or absent if it has none. */
  readonly sessionId?: number;
  /** 0 asks for a new session, -1 or absent for none, and any other epoch continues the session. */
  readonly sessionEpoch?: number;
  /** Within a session, only the partitions that are new or have changed. */
  readonly partitions: readonly FetchPartition[];
  /** The partitions to remove from the session. */
  readonly forgottenPartitions?: readonly Pick<FetchPartition, "topic" | "topicId" | "partition">[];
  /** The consumer's rack (KIP-392). Empty or absent if it has none, and before version 11. */
  readonly rackId?: string;
  /**
   * Not part of Kafka's protocol. The follower has omitted some partitions. The leader lists those with new
   * records at the end of the response, without the records.
   */
  readonly isPartial?: boolean;
}
/** The offset at which to read one partition, and the most bytes to return from it. */
export interface FetchPartition {
  /** Empty when `topicId` is given instead (from version 13). */
  readonly topic: string;
  /** 32 hex digits; `NO_TOPIC_ID` when the topic is given by name. */
  readonly topicId: string;
  readonly partition: number;
  /** A follower sends its log end offset, which acknowledges all earlier records. */
  readonly fetchOffset: Offset;
  /** The leader epoch that the fetcher knows (KIP-320); -1 skips the check. */
  readonly currentLeaderEpoch: LeaderEpoch | -1;
  /** The epoch of the fetcher's last record (KIP-595); -1 skips the check. */
  readonly lastFetchedEpoch: LeaderEpoch | -1;
  readonly maxBytes: number;
  /**
   * Not part of Kafka's protocol. The `compactedTo` of the last response, or 0 if the follower knows none. Null or
   * absent if the follower is in sync, or if its log ends within a transaction.
   */
  readonly compactedTo?: Offset | null;
}
/** The fetched batches. Check both the top-level error and that of each partition. */
export interface FetchResponse {
  readonly api: "fetch";
  /** The top-level error. */
  readonly errorCode: ErrorCode;
  /** 0 or absent if there is no session. */
  readonly sessionId?: number;
  /** Within a session, only the partitions that have records or have changed. */
  readonly partitions: readonly FetchPartitionResponse[];
  readonly nodeEndpoints: readonly NodeEndpoint[];
}
/** One partition's record batches and offsets. The first batch may start before the requested offset. */
export interface FetchPartitionResponse {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: ErrorCode;
  readonly highWatermark: Offset;
  /** Where the first open transaction starts, or the high watermark if that is lower. */
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
  /**
   * Set if the fetcher's log diverges from the leader's. The fetcher must truncate to `endOffset` and fetch
   * again.
   */
  readonly divergingEpoch: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null;
  /** Null or absent for read_uncommitted. Otherwise the aborted transactions that overlap `records`. */
  readonly abortedTransactions?:
    | readonly { readonly producerId: number; readonly firstOffset: number }[]
    | null;
  /** Concatenated record batches; may be empty. */
  readonly records: Uint8Array;
  readonly currentLeader: CurrentLeader | null;
  /** The follower that the consumer should read from instead (KIP-392); -1 or absent for the leader. */
  readonly preferredReadReplica?: NodeId | -1;
  /** Not part of Kafka's protocol. All of the follower's records come from logs that were compacted this far. */
  readonly compactedTo?: Offset | null;
}

/** By name up to version 12, by id from 13 on (KIP-516). */
const topic = { topic: until(12, string), topicId: since(13, uuid) };

export const fetch: Api<Omit<FetchRequest, "isPartial">, FetchResponse> = {
  key: 1,
  minVersion: 4,
  // Version 18 adds only a tagged field for Kafka's controllers, which is skipped (KIP-1166).
  maxVersion: 18,
  flexibleSince: 12,
  request: message({
    _clusterId: since(12, tagged(0, nullable(string))),
    replicaId: until(14, withDefault(-1, int32)),
    // KIP-903.
    _replicaState: since(
      15,
      tagged(1, flat({ replicaId: withDefault(-1, int32), replicaEpoch: withDefault(-1, int64) })),
    ),
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: int32,
    isolationLevel: optional(int8),
    sessionId: since(7, optional(int32)),
    sessionEpoch: since(7, optional(withDefault(-1, int32))),
    partitions: grouped(topic, {
      partition: int32,
      currentLeaderEpoch: since(9, withDefault(-1, int32)),
      fetchOffset: int64,
      lastFetchedEpoch: since(12, withDefault(-1, int32)),
      _logStartOffset: since(5, withDefault(-1, int64)),
      maxBytes: int32,
      _replicaDirectoryId: since(17, tagged(0, uuid)),
    }),
    forgottenPartitions: since(7, optional(grouped(topic, { partition: int32 }, true))),
    rackId: since(11, optional(string)),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: since(7, int16),
    sessionId: since(7, optional(int32)),
    partitions: grouped(topic, {
      partition: int32,
      errorCode: int16,
      highWatermark: int64,
      lastStableOffset: int64,
      logStartOffset: since(5, withDefault(-1, int64)),
      divergingEpoch: since(
        12,
        tagged(0, struct({ epoch: withDefault(-1, int32), endOffset: withDefault(-1, int64) })),
      ),
      currentLeader: since(12, tagged(1, currentLeader)),
      _snapshotId: since(12, tagged(2, struct({ _endOffset: int64, _epoch: int32 }))),
      abortedTransactions: optional(
        nullable(list(struct({ producerId: int64, firstOffset: int64 }))),
      ),
      preferredReadReplica: since(11, optional(withDefault(-1, int32))),
      records: nullAsEmpty(bytes),
    }),
    nodeEndpoints: since(16, tagged(0, list(nodeEndpoint))),
  }),
};
