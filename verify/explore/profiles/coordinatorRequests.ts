/**
 * Requests of the classic group protocol and for offsets, from clients that follow no protocol. Each takes its ids and
 * generation from the coordinator's state, so that it usually applies, and now and then gets one field wrong.
 */
import { ASSIGNMENT, SUBSCRIPTION } from "../../../core/broker/groups/consumer/classicFormats.ts";
import type { Sender } from "../../../core/broker/groups/group.ts";
import type { AnyGroup } from "../../../core/broker/groups/shard.ts";
import type { MemberView } from "../../../core/broker/index.ts";
import { OFFSETS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { NO_TOPIC_ID } from "../../../core/wire/index.ts";
import type {
  ClientRequest,
  JoinGroupRequest,
  OffsetCommitRequest,
} from "../../../core/wire/index.ts";
import { coordinatorPartition } from "../../audits/requests/coordinatorClaims.ts";
import type { World } from "../../../core/world/world.ts";
import type { Director, Move } from "../../../core/explore/director.ts";
import {
  hasTopic,
  leadersOf,
  OFFSETS_KEY,
  OUTPUT,
  TRANSACTIONS_KEY,
} from "../../../core/explore/profiles/coordinatorMoves.ts";
import { TOPIC } from "../../../core/explore/profiles/partitionMoves.ts";
import { send, sometimes, usually } from "../../../core/explore/profiles/rawRequests.ts";

/** Their hashes are negative, and select different ones of three partitions. */
export const GROUP = "billing";
const OTHER_GROUP = "analytics";
const INSTANCE_IDS = ["a", "b"] as const;
const SUBSCRIPTIONS = [[TOPIC], [TOPIC], [TOPIC], [OUTPUT], [TOPIC, OUTPUT], []] as const;
const ASSIGNORS = [
  ["range"],
  ["range", "sticky"],
  ["sticky", "range"],
  ["sticky", "range"],
] as const;
/** None is a multiple of the tick, so that a tick rarely falls on a deadline. */
export const SESSION_MIN_MS = 150;
export const SESSION_MAX_MS = 2_050;
const TIMEOUTS_MS = [SESSION_MIN_MS, 350, 850, SESSION_MAX_MS, SESSION_MAX_MS] as const;
/** A member id that starts with this would not fit into a record. */
const LONG_NAME = "é".repeat(16_380);

export function groupOf(world: World, groupId: string = GROUP): AnyGroup | undefined {
  const groups = world.processes.flatMap(({ broker }) => broker?.groups ?? []);
  return groups.findLast((one) => one.groupId === groupId) as AnyGroup | undefined;
}

function toGroup(
  director: Director,
  groupId: string,
  request: ClientRequest,
  versions?: readonly [from?: number, upTo?: number],
): void {
  const { broker } = director.anyNode();
  const key = broker && coordinatorPartition(broker, OFFSETS_TOPIC, groupId);
  send(director, key ?? OFFSETS_KEY, request, versions);
  // A retry meets the write of the first attempt.
  if (director.oneIn(10)) send(director, key ?? OFFSETS_KEY, request, versions);
}

const anyGroupId = (director: Director): string => usually(director, GROUP, OTHER_GROUP);

/** Usually a member that `isDue`, if there is one. */
function anyMember(
  director: Director,
  isDue: (member: MemberView) => boolean = () => true,
): MemberView | undefined {
  const members = [...(groupOf(director.world)?.members.values() ?? [])];
  const due = director.oneIn(4) ? undefined : director.pick(members.filter(isDue));
  return due ?? director.pick(members);
}

function anySender(director: Director, member: MemberView | undefined): Sender {
  const generation = member?.memberEpoch ?? groupOf(director.world)?.generation ?? 0;
  const { memberId = "", groupInstanceId = null } = member ?? {};
  return {
    generationId: usually(
      director,
      member ? generation : -1,
      generation - 1,
      generation + 1,
      0,
      -1,
    ),
    memberId: usually(director, memberId, "", "gone"),
    groupInstanceId: usually(director, groupInstanceId, null, ...INSTANCE_IDS),
  };
}

function anyPartition(director: Director): { topic: string; topicId: string; partition: number } {
  const topic = director.oneIn(hasTopic(director.world, OUTPUT) ? 3 : 12) ? OUTPUT : TOPIC;
  const { topicId = NO_TOPIC_ID } = director.anyNode().broker?.metadata.topics.get(topic) ?? {};
  return { topic, topicId, partition: usually<number>(director, 0, 1, 1, 2) };
}

function some<Item>(director: Director, draw: (director: Director) => Item): Item[] {
  return Array.from({ length: director.pick([1, 1, 2]) }, () => draw(director));
}

function anyOffsets(director: Director): OffsetCommitRequest["partitions"] {
  return some(director, anyPartition).map((partition, at) => ({
    ...partition,
    committedOffset: 2 * director.player.steps.length + at,
    committedLeaderEpoch: director.pick([-1, 3]),
    metadata: usually(director, sometimes(director, "noté"), "x".repeat(700), "x".repeat(4_097)),
  }));
}

// The classic protocol.

function anyProtocols(director: Director): JoinGroupRequest["protocols"] {
  const topicNames = director.pick(SUBSCRIPTIONS);
  return usually<readonly string[]>(
    director,
    director.pick<readonly string[]>(ASSIGNORS),
    ["sticky"],
    [],
  ).map((name) => {
    const valid = SUBSCRIPTION.encode(
      { topicNames, owned: [], rackId: name },
      director.pick([0, 3]),
    );
    const malformed = [valid.slice(0, 9), valid.with(2, 0xff)] as const;
    return { name, metadata: usually(director, valid, ...malformed) };
  });
}

function join(
  director: Director,
  { memberId, groupInstanceId }: Omit<Sender, "generationId">,
  protocols: JoinGroupRequest["protocols"] = anyProtocols(director),
): void {
  const groupId = anyGroupId(director);
  const protocolType =
    groupOf(director.world)?.protocolType || usually(director, "consumer", "connect");
  const sessionTimeoutMs = director.pick(TIMEOUTS_MS);
  const request = {
    api: "joinGroup",
    groupId,
    sessionTimeoutMs: usually(director, sessionTimeoutMs, SESSION_MIN_MS - 1, SESSION_MAX_MS + 1),
    rebalanceTimeoutMs: director.pick(TIMEOUTS_MS),
    memberId,
    groupInstanceId,
    protocolType: usually(director, protocolType, "connect", "consumer", ""),
    protocols,
    reason: null,
  } as const;
  const isDirect = memberId === "" && director.oneIn(2);
  // Before version 4, a new member needs no second request.
  toGroup(director, groupId, request, groupInstanceId !== null ? [5] : isDirect ? [0, 3] : []);
}

/** A member with an issued id, a new member, or a static member that has restarted. */
export const joinGroup = (director: Director): void => {
  const group = groupOf(director.world);
  const issued = director.pick(
    group?.type === "consumer" ? [] : [...(group?.roster.pending.keys() ?? [])],
  );
  const memberId = issued ?? "";
  const groupInstanceId = issued
    ? usually(director, null, "a")
    : director.pick([null, null, ...INSTANCE_IDS]);
  join(director, { memberId, groupInstanceId: director.oneIn(64) ? LONG_NAME : groupInstanceId });
  // A vote on the protocol takes three members.
  if (director.oneIn(3)) joinGroup(director);
};

/** A member joins again, often with the same protocols or nearly so, and a static one often after a restart. */
export const rejoinGroup: Move = (director) => {
  const group = groupOf(director.world);
  const member = anyMember(director, ({ joining }) => joining === null);
  const sender = anySender(director, member);
  const known = group?.type === "consumer" ? undefined : group?.roster.byId.get(sender.memberId);
  const hasRestarted =
    sender.groupInstanceId !== null && director.oneIn(group?.state === "stable" ? 2 : 6);
  const own = known?.protocols;
  const nearly =
    own && director.pick([own.slice(0, -1), [...own, ...anyProtocols(director).slice(-1)]]);
  const protocols = director.pick([own, own, own, own, undefined, nearly]);
  join(director, hasRestarted ? { ...sender, memberId: "" } : sender, protocols);
};

export const syncGroup: Move = (director) => {
  const group = groupOf(director.world);
  const members = [...(group?.members.keys() ?? [])].filter(() => !director.oneIn(8));
  const assignments = members.map((memberId) => {
    const topics = [
      { topic: TOPIC, partitions: [director.player.steps.length, members.indexOf(memberId)] },
    ];
    return { memberId, assignment: ASSIGNMENT.encode({ topics, userData: null }) };
  });
  toGroup(director, GROUP, {
    api: "syncGroup",
    groupId: GROUP,
    ...anySender(
      director,
      anyMember(director, ({ syncing }) => syncing === null),
    ),
    protocolType: usually(director, group?.protocolType ?? null, null, "other"),
    protocolName: usually(director, group?.protocolName ?? null, null, "other"),
    assignments,
  });
};

export const heartbeat: Move = (director) => {
  const groupId = anyGroupId(director);
  toGroup(director, groupId, {
    api: "heartbeat",
    groupId,
    ...anySender(director, anyMember(director)),
  });
};

export const leaveGroup: Move = (director) => {
  const group = groupOf(director.world);
  const issued = group?.type === "consumer" ? [] : [...(group?.roster.pending.keys() ?? [])];
  const members = some(director, () => {
    const { memberId, groupInstanceId } = anySender(director, anyMember(director));
    const others = [...issued, ...(groupInstanceId === null ? [] : [""])];
    return { memberId: director.pick([memberId, ...others]), groupInstanceId, reason: null };
  });
  toGroup(
    director,
    GROUP,
    { api: "leaveGroup", groupId: GROUP, members },
    members.length > 1 ? [3] : [],
  );
};

/** Sends what the group is waiting for, so that rebalances complete and later requests meet a stable group. */
export const advanceGroup: Move = (director, at) => {
  for (let left = 6; left > 0; left--) {
    const group = groupOf(director.world);
    if (group?.type === "consumer" || group?.state === "stable") return;
    const isAwaited = [...(group?.members.values() ?? [])].some(({ joining }) => joining === null);
    if (group?.state === "completingRebalance") syncGroup(director, at);
    else if (isAwaited) rejoinGroup(director, at);
    else if (group?.state !== "preparingRebalance" || group.roster.pending.size > 0)
      joinGroup(director);
    else director.sleep(director.world.options.tickUs);
    if (director.oneIn(6)) return;
    director.calm();
  }
};

/** A member of the consumer protocol converts the group, and often leaves it again at once. */
export const convertGroup: Move = (director) => {
  const request = {
    api: "consumerGroupHeartbeat",
    groupId: GROUP,
    memberId: "modern",
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: SESSION_MAX_MS,
    subscribedTopicNames: director.pick(SUBSCRIPTIONS),
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  } as const;
  toGroup(director, GROUP, { ...request, memberEpoch: 0 });
  director.calm();
  if (!director.oneIn(3)) toGroup(director, GROUP, { ...request, memberEpoch: -1 });
};

export const describeGroups: Move = (director) =>
  toGroup(
    director,
    GROUP,
    director.oneIn(2)
      ? { api: "describeGroups", groups: [GROUP, OTHER_GROUP] }
      : { api: "listGroups", statesFilter: [], typesFilter: [] },
  );

export const deleteGroups: Move = (director) =>
  toGroup(director, GROUP, { api: "deleteGroups", groups: some(director, anyGroupId) });

// Offsets.

/** The other group never has members for long, so that its offsets come from consumers outside a group. */
function anyCommitter(director: Director): Sender & { readonly groupId: string } {
  const groupId = director.pick([GROUP, GROUP, OTHER_GROUP]);
  const member = groupId === GROUP && !director.oneIn(8) ? anyMember(director) : undefined;
  return { groupId, ...anySender(director, member) };
}

/** Version 4 is the last one with a retention time. */
export const offsetCommit: Move = (director) => {
  const committer = anyCommitter(director);
  const retentionTimeMs = director.pick([-1, -1, 0, 3_600_000]);
  const partitions = anyOffsets(director);
  toGroup(director, committer.groupId, {
    api: "offsetCommit",
    ...committer,
    retentionTimeMs,
    partitions,
  });
};

export const offsetFetch: Move = (director) => {
  const groupId = director.pick([GROUP, GROUP, OTHER_GROUP]);
  const groups = [{ groupId, partitions: director.oneIn(2) ? null : some(director, anyPartition) }];
  const request = { api: "offsetFetch", groups, requireStable: director.oneIn(2) } as const;
  // The first version cannot request all offsets, and has no error for the group.
  toGroup(director, groupId, request, groups[0]?.partitions === null ? [2] : []);
};

/** Shows the checkers what the last requests or faults have left. */
export const fetchAllOffsets: Move = (director) => {
  const groups = [GROUP, OTHER_GROUP].map((groupId) => ({ groupId, partitions: null }));
  toGroup(director, GROUP, { api: "offsetFetch", groups }, [8]);
};

export const offsetDelete: Move = (director) => {
  const groupId = director.pick([GROUP, GROUP, OTHER_GROUP]);
  toGroup(director, groupId, {
    api: "offsetDelete",
    groupId,
    partitions: some(director, anyPartition),
  });
};

/** One of two producers, which gets its id first if it has none. Null if that fails. */
function anyProducer(
  director: Director,
): { transactionalId: string; producerId: number; producerEpoch: number } | null {
  const transactionalId = director.pick(["x", "y"]);
  const find = (): { producerId: number; producerEpoch: number } | undefined =>
    leadersOf(director.world, TRANSACTIONS_KEY)[0]?.broker?.transactions.find(
      (one) => one.transactionalId === transactionalId,
    );
  if (leadersOf(director.world, TRANSACTIONS_KEY).length > 0 && find() === undefined) {
    const unknown = { producerId: -1, producerEpoch: -1, transactionTimeoutMs: 3_000 };
    send(director, TRANSACTIONS_KEY, { api: "initProducerId", transactionalId, ...unknown });
    director.calm();
  }
  const known = find();
  return known
    ? { transactionalId, producerId: known.producerId, producerEpoch: known.producerEpoch }
    : null;
}

/** From version 5 on, the request adds the offsets topic to the transaction by itself. */
export const txnOffsetCommit: Move = (director, at) => {
  const committer = anyCommitter(director);
  const { groupId } = committer;
  const offsets = anyOffsets(director);
  const renewed = (): OffsetCommitRequest["partitions"] =>
    offsets.map((one, row) => ({
      ...one,
      committedOffset: 2 * director.player.steps.length + row,
    }));
  const commitInTransaction = (): void => {
    const producer = anyProducer(director);
    if (producer === null) return;
    const request = { ...producer, ...committer, partitions: renewed() };
    toGroup(director, groupId, { api: "txnOffsetCommit", ...request }, [5]);
    director.until(["groupAppended"]);
  };
  if (leadersOf(director.world, TRANSACTIONS_KEY).length === 0) return;
  commitInTransaction();
  // The next requests meet the pending offsets.
  for (let left = director.chance.below(4); left > 0; left--) {
    const partitions = [...offsets, anyPartition(director)];
    const next = director.pick<ClientRequest | null>([
      { api: "offsetCommit", ...committer, partitions: renewed() },
      { api: "offsetFetch", groups: [{ groupId, partitions }], requireStable: true },
      { api: "offsetDelete", groupId, partitions: offsets },
      null,
    ]);
    if (next === null) commitInTransaction();
    else toGroup(director, groupId, next);
    director.sleep(director.world.options.clientLatencyMaxUs);
  }
  if (director.oneIn(3)) endTxn(director, at);
};

export const endTxn: Move = (director, at) => {
  const producer = anyProducer(director);
  if (producer === null) return;
  send(
    director,
    TRANSACTIONS_KEY,
    { api: "endTxn", ...producer, committed: !director.oneIn(3) },
    [5],
  );
  if (director.oneIn(3)) return;
  director.calm();
  fetchAllOffsets(director, at);
};
