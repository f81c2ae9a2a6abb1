import { groupBy } from "../../../base/maps.ts";
import type { JoinGroupRequest, TopicPartitions } from "../../../wire/index.ts";

/** A topic id followed by a partition number, so that a recreated topic has different partitions. */
export type PartitionId = string;
/** Each partition has the member epoch in which it was assigned, which offset commits must have reached. */
export type Assigned = ReadonlyMap<PartitionId, number>;

/** A member of a group that uses the consumer protocol (KIP-848). */
export interface ConsumerMember {
  readonly memberId: string;
  metadata: MemberMetadata;
  /** The partitions that the assignor wants the member to own. */
  target: readonly PartitionId[];
  current: CurrentAssignment;
  sessionDeadlineUs: number;
  /** The deadline for revoking partitions or, with the classic protocol, for the next step of a rebalance. */
  rebalanceDeadlineUs: number;
}

export interface MemberMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, and without duplicates. */
  readonly topicNames: readonly string[];
  /** Empty if the member has no regex subscription. */
  readonly pattern: string;
  readonly rebalanceTimeoutMs: number;
  readonly assignor: string | null;
  /** Set while a migrating group's member still uses the classic protocol. */
  readonly classic: {
    readonly sessionTimeoutMs: number;
    readonly protocols: JoinGroupRequest["protocols"];
  } | null;
}

export interface CurrentAssignment {
  readonly epoch: number;
  /** Still accepted in a heartbeat, because the response with `epoch` may have been lost. */
  readonly previousEpoch: number;
  /**
   * "unrevoked": the member must give up `revoking` before it can move to the next epoch. "unreleased": other
   * members still own some of its target partitions.
   */
  readonly state: "stable" | "unrevoked" | "unreleased";
  readonly assigned: Assigned;
  readonly revoking: Assigned;
}

export const JOIN_EPOCH = 0;
export const LEAVE_EPOCH = -1;
/** A static member that leaves with this epoch keeps its partitions until its session expires. */
export const STATIC_LEAVE_EPOCH = -2;
export const NEVER_US: number = Number.POSITIVE_INFINITY;
export const NO_PARTITIONS: Assigned = new Map();
const TOPIC_ID_LENGTH = 32;

export function newMember(memberId: string): ConsumerMember {
  return {
    memberId,
    metadata: {
      instanceId: null,
      rackId: null,
      clientId: "",
      clientHost: "",
      topicNames: [],
      pattern: "",
      rebalanceTimeoutMs: -1,
      assignor: null,
      classic: null,
    },
    target: [],
    current: {
      epoch: JOIN_EPOCH,
      previousEpoch: -1,
      state: "stable",
      assigned: NO_PARTITIONS,
      revoking: NO_PARTITIONS,
    },
    sessionDeadlineUs: NEVER_US,
    rebalanceDeadlineUs: NEVER_US,
  };
}

export function isReconciled({ current }: ConsumerMember, targetEpoch: number): boolean {
  return current.state === "stable" && current.epoch === targetEpoch;
}

/**
 * Moves a member one step toward its target. It first revokes the partitions that it must give up, and only
 * then enters the target's epoch and receives those that no other member owns.
 *
 * `reported` has the partitions that the member says it owns, and is null if it did not say.
 */
export function nextAssignment(
  { current, target }: ConsumerMember,
  targetEpoch: number,
  reported: readonly PartitionId[] | null,
  isOwnedByOther: (partition: PartitionId) => boolean,
): CurrentAssignment {
  const mayOwn = (partitions: Assigned): boolean =>
    partitions.size > 0 && (reported?.some((one) => partitions.has(one)) ?? true);
  if (mayOwn(current.revoking)) return current;
  const wanted = new Set(target);
  // lesson rebalances, 2 lines
  const assigned = new Map([...current.assigned].filter(([one]) => wanted.has(one)));
  const revoking = new Map([...current.assigned].filter(([one]) => !wanted.has(one)));
  const previousEpoch = current.epoch;
  if (mayOwn(revoking)) {
    return { epoch: current.epoch, previousEpoch, state: "unrevoked", assigned, revoking };
  }
  for (const one of target) {
    if (!assigned.has(one) && !isOwnedByOther(one)) assigned.set(one, targetEpoch);
  }
  const state = assigned.size < wanted.size ? "unreleased" : "stable";
  const isSame = assigned.size === current.assigned.size && revoking.size === 0;
  if (isSame && state === current.state && targetEpoch === current.epoch) return current;
  return { epoch: targetEpoch, previousEpoch, state, assigned, revoking: NO_PARTITIONS };
}

/** Adds the partitions of other topics than these to a revocation that is in progress. */
export function revokeOthers(
  current: CurrentAssignment,
  topicIds: ReadonlySet<string | undefined>,
): CurrentAssignment {
  const dropped = [...current.assigned].filter(([one]) => !topicIds.has(placeOf(one).topicId));
  if (dropped.length === 0) return current;
  const revoking = new Map([...current.revoking, ...dropped]);
  const assigned = new Map([...current.assigned].filter(([one]) => !revoking.has(one)));
  return { ...current, previousEpoch: current.epoch, assigned, revoking };
}

/** A member owns a partition until it has confirmed its revocation. */
export function ownedBy({ current }: ConsumerMember): PartitionId[] {
  return [...current.assigned.keys(), ...current.revoking.keys()];
}

export function partitionId(topicId: string, partition: number): PartitionId {
  return `${topicId}${partition}`;
}

export function placeOf(id: PartitionId): { readonly topicId: string; readonly partition: number } {
  return { topicId: id.slice(0, TOPIC_ID_LENGTH), partition: Number(id.slice(TOPIC_ID_LENGTH)) };
}

export function toIds(topics: readonly TopicPartitions[]): PartitionId[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => partitionId(topicId, partition)),
  );
}

export function toTopics(ids: Iterable<PartitionId>): TopicPartitions[] {
  const byTopic = groupBy(Array.from(ids, placeOf), ({ topicId }) => topicId);
  return Array.from(byTopic, ([topicId, places]) => {
    return { topicId, partitions: places.map(({ partition }) => partition).sort((a, b) => a - b) };
  });
}

export function sortedNames(names: Iterable<string>): string[] {
  return [...new Set(names)].sort();
}

export function areEqual(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((one, at) => one === b[at]));
}
