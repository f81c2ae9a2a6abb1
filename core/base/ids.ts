/**
 * Branded number types, so that the compiler catches mix-ups. At run time they are plain integers below 2^53.
 */
declare const brand: unique symbol;
export type Branded<Name extends string> = number & { readonly [brand]: Name };

/** A broker ID, starting at 1. 0 means no node (`NO_NODE`). */
export type NodeId = Branded<"NodeId">;
/** A Raft term (Raft paper, section 5.1), starting at 0. */
export type Term = Branded<"Term">;
/** A Raft log index, starting at 1. Index 0 precedes the first entry. */
export type Index = Branded<"Index">;
/** An offset in a Kafka partition's log, starting at 0. */
export type Offset = Branded<"Offset">;
/** Counts a partition's leader changes (KIP-101), starting at 0. */
export type LeaderEpoch = Branded<"LeaderEpoch">;
/** Counts a partition's leader and ISR changes (KIP-497), starting at 0. */
export type PartitionEpoch = Branded<"PartitionEpoch">;

export const NO_NODE = 0 as NodeId;
export const NO_TERM = 0 as Term;
export const NO_INDEX = 0 as Index;

export const nodeId = (value: number): NodeId => value as NodeId;
export const term = (value: number): Term => value as Term;
export const index = (value: number): Index => value as Index;
export const offset = (value: number): Offset => value as Offset;
export const leaderEpoch = (value: number): LeaderEpoch => value as LeaderEpoch;
export const partitionEpoch = (value: number): PartitionEpoch => value as PartitionEpoch;

/** The client id of the test cluster's own requests. */
export const OWN_CLIENT_ID = "chronik-test-cluster";
