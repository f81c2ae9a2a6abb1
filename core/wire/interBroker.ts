import type { WriteTxnMarkersRequest } from "./apis/transactions/writeTxnMarkers.ts";
import type { NodeId, Offset } from "../base/ids.ts";
import type { ErrorCode } from "./errorCode.ts";

/**
 * Requests that only brokers send, in addition to Fetch and Produce. They are passed as values, not as
 * frames.
 */

/**
 * A client request that one broker forwards to another. Clients identify topics only by name, so the
 * forwarding broker adds the ids that it knows, to keep a late request from affecting a recreated topic.
 */
export type Forwarded<Request> = Request & {
  readonly seenTopics?: readonly SeenTopic[];
  /** The version that the client used, if the response depends on it. */
  readonly apiVersion?: number;
};

/** A coordinator's markers, with the epochs that let the receiver recognize a delayed request. */
export interface OrderedMarkers extends WriteTxnMarkersRequest {
  /** The sender's broker epoch, within which its correlation ids increase. */
  readonly brokerEpoch: number;
  readonly leaderEpochs: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly leaderEpoch: number;
  }[];
}

export interface SeenTopic {
  readonly topic: string;
  readonly topicId: string;
}

/** A broker's heartbeat to the controller (KIP-631). */
export interface BrokerHeartbeatRequest {
  readonly api: "brokerHeartbeat";
  readonly brokerId: NodeId;
  /** The broker's start time, in microseconds of its own clock (KIP-631: incarnation id). */
  readonly incarnation: number;
  /** The broker's rack (broker.rack), if any. */
  readonly rack?: string;
  /** The client address (advertised.listeners). Default: the address with which the broker was added. */
  readonly address?: string;
  /** The inter-broker address. */
  readonly peerAddress?: string;
  /** The client address of each listener, if they differ: "A://a:1,B://b:2". */
  readonly listeners?: string;
  /** The disk id (KIP-858: directory id). */
  readonly diskId?: string;
  /** The broker is about to stop, so leadership of its partitions must move to other brokers. */
  readonly wantShutDown?: boolean;
  /** The highest metadata version that the broker can apply. Default: 1. */
  readonly metadataVersion?: number;
}
/** The controller's response to a heartbeat. It travels in a peer message, never in a Kafka frame. */
export interface BrokerHeartbeatResponse {
  readonly api: "brokerHeartbeat";
  readonly errorCode: ErrorCode;
}

/** Sent repeatedly by a node with a new disk, until it has become a voter. */
export interface JoinRequest {
  readonly api: "join";
  readonly node: NodeId;
  readonly address: string;
  readonly generation: number;
  /** The node cannot use its disk, and needs the controller to remove that disk first. */
  readonly lostDisk?: "empty" | "outdated";
}
/** The response to a node that requests to join. It travels in a peer message, never in a Kafka frame. */
export interface JoinResponse {
  readonly api: "join";
  readonly errorCode: ErrorCode;
  /** The reason why a lost disk has not been removed yet. */
  readonly errorMessage?: string;
  /** Set once the lost disk is removed. Its replacement must have this generation. */
  readonly generation?: number;
}

/** Carries only the disk stamp that every message has, and gets no response. */
export interface DiskStatusRequest {
  readonly api: "diskStatus";
}

/** A piece of the records that a member of a partition's Raft group needs before its leader's snapshot. */
export interface CopyRecordsRequest {
  readonly api: "copyRecords";
  readonly group: number;
  readonly term: number;
  /** The range of the leader's segments that the snapshot relies on. */
  readonly firstOffset: Offset;
  readonly endOffset: Offset;
  /** The leader may have removed tombstones before this offset. */
  readonly tombstonesEnd: Offset;
  /** Changes whenever the leader removes tombstones. */
  readonly removalId: number;
  /** The leader's log was compacted up to this offset when it read `records`. */
  readonly compactedTo?: Offset;
  /** The origin of the pieces that the member has acknowledged in this term, which it forgets in a restart. */
  readonly acknowledged?: { readonly removalId: number; readonly compactedTo: Offset };
  /** Whole batches; empty if the leader only queries the next offset. */
  readonly records: Uint8Array;
}
/** Sent once the member has all records before `nextOffset` on its disk. */
export interface CopyRecordsResponse {
  readonly api: "copyRecords";
  readonly group: number;
  readonly nextOffset: Offset;
  /** The lowest `compactedTo` of the pieces on the member's disk; absent if it has none. */
  readonly compactedTo?: Offset;
}

/** Replaces the heartbeats of all quiescent Raft groups that the sender leads and the receiver follows. */
export interface GroupHeartbeatRequest {
  readonly api: "groupHeartbeat";
  readonly groups: readonly QuiescentGroup[];
}
/** A partition's Raft group that has nothing to replicate. */
export interface QuiescentGroup {
  readonly group: number;
  readonly term: number;
  /** The leader's last and committed entry; 0 if the receiver has not acknowledged it. */
  readonly commit: number;
}
/** Replaces the responses to those heartbeats. */
export interface GroupHeartbeatResponse {
  readonly api: "groupHeartbeat";
  /** The groups that must resume, because the responder lacks them, is behind or knows another leader. */
  readonly rejectedGroups: readonly number[];
}
