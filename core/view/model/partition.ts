import type { RecordView } from "./record.ts";

/** A partition's leader, epochs and replicas. */
export interface PartitionView {
  readonly name: string;
  readonly topic: string;
  readonly partition: number;
  /** The replication protocol: follower fetches with an ISR, or a dedicated Raft group. */
  readonly mode: "isr" | "raft";
  /** Null while the partition is offline. */
  readonly leader: string | null;
  readonly leaderAlive: boolean;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** The first is the preferred leader. */
  readonly replicas: readonly string[];
  /** The replicas that a reassignment adds and removes. */
  readonly addingReplicas: readonly string[];
  readonly removingReplicas: readonly string[];
  /** Absent unless the partition is being reassigned. */
  readonly move?: MoveView;
  readonly isr: readonly string[];
  /** The ISR proposed by the leader; null once it is committed. */
  readonly proposedIsr: readonly string[] | null;
  /** The index of that proposal in the metadata log; null until the controller appends it. */
  readonly proposedInEntry: number | null;
  readonly minInsyncReplicas: number;
  /** Whether unclean leader elections are allowed. */
  readonly uncleanElection: boolean;
  /** The topic's own retention.ms, if it has one. */
  readonly retentionMs?: number;
  readonly underReplicated: boolean;
  /** Whether acks=all is rejected. Always false for Raft partitions, which need a majority instead. */
  readonly belowMinIsr: boolean;
  /** Neither the leader nor any in-sync or eligible replica is running. */
  readonly offline: boolean;
  /** The leader's high watermark, or the previous leader's until the new one catches up. */
  readonly highWatermark: number;
  /** The number of committed or acknowledged records lost in unclean elections. */
  readonly uncleanLossCount: number;
  /** The replica that most recently became the leader, or left or joined the ISR. */
  readonly lastChange?: { readonly node: string; readonly atUs: number };
  /** Sorted by node. */
  readonly replicaLogs: readonly ReplicaLogView[];
}

/** A reassignment in progress. */
export interface MoveView {
  readonly origin: readonly string[];
  readonly target: readonly string[];
  /** Whether a Raft group is returning to its original voters. */
  readonly isCanceled: boolean;
  /** Completes "The move waits for". */
  readonly waitsFor: string;
  /** The Raft group's newest applied configuration, with `oldVoters` while it is joint. Absent in "isr" mode. */
  readonly members?: Readonly<Record<"voters" | "oldVoters" | "learners", readonly string[]>>;
}

/** One replica's log as that broker sees it. A follower's high watermark may lag behind the leader's. */
export interface ReplicaLogView {
  readonly node: string;
  readonly role: "leader" | "inIsr" | "outOfIsr";
  /** Present if the replica is outside the ISR, but may be elected (KIP-966). */
  readonly isEligible?: true;
  readonly alive: boolean;
  readonly logStartOffset: number;
  /** For a crashed node, the offset that a restart would recover. */
  readonly logEndOffset: number;
  readonly durableOffset: number;
  readonly highWatermark: number;
  /** Absent unless an open transaction holds it below the high watermark. */
  readonly lastStableOffset?: number;
  /** When the leader got this follower's last fetch. Absent before the first, and if another partition is selected. */
  readonly lastFetchAtUs?: number;
  /** The last 12 records; empty if another partition is selected. */
  readonly records: readonly RecordView[];
}
