import { ErrorCode } from "../../../wire/index.ts";
import type {
  ConsumerGroupHeartbeatRequest as Request,
  ConsumerGroupHeartbeatResponse as Response,
} from "../../../wire/index.ts";
import { quoted } from "../../quoted.ts";
import { clientOf } from "../../outbox.ts";
import type { Origin } from "../../outbox.ts";
import { hostOf } from "../groupMembers.ts";
import type { OffsetsTopic } from "../offsetsTopic.ts";
import type { ConsumerGroup, GroupHost } from "./consumerGroup.ts";
import { checkHeartbeat, rejection } from "./heartbeatRules.ts";
import { areEqual, JOIN_EPOCH, LEAVE_EPOCH, NO_PARTITIONS, sortedNames } from "./member.ts";
import { STATIC_LEAVE_EPOCH, toIds, toTopics } from "./member.ts";
import type { Assigned, ConsumerMember, MemberMetadata } from "./member.ts";
import { upgrade } from "./upgrade.ts";

/** Handles ConsumerGroupHeartbeat, and responds once the state that the response reveals is replicated. */
export function heartbeatConsumer(
  coordinator: { readonly topic: OffsetsTopic; shardOf(groupId: string): GroupHost | ErrorCode },
  origin: Origin,
  request: Request,
  respond: (response: Response) => void,
): void {
  const invalid = checkHeartbeat(request, clientOf(origin), coordinator.topic.batchBytesMax);
  if (invalid !== null) return respond(invalid);
  const shard = coordinator.shardOf(request.groupId);
  if (typeof shard === "number") return respond(rejection(shard));
  const group = openGroup(shard, request);
  if ("api" in group) return respond(group);
  // A member that advanced twice without a response would be fenced.
  if (!group.records.save()) return respond(rejection(ErrorCode.COORDINATOR_NOT_AVAILABLE));
  const response = request.memberEpoch < 0 ? leave(group, request) : stay(group, origin, request);
  group.records.whenReplicated((errorCode) =>
    respond(errorCode === ErrorCode.NONE ? response : rejection(errorCode)),
  );
}

/** A joining member creates the group, or converts it from the classic protocol. */
function openGroup(shard: GroupHost, request: Request): ConsumerGroup | Response {
  const { groupId, memberEpoch, subscribedTopicRegex: pattern } = request;
  const known = shard.groups.get(groupId);
  const isConsumer = known?.type === "consumer";
  if (!isConsumer && memberEpoch !== JOIN_EPOCH) {
    return rejection(ErrorCode.GROUP_ID_NOT_FOUND, notFound(groupId, known !== undefined));
  }
  if (pattern && memberEpoch >= 0 && !(isConsumer && known.hasPattern(pattern))) {
    const reason = shard.context.compilePattern(pattern);
    if (typeof reason === "string") {
      const message = `Invalid subscription pattern ${quoted(pattern)}: ${reason}.`;
      return rejection(ErrorCode.INVALID_REGULAR_EXPRESSION, message);
    }
  }
  const group = isConsumer ? known : upgrade(shard, groupId, known);
  if (typeof group !== "string") return group;
  const message = `Cannot convert classic group ${quoted(groupId)}, because ${group}. Use group.protocol=classic.`;
  return rejection(ErrorCode.GROUP_ID_NOT_FOUND, message);
}

export function notFound(groupId: string, isClassic: boolean): string {
  return `Group ${quoted(groupId)} ${isClassic ? "uses the classic protocol" : "does not exist"}.`;
}

/** Updates the member's subscription, and moves the member toward its target assignment. */
function stay(group: ConsumerGroup, origin: Origin, request: Request): Response {
  const { memberEpoch, rebalanceTimeoutMs, topicPartitions } = request;
  const member = memberEpoch === JOIN_EPOCH ? join(group, request) : findInEpoch(group, request);
  if ("api" in member) return member;
  const before = member.current.assigned;
  const metadata = metadataAfter(member.metadata, origin, request);
  group.update(member, metadata, topicPartitions && toIds(topicPartitions));
  group.renewSession(member);
  const { epoch, assigned } = member.current;
  // A client sends all fields after an error or a timeout, when it may have missed an assignment.
  const hasSubscription = (request.subscribedTopicNames ?? request.subscribedTopicRegex) !== null;
  const isFull = rebalanceTimeoutMs !== -1 && hasSubscription && topicPartitions !== null;
  const isNews = isFull || !hasSameKeys(before, assigned);
  return {
    ...accepted(member.memberId, epoch),
    heartbeatIntervalMs: group.timing.heartbeatIntervalMs,
    assignment: isNews ? { topicPartitions: toTopics(assigned.keys()) } : null,
  };
}

function join(group: ConsumerGroup, request: Request): ConsumerMember | Response {
  const { instanceId } = request;
  const memberId = request.memberId || group.shard.context.nextMemberId("consumer");
  const previous = group.findByInstance(instanceId);
  if (instanceId === null || previous === undefined) return group.open(memberId);
  // A classic member does not announce that it leaves, so it can always be replaced.
  const isReleased =
    previous.current.epoch === STATIC_LEAVE_EPOCH || previous.metadata.classic !== null;
  if (isReleased && (group.roster.get(memberId) ?? previous) === previous) {
    return group.replace(previous, memberId);
  }
  const message = `Instance id ${quoted(instanceId)} is in use by member ${quoted(previous.memberId)}. Stop that consumer, or wait until its session expires.`;
  return rejection(ErrorCode.UNRELEASED_INSTANCE_ID, message);
}

/** Fences a member with another epoch, unless it has only missed the last response. */
function findInEpoch(group: ConsumerGroup, request: Request): ConsumerMember | Response {
  const { memberEpoch, topicPartitions } = request;
  const member = find(group, request);
  if ("api" in member) return member;
  const { epoch, previousEpoch, assigned } = member.current;
  if (memberEpoch === epoch) return member;
  const isBehind = memberEpoch === previousEpoch && memberEpoch < epoch && topicPartitions !== null;
  if (isBehind && toIds(topicPartitions).every((one) => assigned.has(one))) return member;
  const message = `The member's epoch is ${epoch}, not ${memberEpoch}. Give up all partitions and rejoin.`;
  return rejection(ErrorCode.FENCED_MEMBER_EPOCH, message);
}

function leave(group: ConsumerGroup, request: Request): Response {
  const { memberId, memberEpoch: epoch } = request;
  const member = find(group, request);
  if ("api" in member) return member;
  if (epoch === LEAVE_EPOCH) group.remove([member], "memberLeft");
  else {
    // The next incarnation starts in epoch 0.
    const assigned = new Map(
      Array.from(member.current.assigned.keys(), (one) => [one, JOIN_EPOCH]),
    );
    group.setAssignment(member, { ...member.current, epoch, assigned, revoking: NO_PARTITIONS });
  }
  return accepted(memberId, epoch);
}

function find(group: ConsumerGroup, { memberId, instanceId }: Request): ConsumerMember | Response {
  const member = group.find(memberId, instanceId);
  if (typeof member !== "number") return member;
  const isFenced = member === ErrorCode.FENCED_INSTANCE_ID;
  const reason = isFenced
    ? "was replaced by a consumer with the same instance id"
    : "is not in the group";
  return rejection(member, `Member ${quoted(memberId)} ${reason}.`);
}

/** Returns `before` itself if the request changes nothing. */
function metadataAfter(before: MemberMetadata, origin: Origin, request: Request): MemberMetadata {
  const { rebalanceTimeoutMs, subscribedTopicNames } = request;
  const names =
    subscribedTopicNames === null ? before.topicNames : sortedNames(subscribedTopicNames);
  const after: MemberMetadata = {
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    clientId: clientOf(origin).clientId,
    clientHost: hostOf(origin),
    topicNames: areEqual(names, before.topicNames) ? before.topicNames : names,
    pattern: request.subscribedTopicRegex ?? before.pattern,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    assignor: request.serverAssignor ?? before.assignor,
    classic: null,
  };
  const fields = Object.keys(after) as (keyof MemberMetadata)[];
  return fields.every((field) => after[field] === before[field]) ? before : after;
}

function hasSameKeys(a: Assigned, b: Assigned): boolean {
  return a === b || (a.size === b.size && [...a.keys()].every((one) => b.has(one)));
}

function accepted(memberId: string, memberEpoch: number): Response {
  return { ...rejection(ErrorCode.NONE), memberId, memberEpoch };
}
