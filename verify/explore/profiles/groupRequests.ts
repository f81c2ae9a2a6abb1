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
import type { ClientRequest, RequestOf } from "../../../core/wire/index.ts";
import { pick } from "../../../core/sim/world/chance.ts";
import type { Chance, Weights } from "../../../core/sim/world/chance.ts";
import type { Topics } from "../../../core/sim/audits/consumerGroups/groupState.ts";
import {
  assignRanges,
  decodeSubscription,
  encodeAssignment,
} from "../../../core/sim/client/consumerProtocol.ts";

type Heartbeat = RequestOf<"consumerGroupHeartbeat">;
type Commit = Sender & Pick<RequestOf<"offsetCommit">, "groupId" | "partitions">;
/** A range of API versions. By default, it starts with the first one and ends with the last. */
export type Versions = readonly [from?: number, upTo?: number];
export type GroupMove = (clients: GroupClients) => void;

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

/** The clients of one group, whose coordinator is in a simulated cluster or in a component run. */
export abstract class GroupClients {
  readonly chance: Chance;
  readonly #mistakeOdds: number;

  constructor(chance: Chance, mistakeOdds: number) {
    this.chance = chance;
    this.#mistakeOdds = mistakeOdds;
  }

  abstract get group(): AnyGroup | undefined;
  abstract get topics(): Topics;
  /** Rises with each request. */
  abstract get stepCount(): number;
  abstract send(request: ClientRequest, versions?: Versions): void;
  abstract wait(until: "arrived" | "calm" | "generationFormed"): void;

  get roster(): ConsumerMember[] {
    const { group } = this;
    return group?.type === "consumer" ? [...group.roster.values()] : [];
  }

  oneIn(count: number): boolean {
    return this.chance.below(count) === 0;
  }

  pick<const Item>(items: readonly [Item, ...Item[]]): Item;
  pick<Item>(items: readonly Item[]): Item | undefined;
  pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : pick(this.chance, items);
  }

  /** Returns `valid`, and now and then one of the others. */
  usually<const Value>(valid: Value, ...others: readonly [Value, ...Value[]]): Value {
    return this.oneIn(this.#mistakeOdds) ? this.pick(others) : valid;
  }
}

/** Usually a member that uses this protocol, and often one that revokes or awaits partitions. */
function anyMember(clients: GroupClients, isClassic: boolean): ConsumerMember | undefined {
  const members = clients.roster;
  const fitting = members.filter(({ metadata }) => (metadata.classic !== null) === isClassic);
  const moving = fitting.filter(({ current }) => current.state !== "stable" && !clients.oneIn(3));
  return clients.pick(moving) ?? clients.pick(clients.oneIn(16) ? members : fitting);
}

function senderOf(clients: GroupClients, { memberId, metadata, current }: ConsumerMember) {
  const { epoch, previousEpoch } = current;
  const instanceId = clients.oneIn(2) ? metadata.instanceId : null;
  return {
    groupId: GROUP,
    memberId: clients.usually(memberId, "stranger", ""),
    groupInstanceId: clients.usually(instanceId, "a", "b"),
    generationId: clients.oneIn(5)
      ? clients.pick([previousEpoch, previousEpoch, epoch - 1, epoch + 1])
      : epoch,
  };
}

function anySubscription(clients: GroupClients): string[] {
  if (clients.oneIn(2)) return [TOPIC];
  return [...TOPICS, TOPIC].filter(() => clients.oneIn(2));
}

/** The partitions that a member was told to keep, all that it has, some of these, or one that it never had. */
function anyOwned(clients: GroupClients, member: ConsumerMember): PartitionId[] {
  if (clients.oneIn(2)) return [...member.current.assigned.keys()];
  const owned = ownedBy(clients.oneIn(3) ? (clients.pick(clients.roster) ?? member) : member);
  return clients.oneIn(2) ? owned : owned.filter(() => clients.oneIn(2));
}

function named(clients: GroupClients, partitions: readonly PartitionId[]) {
  return partitions.map(placeOf).map(({ topicId, partition }) => {
    return { topic: topicOfId(clients.topics, topicId)?.topic ?? TOPIC, topicId, partition };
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

function sendHeartbeat(clients: GroupClients, fields: Partial<Heartbeat>): void {
  clients.send({
    api: "consumerGroupHeartbeat",
    groupId: GROUP,
    memberId: `m${clients.stepCount}`,
    memberEpoch: 0,
    instanceId: null,
    rackId: clients.oneIn(8) ? clients.pick(["east", "west"]) : null,
    rebalanceTimeoutMs: clients.pick(TIMEOUTS_MS),
    subscribedTopicNames: clients.oneIn(8) ? anySubscription(clients) : null,
    subscribedTopicRegex: clients.oneIn(8) ? clients.pick(PATTERNS) : null,
    serverAssignor: clients.oneIn(8) ? clients.pick(["range", "uniform"]) : null,
    topicPartitions: [],
    ...fields,
    ...(clients.oneIn(8) && clients.pick(MISTAKES)),
  });
}

const invalidHeartbeat: GroupMove = (clients) =>
  sendHeartbeat(clients, { subscribedTopicNames: [TOPIC], ...clients.pick(MISTAKES) });

/** A new member, a member that was fenced, or the next incarnation of a static member. */
export const join: GroupMove = (clients) => {
  const members = [...(clients.group?.members.values() ?? [])];
  const away = members.find(({ memberEpoch = 0 }) => memberEpoch < 0 && clients.oneIn(2));
  const known = away ?? (clients.oneIn(2) ? clients.pick(members) : undefined);
  if (known === undefined && members.length >= MEMBERS_MAX) return leave(clients);
  const instanceId = clients.oneIn(6)
    ? clients.pick(["a", "b", "c"])
    : (known?.groupInstanceId ?? null);
  sendHeartbeat(clients, {
    instanceId: known ? instanceId : clients.pick(INSTANCE_IDS),
    subscribedTopicNames: known?.subscribedTopics ?? anySubscription(clients),
    ...(known && instanceId === null && { memberId: known.memberId }),
    ...(known && clients.oneIn(3) && { memberId: clients.pick(members)!.memberId }),
    ...(clients.oneIn(6) && {
      subscribedTopicNames: null,
      subscribedTopicRegex: clients.pick(PATTERNS),
    }),
    ...(clients.oneIn(12) && { memberId: "" }),
  });
};

const heartbeat: GroupMove = (clients) => {
  const member = anyMember(clients, false);
  if (member === undefined) return join(clients);
  const { memberId, groupInstanceId, generationId } = senderOf(clients, member);
  sendHeartbeat(clients, {
    memberId,
    memberEpoch: generationId,
    instanceId: groupInstanceId,
    topicPartitions: clients.oneIn(4) ? null : toTopics(anyOwned(clients, member)),
    // The member has missed a response, and may claim anyone's partitions.
    ...(member.current.previousEpoch > 0 &&
      clients.oneIn(6) && {
        memberEpoch: member.current.previousEpoch,
        topicPartitions: toTopics(ownedBy(clients.pick(clients.roster)!)),
      }),
    ...(clients.oneIn(2) && { rebalanceTimeoutMs: -1 }),
    ...(clients.oneIn(4) && { subscribedTopicNames: member.metadata.topicNames }),
    ...(member.current.revoking.size > 0 &&
      clients.oneIn(3) && { subscribedTopicNames: [clients.pick(TOPICS)] }),
  });
};

const leave: GroupMove = (clients) => {
  const member = anyMember(clients, false);
  if (member === undefined) return;
  const { memberId } = senderOf(clients, member);
  const { instanceId } = member.metadata;
  const memberEpoch = instanceId !== null && !clients.oneIn(3) ? -2 : -1;
  sendHeartbeat(clients, { memberId, memberEpoch, instanceId });
};

/** Every member acknowledges its assignment twice, which brings a group of well-behaved members to rest. */
const settle: GroupMove = (clients) => {
  for (const { memberId } of [...clients.roster, ...clients.roster]) {
    const { current, metadata } = clients.roster.find((one) => one.memberId === memberId) ?? {};
    if (current === undefined || current.epoch < 0) continue;
    if (current.state === "stable" && current.epoch === clients.group?.generation) continue;
    if (metadata?.classic)
      joinAsClassic(clients, memberId, metadata.instanceId, metadata.topicNames);
    else
      sendHeartbeat(clients, {
        memberId,
        memberEpoch: current.epoch,
        subscribedTopicNames: null,
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions: toTopics(current.assigned.keys()),
      });
    clients.wait("calm");
  }
};

export const describe: GroupMove = (clients) =>
  clients.send({
    api: "consumerGroupDescribe",
    groups: [GROUP],
    includeAuthorizedOperations: false,
  });

// The classic protocol.

function joinAsClassic(
  clients: GroupClients,
  memberId: string,
  groupInstanceId: string | null,
  topicNames: readonly string[],
): void {
  const member = clients.roster.find((one) => one.memberId === memberId);
  const owned = named(clients, member ? anyOwned(clients, member) : []).map(
    ({ topic, partition }) => ({ topic, partitions: [partition, ...clients.usually([], [99])] }),
  );
  const subscription = { topicNames, owned, rackId: clients.oneIn(3) ? "east" : null };
  const names = clients.usually<string[]>(
    clients.pick([["range"], ["sticky", "range"]]),
    ["sticky"],
    [],
  );
  const protocols = names.map((name, at) => {
    const own = at === 0 ? subscription : { ...subscription, topicNames: anySubscription(clients) };
    const bytes = SUBSCRIPTION.encode(own, clients.pick([0, 1, 3, 3, 4]));
    if (!clients.oneIn(16)) return { name, metadata: bytes };
    const large = new Uint8Array(bytes.length + 4_000);
    large.set(bytes);
    return { name, metadata: clients.pick([bytes.slice(0, 4), bytes.with(0, 255), large]) };
  });
  const request = {
    api: "joinGroup",
    groupId: GROUP,
    sessionTimeoutMs: clients.pick([600, 5_000, 5_000]),
    rebalanceTimeoutMs: clients.pick(TIMEOUTS_MS),
    memberId: clients.oneIn(40) ? LONG_NAMES[0] : memberId,
    groupInstanceId,
    protocolType: clients.oneIn(clients.group ? 24 : 8) ? "connect" : "consumer",
    protocols,
    reason: null,
  } as const;
  // Before version 4, a new dynamic member needs no second request. Long names need version 6.
  const isNew = request.memberId === "" && groupInstanceId === null;
  clients.send(request, isNew ? [0, clients.pick([3, 3, 3, 4, 9])] : [6]);
}

/** A new member, a member that rejoins, or a static member that restarts with the classic protocol. */
const classicJoin: GroupMove = (clients) => {
  const members = [...(clients.group?.members.values() ?? [])];
  const known =
    members.length >= MEMBERS_MAX || clients.oneIn(2) ? clients.pick(members) : undefined;
  const instanceId = known ? known.groupInstanceId : clients.pick(INSTANCE_IDS);
  const isRestart = instanceId !== null && clients.oneIn(2);
  const memberId = clients.usually(isRestart ? "" : (known?.memberId ?? ""), "stranger");
  const topics = clients.oneIn(4) ? undefined : known?.subscribedTopics;
  joinAsClassic(clients, memberId, instanceId, topics ?? anySubscription(clients));
};

/** The leader of a classic group usually assigns ranges, and may assign anything. */
function assignAsLeader(clients: GroupClients): void {
  const group = clients.group;
  if (group === undefined || group.type === "consumer" || group.leader === null) return;
  const members = group.roster
    .metadataFor(group.protocolName ?? "")
    .map(({ memberId, metadata }) => {
      return { memberId, topics: decodeSubscription(metadata)?.topics ?? [] };
    });
  const ranges = assignRanges(members, (topic) => clients.topics.get(topic)?.partitionCount ?? 1);
  const topics = [{ topic: clients.pick([TOPIC, ...TOPICS]), partitions: [0, 0, 1] }];
  const faulty = ASSIGNMENT.encode({
    topics,
    userData: clients.pick([null, null, Uint8Array.of(1)]),
  });
  const isFaulty = clients.oneIn(2);
  const assignments = Array.from(ranges, ([memberId, own]) => {
    return {
      memberId,
      assignment: isFaulty ? clients.usually(faulty, faulty.slice(0, 4)) : encodeAssignment(own),
    };
  });
  const { generation: generationId, leader: memberId, protocolType, protocolName } = group;
  const sender = { groupId: GROUP, generationId, memberId, groupInstanceId: null };
  clients.send({
    api: "syncGroup",
    ...sender,
    protocolType,
    protocolName,
    assignments,
  });
}

/** Takes a classic group through a rebalance, so that a later heartbeat has assignments to convert. */
export const formClassicGroup: GroupMove = (clients) => {
  const group = clients.group;
  if (group?.type === "consumer" && !group.isUnused) return classicJoin(clients);
  const members = [...(group?.members.values() ?? [])];
  if (members.length < 2)
    joinAsClassic(clients, "", clients.pick(INSTANCE_IDS), anySubscription(clients));
  for (const { memberId, groupInstanceId } of members)
    joinAsClassic(clients, memberId, groupInstanceId, anySubscription(clients));
  clients.wait("generationFormed");
  assignAsLeader(clients);
};

const addClassicMember: GroupMove = (clients) =>
  (clients.roster.length > 0 ? classicJoin : join)(clients);

/** Often follows a join whose records are not committed yet. */
const classicSync: GroupMove = (clients) => {
  const member = anyMember(clients, true);
  if (member === undefined) return addClassicMember(clients);
  if (clients.oneIn(2)) {
    const { instanceId, topicNames } = member.metadata;
    joinAsClassic(clients, member.memberId, instanceId, topicNames);
    clients.wait("arrived");
  }
  const name = member.metadata.classic?.protocols[0]?.name ?? null;
  clients.send({
    api: "syncGroup",
    ...senderOf(clients, member),
    protocolType: clients.usually<string | null>("consumer", "connect", null),
    protocolName: clients.usually(name, "other", "other", null),
    assignments: [],
  });
};

const classicHeartbeat: GroupMove = (clients) => {
  const member = anyMember(clients, true);
  if (member === undefined) return addClassicMember(clients);
  clients.send({ api: "heartbeat", ...senderOf(clients, member) });
};

/** An administrator can remove any members, also by their instance ids alone. */
const classicLeave: GroupMove = (clients) => {
  const members = clients.roster
    .filter(() => clients.oneIn(2))
    .map((member) => {
      const { memberId, groupInstanceId } = senderOf(clients, member);
      return {
        memberId: groupInstanceId && clients.oneIn(2) ? "" : memberId,
        groupInstanceId,
        reason: null,
      };
    });
  clients.send({ api: "leaveGroup", groupId: GROUP, members }, [members.length === 1 ? 0 : 3]);
};

// Offsets.

/** Often from an earlier epoch, and for partitions that the member may have had since then. */
export function anyCommit(clients: GroupClients): Commit {
  const member = clients.oneIn(8) ? undefined : clients.pick(clients.roster);
  const anonymous = {
    groupId: GROUP,
    memberId: "",
    groupInstanceId: null,
    generationId: clients.pick([-1, 0]),
  };
  const sender = member ? senderOf(clients, member) : anonymous;
  const since = member
    ? [...member.current.assigned.values(), ...member.current.revoking.values()]
    : [];
  const generationId = clients.oneIn(2) ? clients.pick(since) : undefined;
  const topics = clients.topics;
  const any = TOPICS.flatMap((name) => topics.get(name) ?? []).map(({ topicId }) => `${topicId}0`);
  const own = member ? anyOwned(clients, member) : [];
  const ids =
    own.length > 0 && !clients.oneIn(6) ? own.slice(-2) : [...own.slice(0, 1), ...any.slice(0, 1)];
  const partitions = named(clients, ids).map((one) => {
    return {
      ...one,
      committedOffset: clients.stepCount,
      committedLeaderEpoch: -1,
      metadata: null,
    };
  });
  return { ...sender, generationId: generationId ?? sender.generationId, partitions };
}

export const offsetCommit: GroupMove = (clients) =>
  clients.send({ api: "offsetCommit", ...anyCommit(clients) }, [8]);

export const offsetFetch: GroupMove = (clients) => {
  const { memberId, generationId } = anyCommit(clients);
  const memberEpoch = clients.usually(generationId, -1);
  const groups = [{ groupId: GROUP, memberId: memberId || null, memberEpoch, partitions: null }];
  clients.send({ api: "offsetFetch", groups }, [9]);
};

/** A newcomer takes partitions from settled members, which then send the requests of their rebalance in any order. */
const rebalance: GroupMove = (clients) => {
  settle(clients);
  const topics = TOPICS.filter(() => !clients.oneIn(4));
  if (clients.roster.length > MEMBERS_MAX) leave(clients);
  else if (clients.roster.length > 0 && clients.oneIn(2))
    joinAsClassic(clients, "", clients.pick(INSTANCE_IDS), topics);
  else sendHeartbeat(clients, { subscribedTopicNames: topics });
  for (let left = clients.chance.between(2, 12); left > 0; left--) {
    if (clients.pick(clients.roster)?.metadata.classic)
      clients.pick([classicSync, classicHeartbeat])(clients);
    else clients.pick([heartbeat, heartbeat, heartbeat, heartbeat, offsetCommit, leave])(clients);
  }
};

const deleteGroup: GroupMove = (clients) => clients.send({ api: "deleteGroups", groups: [GROUP] });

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
