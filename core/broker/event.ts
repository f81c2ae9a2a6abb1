import type { Index, LeaderEpoch, NodeId, Offset, Term } from "../base/ids.ts";
import type { MetadataCommand } from "../metadata/command.ts";
import type { PartitionChange } from "../metadata/published.ts";
import type { EntryType } from "../raft/message.ts";
import type { Ready } from "../raft/ready.ts";
import type { Role } from "../raft/role.ts";
import type { RaftDecision, VoteRejection } from "../raft/trace.ts";
import type { ErrorCode } from "../wire/errorCode.ts";
import type { ClientApi, ClientRequest, Response } from "../wire/index.ts";
import type { CleaningEvent } from "./cleaning/cleaningEvent.ts";
import type { MetadataRead } from "./consensus/metadataRead.ts";
import type { GroupEvent } from "./groups/groupEvent.ts";
import type { TransactionEvent } from "./transactions/transactionEvent.ts";

/** An event inside a broker, from which the page builds its narration. Emitted only with `events: true`. */
export type BrokerEvent = RaftContext &
  (
    | {
        readonly kind: "roleChanged";
        readonly from: Role;
        readonly to: Role;
        readonly term: Term;
        readonly cause: RoleCause;
      }
    /** A candidate or pre-candidate timed out, and started another campaign in the same role. */
    | {
        readonly kind: "campaignRepeated";
        readonly role: Role;
        readonly term: Term;
        readonly cause: RoleCause;
      }
    /** Raft rejected an append or withheld a commit, which changes no state that another event reports. */
    | { readonly kind: "raftDeclined" }
    /** The followed group was created or recovered on this node. */
    | {
        readonly kind: "groupOpened";
        readonly term: Term;
        readonly lastIndex: Index;
        readonly replicas: readonly NodeId[];
      }
    | { readonly kind: "termRaised"; readonly from: Term; readonly to: Term }
    | { readonly kind: "leaderLearned"; readonly leader: NodeId; readonly term: Term }
    | {
        readonly kind: "voteGranted";
        readonly candidate: NodeId;
        readonly term: Term;
        readonly preVote: boolean;
      }
    | {
        readonly kind: "voteRefused";
        readonly candidate: NodeId;
        readonly term: Term;
        readonly preVote: boolean;
        readonly reason: VoteRefusal;
      }
    | {
        readonly kind: "entryProposed";
        readonly index: Index;
        readonly term: Term;
        readonly entryType: EntryType;
        /** Null for the empty entry of a new leader, and for a membership change. */
        readonly command: MetadataCommand | null;
        /** The contents of an entry in a partition's group. */
        readonly data?: Uint8Array;
      }
    /** The leader's entries overwrote this node's log from `fromIndex` on (Raft paper, section 5.3). */
    | { readonly kind: "logTruncated"; readonly fromIndex: Index; readonly toIndex: Index }
    | { readonly kind: "committed"; readonly from: Index; readonly to: Index }
    | {
        readonly kind: "commandApplied";
        readonly index: Index;
        readonly command: MetadataCommand;
        readonly noOpReason: string | null;
        /** The partitions that the command created, changed or removed. */
        readonly changes: readonly PartitionChange[];
      }
    | {
        readonly kind: "readyTaken";
        readonly number: number;
        readonly entryCount: number;
        readonly mustSync: boolean;
        /** Set if the Ready needs an fsync. */
        readonly ready?: Ready;
      }
    | { readonly kind: "readProgressed"; readonly read: MetadataRead }
    | { readonly kind: "readyAdvanced"; readonly number: number }
    | {
        readonly kind: "writeStarted";
        readonly operation: number;
        readonly bytes: number;
        readonly sync: boolean;
      }
    /** `logBytes` is the size of the whole log after the write. */
    | { readonly kind: "writeCompleted"; readonly operation: number; readonly logBytes: number }
    /** The node opened its log, started Raft and began to accept clients, in that order. */
    | { readonly kind: "started"; readonly hasRaft: boolean; readonly acceptsClients: boolean }
    | {
        readonly kind: "recovered";
        readonly entryCount: number;
        readonly term: Term;
        readonly vote: NodeId;
        readonly commit: Index;
        /** The last entry that the snapshot covers; 0 without a snapshot. */
        readonly snapshotIndex: Index;
        readonly segmentCount: number;
        readonly recordCount: number;
        readonly cutBytes: number;
        /** Unreadable snapshots that are not needed. */
        readonly ignored: readonly { readonly file: string; readonly reason: string }[];
      }
    /** The disk is corrupt, so the node neither serves clients nor votes. */
    | { readonly kind: "damageFound"; readonly sentence: string }
    | { readonly kind: "segmentStarted"; readonly segment: number }
    /** Log segments `from` through `to` are no longer needed. */
    | { readonly kind: "segmentsRemoved"; readonly from: number; readonly to: number }
    | { readonly kind: "diskFull" }
    | { readonly kind: "diskSpaceReturned" }
    /** The snapshot is durable. */
    | {
        readonly kind: "snapshotTaken";
        readonly index: Index;
        readonly term: Term;
        readonly sizeBytes: number;
      }
    | {
        readonly kind: "snapshotInstalled";
        readonly index: Index;
        readonly term: Term;
        readonly from: NodeId;
      }
    | { readonly kind: "snapshotSent"; readonly to: NodeId; readonly index: Index }
    | { readonly kind: "snapshotSendFailed"; readonly to: NodeId }
    /** The members of the Raft group after the change that was just applied. */
    | {
        readonly kind: "membershipChanged";
        readonly voters: readonly NodeId[];
        readonly learners: readonly NodeId[];
        /** The old voters of a joint configuration; absent in any other. */
        readonly votersOutgoing?: readonly NodeId[];
      }
    | { readonly kind: "joinAsked"; readonly generation: number }
    /** See `Broker.diskProblem` and `repairObstacle`. Emitted again when the reason changes. */
    | {
        readonly kind: "outOfService";
        readonly reason: string;
        readonly obstacle?: string;
        /** The disk is a copy that awaits confirmation. If it gets that, the event "started" follows. */
        readonly isUnconfirmed?: true;
      }
    | { readonly kind: "stopped"; readonly reason: string }
    | {
        readonly kind: "partitionLeaderChanged";
        readonly topic: string;
        readonly topicId: string;
        readonly partition: number;
        readonly from: NodeId;
        readonly to: NodeId;
        readonly leaderEpoch: LeaderEpoch;
        /** The log end offset of this broker's replica; 0 if it has none. */
        readonly logEndOffset: number;
      }
    | {
        readonly kind: "isrChanged";
        readonly topic: string;
        readonly partition: number;
        readonly from: readonly NodeId[];
        readonly to: readonly NodeId[];
      }
    /** The partition's eligible leader replicas are now these. */
    | {
        readonly kind: "eligibleChanged";
        readonly topic: string;
        readonly partition: number;
        readonly to: readonly NodeId[];
      }
    | {
        readonly kind: "isrProposed";
        readonly topic: string;
        readonly partition: number;
        readonly isr: readonly NodeId[];
        readonly reason: string;
        /** The `reason`, as data. */
        readonly cause?: "lagging" | "caughtUp" | "fenced" | "requested";
      }
    | { readonly kind: "brokerSessionEnded"; readonly broker: NodeId }
    | {
        readonly kind: "recordsAppended";
        readonly topic: string;
        readonly topicId: string;
        readonly partition: number;
        readonly baseOffset: Offset;
        readonly lastOffset: Offset;
        /** The epoch in which a leader appended the batch. */
        readonly leaderEpoch: LeaderEpoch;
        readonly asLeader: boolean;
        /** Set if the batch is a transaction's records or its marker. */
        readonly transaction?: {
          readonly producerId: number;
          readonly part: "data" | "commit" | "abort";
        };
        /** In "raft" mode, the committed entry that held the batch. Its term is the batch's leader epoch. */
        readonly entry?: { readonly index: Index; readonly term: Term };
      }
    /** On this broker, the log of a partition's Raft group has reached a stage up to and including this entry. */
    | {
        readonly kind: "partitionEntryReached";
        readonly topic: string;
        readonly partition: number;
        readonly stage: "proposed" | "written" | "durable";
        readonly index: Index;
        readonly term: Term;
      }
    /** This broker has persisted all records before `toOffset`. */
    | {
        readonly kind: "recordsDurable";
        readonly topic: string;
        readonly partition: number;
        readonly toOffset: Offset;
      }
    | {
        readonly kind: "highWatermarkAdvanced";
        readonly topic: string;
        readonly partition: number;
        readonly from: Offset;
        readonly to: Offset;
        readonly asLeader: boolean;
      }
    /** A follower truncated its log to where it matches the leader's (KIP-101, KIP-279). */
    | {
        readonly kind: "replicaTruncated";
        readonly topic: string;
        readonly partition: number;
        readonly fromOffset: Offset;
        readonly toOffset: Offset;
        /** The number of truncated records that had been committed, and were lost in an unclean election. */
        readonly committedCount: number;
        /** Set if the log starts again at this offset, because the leader has deleted all that it had. Nothing is lost. */
        readonly restartsAt?: Offset;
        /** The last few truncated batches, if they were in memory. */
        readonly batches?: readonly Uint8Array[];
      }
    | {
        readonly kind: "produceDecided";
        /** The client's connection; null if another broker sent the request. */
        readonly connection: number | null;
        readonly topic: string;
        readonly partition: number;
        readonly errorCode: ErrorCode;
        /** The same object as in the "requestReceived" event, even if the request was forwarded. */
        readonly records: Uint8Array | null;
        /** The offset at which this broker's replica has the records, or -1. */
        readonly baseOffset: number;
        /** In "raft" mode, the entry in which this broker has proposed them. */
        readonly entry?: { readonly index: Index; readonly term: Term };
        /**
         * The leadership sources that were consulted, in order. The last one determined the leader, unless it
         * had no entry for the partition.
         */
        readonly steps: readonly LeadershipStep[];
      }
    | {
        readonly kind: "produceWaiting";
        readonly topic: string;
        readonly partition: number;
        readonly lastOffset: Offset;
        readonly acks: 1 | -1;
      }
    | {
        readonly kind: "produceAnswered";
        readonly topic: string;
        readonly partition: number;
        readonly errorCode: ErrorCode;
        readonly baseOffset: number;
        /** The offset of the last record; equal to `baseOffset` if this broker did not append the records. */
        readonly lastOffset: number;
        /** With 0, the broker neither waits nor responds. */
        readonly acks: 0 | 1 | -1;
        readonly waitedFor: "nothing" | "coordinator" | "replicas" | "group" | "leader";
      }
    /** An idempotent producer retried a batch that is already in the log at `baseOffset` (KIP-98). */
    | {
        readonly kind: "duplicateFound";
        readonly topic: string;
        readonly partition: number;
        readonly producerId: number;
        readonly baseOffset: Offset;
        /** In "raft" mode, the committed entry that held the retry. */
        readonly entry?: { readonly index: Index; readonly term: Term };
      }
    /** A consumer's fetch of a partition failed. */
    | {
        readonly kind: "fetchRefused";
        readonly connection: number | null;
        readonly topic: string;
        readonly partition: number;
        readonly errorCode: ErrorCode;
        readonly steps: readonly LeadershipStep[];
      }
    /** The leader redirected a consumer to a follower in the consumer's rack (KIP-392). */
    | {
        readonly kind: "readReplicaPreferred";
        readonly topic: string;
        readonly partition: number;
        readonly replica: NodeId;
      }
    | {
        readonly kind: "produceForwarded";
        readonly topic: string;
        readonly partition: number;
        readonly to: NodeId;
      }
    | {
        readonly kind: "requestReceived";
        readonly connection: number;
        readonly api: ClientApi;
        readonly apiVersion: number;
        readonly clientId: string | null;
        readonly request: ClientRequest;
        readonly frame: Uint8Array;
      }
    /** Responses are sent in request order, so this one belongs to the connection's oldest request. */
    | {
        readonly kind: "requestAnswered";
        readonly connection: number;
        readonly response: Response;
        /** Null for a produce request with acks=0, which has no response. */
        readonly frame: Uint8Array | null;
      }
    /** The broker closed a connection because of an invalid or failed request. */
    | { readonly kind: "clientDropped"; readonly connection: number; readonly reason: string }
    /**
     * The broker stopped reading from a connection, because `waitingBytes` are waiting for the disk or for the
     * client's earlier requests.
     */
    | {
        readonly kind: "clientMuted";
        readonly connection: number;
        readonly clientId: string;
        readonly waitsFor: "disk" | "requests";
        readonly waitingBytes: number;
      }
    | { readonly kind: "clientUnmuted"; readonly connection: number; readonly clientId: string }
    /** This node proposed a new leader; 0 if no replica can be elected and the partition is offline. */
    | {
        readonly kind: "leaderProposed";
        readonly topic: string;
        readonly partition: number;
        readonly from: NodeId;
        readonly leader: NodeId;
        /** The new leader was neither in the ISR nor eligible. Records that it does not have are lost. */
        readonly unclean: boolean;
        /**
         * The controller replaces a fenced leader ("leaderLost", or "eligible" if it elects an eligible replica) or returns to
         * the first replica ("preferred"). An administrator requests the next two, and the partition leader itself proposes the last three.
         */
        readonly cause:
          | "leaderLost"
          | "eligible"
          | "preferred"
          | "preferredOnRequest"
          | "forced"
          | "restarted"
          | "diskFull"
          | "isrChangeLost";
      }
    /** Committed batches are now durable in a partition segment, so the WAL no longer needs them. */
    | {
        readonly kind: "batchesFlushed";
        readonly topic: string;
        readonly partition: number;
        /** The offset of the first flushed record; `toOffset` is exclusive. */
        readonly fromOffset: Offset;
        readonly toOffset: Offset;
        readonly file: string;
      }
    /** This node deleted its replica of the partition. */
    | { readonly kind: "replicaRemoved"; readonly topic: string; readonly partition: number }
    | CleaningEvent
    | GroupEvent
    | TransactionEvent
  );

/** The fields that only the events of a Raft group have. */
export interface RaftContext {
  /** The number of the partition's group (see `BrokerConfig.followedGroup`); absent for the metadata group. */
  readonly group?: number;
  /** The decision that led to the event. */
  readonly decision?: RaftDecision | undefined;
}

/** Why a node's Raft role changed, or why it started another campaign in the same role. */
export type RoleCause =
  | "electionTimeout"
  | "askedToTimeOut"
  | "askedToTakeOver"
  | "preVoteWon"
  | "electionWon"
  | "electionLost"
  | "higherTerm"
  | "leaderFound"
  | "quorumLost";

/**
 * Why a node rejected a vote request. "leaderStillHeard" means that it heard from a leader within the
 * election timeout.
 */
export type VoteRefusal = Exclude<VoteRejection, "lowerPriority">;

/**
 * The result of consulting one leadership source. `leader` is null if the source had no entry for the
 * partition.
 */
export interface LeadershipStep {
  readonly source: LeadershipSourceName;
  readonly leader: NodeId | null;
}

/** The leadership sources, in the order in which they are consulted. */
export type LeadershipSourceName = "raftGroup" | "metadata" | "standalone";

type LeaderProposed = Extract<BrokerEvent, { kind: "leaderProposed" }>;

/** The event for a command that replaces the partition leader `from`. */
export function leaderProposed(
  from: NodeId,
  {
    topic,
    partition,
    leader,
    unclean,
  }: Pick<LeaderProposed, "topic" | "partition" | "leader" | "unclean">,
  cause: LeaderProposed["cause"],
): BrokerEvent {
  return { kind: "leaderProposed", topic, partition, from, leader, unclean, cause };
}
