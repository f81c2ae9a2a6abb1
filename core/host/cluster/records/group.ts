import { partitionKey } from "../../../metadata/index.ts";
import { decodeAssignment } from "../../../clients/consumerProtocol.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { committedOffsets, EARLIEST, LATEST, listOffset } from "../../client/offsets.ts";
import { allDone, except, request } from "../../client/request.ts";
import type { Call } from "./call.ts";
import { awaitMarkers } from "./markers.ts";
import { findTopic, offsetsPartitionOf } from "./routes.ts";

/** A consumer group's state, members and lag at the time of the call. */
export interface GroupDescription {
  /**
   * Kafka's name for the state. A group that does not exist is "Dead". A group of KIP-848 is
   * "CompletingRebalance" while it is assigning or reconciling.
   */
  readonly state: "Stable" | "PreparingRebalance" | "CompletingRebalance" | "Empty" | "Dead";
  readonly members: readonly GroupMember[];
  /** One entry for each partition that is assigned or has a committed offset, by topic and partition. */
  readonly offsets: readonly GroupOffset[];
  /** The sum of the partitions' lags. */
  readonly lag: number;
}

/** A consumer in a group. The coordinator chooses `memberId`, and the client chooses `clientId`. */
export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
  /** The `group.instance.id` of a static member. */
  readonly groupInstanceId: string | null;
  /** Empty while a classic group is rebalancing. */
  readonly assignments: readonly TopicPartition[];
}

/** Identifies a partition. A topic's partitions are numbered from 0. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** How far a group has read in one partition. */
export interface GroupOffset extends TopicPartition {
  /** The committed offset, which is that of the next record to read. Null if there is none. */
  readonly offset: number | null;
  /** The partition's high watermark. */
  readonly endOffset: number;
  /** The distance to `endOffset` from the committed offset, or from the log's start if that is later. */
  readonly lag: number;
}

export async function describeGroup(call: Call, groupId: string): Promise<GroupDescription> {
  const { state, members } =
    (await fetchConsumerGroup(call, groupId)) ?? (await fetchClassicGroup(call, groupId));
  await awaitMarkers(call, ...(await call.until((world) => offsetsPartitionOf(world, groupId))));
  const committed = await committedOffsets(call, groupId, null);
  const known = new Map<string, TopicPartition & { readonly committedOffset?: number }>();
  for (const one of [...members.flatMap(({ assignments }) => assignments), ...committed]) {
    known.set(partitionKey(one.topic, one.partition), one);
  }
  const lookups = [...known.values()].sort(byPartition).map(async (one): Promise<GroupOffset[]> => {
    const { topic, partition, committedOffset: offset = null } = one;
    const topicMetadata = await call.until((world) => findTopic(world, topic));
    // A member may still be assigned a partition of a deleted topic.
    if (topicMetadata === undefined || partition >= topicMetadata.partitionCount) return [];
    const start = await listOffset(call, topicMetadata, partition, EARLIEST);
    const endOffset = await listOffset(call, topicMetadata, partition, LATEST);
    const lag = Math.max(0, endOffset - Math.max(offset ?? 0, start));
    return [{ topic, partition, offset, endOffset, lag }];
  });
  const offsets = (await allDone(lookups)).flat();
  const lag = offsets.reduce((sum, one) => sum + one.lag, 0);
  return { state, members, offsets, lag };
}

type Membership = Pick<GroupDescription, "state" | "members">;

/** Resolves to null unless the group uses the protocol of KIP-848. */
async function fetchConsumerGroup(call: Call, groupId: string): Promise<Membership | null> {
  const { groups } = await request(call, {
    to: { kind: "coordinator", groupId },
    request: {
      api: "consumerGroupDescribe",
      groups: [groupId],
      includeAuthorizedOperations: false,
    },
    subject: `the request for group "${groupId}"`,
    results: (response) => except(response.groups, ErrorCode.GROUP_ID_NOT_FOUND),
  });
  const { errorCode, groupState, members } = groups[0]!;
  if (errorCode !== ErrorCode.NONE) return null;
  return {
    state: groupState === "Stable" || groupState === "Empty" ? groupState : "CompletingRebalance",
    members: members.map(({ memberId, clientId, instanceId: groupInstanceId, assignment }) => {
      const assigned = assignment.topicPartitions.map(
        ({ topic, partitions }) => [topic, partitions] as const,
      );
      return { memberId, clientId, groupInstanceId, assignments: listed(assigned) };
    }),
  };
}

async function fetchClassicGroup(call: Call, groupId: string): Promise<Membership> {
  const { groups } = await request(call, {
    to: { kind: "coordinator", groupId },
    request: { api: "describeGroups", groups: [groupId] },
    subject: `the request for group "${groupId}"`,
    results: (response) => response.groups,
  });
  const { groupState, protocolType, members } = groups[0]!;
  return {
    state: groupState as GroupDescription["state"],
    members: members.map(({ memberId, clientId, groupInstanceId, memberAssignment }) => {
      const assigned = protocolType === "consumer" ? decodeAssignment(memberAssignment) : null;
      return { memberId, clientId, groupInstanceId, assignments: listed(assigned ?? []) };
    }),
  };
}

function listed(assigned: Iterable<readonly [string, readonly number[]]>): TopicPartition[] {
  return [...assigned]
    .flatMap(([topic, partitions]) => partitions.map((partition) => ({ topic, partition })))
    .sort(byPartition);
}

function byPartition(a: TopicPartition, b: TopicPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
}
