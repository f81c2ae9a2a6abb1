import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { Origin } from "../outbox.ts";
import type { OffsetValue } from "./offsetsRecord.ts";

/**
 * "empty": no members. "preparingRebalance": waiting for members to join. "completingRebalance": waiting for
 * the leader's assignment. "stable": the assignment is in effect.
 */
export type GroupState = "empty" | "preparingRebalance" | "completingRebalance" | "stable";

/** A live, read-only view of a consumer group. */
export interface GroupView {
  readonly groupId: string;
  /**
   * Absent for the classic protocol. With the consumer protocol (KIP-848), `generation` is the group epoch,
   * `protocolName` is the assignor, and the state is "completingRebalance" until all members are reconciled.
   */
  readonly type?: "consumer";
  readonly state: GroupState;
  /** The number of completed rebalances. */
  readonly generation: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  /** The leader's member id; null while there are no members. */
  readonly leader: string | null;
  /** The deadline for members to join or to request their assignment, after which they are removed. */
  readonly phaseDeadlineUs: number;
  /** By member id. */
  readonly members: ReadonlyMap<string, MemberView>;
  /** The committed offsets that have been replicated. */
  readonly offsets: ReadonlyMap<PartitionKey, CommittedOffset>;
}

/** A live, read-only view of a member of a consumer group. */
export interface MemberView {
  readonly memberId: string;
  /** The instance id of a static member, which survives restarts (KIP-345). */
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly sessionTimeoutMs: number;
  /** When the session expires, unless the member sends a request or has one pending. */
  readonly sessionDeadlineUs: number;
  /** The assignment in the clients' encoding. */
  readonly assignment: Uint8Array;
  /** The member's pending JoinGroup and SyncGroup requests. */
  readonly joining: Origin | null;
  readonly syncing: Origin | null;
  /** This and the next two fields exist only in a group of type "consumer". */
  readonly memberEpoch?: number;
  /** Includes the topics that match the member's pattern. */
  readonly subscribedTopics?: readonly string[];
  /** Includes the partitions that the member has not revoked yet. */
  readonly owned?: readonly OwnedPartition[];
}

/** A partition that a member of a KIP-848 group holds, and that no other member can get until it is revoked. */
export interface OwnedPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

/** A group's position in one partition. `committedOffset` is the offset of the next record to read. */
export interface CommittedOffset extends OffsetValue {
  readonly topic: string;
  readonly partition: number;
}
