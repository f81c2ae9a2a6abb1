import type { NodeId, Offset } from "../base/ids.ts";
import type { ErrorCode } from "../wire/errorCode.ts";
import type { AdminCommand, AdminResult, ClientApi } from "../wire/index.ts";

/**
 * One request in the client history. History records are immutable plain data, so a change replaces the
 * object.
 */
export interface RequestRecord {
  /** The sequence number of the request within its run, starting at 1. */
  readonly id: number;
  readonly client: number;
  /** The ID of the operation that this request belongs to, or 0 if there is none. */
  readonly operation: number;
  /** The attempt number among the operation's requests of this kind, starting at 1. */
  readonly attempt: number;
  readonly node: NodeId;
  readonly facts: RequestFacts;
  readonly sentAtUs: number;
  /** When the response arrived or the client gave up. Null while the request is pending. */
  readonly endedAtUs: number | null;
  readonly outcome: RequestOutcome;
  /** Null until the request is sent. Always null for admin commands, producers and consumers. */
  readonly frames: RequestFrames | null;
}

/** A request and its response as bytes on the wire. */
export interface RequestFrames {
  readonly api: ClientApi;
  readonly apiVersion: number;
  readonly request: Uint8Array;
  /** The response frame, or null until it arrives. */
  readonly answer: Uint8Array | null;
}

/** The contents of a request. Heartbeats and the fetches of running consumers are not recorded. */
export type RequestFacts =
  | {
      readonly kind: "produce";
      /** The first partition and record of the request. */
      readonly topic: string;
      readonly partition: number;
      readonly key: string | null;
      readonly value: string;
      readonly acks: 0 | 1 | -1;
      /** The sequence number of the interactive client's record, if it is idempotent. */
      readonly sequence?: number;
      readonly recordCount: number;
      readonly partitionCount: number;
    }
  | {
      readonly kind: "fetch";
      readonly topic: string;
      readonly partition: number;
      readonly fetchOffset: Offset;
    }
  | {
      readonly kind: "createTopics";
      readonly topic: string;
      readonly partitionCount: number;
      readonly replicationFactor: number;
    }
  | { readonly kind: "alterConfigs"; readonly topic: string }
  | { readonly kind: "admin"; readonly command: AdminCommand }
  | { readonly kind: "group"; readonly api: GroupApi; readonly group: string }
  | {
      readonly kind: "transaction";
      readonly api: TransactionApi | "findCoordinator";
      readonly transactionalId: string;
    }
  | { readonly kind: "metadata" | "initProducerId" | "listOffsets" };

/** The requests to a group's coordinator that the client history records. */
export type GroupApi = Extract<
  ClientApi,
  "findCoordinator" | "joinGroup" | "syncGroup" | "leaveGroup" | "offsetCommit" | "offsetFetch"
>;

/** The requests of a transactional producer that the client history records. */
export type TransactionApi = Extract<
  ClientApi,
  "initProducerId" | "addPartitionsToTxn" | "addOffsetsToTxn" | "txnOffsetCommit" | "endTxn"
>;

/** The outcome of a request. "sent" is for acks=0, which has no response. */
export type Reply<R> =
  | { readonly kind: "answered"; readonly response: R }
  | { readonly kind: "sent" }
  | { readonly kind: "unanswered"; readonly reason: Unanswered };

/** The result of a request as its client saw it, which may differ from what the broker did. */
export type RequestOutcome =
  | { readonly kind: "waiting" }
  /** acks=0: there is no response. */
  | { readonly kind: "sent" }
  | {
      readonly kind: "answered";
      readonly errorCode: ErrorCode;
      /** The error message of the response, if it has one. */
      readonly errorMessage: string | null;
      /** The base offset from a produce response, or -1. */
      readonly baseOffset: number;
      /** The leader or controller named in the response, or `NO_NODE`. */
      readonly leaderHint: NodeId;
      /** The high watermark from a fetch response, or -1. */
      readonly highWatermark: number;
      readonly records: readonly ReadRecord[];
      /** The result of an admin command, or null. */
      readonly result: AdminResult | null;
    }
  | { readonly kind: "unanswered"; readonly reason: Unanswered };

/**
 * "refused": the node was down. "timedOut": no response arrived in time, and the client closed the
 * connection. "closed": the connection ended before the response arrived.
 */
export type Unanswered = "refused" | "timedOut" | "closed";

/** One record as a consumer read it. */
export interface ReadRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: string;
  readonly value: string;
}

/** A client operation, spanning all its attempts. */
export interface OperationRecord {
  /** The sequence number of the operation within its run, starting at 1. */
  readonly id: number;
  readonly client: number;
  readonly kind:
    | "produce"
    | "consume"
    | "createTopic"
    | "setRetention"
    | "repair"
    | "admin"
    | "resetOffsets";
  readonly startedAtUs: number;
  readonly endedAtUs: number | null;
  /** "gaveUp": no attempt succeeded before its timeout, or its only attempt failed. */
  readonly state: "running" | "done" | "gaveUp";
  /** The record of a "produce" operation. */
  readonly record?: SentRecord;
  /** The target of a "resetOffsets" operation. */
  readonly reset?: { readonly group: string; readonly topic: string };
}

/** A record that a simulated client tried to produce. An `acks` of -1 means "all". */
export interface SentRecord {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  readonly value: string;
  readonly acks: 0 | 1 | -1;
}

/** Tells a record from others with the same key and value. */
export interface RecordIdentity {
  /** The IDs of the requests that carried the record, oldest first. */
  readonly requests: readonly number[];
  /** The ID of the operation, for a record of the interactive client. */
  readonly operation?: number;
}

/** A record that was acknowledged to a client. */
export interface AcknowledgedRecord extends RecordIdentity {
  readonly client: number;
  readonly topic: string;
  readonly partition: number;
  /** -1 if the broker recognized a duplicate but did not know its offset. */
  readonly offset: number;
  readonly key: string | null;
  /** "c2-17" for the 17th record of producer c2. */
  readonly value: string;
  readonly acks: 1 | -1;
  readonly idempotent: boolean;
  readonly atUs: number;
}

/** An unacknowledged record, which may or may not be in the log ("indeterminate" in Jepsen). */
export interface UnacknowledgedRecord extends RecordIdentity {
  readonly client: number;
  readonly topic: string;
  readonly partition: number;
  readonly value: string;
  readonly idempotent: boolean;
  readonly reason: "acks0" | "failed";
  readonly atUs: number;
}

/** Records at consecutive offsets that one poll returned to a consumer. */
export interface ReadRun {
  readonly client: number;
  readonly group: string | null;
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly values: readonly string[];
  /** One key per value. */
  readonly keys?: readonly string[];
  readonly atUs: number;
}

/**
 * Records at consecutive offsets that a consumer's application has finished, at `atUs`. With work per record, each record
 * has its own run. A processor records none, because its transaction decides what counts.
 */
export interface ProcessedRun extends Required<ReadRun> {
  readonly topicId: string;
  /** The leader epoch of all its records, or of the markers if there is no record. */
  readonly leaderEpoch: number;
  /**
   * The consumer's position before the run. The offsets from here to `firstOffset` have no record for it, because of
   * compaction, markers or aborted transactions. A run without records only passes such a gap.
   */
  readonly fromOffset: number;
  /** When the work on the run began. */
  readonly startedAtUs: number;
  /** Set if the run is a poison record that the application gave up on. */
  readonly poison?: "skip" | "deadLetter";
}

/** A change of a consumer's position in a partition. */
export interface Seek {
  readonly client: number;
  readonly group: string | null;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** "truncated": the leader has truncated records that the consumer had read (KIP-320). */
  readonly cause: "start" | "committed" | "outOfRange" | "truncated";
  /** When the request that returned this offset was sent. */
  readonly askedAtUs: number;
  readonly atUs: number;
}

/** The partitions that a group member reads from this time on. */
export interface AssignmentChange {
  readonly client: number;
  readonly group: string;
  readonly topic: string;
  readonly partitions: readonly number[];
  /** Set for a static member, whose member id starts with it. */
  readonly instanceId?: string;
  /** "left": the member missed its poll deadline, although it still works on its last poll. */
  readonly cause: "started" | "rebalanced" | "left" | "stopped" | "crashed";
  readonly atUs: number;
}

/** An offset commit that the coordinator has acknowledged. */
export interface CommittedOffset {
  readonly client: number;
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly atUs: number;
  /** Set if a `resetOffsets` action committed the offset, which may then be any offset of the log. */
  readonly isReset?: true;
}

/** A fetch whose high watermark was below an offset that had already been acknowledged with acks=all. */
export interface StaleRead {
  readonly client: number;
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: number;
  /** The offset after the last record acknowledged with acks=all. */
  readonly acknowledgedEnd: number;
  readonly atUs: number;
}

/** A transaction as its producer saw it. Unlike the other records, it changes until it has an outcome. */
export interface TransactionRecord {
  readonly client: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * Whether an EndTxn or TxnOffsetCommit request of an earlier transaction in this epoch timed out. If it
   * arrives late, the older protocol applies it to this transaction (KAFKA-17754).
   */
  readonly isExposed: boolean;
  /** The protocol that the producer asked for. */
  readonly transactionVersion: 1 | 2;
  /** The batches that were sent, whether or not they were acknowledged. */
  readonly batches: TransactionBatch[];
  isCommitRequested: boolean;
  /** "unknown": the producer crashed or was fenced first. */
  outcome: "open" | "committed" | "aborted" | "unknown";
}

/** A batch that a simulated producer sent within a transaction. */
export interface TransactionBatch {
  /** The partition, such as "orders-0". */
  readonly key: string;
  readonly baseSequence: number;
  /** For a processor, the input of each record. */
  readonly inputs: readonly InputRecord[];
}

/** The position of a record that a processor has read. */
export interface InputRecord {
  /** The partition, such as "orders-0". */
  readonly key: string;
  readonly offset: number;
}

/** The history of all clients. Every list is in time order. */
export interface History {
  /** The most recent requests, with consecutive IDs. */
  readonly requests: readonly RequestRecord[];
  /** The operation with ID `id` is at index `id - 1`. */
  readonly operations: readonly OperationRecord[];
  readonly acknowledged: readonly AcknowledgedRecord[];
  readonly unacknowledged: readonly UnacknowledgedRecord[];
  readonly reads: readonly ReadRun[];
  readonly processed?: readonly ProcessedRun[];
  readonly seeks: readonly Seek[];
  readonly assignments?: readonly AssignmentChange[];
  readonly commits: readonly CommittedOffset[];
  readonly staleReads: readonly StaleRead[];
  /** A transaction's records and offsets enter `acknowledged` and `commits` when its commit succeeds. */
  readonly transactions?: readonly TransactionRecord[];
  /** The number of a client's acknowledged records in a partition, including those that a bounded history dropped. */
  acknowledgedCount?(client: number, topic: string, partition: number): number;
  /** Whether a bounded history has dropped any of a client's acknowledged or processed records. */
  hasForgottenRecords?(client: number): boolean;
}
