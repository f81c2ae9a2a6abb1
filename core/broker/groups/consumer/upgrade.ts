import { ErrorCode } from "../../../wire/index.ts";
import type { Group } from "../group.ts";
import type { Member } from "../groupMembers.ts";
import { OffsetStore } from "../offsetStore.ts";
import { CONSUMER_PROTOCOL } from "../subscriptions.ts";
import { ASSIGNMENT, toPartitionIds, SUBSCRIPTION } from "./classicFormats.ts";
import { ConsumerGroup } from "./consumerGroup.ts";
import type { GroupHost } from "./consumerGroup.ts";
import { newMember, sortedNames } from "./member.ts";
import type { ConsumerMember, PartitionId } from "./member.ts";

/**
 * Creates a consumer group, which replaces the classic group with this id, if any. The classic members keep
 * their partitions and their protocol. Returns the reason if they cannot be converted.
 */
export function upgrade(
  shard: GroupHost,
  groupId: string,
  classic?: Group,
): ConsumerGroup | string {
  const members: ConsumerMember[] = [];
  if (classic !== undefined && classic.state !== "empty") {
    if (classic.protocolType !== CONSUMER_PROTOCOL) return "its members are not consumers";
    const taken = new Set<PartitionId>();
    for (const member of classic.roster) {
      const converted = convert(classic, member, taken);
      if (typeof converted === "string") return converted;
      members.push(converted);
    }
  }
  const group = new ConsumerGroup(groupId, shard, classic?.offsetStore ?? new OffsetStore());
  if (classic !== undefined) group.records.deleteClassicGroup();
  group.create(members.length === 0 ? 1 : Math.max(classic?.generation ?? 0, 1), members);
  classic?.unload(ErrorCode.REBALANCE_IN_PROGRESS);
  shard.groups.set(groupId, group);
  if (members.length > 0) shard.context.emit?.({ kind: "groupConverted", groupId, to: "consumer" });
  return group;
}

/** Adds the member's partitions to `taken`. */
function convert(
  { context, generation, protocolName }: Group,
  member: Member,
  taken: Set<PartitionId>,
): ConsumerMember | string {
  const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member;
  const protocol = protocols.find(({ name }) => name === protocolName) ?? protocols[0];
  const subscription = protocol === undefined ? null : SUBSCRIPTION.decode(protocol.metadata);
  const assignment =
    member.assignment.length === 0
      ? { topics: [], userData: null }
      : ASSIGNMENT.decode(member.assignment);
  if (subscription === null || assignment === null) {
    return "a member's subscription or assignment is malformed";
  }
  if (assignment.userData?.length) return "the data of its custom assignor would be lost";
  // A faulty group leader may have assigned a partition twice.
  const target = [...new Set(toPartitionIds(context.topic, assignment.topics))].filter(
    (one) => !taken.has(one),
  );
  for (const one of target) taken.add(one);
  const assigned = new Map(target.map((one) => [one, generation]));
  const blank = newMember(member.memberId);
  return {
    ...blank,
    metadata: {
      ...blank.metadata,
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId,
      clientHost,
      topicNames: sortedNames(subscription.topicNames),
      rebalanceTimeoutMs,
      classic: { sessionTimeoutMs, protocols },
    },
    target,
    current: { ...blank.current, epoch: generation, previousEpoch: generation, assigned },
  };
}
