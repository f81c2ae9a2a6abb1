/** Selects what the Cluster scene shows. */
export interface ClusterSpec {
  readonly kind: "cluster";
  /** The partition, such as "orders-0", whose Raft group is drawn with its records and its client. Default: the metadata. */
  readonly group?: string;
  /** Default: timers and votes. */
  readonly show?: readonly ClusterDetail[];
}

/**
 * "timers" compares election timeouts, and "round-trip" adds the network's delay to that comparison. "votes"
 * draws who voted for whom, and "members" the voters and learners, and "copies" the disks that have the
 * newest record. "majorities" counts each side of a network partition, with the learners as voters.
 * "pre-vote" names that setting, and "check-quorum" adds CheckQuorum to it. "overlap" outlines the nodes that had
 * the newest record at the step's earlier time, and those that elected the leader.
 */
export type ClusterDetail =
  | "timers"
  | "round-trip"
  | "votes"
  | "members"
  | "majorities"
  | "copies"
  | "overlap"
  | "pre-vote"
  | "check-quorum";
