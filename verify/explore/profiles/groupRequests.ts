/**
 * The requests of a KIP-848 group's members, including those that use the classic protocol. Each takes its ids,
 * epochs and partitions from the coordinator's state, and now and then gets one of them wrong.
 */
import { ASSIGNMENT, SUBSCRIPTION } from "../../../core/broker/groups/consumer/classicFormats.ts";
import { ownedBy, placeOf, toTopics } from "../../../core/broker/groups/consumer/member.ts";
import type { ConsumerMember, PartitionId } from "../../../core/broker/groups/consumer/member.ts";
import type { Sender } from "../../../core/broker/groups/group.ts";
import type { AnyGroup } from "../../../core/broker/groups/shard.ts";
import { topicOfId } from "../../../core/metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../../core/metadata/index.ts";
import type { Director } from "../../../core/explore/director.ts";
import { leadersOf, OFFSETS_KEY } from "../../../core/explore/profiles/coordinatorMoves.ts";
import { send, usually } from "../../../core/explore/profiles/rawRequests.ts";
import type { World } from "../../../core/world/world.ts";
import type { RequestOf } from "../../../core/wire/index.ts";
import type { Weights } from "../../../core/base/chance.ts";
import {
  assignRanges,
  decodeSubscription,
  encodeAssignment,
} from "../../../core/clients/consumerProtocol.ts";

type Heartbeat = RequestOf<"consumerGroupHeartbeat">;
type Commit = Sender & Pick<RequestOf<"offsetCommit">, "groupId" | "partitions">;
type GroupMove = (director: Director) => void;

export const GROUP = "billing";
const TOPIC = "orders";
export const TOPICS = [TOPIC, "items", "offers"] as const;
const MEMBERS_MAX = 4;
const INSTANCE_IDS = [null, null, "a", "b"] as const;
export const TIMEOUTS_MS = [150, 600, 5_000, 5_000] as const;
/** Compiling the last one takes all the time that a tick has for patterns. */
const PATTERNS = ["", "", "o.*", "i.*", "[io].*s", "order", `[${"o".repeat(2_000)}].*`] as const;
/** The first is just too long for a record, and the others for a small batch. */
const LONG_NAMES = ["x".repeat(32_768), "x".repeat(32_767), "x".repeat(4_000)] as const;

const brokerOf = (world: World) => leadersOf(world, OFFSETS_KEY)[0]?.broker;

const groupOf = (world: World): AnyGroup | undefined =>
  brokerOf(world)?.groups.find(({ groupId }) => groupId === GROUP) as AnyGroup | undefined;

export const topicsOf = (world: World): ClusterMetadata["topics"] =>
  brokerOf(world)?.metadata.topics ?? new Map();

export function rosterOf(world: World): ConsumerMember[] {
  const group = groupOf(world);
  return group?.type === "consumer" ? [...group.roster.values()] : [];
}

/** Usually a member that uses this protocol, and often one that revokes or awaits partitions. */
function anyMember(director: Director, isClassic: boolean): ConsumerMember | undefined {
  const members = rosterOf(director.world);
  const fitting = members.filter(({ metadata }) => (metadata.classic !== null) === isClassic);
  const moving = fitting.filter(({ current }) => current.state !== "stable" && !director.oneIn(3));
  return director.pick(moving) ?? director.pick(director.oneIn(16) ? members : fitting);
}

function senderOf(director: Director, { memberId, metadata, current }: ConsumerMember) {
  const { epoch, previousEpoch } = current;
  const instanceId = director.oneIn(2) ? metadata.instanceId : null;
  return {
    groupId: GROUP,
    memberId: usually(director, memberId, "stranger", ""),
    groupInstanceId: usually(director, instanceId, "a", "b"),
    generationId: director.oneIn(5)
      ? director.pick([previousEpoch, previousEpoch, epoch - 1, epoch + 1])
      : epoch,
  };
}

function anySubscription(director: Director): string[] {
  if (director.oneIn(2)) return [TOPIC];
  return [...TOPICS, TOPIC].filter(() => director.oneIn(2));
}

/** The partitions that a member was told to keep, all that it has, some of these, or one that it never had. */
function anyOwned(director: Director, member: ConsumerMember): PartitionId[] {
  if (director.oneIn(2)) return [...member.current.assigned.keys()];
  const owned = ownedBy(
    director.oneIn(3) ? (director.pick(rosterOf(director.world)) ?? member) : member,
  );
  return director.oneIn(2) ? owned : owned.filter(() => director.oneIn(2));
}

function named(director: Director, partitions: readonly PartitionId[]) {
  return partitions.map(placeOf).map(({ topicId, partition }) => {
    return {
      topic: topicOfId(topicsOf(director.world), topicId)?.topic ?? TOPIC,
      topicId,
      partition,
    };
  });
}

// The consumer protocol.

/** The fields that make a heartbeat invalid, at least if it joins. */
const MISTAKES: readonly [Partial<Heartbeat>, ...Partial<Heartbeat>[]] = [
  { groupId: " " },
  { groupId: "other", memberEpoch: 1 },
  { memberId: "" },
  { memberId: "", memberEpoch: -1 },
  { memberId: "", memberEpoch: -2, instanceId: "a" },
  { memberId: LONG_NAMES[0] },
  { memberEpoch: 1 },
  { memberEpoch: -3 },
  { memberEpoch: -2, instanceId: null },
  { instanceId: "" },
  { rackId: " " },
  { rebalanceTimeoutMs: -1 },
  { subscribedTopicNames: null, subscribedTopicRegex: null },
  ...LONG_NAMES.map((name) => ({ subscribedTopicNames: [name] })),
  { subscribedTopicRegex: "(" },
  { subscribedTopicRegex: "(", memberEpoch: -1 },
  { serverAssignor: "sticky" },
  { topicPartitions: null },
  { topicPartitions: [{ topicId: "1".repeat(32), partitions: [0] }] },
];

function sendHeartbeat(director: Director, fields: Partial<Heartbeat>): void {
  send(director, OFFSETS_KEY, {
    api: "consumerGroupHeartbeat",
    groupId: GROUP,
    memberId: `m${director.player.steps.length}`,
    memberEpoch: 0,
    instanceId: null,
    rackId: director.oneIn(8) ? director.pick(["east", "west"]) : null,
    rebalanceTimeoutMs: director.pick(TIMEOUTS_MS),
    subscribedTopicNames: director.oneIn(8) ? anySubscription(director) : null,
    subscribedTopicRegex: director.oneIn(8) ? director.pick(PATTERNS) : null,
    serverAssignor: director.oneIn(8) ? director.pick(["range", "uniform"]) : null,
    topicPartitions: [],
    ...fields,
    ...(director.oneIn(8) && director.pick(MISTAKES)),
  });
}

const invalidHeartbeat: GroupMove = (director) =>
  sendHeartbeat(director, { subscribedTopicNames: [TOPIC], ...director.pick(MISTAKES) });

/** A new member, a member that was fenced, or the next incarnation of a static member. */
export const join: GroupMove = (director) => {
  const members = [...(groupOf(director.world)?.members.values() ?? [])];
  const away = members.find(({ memberEpoch = 0 }) => memberEpoch < 0 && director.oneIn(2));
  const known = away ?? (director.oneIn(2) ? director.pick(members) : undefined);
  if (known === undefined && members.length >= MEMBERS_MAX) return leave(director);
  const instanceId = director.oneIn(6)
    ? director.pick(["a", "b", "c"])
    : (known?.groupInstanceId ?? null);
  sendHeartbeat(director, {
    instanceId: known ? instanceId : director.pick(INSTANCE_IDS),
    subscribedTopicNames: known?.subscribedTopics ?? anySubscription(director),
    ...(known && instanceId === null && { memberId: known.memberId }),
    ...(known && director.oneIn(3) && { memberId: director.pick(members)!.memberId }),
    ...(director.oneIn(6) && {
      subscribedTopicNames: null,
      subscribedTopicRegex: director.pick(PATTERNS),
    }),
    ...(director.oneIn(12) && { memberId: "" }),
  });
};

const heartbeat: GroupMove = (director) => {
  const member = anyMember(director, false);
  if (member === undefined) return join(director);
  const { memberId, groupInstanceId, generationId } = senderOf(director, member);
  sendHeartbeat(director, {
    memberId,
    memberEpoch: generationId,
    instanceId: groupInstanceId,
    topicPartitions: director.oneIn(4) ? null : toTopics(anyOwned(director, member)),
    // The member has missed a response, and may claim anyone's partitions.
    ...(member.current.previousEpoch > 0 &&
      director.oneIn(6) && {
        memberEpoch: member.current.previousEpoch,
        topicPartitions: toTopics(ownedBy(director.pick(rosterOf(director.world))!)),
      }),
    ...(director.oneIn(2) && { rebalanceTimeoutMs: -1 }),
    ...(director.oneIn(4) && { subscribedTopicNames: member.metadata.topicNames }),
    ...(member.current.revoking.size > 0 &&
      director.oneIn(3) && { subscribedTopicNames: [director.pick(TOPICS)] }),
  });
};

const leave: GroupMove = (director) => {
  const member = anyMember(director, false);
  if (member === undefined) return;
  const { memberId } = senderOf(director, member);
  const { instanceId } = member.metadata;
  const memberEpoch = instanceId !== null && !director.oneIn(3) ? -2 : -1;
  sendHeartbeat(director, { memberId, memberEpoch, instanceId });
};

/** Every member acknowledges its assignment twice, which brings a group of well-behaved members to rest. */
const settle: GroupMove = (director) => {
  for (const { memberId } of [...rosterOf(director.world), ...rosterOf(director.world)]) {
    const { current, metadata } =
      rosterOf(director.world).find((one) => one.memberId === memberId) ?? {};
    if (current === undefined || current.epoch < 0) continue;
    if (current.state === "stable" && current.epoch === groupOf(director.world)?.generation)
      continue;
    if (metadata?.classic)
      joinAsClassic(director, memberId, metadata.instanceId, metadata.topicNames);
    else
      sendHeartbeat(director, {
        memberId,
        memberEpoch: current.epoch,
        subscribedTopicNames: null,
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions: toTopics(current.assigned.keys()),
      });
    director.calm();
  }
};

export const describe: GroupMove = (director) =>
  send(director, OFFSETS_KEY, {
    api: "consumerGroupDescribe",
    groups: [GROUP],
    includeAuthorizedOperations: false,
  });

// The classic protocol.

function joinAsClassic(
  director: Director,
  memberId: string,
  groupInstanceId: string | null,
  topicNames: readonly string[],
): void {
  const member = rosterOf(director.world).find((one) => one.memberId === memberId);
  const owned = named(director, member ? anyOwned(director, member) : []).map(
    ({ topic, partition }) => ({ topic, partitions: [partition, ...usually(director, [], [99])] }),
  );
  const subscription = { topicNames, owned, rackId: director.oneIn(3) ? "east" : null };
  const names = usually<string[]>(
    director,
    director.pick([["range"], ["sticky", "range"]]),
    ["sticky"],
    [],
  );
  const protocols = names.map((name, at) => {
    const own =
      at === 0 ? subscription : { ...subscription, topicNames: anySubscription(director) };
    const bytes = SUBSCRIPTION.encode(own, director.pick([0, 1, 3, 3, 4]));
    if (!director.oneIn(16)) return { name, metadata: bytes };
    const large = new Uint8Array(bytes.length + 4_000);
    large.set(bytes);
    return { name, metadata: director.pick([bytes.slice(0, 4), bytes.with(0, 255), large]) };
  });
  const request = {
    api: "joinGroup",
    groupId: GROUP,
    sessionTimeoutMs: director.pick([600, 5_000, 5_000]),
    rebalanceTimeoutMs: director.pick(TIMEOUTS_MS),
    memberId: director.oneIn(40) ? LONG_NAMES[0] : memberId,
    groupInstanceId,
    protocolType: director.oneIn(groupOf(director.world) ? 24 : 8) ? "connect" : "consumer",
    protocols,
    reason: null,
  } as const;
  // Before version 4, a new dynamic member needs no second request. Long names need version 6.
  const isNew = request.memberId === "" && groupInstanceId === null;
  send(director, OFFSETS_KEY, request, isNew ? [0, director.pick([3, 3, 3, 4, 9])] : [6]);
}

/** A new member, a member that rejoins, or a static member that restarts with the classic protocol. */
const classicJoin: GroupMove = (director) => {
  const members = [...(groupOf(director.world)?.members.values() ?? [])];
  const known =
    members.length >= MEMBERS_MAX || director.oneIn(2) ? director.pick(members) : undefined;
  const instanceId = known ? known.groupInstanceId : director.pick(INSTANCE_IDS);
  const isRestart = instanceId !== null && director.oneIn(2);
  const memberId = usually(director, isRestart ? "" : (known?.memberId ?? ""), "stranger");
  const topics = director.oneIn(4) ? undefined : known?.subscribedTopics;
  joinAsClassic(director, memberId, instanceId, topics ?? anySubscription(director));
};

/** The leader of a classic group usually assigns ranges, and may assign anything. */
function assignAsLeader(director: Director): void {
  const group = groupOf(director.world);
  if (group === undefined || group.type === "consumer" || group.leader === null) return;
  const members = group.roster
    .metadataFor(group.protocolName ?? "")
    .map(({ memberId, metadata }) => {
      return { memberId, topics: decodeSubscription(metadata)?.topics ?? [] };
    });
  const ranges = assignRanges(
    members,
    (topic) => topicsOf(director.world).get(topic)?.partitionCount ?? 1,
  );
  const topics = [{ topic: director.pick([TOPIC, ...TOPICS]), partitions: [0, 0, 1] }];
  const faulty = ASSIGNMENT.encode({
    topics,
    userData: director.pick([null, null, Uint8Array.of(1)]),
  });
  const isFaulty = director.oneIn(2);
  const assignments = Array.from(ranges, ([memberId, own]) => {
    return {
      memberId,
      assignment: isFaulty ? usually(director, faulty, faulty.slice(0, 4)) : encodeAssignment(own),
    };
  });
  const { generation: generationId, leader: memberId, protocolType, protocolName } = group;
  const sender = { groupId: GROUP, generationId, memberId, groupInstanceId: null };
  send(director, OFFSETS_KEY, {
    api: "syncGroup",
    ...sender,
    protocolType,
    protocolName,
    assignments,
  });
}

/** Takes a classic group through a rebalance, so that a later heartbeat has assignments to convert. */
export const formClassicGroup: GroupMove = (director) => {
  const group = groupOf(director.world);
  if (group?.type === "consumer" && !group.isUnused) return classicJoin(director);
  const members = [...(group?.members.values() ?? [])];
  if (members.length < 2)
    joinAsClassic(director, "", director.pick(INSTANCE_IDS), anySubscription(director));
  for (const { memberId, groupInstanceId } of members)
    joinAsClassic(director, memberId, groupInstanceId, anySubscription(director));
  director.until(["generationFormed"], "heartbeat");
  assignAsLeader(director);
};

const addClassicMember: GroupMove = (director) =>
  (rosterOf(director.world).length > 0 ? classicJoin : join)(director);

/** Often follows a join whose records are not committed yet. */
const classicSync: GroupMove = (director) => {
  const member = anyMember(director, true);
  if (member === undefined) return addClassicMember(director);
  if (director.oneIn(2)) {
    const { instanceId, topicNames } = member.metadata;
    joinAsClassic(director, member.memberId, instanceId, topicNames);
    director.player.wait({ kind: "time", us: director.world.options.clientLatencyMaxUs });
  }
  const name = member.metadata.classic?.protocols[0]?.name ?? null;
  send(director, OFFSETS_KEY, {
    api: "syncGroup",
    ...senderOf(director, member),
    protocolType: usually<string | null>(director, "consumer", "connect", null),
    protocolName: usually(director, name, "other", "other", null),
    assignments: [],
  });
};

const classicHeartbeat: GroupMove = (director) => {
  const member = anyMember(director, true);
  if (member === undefined) return addClassicMember(director);
  send(director, OFFSETS_KEY, { api: "heartbeat", ...senderOf(director, member) });
};

/** An administrator can remove any members, also by their instance ids alone. */
const classicLeave: GroupMove = (director) => {
  const members = rosterOf(director.world)
    .filter(() => director.oneIn(2))
    .map((member) => {
      const { memberId, groupInstanceId } = senderOf(director, member);
      return {
        memberId: groupInstanceId && director.oneIn(2) ? "" : memberId,
        groupInstanceId,
        reason: null,
      };
    });
  send(director, OFFSETS_KEY, { api: "leaveGroup", groupId: GROUP, members }, [
    members.length === 1 ? 0 : 3,
  ]);
};

// Offsets.

/** Often from an earlier epoch, and for partitions that the member may have had since then. */
export function anyCommit(director: Director): Commit {
  const member = director.oneIn(8) ? undefined : director.pick(rosterOf(director.world));
  const anonymous = {
    groupId: GROUP,
    memberId: "",
    groupInstanceId: null,
    generationId: director.pick([-1, 0]),
  };
  const sender = member ? senderOf(director, member) : anonymous;
  const since = member
    ? [...member.current.assigned.values(), ...member.current.revoking.values()]
    : [];
  const generationId = director.oneIn(2) ? director.pick(since) : undefined;
  const topics = topicsOf(director.world);
  const any = TOPICS.flatMap((name) => topics.get(name) ?? []).map(({ topicId }) => `${topicId}0`);
  const own = member ? anyOwned(director, member) : [];
  const ids =
    own.length > 0 && !director.oneIn(6) ? own.slice(-2) : [...own.slice(0, 1), ...any.slice(0, 1)];
  const partitions = named(director, ids).map((one) => {
    return {
      ...one,
      committedOffset: director.player.steps.length,
      committedLeaderEpoch: -1,
      metadata: null,
    };
  });
  return { ...sender, generationId: generationId ?? sender.generationId, partitions };
}

export const offsetCommit: GroupMove = (director) =>
  send(director, OFFSETS_KEY, { api: "offsetCommit", ...anyCommit(director) }, [8]);

export const offsetFetch: GroupMove = (director) => {
  const { memberId, generationId } = anyCommit(director);
  const memberEpoch = usually(director, generationId, -1);
  const groups = [{ groupId: GROUP, memberId: memberId || null, memberEpoch, partitions: null }];
  send(director, OFFSETS_KEY, { api: "offsetFetch", groups }, [9]);
};

/** A newcomer takes partitions from settled members, which then send the requests of their rebalance in any order. */
const rebalance: GroupMove = (director) => {
  settle(director);
  const topics = TOPICS.filter(() => !director.oneIn(4));
  if (rosterOf(director.world).length > MEMBERS_MAX) leave(director);
  else if (rosterOf(director.world).length > 0 && director.oneIn(2))
    joinAsClassic(director, "", director.pick(INSTANCE_IDS), topics);
  else sendHeartbeat(director, { subscribedTopicNames: topics });
  for (let left = director.chance.between(2, 12); left > 0; left--) {
    if (director.pick(rosterOf(director.world))?.metadata.classic)
      director.pick([classicSync, classicHeartbeat])(director);
    else director.pick([heartbeat, heartbeat, heartbeat, heartbeat, offsetCommit, leave])(director);
  }
};

const deleteGroup: GroupMove = (director) =>
  send(director, OFFSETS_KEY, { api: "deleteGroups", groups: [GROUP] });

export const GROUP_REQUESTS: Weights<GroupMove> = [
  [join, 10],
  [heartbeat, 12],
  [heartbeat, 12],
  [settle, 3],
  [describe, 4],
  [offsetCommit, 10],
  [offsetFetch, 3],
  [classicJoin, 8],
  [classicSync, 6],
  [classicHeartbeat, 10],
  [leave, 5],
  [classicLeave, 2],
  [formClassicGroup, 2],
  [deleteGroup, 1],
  [invalidHeartbeat, 2],
  [rebalance, 3],
];
