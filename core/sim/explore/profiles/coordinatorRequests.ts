/**
 * Requests for both coordinators in any order, from clients that follow no protocol. Each request takes its ids and
 * epochs from the coordinator's state, so that it usually applies, and omits optional fields at random.
 */
import { ASSIGNMENT, SUBSCRIPTION } from "../../../broker/groups/consumer/classicFormats.ts";
import { partitionId, toTopics } from "../../../broker/groups/consumer/member.ts";
import type { GroupView, MemberView } from "../../../broker/index.ts";
import type { PartitionKey } from "../../../metadata/index.ts";
import type { ClientRequest } from "../../../wire/index.ts";
import type { World } from "../../world.ts";
import type { Director, Move } from "../director.ts";
import { leadersOf, OFFSETS_KEY, OUTPUT, TRANSACTIONS_KEY } from "./coordinatorMoves.ts";
import { TOPIC } from "./partitionMoves.ts";

export const GROUP = "billing";
const INSTANCE_IDS = ["a", "b"] as const;
const TRANSACTIONAL_IDS = ["x", "x", "y"] as const;
const SUBSCRIPTIONS = [[TOPIC], [TOPIC], [TOPIC], [OUTPUT], [TOPIC, OUTPUT], []] as const;
const TIMEOUT_MS = 1_000;

export const groupOf = (world: World): GroupView | undefined =>
  leadersOf(world, OFFSETS_KEY)[0]?.broker?.groups[0];

export const transactionsOf = (world: World) =>
  leadersOf(world, TRANSACTIONS_KEY)[0]?.broker?.transactions ?? [];

/** Each request has its own connection, so that a pending join delays no other request. */
function send(
  director: Director,
  to: PartitionKey,
  versions: readonly [number, ...number[]],
  request: ClientRequest,
): void {
  const { node } = director.pick(leadersOf(director.world, to)) ?? director.anyNode();
  const socket = director.player.steps.length + 1;
  director.send(socket, node, request, { apiVersion: director.pick(versions), correlationId: 1 });
}

function sometimes<Value>(director: Director, value: Value): Value | null {
  return director.oneIn(3) ? value : null;
}

function anyMember(director: Director): MemberView | undefined {
  return director.pick([...(groupOf(director.world)?.members.values() ?? [])]);
}

/** Usually a member in its current generation or epoch. */
function anySender(director: Director, member = anyMember(director)) {
  const generationId = member?.memberEpoch ?? groupOf(director.world)?.generation ?? 0;
  return {
    groupId: GROUP,
    generationId: member === undefined ? -1 : generationId - (director.oneIn(8) ? 1 : 0),
    memberId: member?.memberId ?? "",
    groupInstanceId: member?.groupInstanceId ?? null,
  };
}

function anyPartition(director: Director) {
  return { topic: director.pick([TOPIC, TOPIC, OUTPUT]), partition: director.chance.below(2) };
}

function anyOffsets(director: Director) {
  const committedOffset = director.player.steps.length;
  const metadata = sometimes(director, "note");
  return [{ ...anyPartition(director), committedOffset, committedLeaderEpoch: -1, metadata }];
}

// The classic protocol.

/** A new member, a static member that has restarted, or a member that rejoins. */
export const joinGroup: Move = (director) => {
  const member = director.oneIn(2) ? anyMember(director) : undefined;
  const topicNames = director.pick(SUBSCRIPTIONS);
  const subscription = { topicNames, owned: [], rackId: sometimes(director, "east") };
  const metadata = SUBSCRIPTION.encode(subscription, director.pick([0, 3]));
  const names = director.pick([["range"], ["range"], ["sticky", "range"]]);
  const groupInstanceId = member ? member.groupInstanceId : director.pick([null, ...INSTANCE_IDS]);
  // Before version 4, a new member needs no second request.
  send(director, OFFSETS_KEY, groupInstanceId === null ? [3, 3, 3, 9] : [5, 9], {
    api: "joinGroup",
    groupId: GROUP,
    sessionTimeoutMs: TIMEOUT_MS,
    rebalanceTimeoutMs: director.pick([100, TIMEOUT_MS]),
    memberId: member?.memberId ?? "",
    groupInstanceId,
    protocolType: director.oneIn(16) ? "connect" : "consumer",
    protocols: names.map((name) => ({ name, metadata })),
    reason: null,
  });
};

export const syncGroup: Move = (director) => {
  const group = groupOf(director.world);
  const assignments = [...(group?.members.keys() ?? [])].map((memberId) => {
    const { topic, partition } = anyPartition(director);
    const topics = [{ topic, partitions: director.oneIn(2) ? [partition] : [0, 1] }];
    return { memberId, assignment: ASSIGNMENT.encode({ topics, userData: null }) };
  });
  const sender = anySender(director, group?.members.get(group.leader ?? ""));
  const protocol = { protocolType: null, protocolName: null };
  send(director, OFFSETS_KEY, [3], { api: "syncGroup", ...sender, ...protocol, assignments });
};

export const heartbeat: Move = (director) =>
  send(director, OFFSETS_KEY, [4], { api: "heartbeat", ...anySender(director) });

export const leaveGroup: Move = (director) => {
  const { memberId, groupInstanceId } = anySender(director);
  const members = [{ memberId, groupInstanceId, reason: null }];
  send(director, OFFSETS_KEY, [5], { api: "leaveGroup", groupId: GROUP, members });
};

// The consumer protocol.

function consumerHeartbeat(director: Director, member: MemberView | undefined) {
  const { memberId, groupInstanceId, generationId } = anySender(director, member);
  return {
    api: "consumerGroupHeartbeat",
    groupId: GROUP,
    memberId,
    memberEpoch: generationId,
    instanceId: sometimes(director, groupInstanceId),
    rackId: sometimes(director, "east"),
    rebalanceTimeoutMs: sometimes(director, TIMEOUT_MS) ?? -1,
    subscribedTopicNames: sometimes(director, director.pick(SUBSCRIPTIONS)),
    subscribedTopicRegex: director.oneIn(6) ? director.pick(["", "o.*", "[io].*s"]) : null,
    serverAssignor: director.oneIn(6) ? director.pick(["range", "uniform"]) : null,
    topicPartitions: null,
  } as const;
}

export const joinConsumerGroup: Move = (director) =>
  send(director, OFFSETS_KEY, [1], {
    ...consumerHeartbeat(director, undefined),
    memberId: `m${director.player.steps.length}`,
    memberEpoch: 0,
    instanceId: director.pick([null, ...INSTANCE_IDS]),
    rebalanceTimeoutMs: TIMEOUT_MS,
    subscribedTopicNames: director.pick(SUBSCRIPTIONS),
    topicPartitions: [],
  });

/** The member reports all of its partitions, none of them, or nothing. */
export const consumerGroupHeartbeat: Move = (director) => {
  const member = anyMember(director);
  const owned = toTopics(
    member?.owned?.map((one) => partitionId(one.topicId, one.partition)) ?? [],
  );
  const topicPartitions = director.pick([owned, [], null]);
  send(director, OFFSETS_KEY, [1], { ...consumerHeartbeat(director, member), topicPartitions });
};

export const leaveConsumerGroup: Move = (director) => {
  const member = anyMember(director);
  const instanceId = member?.groupInstanceId ?? null;
  const memberEpoch = instanceId !== null && director.oneIn(2) ? -2 : -1;
  const request = { ...consumerHeartbeat(director, member), instanceId, memberEpoch };
  send(director, OFFSETS_KEY, [1], request);
};

// Offsets.

/** Version 4 is the last one with a retention time. */
export const offsetCommit: Move = (director) =>
  send(director, OFFSETS_KEY, [4, 9, 9], {
    api: "offsetCommit",
    ...anySender(director),
    retentionTimeMs: director.pick([-1, 3_600_000]),
    partitions: anyOffsets(director),
  });

export const offsetFetch: Move = (director) =>
  send(director, OFFSETS_KEY, [8], {
    api: "offsetFetch",
    groups: [{ groupId: GROUP, partitions: director.oneIn(2) ? null : [anyPartition(director)] }],
  });

export const offsetDelete: Move = (director) =>
  send(director, OFFSETS_KEY, [0], {
    api: "offsetDelete",
    groupId: GROUP,
    partitions: [anyPartition(director)],
  });

export const deleteGroup: Move = (director) =>
  send(director, OFFSETS_KEY, [2], { api: "deleteGroups", groups: [GROUP] });

// Transactions.

/** Usually a producer in its current epoch. */
function anyProducer(director: Director) {
  const known = director.pick(transactionsOf(director.world));
  const { transactionalId = "x", producerId = 0, producerEpoch = 0 } = known ?? {};
  const isBehind = producerEpoch > 0 && director.oneIn(8);
  return { transactionalId, producerId, producerEpoch: producerEpoch - (isBehind ? 1 : 0) };
}

export const initProducerId: Move = (director) => {
  const transactionalId = director.pick(TRANSACTIONAL_IDS);
  const producer = director.oneIn(3)
    ? anyProducer(director)
    : { transactionalId, producerId: -1, producerEpoch: -1 };
  const transactionTimeoutMs = director.pick([300, TIMEOUT_MS]);
  const request = { api: "initProducerId", ...producer, transactionTimeoutMs } as const;
  send(director, TRANSACTIONS_KEY, [4], request);
};

export const addPartitionsToTxn: Move = (director) =>
  send(director, TRANSACTIONS_KEY, [3], {
    api: "addPartitionsToTxn",
    ...anyProducer(director),
    partitions: [anyPartition(director)],
  });

export const addOffsetsToTxn: Move = (director) =>
  send(director, TRANSACTIONS_KEY, [3], {
    api: "addOffsetsToTxn",
    ...anyProducer(director),
    groupId: GROUP,
  });

/** From version 5 on, the request adds the offsets topic to the transaction by itself. */
export const txnOffsetCommit: Move = (director) =>
  send(director, OFFSETS_KEY, [2, 4, 5, 5], {
    api: "txnOffsetCommit",
    ...anyProducer(director),
    ...anySender(director),
    partitions: anyOffsets(director),
  });

/** From version 5 on, the request bumps the epoch. */
export const endTxn: Move = (director) =>
  send(director, TRANSACTIONS_KEY, [3, 5], {
    api: "endTxn",
    ...anyProducer(director),
    committed: !director.oneIn(3),
  });
