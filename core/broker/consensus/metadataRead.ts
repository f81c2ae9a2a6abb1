import type { Index, NodeId, Offset } from "../../base/ids.ts";

/**
 * A "local" read returns whatever the node has applied. A "readIndex" read is linearizable. A "lease" read
 * skips ReadIndex's round of heartbeats while the leader's lease lasts, so it relies on the leader's clock.
 */
export const READ_MODES = ["local", "readIndex", "lease"] as const;

/**
 * "local" reads what the node has applied, "readIndex" is linearizable, and "lease" relies on the leader's
 * clock.
 *
 * @useDeclaredType
 */
export type ReadMode = (typeof READ_MODES)[number];

/** Why a read ended without a result. The read may be retried in every case. */
export type ReadFailure = "noLeader" | "leaderChanged" | "timedOut";

/** The last record of a partition, with its key and value decoded as UTF-8. */
export interface LastRecord {
  readonly offset: Offset;
  readonly key: string | null;
  readonly value: string | null;
}

/** The progress of one read: of the topic list in the metadata group, or of the last record in a partition's. */
export interface MetadataRead {
  /** Starts at 1 after each restart. */
  readonly number: number;
  readonly mode: ReadMode;
  /** A read waits for the leader to confirm its leadership, and then for `index` to be applied. */
  readonly state: "confirming" | "applying" | "served" | "failed";
  /** The nodes that have confirmed this node's leadership; empty for a read on a follower. */
  readonly confirmedBy: readonly NodeId[];
  /** The read index: the leader's commit index when it received the request. */
  readonly index?: Index;
  /** Set if a lease replaced the confirmation. */
  readonly leaseLeftUs?: number;
  /** The state that a served read saw. */
  readonly appliedIndex?: Index;
  readonly topics?: readonly string[];
  /** Null if the partition has no record. */
  readonly record?: LastRecord | null;
  readonly failure?: ReadFailure;
}

/** The result of a served read. */
export type ReadValue = Pick<MetadataRead, "appliedIndex" | "topics" | "record">;
