/** Selects what the Partition scene draws. */
export interface PartitionSpec {
  readonly kind: "partition";
  /** Draws one row per replica of this partition. Default: the selected partition, or the first one. */
  readonly partition?: string;
  /** Draws one row per partition of this topic instead, with the consumers that read each. */
  readonly topic?: string;
  /** A Raft partition to summarize below the replicas, for comparison. */
  readonly counterpart?: string;
  /** The optional parts to draw. Default: "controller", "epochs" and "min.insync.replicas". */
  readonly show?: readonly PartitionPart[];
}

export type PartitionPart =
  /** The controller, its voters and its latest decision about the partition. */
  | "controller"
  /** The leader epoch of each replica's records. */
  | "epochs"
  /** The fetch and the response that told a follower where to truncate. */
  | "epoch-exchange"
  /** In a topic's rows, the offset that a consumer group has committed. */
  | "committed-offset"
  /** Each record's value next to its key. */
  | "values"
  /** Once a prediction is closed, how each key's hash selected its partition. */
  | "hashes"
  /** The sequence numbers that the logs store. */
  | "sequences"
  /** The high watermark that each follower knows. */
  | "follower-watermarks"
  /** How long each follower has been behind, against `replica.lag.time.max.ms`. */
  | "lag"
  /** How long the producer waited for each acknowledgment. */
  | "latency"
  /** While a prediction is open, the record that the producer will send next. */
  | "next-record"
  | "min.insync.replicas"
  | "unclean.leader.election.enable";
