import type { LeaderEpoch } from "../../base/ids.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { ErrorCode } from "../../wire/errorCode.ts";

/** Events emitted by the group coordinator. */
export type GroupEvent =
  /** All members must rejoin. */
  | {
      readonly kind: "groupRebalanceBegan";
      readonly groupId: string;
      readonly generation: number;
      readonly reason: RebalanceReason;
      /** The member that caused the rebalance; empty if no member did. */
      readonly memberId: string;
    }
  /** All members have joined, and the group leader must now assign partitions. */
  | {
      readonly kind: "groupGenerationFormed";
      readonly groupId: string;
      readonly generation: number;
      readonly leader: string;
      readonly memberIds: readonly string[];
    }
  /** The leader's assignment is replicated, and the members have received it. */
  | { readonly kind: "groupAssigned"; readonly groupId: string; readonly generation: number }
  | { readonly kind: "groupEmptied"; readonly groupId: string; readonly generation: number }
  /** A group that uses the consumer protocol (KIP-848) needs a new target assignment. */
  | {
      readonly kind: "groupEpochBumped";
      readonly groupId: string;
      readonly groupEpoch: number;
      readonly reason: EpochReason;
      /** The member that caused the change; empty if no member did. */
      readonly memberId: string;
    }
  /** A member has moved toward its target assignment, and is told once that is replicated. */
  | {
      readonly kind: "memberReconciled";
      readonly groupId: string;
      readonly memberId: string;
      readonly memberEpoch: number;
      readonly assigned: readonly PartitionKey[];
      readonly revoking: readonly PartitionKey[];
    }
  /** A group with members has changed its protocol. */
  | {
      readonly kind: "groupConverted";
      readonly groupId: string;
      readonly to: "consumer" | "classic";
    }
  /** An OffsetCommit request completed, or a transaction committed. Without an error, the offsets are replicated. */
  | {
      readonly kind: "offsetsCommitted";
      readonly groupId: string;
      readonly offsets: readonly {
        readonly topic: string;
        readonly partition: number;
        readonly committedOffset: number;
      }[];
      readonly errorCode: ErrorCode;
    }
  /** This broker has loaded a partition of the offsets topic and coordinates its groups. */
  | {
      readonly kind: "groupsLoaded";
      readonly partition: number;
      readonly leaderEpoch: LeaderEpoch;
      readonly groupCount: number;
    }
  | { readonly kind: "groupsUnloaded"; readonly partition: number };

/** Why a group of the classic protocol started a rebalance. */
export type RebalanceReason =
  | "memberJoined"
  | "memberRejoined"
  | "memberLeft"
  | "sessionEnded"
  | "assignmentNotFetched"
  | "assignmentNotStored"
  | "requested";

/** "memberFenced": the member did not revoke its partitions or rejoin within its rebalance timeout. */
export type EpochReason =
  | "memberJoined"
  | "memberLeft"
  | "sessionEnded"
  | "memberFenced"
  | "subscriptionChanged"
  | "topicsChanged"
  | "requested";
