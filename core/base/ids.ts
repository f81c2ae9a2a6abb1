/**
 * Branded number types, so that the compiler catches mix-ups. At run time they are plain integers below 2^53.
 */
declare const brand: unique symbol;
/** A number that the compiler does not accept in place of a number with another `Name`. */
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

/** Stands for an unknown leader, or for a vote that has not been cast. */
export const NO_NODE = 0 as NodeId;
/** The term before the first election. */
export const NO_TERM = 0 as Term;
/** The position before the first entry, and the last index of an empty log. */
export const NO_INDEX = 0 as Index;

/** Brands a number as a `NodeId`, without checking it. */
export const nodeId = (value: number): NodeId => value as NodeId;
/** Brands a number as a `Term`, without checking it. */
export const term = (value: number): Term => value as Term;
/** Brands a number as an `Index`, without checking it. */
export const index = (value: number): Index => value as Index;
/** Brands a number as an `Offset`, without checking it. */
export const offset = (value: number): Offset => value as Offset;
/** Brands a number as a `LeaderEpoch`, without checking it. */
export const leaderEpoch = (value: number): LeaderEpoch => value as LeaderEpoch;
/** Brands a number as a `PartitionEpoch`, without checking it. */
export const partitionEpoch = (value: number): PartitionEpoch => value as PartitionEpoch;

/** The client id of the test cluster's own requests. */
export const OWN_CLIENT_ID = "chronik-test-cluster";
