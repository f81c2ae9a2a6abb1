import { joinGroupError, syncGroupError } from "../../../wire/errorResponse.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { JoinGroupRequest, LeaveGroupRequest, SyncGroupRequest } from "../../../wire/index.ts";
import { clientOf } from "../../outbox.ts";
import type { Origin } from "../../outbox.ts";
import { Group } from "../group.ts";
import type { Sender } from "../group.ts";
import { MEMBER_ID_REQUIRED_VERSION } from "../groupJoin.ts";
import { copyOf, hostOf } from "../groupMembers.ts";
import { isStorable } from "../offsetsRecord.ts";
import { toPartitionIds, SUBSCRIPTION } from "./classicFormats.ts";
import type { ConsumerGroup } from "./consumerGroup.ts";
import { allSupport } from "./downgrade.ts";
import { NEVER_US, sortedNames } from "./member.ts";
import type { ConsumerMember } from "./member.ts";
import { classicAssignment } from "./views.ts";

// During a migration, a consumer group translates the requests of its classic members. JoinGroup reconciles the
// member, SyncGroup returns its partitions, and Heartbeat makes it rejoin when it can take another step. The
// generation is the member's epoch, and no member is the leader.

export function joinClassicMember(
  group: ConsumerGroup,
  origin: Origin,
  request: JoinGroupRequest,
): void {
  const { context } = group.shard;
  const { groupInstanceId: instanceId, protocols, sessionTimeoutMs, rebalanceTimeoutMs } = request;
  const { clientId, apiVersion } = clientOf(origin);
  const reject = (errorCode: ErrorCode, memberId = ""): void =>
    context.respond(origin, joinGroupError(memberId, errorCode));
  const [preferred] = protocols;
  const isSupported =
    preferred !== undefined &&
    request.protocolType === group.protocolType &&
    protocols.some(({ name }) => allSupport(group.roster.values(), name));
  if (!isSupported) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (!isStorable(request.memberId)) return reject(ErrorCode.UNKNOWN_MEMBER_ID);
  const memberId = request.memberId || context.nextMemberId(instanceId ?? clientId);
  if (request.memberId === "" && instanceId === null && apiVersion >= MEMBER_ID_REQUIRED_VERSION) {
    return reject(ErrorCode.MEMBER_ID_REQUIRED, memberId);
  }
  const subscription = SUBSCRIPTION.decode(preferred.metadata);
  if (subscription === null) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  const size = protocols.reduce(
    (sum, { name, metadata }) => sum + name.length + metadata.length,
    0,
  );
  if (size > context.topic.batchBytesMax) return reject(ErrorCode.UNKNOWN_SERVER_ERROR);
  if (!group.records.save()) return reject(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const member = admit(group, request, memberId);
  if (typeof member === "number") return reject(member);
  const { metadata } = member;
  const updated = {
    instanceId: instanceId ?? metadata.instanceId,
    rackId: subscription.rackId ?? metadata.rackId,
    clientId,
    clientHost: hostOf(origin),
    topicNames: sortedNames(subscription.topicNames),
    pattern: "",
    rebalanceTimeoutMs,
    assignor: metadata.assignor,
    classic: { sessionTimeoutMs, protocols: copyOf(protocols) },
  };
  group.update(member, updated, toPartitionIds(context.topic, subscription.owned));
  group.renewSession(member);
  member.rebalanceDeadlineUs = NEVER_US;
  group.startRebalanceTimeout(member);
  const successor = group.shard.groups.get(group.groupId);
  const response = {
    ...joinGroupError(memberId, ErrorCode.NONE),
    generationId: member.current.epoch,
    protocolType: group.protocolType,
    protocolName: successor instanceof Group ? successor.protocolName : preferred.name,
  };
  group.records.whenReplicated((errorCode) =>
    errorCode === ErrorCode.NONE ? context.respond(origin, response) : reject(errorCode),
  );
}

function admit(
  group: ConsumerGroup,
  request: JoinGroupRequest,
  memberId: string,
): ConsumerMember | ErrorCode {
  const { groupInstanceId: instanceId } = request;
  if (instanceId !== null && request.memberId !== "") return group.find(memberId, instanceId);
  const previous = group.findByInstance(instanceId);
  return previous === undefined ? group.open(memberId) : group.replace(previous, memberId);
}

export function syncClassicMember(
  group: ConsumerGroup,
  origin: Origin,
  request: SyncGroupRequest,
): void {
  const { context } = group.shard;
  const { api, protocolType, protocolName } = request;
  const reject = (errorCode: ErrorCode): void => context.respond(origin, syncGroupError(errorCode));
  const member = findInGeneration(group, request);
  if (typeof member === "number") return reject(member);
  const ownName = member.metadata.classic?.protocols[0]?.name;
  if (
    (protocolType ?? group.protocolType) !== group.protocolType ||
    (protocolName ?? ownName) !== ownName
  ) {
    return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }
  const { epoch, state } = member.current;
  // A member that must revoke partitions learns which ones from this response.
  if (epoch < group.assignmentEpoch && state !== "unrevoked") {
    group.startRebalanceTimeout(member);
    return reject(ErrorCode.REBALANCE_IN_PROGRESS);
  }
  member.rebalanceDeadlineUs = NEVER_US;
  group.renewSession(member);
  const assignment = classicAssignment(group.shard.context.topic, member);
  group.records.whenReplicated((errorCode) => {
    if (errorCode !== ErrorCode.NONE) return reject(errorCode);
    context.respond(origin, { api, errorCode, protocolType, protocolName, assignment });
  });
}

export function heartbeatClassicMember(group: ConsumerGroup, request: Sender): ErrorCode {
  const member = findInGeneration(group, request);
  if (typeof member === "number") return member;
  group.renewSession(member);
  const { epoch, state } = member.current;
  const isReleased = member.target.every((one) => (group.ownerOf(one) ?? member) === member);
  const canAdvance = state === "unrevoked" || (state === "unreleased" && isReleased);
  if (epoch >= group.assignmentEpoch && !canAdvance) return ErrorCode.NONE;
  group.startRebalanceTimeout(member);
  return ErrorCode.REBALANCE_IN_PROGRESS;
}

/** Handles LeaveGroup, with which an administrator can also remove members that use the consumer protocol. */
export function removeMembers(
  group: ConsumerGroup,
  members: LeaveGroupRequest["members"],
): ErrorCode[] {
  const leaving = new Set<ConsumerMember>();
  const errorCodes = members.map(({ memberId, groupInstanceId }) => {
    const known = memberId === "" ? group.findByInstance(groupInstanceId) : undefined;
    const member = known ?? group.find(memberId, groupInstanceId);
    if (typeof member === "number") return member;
    leaving.add(member);
    return ErrorCode.NONE;
  });
  group.remove([...leaving], "memberLeft");
  // This write is not awaited. If it is lost, the next coordinator lets the sessions expire.
  group.records.save();
  return errorCodes;
}

function findInGeneration(group: ConsumerGroup, request: Sender): ConsumerMember | ErrorCode {
  const member = group.find(request.memberId, request.groupInstanceId);
  if (typeof member === "number") return member;
  if (member.metadata.classic === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  return member.current.epoch === request.generationId ? member : ErrorCode.ILLEGAL_GENERATION;
}
