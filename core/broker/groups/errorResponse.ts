import { NO_BYTES } from "../../base/bytes.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type {
  FindCoordinatorRequest,
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  OffsetCommitRequest,
  OffsetFetchGroup,
  OffsetFetchGroupResponse,
  OffsetFetchRequest,
  Response,
  SyncGroupRequest,
} from "../../wire/index.ts";

/** A request for one group. */
export type OneGroupRequest =
  | JoinGroupRequest
  | SyncGroupRequest
  | HeartbeatRequest
  | LeaveGroupRequest
  | OffsetCommitRequest;
export type GroupRequest = OneGroupRequest | OffsetFetchRequest | FindCoordinatorRequest;

export function joinGroupError(memberId: string, errorCode: ErrorCode): JoinGroupResponse {
  return {
    api: "joinGroup",
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: "",
    skipAssignment: false,
    memberId,
    members: [],
  };
}

export function syncGroupError(errorCode: ErrorCode): Response {
  const nothing = { protocolType: null, protocolName: null, assignment: NO_BYTES };
  return { api: "syncGroup", errorCode, ...nothing };
}

/**
 * The error is repeated for each partition, because early versions of the response have no top-level error.
 */
export function offsetFetchError(
  { groupId, partitions }: OffsetFetchGroup,
  errorCode: ErrorCode,
): OffsetFetchGroupResponse {
  return {
    groupId,
    errorCode,
    partitions: (partitions ?? []).map(({ topic, partition }) => {
      return { ...nothingCommitted(topic, partition), errorCode };
    }),
  };
}

export function nothingCommitted(
  topic: string,
  partition: number,
): OffsetFetchGroupResponse["partitions"][number] {
  const committed = { committedOffset: -1, committedLeaderEpoch: -1, metadata: "" };
  return { topic, partition, ...committed, errorCode: ErrorCode.NONE };
}

/** The error that a client gets when a write to the offsets topic fails. */
export function coordinatorError(errorCode: ErrorCode): ErrorCode {
  switch (errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return errorCode;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.LEADER_NOT_AVAILABLE:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}
