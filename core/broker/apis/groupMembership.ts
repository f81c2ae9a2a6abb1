import { joinGroupError, syncGroupError } from "../../wire/errorResponse.ts";
import { ErrorCode } from "../../wire/index.ts";
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
} from "../../wire/index.ts";
import {
  heartbeatClassicMember,
  joinClassicMember,
  removeMembers,
  syncClassicMember,
} from "../groups/consumer/classicMembers.ts";
import type { Group } from "../groups/group.ts";
import type { GroupCoordinator } from "../groups/groupCoordinator.ts";
import { joinMember } from "../groups/groupJoin.ts";
import { isSessionTimeoutAllowed } from "../groups/groupTimeouts.ts";
import { encodeOffsetsRecord, isStorable } from "../groups/offsetsRecord.ts";
import type { AnyGroup, Shard } from "../groups/shard.ts";
import { clientOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import type { GroupApiContext } from "./apiContext.ts";

/** From this version on, SyncGroup must name the protocol (KIP-559). */
const SYNC_PROTOCOL_VERSION = 5;
/** The longest suffix that a member id adds to the client id or instance id. */
const MEMBER_ID_SUFFIX_BYTES = 37;
const NO_MEMBERS = {
  protocolType: "",
  generation: 0,
  protocolName: null,
  leader: null,
  members: [],
};

export function joinGroup(
  { groups: coordinator, out }: GroupApiContext,
  origin: Origin,
  request: JoinGroupRequest,
): void {
  const { groupId, memberId } = request;
  const { timeouts } = coordinator;
  const reject = (errorCode: ErrorCode): void =>
    out.respond(origin, joinGroupError(memberId, errorCode));
  if (groupId === "" || !areNamesStorable(request, clientOf(origin).clientId)) {
    return reject(ErrorCode.INVALID_GROUP_ID);
  }
  const sessionTimeoutMs = timeouts.groupForcedSessionTimeoutMs ?? request.sessionTimeoutMs;
  if (!isSessionTimeoutAllowed(request.sessionTimeoutMs, timeouts)) {
    return reject(ErrorCode.INVALID_SESSION_TIMEOUT);
  }
  const shard = coordinator.shardOf(groupId);
  if (typeof shard === "number") return out.respond(origin, joinGroupError("", shard));
  // The first version of the request has no rebalance timeout.
  const rebalanceTimeoutMs =
    timeouts.groupForcedRebalanceTimeoutMs ??
    (request.rebalanceTimeoutMs < 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs);
  const timed = { ...request, sessionTimeoutMs, rebalanceTimeoutMs };
  const known = shard.groups.get(groupId);
  if (known?.type === "consumer" && !known.isUnused) return joinClassicMember(known, origin, timed);
  const group = openClassicGroup(shard, request);
  if (typeof group === "number") reject(group);
  else joinMember(group, origin, timed);
}

/** A new member creates the group, which takes over the offsets of an empty group of the other type. */
function openClassicGroup(
  shard: Shard,
  { groupId, memberId }: JoinGroupRequest,
): Group | ErrorCode {
  const known = shard.groups.get(groupId);
  if (known !== undefined && known.type !== "consumer") return known;
  if (memberId !== "") return ErrorCode.UNKNOWN_MEMBER_ID;
  if (known === undefined) return shard.create(groupId);
  // Without this record, the next coordinator would count the retention of the offsets from their commit.
  const value = { ...NO_MEMBERS, stateTimestampMs: known.emptySinceMs };
  const records = [...known.tombstones(), encodeOffsetsRecord({ kind: "group", groupId, value })];
  if (!known.records.save(records)) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  return shard.create(groupId, known.offsetStore, value);
}

export function syncGroup(
  { groups: coordinator, out }: GroupApiContext,
  origin: Origin,
  request: SyncGroupRequest,
): void {
  const isUnnamed = request.protocolType === null || request.protocolName === null;
  const group =
    isUnnamed && clientOf(origin).apiVersion >= SYNC_PROTOCOL_VERSION
      ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
      : groupOfMember(coordinator, request.groupId);
  if (typeof group === "number") out.respond(origin, syncGroupError(group));
  else if (group.type === "consumer") syncClassicMember(group, origin, request);
  else group.sync(origin, request);
}

export function heartbeatResponse(
  { groups: coordinator }: GroupApiContext,
  request: HeartbeatRequest,
): HeartbeatResponse {
  const { api, groupId } = request;
  const group = groupOfMember(coordinator, groupId);
  // A member keeps its assignment while the new coordinator loads, and gets a full session afterward.
  if (group === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return { api, errorCode: ErrorCode.NONE };
  if (typeof group === "number") return { api, errorCode: group };
  const isConsumer = group.type === "consumer";
  return {
    api,
    errorCode: isConsumer ? heartbeatClassicMember(group, request) : group.heartbeat(request),
  };
}

export function leaveGroupResponse(
  { groups: coordinator }: GroupApiContext,
  { api, groupId, members }: LeaveGroupRequest,
): LeaveGroupResponse {
  const group = groupOfMember(coordinator, groupId);
  const isUnknown = group === ErrorCode.UNKNOWN_MEMBER_ID;
  if (typeof group === "number" && !isUnknown) return { api, errorCode: group, members: [] };
  const errorCodes = typeof group === "number" ? [] : leave(group, members);
  const results = members.map(({ memberId, groupInstanceId }, at) => {
    return { memberId, groupInstanceId, errorCode: errorCodes[at] ?? ErrorCode.UNKNOWN_MEMBER_ID };
  });
  return { api, errorCode: ErrorCode.NONE, members: results };
}

function leave(group: AnyGroup, members: LeaveGroupRequest["members"]): ErrorCode[] {
  return group.type === "consumer" ? removeMembers(group, members) : group.leave(members);
}

function groupOfMember(coordinator: GroupCoordinator, groupId: string): AnyGroup | ErrorCode {
  if (groupId === "") return ErrorCode.INVALID_GROUP_ID;
  const shard = coordinator.shardOf(groupId);
  if (typeof shard === "number") return shard;
  return shard.groups.get(groupId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
}

function areNamesStorable(request: JoinGroupRequest, clientId: string): boolean {
  const { groupId, groupInstanceId, protocolType, protocols } = request;
  return (
    isStorable(groupInstanceId ?? clientId, MEMBER_ID_SUFFIX_BYTES) &&
    [groupId, protocolType, ...protocols.map(({ name }) => name)].every((name) => isStorable(name))
  );
}
