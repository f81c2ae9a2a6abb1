import { NO_NODE } from "../../../base/ids.ts";
import type { LeaderEpoch } from "../../../base/ids.ts";
import { partitionKey } from "../../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { LedPartition } from "../../replicas/ledPartition.ts";
import type { EpochEnd, ReplicaLog } from "../../replicas/replicaLog.ts";
import { lookUpLeadership } from "./leadership.ts";
import type { ServingContext } from "../servingContext.ts";

/** The isolation level of a consumer that reads only up to the last stable offset. */
export const READ_COMMITTED = 1;

/** The log of a partition that this broker leads or follows. */
export interface ServedLog {
  readonly log: ReplicaLog;
  readonly leaderEpoch: LeaderEpoch;
  readonly isLeader: boolean;
  /** Null on a follower, and in "raft" mode, where followers do not fetch. */
  readonly led: LedPartition | null;
  /** False while an earlier leader may have committed records beyond this leader's high watermark. */
  readonly isHighWatermarkKnown: boolean;
}

/**
 * Returns a partition's log if this broker is its leader, or else the error that Kafka would return.
 * `currentLeaderEpoch` is the epoch that the client sent, or -1. With `acceptsFollower`, the log of a
 * follower is returned too.
 */
export function ledLogFor(
  { leadershipSources, partitions, raftPartitions }: ServingContext,
  topic: string,
  partition: number,
  currentLeaderEpoch: number,
  acceptsFollower = false,
): ServedLog | ErrorCode {
  const leadership = lookUpLeadership(leadershipSources, topic, partition);
  if (leadership === null) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const { leader, leaderEpoch, isLeader, source } = leadership;
  const key = partitionKey(topic, partition);
  const log = partitions.logs.get(key);
  if (!isLeader && log === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (currentLeaderEpoch !== -1 && currentLeaderEpoch < leaderEpoch) {
    return ErrorCode.FENCED_LEADER_EPOCH;
  }
  if (currentLeaderEpoch > leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  if (!isLeader) {
    const isFollower =
      source === "raftGroup" ? leader !== NO_NODE : partitions.followedOf(key) !== undefined;
    if (!acceptsFollower || !isFollower || log === undefined)
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return { log, leaderEpoch, isLeader, led: null, isHighWatermarkKnown: true };
  }
  if (source === "raftGroup") {
    if (log === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const isHighWatermarkKnown = raftPartitions.isReadable(key);
    return { log, leaderEpoch, isLeader, led: null, isHighWatermarkKnown };
  }
  const led = partitions.led.get(key);
  // The broker led the partition before it restarted, and is still waiting for a new leader epoch.
  if (led === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { isHighWatermarkKnown } = led;
  return { log: led.log, leaderEpoch, isLeader, led, isHighWatermarkKnown };
}

/** The end of a leader epoch as reported to clients (KIP-320); null if the epoch is unknown. */
export function endOfEpochIn(
  { log, leaderEpoch, isLeader }: ServedLog,
  epoch: LeaderEpoch | -1,
): EpochEnd | null {
  // The log tracks an epoch only through its records, and the leader's own epoch may have none yet.
  const latest = isLeader ? leaderEpoch : log.lastEpoch;
  if (epoch === -1 || epoch > latest) return null;
  if (epoch === latest) return { epoch, endOffset: log.logEndOffset };
  const end = log.readableEndOfEpoch(epoch);
  return end.epoch === -1 ? { ...end, epoch } : end;
}
