import type { DescribedAssignment } from "../../../wire/index.ts";
import type { MemberView, OwnedPartition } from "../groupView.ts";
import type { OffsetsTopic } from "../offsetsTopic.ts";
import { ASSIGNMENT, SUBSCRIPTION } from "./classicFormats.ts";
import { ownedBy, placeOf, toTopics } from "./member.ts";
import type { ConsumerMember, PartitionId } from "./member.ts";

export function memberView(
  cluster: OffsetsTopic,
  member: ConsumerMember,
  sessionTimeoutMs: number,
  subscribedTopics: readonly string[],
): MemberView {
  return {
    memberId: member.memberId,
    groupInstanceId: member.metadata.instanceId,
    clientId: member.metadata.clientId,
    sessionTimeoutMs,
    get sessionDeadlineUs() {
      return member.sessionDeadlineUs;
    },
    assignment: classicAssignment(cluster, member),
    joining: null,
    syncing: null,
    memberEpoch: member.current.epoch,
    subscribedTopics,
    owned: namedPartitions(cluster, ownedBy(member)),
  };
}

/** The member's partitions as SyncGroup returns them, in the version of its subscription. */
export function classicAssignment(cluster: OffsetsTopic, member: ConsumerMember): Uint8Array {
  const [protocol] = member.metadata.classic?.protocols ?? [];
  const version = protocol === undefined ? 0 : SUBSCRIPTION.versionOf(protocol.metadata);
  const topics = namedTopics(cluster, member.current.assigned.keys());
  return ASSIGNMENT.encode({ topics, userData: null }, version);
}

/** Omits the partitions of deleted topics. */
export function namedPartitions(
  cluster: OffsetsTopic,
  ids: Iterable<PartitionId>,
): OwnedPartition[] {
  return Array.from(ids, placeOf).flatMap((place) => {
    const topic = cluster.topicNameOf(place.topicId);
    return topic === null ? [] : { topic, ...place };
  });
}

export function namedTopics(
  cluster: OffsetsTopic,
  ids: Iterable<PartitionId>,
): DescribedAssignment["topicPartitions"] {
  return toTopics(ids).flatMap((one) => {
    const topic = cluster.topicNameOf(one.topicId);
    return topic === null ? [] : { topic, ...one };
  });
}
