/**
 * The classic protocol's operations on one group. It has at most two classic members, because Kafka picks a random
 * new leader among more.
 * The model knows which requests wait for the other member, so that no outcome depends on timing.
 */
import type { Struct } from "../protocol/codec.ts";
import { receive, send } from "../steps/steps.ts";
import type { SendOptions, Steps } from "../steps/steps.ts";
import type { Draw, GroupModel, MemberModel, Model, Operation } from "./model.ts";

export const GROUP = "$g";
const CLASSIC_MEMBERS_MAX = 2;
/** No member expires during a sequence. */
export const TIMEOUT_MS = 120_000;
export const TO_COORDINATOR = { to: `coordinator:${GROUP}` } as const;

/** The client id starts a generated member id, so the range assignor ranks the members in a known order. */
function sendJoin(member: MemberModel, version: number, draw: Draw, options: SendOptions): Steps {
  const { name, id, instanceId, subscription: topic, optionalFields } = member;
  const metadata = { message: "ConsumerProtocolSubscription", ...optionalFields, topics: [topic] };
  const body = {
    groupId: GROUP,
    sessionTimeoutMs: TIMEOUT_MS,
    rebalanceTimeoutMs: TIMEOUT_MS,
    memberId: id ?? "",
    groupInstanceId: instanceId,
    protocolType: "consumer",
    protocols: [{ name: "range", metadata }],
    ...draw.sometimes(3, { reason: "a test" }),
  };
  return send("JoinGroup", version, body, { on: name, clientId: name, ...options });
}

function anySubscriptionFields({ subscription: topic }: MemberModel, draw: Draw): Struct {
  return {
    version: draw.between(0, 3),
    ...draw.sometimes(2, { ownedPartitions: [{ topic, partitions: draw.some([0, 1, 2]) }] }),
    ...draw.sometimes(3, { rackId: "east" }),
  };
}

function joinVersion({ instanceId }: MemberModel, draw: Draw): number {
  return draw.version("JoinGroup", instanceId === null ? 0 : 5);
}

/** Sends a join that starts or continues a rebalance. */
function rebalance(model: Model, member: MemberModel, version: number, draw: Draw): Steps {
  const { group } = model;
  if (model.consumers.length > 0) return joinAtOnce(model, member, version, draw);
  member.joining = model.name("join");
  const request = sendJoin(member, version, draw, { as: member.joining, later: true });
  group.state = "PreparingRebalance";
  const joins = group.members.every(({ joining }) => joining !== null) ? finishJoins(group) : [];
  // Even after it has responded, Kafka describes a new group only once the group's record is committed.
  const until = { groupState: group.state, members: group.members.length };
  const arrival = { ...TO_COORDINATOR, until, quiet: true };
  return [request, joins, send("DescribeGroups", 5, { groups: [GROUP] }, arrival)];
}

/** Sends a join that waits for no other member. */
function joinAtOnce(model: Model, member: MemberModel, version: number, draw: Draw): Steps {
  const as = model.name("join");
  const request = sendJoin(member, version, draw, { as });
  member.id = `@${as}.memberId`;
  member.epochs.push(`@${as}.generationId`);
  return request;
}

function finishJoins(group: GroupModel): Steps {
  group.state = "CompletingRebalance";
  return group.members.map((member) => {
    group.generation = member.joining;
    member.epochs.push(`@${member.joining}.generationId`);
    return finishJoin(member);
  });
}

/** Reads the response to the member's pending join, if it has one. */
export function finishJoin(member: MemberModel): Steps {
  const name = member.joining;
  if (name === null) return [];
  [member.id, member.joining] = [`@${name}.memberId`, null];
  return receive(name);
}

export const join: Operation = (model, draw) => {
  const idle = model.classicMembers.filter(({ joining }) => joining === null);
  const isFull = model.classicMembers.length === CLASSIC_MEMBERS_MAX;
  if (idle.length > 0 && (isFull || draw.oneIn(3))) return rejoin(model, draw.pick(...idle), draw);
  if (isFull) return [];
  const member = model.addMember("classic", draw.oneIn(3));
  member.optionalFields = anySubscriptionFields(member, draw);
  const version = joinVersion(member, draw);
  if (version < 4 || member.instanceId !== null) return rebalance(model, member, version, draw);
  const first = sendJoin(member, version, draw, { as: member.name });
  member.id = `@${member.name}.memberId`;
  return [first, rebalance(model, member, version, draw)];
};

function rejoin(model: Model, member: MemberModel, draw: Draw): Steps {
  const { state, members } = model.group;
  const version = joinVersion(member, draw);
  // A static member that restarts has forgotten its id.
  const isRestart = member.instanceId !== null && draw.oneIn(2);
  const before = member.subscription;
  if (isRestart) member.id = null;
  // Kafka would not notice the new subscription of a restarted member until the next rebalance or failover.
  const keepsTopic = isRestart && state === "Stable" && model.consumers.length === 0;
  if (draw.oneIn(3) && !keepsTopic) member.subscription = draw.pick(...member.topics);
  const isChanged = member.subscription !== before;
  if (isChanged || model.consumers.length > 0) {
    member.optionalFields = anySubscriptionFields(member, draw);
  }
  const isImmediate =
    state === "Stable"
      ? isRestart || (!isChanged && member !== members[0])
      : state === "CompletingRebalance" && !isRestart && !isChanged;
  return (isImmediate ? joinAtOnce : rebalance)(model, member, version, draw);
}

/** A static consumer restarts with the classic protocol, which converts the group back if it was the last one. */
export const restartAsClassic: Operation = (model, draw) => {
  const previous = draw.pick(...model.consumers.filter(({ instanceId }) => instanceId !== null));
  const othersMax = model.consumers.length === 1 ? 0 : CLASSIC_MEMBERS_MAX - 1;
  if (previous === undefined || model.classicMembers.length > othersMax) return [];
  const member = model.addMember("classic", true, previous);
  member.optionalFields = anySubscriptionFields(member, draw);
  return [joinAtOnce(model, member, joinVersion(member, draw), draw), finishDowngrade(model, draw)];
};

/**
 * Completes a rebalance if the group has just been converted back. Until then, Kafka lists the member's target
 * assignment, whereas Chronik lists the partitions that it owns.
 */
export function finishDowngrade(model: Model, draw: Draw): Steps {
  const [member] = model.group.members;
  if (member === undefined || model.consumers.length > 0) return [];
  const masked = { ...TO_COORDINATOR, mask: ["memberAssignment"] };
  return [
    send("DescribeGroups", 5, { groups: [GROUP] }, masked),
    rebalance(model, member, joinVersion(member, draw), draw),
    sync(model, draw),
  ];
}

/**
 * Removes a member from the model. Returns false, and keeps it, if that would convert the group back with two
 * members, of which Kafka makes a random one the leader.
 */
export function remove(model: Model, member: MemberModel): boolean {
  const { group, consumers, classicMembers } = model;
  const converts = consumers.length === 1 && consumers[0] === member;
  if (converts && classicMembers.length > 1) return false;
  group.members = group.members.filter((it) => it !== member);
  group.state = group.members.length === 0 ? "Empty" : "PreparingRebalance";
  return true;
}

function identity(model: Model, member: MemberModel | undefined, offset = ""): Struct {
  const { generation } = model.group;
  const classic = generation === null ? undefined : `@${generation}.generationId`;
  const epoch = (model.consumers.length > 0 ? member?.epochs.at(-1) : undefined) ?? classic;
  return {
    groupId: GROUP,
    generationId: epoch === undefined ? 1 : `${epoch}${offset}`,
    memberId: member?.id ?? "unknown",
    groupInstanceId: member?.instanceId ?? null,
  };
}

/** Usually a member with its current generation or epoch. */
function anyIdentity(model: Model, draw: Draw): Struct {
  const member = draw.oneIn(10) ? undefined : draw.pick(...model.group.members);
  const offset = draw.oneIn(6) ? draw.pick("+1", "-1") : "";
  return {
    ...identity(model, member, offset),
    ...draw.sometimes(12, { memberId: "unknown" }),
    ...draw.sometimes(6, { groupInstanceId: null }),
  };
}

/** The member's share of the topic that it subscribes to. */
function assignmentOf({ group, topics }: Model, member: MemberModel, draw: Draw): Struct {
  const { subscription: topic } = member;
  const readers = group.members.filter(({ subscription }) => subscription === topic);
  const partitions = Array.from(
    { length: topics.get(topic)?.partitions ?? 0 },
    (_, at) => at,
  ).filter((at) => readers[at % readers.length] === member);
  const assignedPartitions = partitions.length === 0 ? [] : [{ topic, partitions }];
  return { message: "ConsumerProtocolAssignment", version: draw.between(0, 3), assignedPartitions };
}

export const sync: Operation = (model, draw) => {
  const { group } = model;
  const protocol = { protocolType: "consumer", protocolName: "range" };
  const version = draw.version("SyncGroup");
  if (group.state !== "CompletingRebalance" || model.consumers.length > 0) {
    const other = draw.sometimes(8, { protocolName: draw.pick("sticky", null) });
    return send("SyncGroup", version, { ...anyIdentity(model, draw), ...protocol, ...other });
  }
  group.state = "Stable";
  const [leader, follower] = group.members;
  const assignments = (draw.oneIn(4) ? draw.some(group.members) : group.members).map((member) => {
    return { memberId: member.id, assignment: assignmentOf(model, member, draw) };
  });
  group.assignedFor = assignments.length === group.members.length ? model.subscriptions : "";
  const assign = send("SyncGroup", version, {
    ...identity(model, leader),
    ...protocol,
    assignments,
  });
  if (follower === undefined) return assign;
  const options = { on: follower.name, as: model.name("sync"), later: true };
  const wait = send("SyncGroup", version, { ...identity(model, follower), ...protocol }, options);
  return [wait, assign, receive(options.as)];
};

export const heartbeat: Operation = (model, draw) =>
  send("Heartbeat", draw.version("Heartbeat"), anyIdentity(model, draw));

/** An administrator can also remove a member that uses the consumer protocol. */
export const leave: Operation = (model, draw) => {
  const { group } = model;
  const member = group.members[draw.between(0, 1)];
  const byInstance = member?.instanceId && (member.id === null || draw.oneIn(2));
  const version = draw.version("LeaveGroup", byInstance ? 3 : 0);
  const memberId = byInstance ? "" : (member?.id ?? "unknown");
  const members = [{ memberId, groupInstanceId: member?.instanceId ?? null }];
  const request = send("LeaveGroup", version, { groupId: GROUP, memberId, members });
  if (member === undefined || memberId === "unknown") return request;
  if (!remove(model, member)) return [];
  if (member.protocol === "consumer") return [request, finishDowngrade(model, draw)];
  return [request, finishJoin(member), group.members[0]?.joining ? finishJoins(group) : []];
};

export const commitOffsets: Operation = (model, draw) => {
  const { generationId, ...member } = anyIdentity(model, draw);
  const isMember = draw.oneIn(5) === (model.group.members.length === 0);
  // A group that only a rejected commit has created appears on Kafka after a varying delay.
  const notes = ["note", null, model.group.members.length > 0 ? "x".repeat(4_097) : ""];
  return send("OffsetCommit", draw.version("OffsetCommit"), {
    groupId: GROUP,
    ...(isMember && { ...member, generationIdOrMemberEpoch: generationId }),
    topics: draw.topics().map((name) => ({
      name,
      partitions: draw.partitions(model, name).map((partitionIndex) => ({
        partitionIndex,
        committedOffset: draw.between(-1, 20),
        ...draw.sometimes(3, { committedLeaderEpoch: draw.between(0, 2) }),
        ...draw.sometimes(3, { committedMetadata: draw.pick(...notes) }),
      })),
    })),
  });
};

export const fetchOffsets: Operation = (model, draw) => {
  const version = draw.version("OffsetFetch");
  const named = draw
    .topics()
    .map((name) => ({ name, partitionIndexes: draw.partitions(model, name) }));
  const { memberId, generationId: memberEpoch } = anyIdentity(model, draw);
  const group = {
    groupId: GROUP,
    topics: version >= 2 && draw.oneIn(2) ? null : named,
    ...(version >= 9 && draw.sometimes(2, { memberId, memberEpoch })),
  };
  const body = version < 8 ? group : { groups: [group] };
  return send("OffsetFetch", version, { ...body, ...draw.sometimes(4, { requireStable: true }) });
};

export const deleteOffsets: Operation = (model, draw) => {
  const topics = draw.topics().map((name) => ({
    name,
    partitions: draw.partitions(model, name).map((partitionIndex) => ({ partitionIndex })),
  }));
  return send("OffsetDelete", 0, { groupId: GROUP, topics });
};

export const describeGroup: Operation = (_, draw) => {
  const body = { groups: [GROUP], ...draw.sometimes(4, { includeAuthorizedOperations: true }) };
  return send("DescribeGroups", draw.version("DescribeGroups"), body, TO_COORDINATOR);
};

export const deleteGroup: Operation = (_, draw) =>
  send("DeleteGroups", draw.version("DeleteGroups"), { groupsNames: [GROUP] }, TO_COORDINATOR);
