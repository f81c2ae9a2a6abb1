import { NO_BYTES } from "../../base/bytes.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import { joinGroupError } from "../../wire/errorResponse.ts";
import type { JoinGroupRequest } from "../../wire/index.ts";
import { clientOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import type { Group } from "./group.ts";
import { copyOf, hasProtocols, hostOf } from "./groupMembers.ts";
import type { Member } from "./groupMembers.ts";
import { joinGroupResponse } from "./groupResponses.ts";

/** From this version on, a new member must rejoin with its assigned member id (KIP-394). */
export const MEMBER_ID_REQUIRED_VERSION = 4;
/** From this version on, a leader can be told to skip the assignment (KIP-814). */
const SKIP_ASSIGNMENT_VERSION = 9;
/** How long a new member may wait for its first join. Fixed because it is in Kafka too, and awaits no write. */
const NEW_MEMBER_JOIN_TIMEOUT_US = 300_000_000;

/** Admits a new or returning member, and starts a rebalance if the assignment may have to change. */
export function joinMember(group: Group, origin: Origin, request: JoinGroupRequest): void {
  const { context, roster, state } = group;
  const { memberId, groupInstanceId, protocols } = request;
  const reject = (errorCode: ErrorCode): void =>
    context.respond(origin, joinGroupError(memberId, errorCode));
  if (!isCompatible(group, request)) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (memberId === "") return joinWithoutId(group, origin, request);
  if (roster.pending.has(memberId)) {
    // The id was issued to a dynamic member, which cannot become a static one.
    if (groupInstanceId !== null) {
      return context.respond(origin, joinGroupError("", ErrorCode.UNKNOWN_SERVER_ERROR));
    }
    roster.pending.delete(memberId);
    return add(group, origin, request, memberId);
  }
  const member = roster.find(memberId, groupInstanceId);
  if (typeof member === "number") return reject(member);
  // The leader rejoins when the subscribed topics have changed, which requires a rebalance.
  const isLeaderAgain = state === "stable" && memberId === roster.leader;
  if (state !== "preparingRebalance" && !isLeaderAgain && hasProtocols(member, protocols)) {
    // The response to the member's last join may have been lost.
    return context.respond(origin, joinGroupResponse(group, roster, memberId));
  }
  update(group, member, origin, request);
  group.rebalance("memberRejoined", memberId);
}

function isCompatible(group: Group, { protocolType, protocols }: JoinGroupRequest): boolean {
  if (group.state === "empty") return protocolType !== "" && protocols.length > 0;
  return protocolType === group.protocolType && group.roster.supportAnyOf(protocols);
}

function joinWithoutId(group: Group, origin: Origin, request: JoinGroupRequest): void {
  const { context, roster } = group;
  const { groupInstanceId, sessionTimeoutMs } = request;
  const { clientId, apiVersion } = clientOf(origin);
  const memberId = context.nextMemberId(groupInstanceId ?? clientId);
  const known = roster.findByInstance(groupInstanceId);
  if (known !== undefined) return replaceStatic(group, known, origin, request, memberId);
  if (groupInstanceId !== null || apiVersion < MEMBER_ID_REQUIRED_VERSION) {
    return add(group, origin, request, memberId);
  }
  // If the response is lost, the client retries without an id. Adding the member only once it has an id
  // avoids counting it twice.
  roster.pending.set(memberId, context.clock.nowUs + sessionTimeoutMs * 1000);
  context.respond(origin, joinGroupError(memberId, ErrorCode.MEMBER_ID_REQUIRED));
}

function add(group: Group, origin: Origin, request: JoinGroupRequest, memberId: string): void {
  const { groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs } = request;
  const { clientId } = clientOf(origin);
  const member = {
    memberId,
    groupInstanceId,
    clientId,
    clientHost: hostOf(origin),
    sessionTimeoutMs,
    rebalanceTimeoutMs,
    sessionDeadlineUs: group.context.clock.nowUs + NEW_MEMBER_JOIN_TIMEOUT_US,
    protocols: copyOf(request.protocols),
    assignment: NO_BYTES,
    joining: origin,
    syncing: null,
    hasSynced: false,
    isNew: true,
  };
  group.add(member, request.protocolType);
}

function update(group: Group, member: Member, origin: Origin, request: JoinGroupRequest): void {
  const { joining, memberId } = member;
  if (joining !== null) {
    group.context.respond(joining, joinGroupError(memberId, ErrorCode.REBALANCE_IN_PROGRESS));
  }
  member.joining = origin;
  member.protocols = copyOf(request.protocols);
  member.sessionTimeoutMs = request.sessionTimeoutMs;
  member.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
}

/**
 * A static member has restarted (KIP-345). It replaces its previous incarnation, which is fenced. If nothing
 * else has changed it keeps its assignment, and gets the response once its new id is replicated.
 */
function replaceStatic(
  group: Group,
  member: Member,
  origin: Origin,
  request: JoinGroupRequest,
  memberId: string,
): void {
  const { context, roster } = group;
  const formerLeader = roster.leader;
  group.rejectPending(member, ErrorCode.FENCED_INSTANCE_ID);
  roster.rename(member, memberId);
  update(group, member, origin, request);
  if (group.state !== "stable" || roster.selectProtocol() !== group.protocolName) {
    return group.rebalance("memberRejoined", memberId);
  }
  group.store(null, (errorCode) => {
    // A rebalance that has started in the meantime responds to the request.
    if (member.joining !== origin || group.state !== "stable") return;
    member.joining = null;
    group.renewSession(member);
    if (errorCode !== ErrorCode.NONE) {
      // Omit the new id from the response, so that the client rejoins without one.
      context.respond(origin, joinGroupError("", errorCode));
      return group.rebalance("memberRejoined", memberId);
    }
    // An older client would recompute the assignment if it were told that it is the leader.
    const canSkip = clientOf(origin).apiVersion >= SKIP_ASSIGNMENT_VERSION;
    const leader = canSkip ? roster.leader : formerLeader;
    const response = joinGroupResponse(group, roster, memberId, leader);
    context.respond(origin, { ...response, skipAssignment: memberId === leader });
  });
}
