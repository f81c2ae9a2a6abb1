import type { GroupTimeouts } from "../../broker/groups/groupTimeouts.ts";

/**
 * All times are integers, and each name ends with its unit. Values are drawn uniformly between a minimum and
 * a maximum.
 */
export interface RunOptions extends GroupTimeouts {
  /** The initial number of brokers, from 1 to 9. All are voters in the metadata group. Default 3. */
  readonly nodeCount: number;
  /** Runs a single node without Raft. Ignored if there are several nodes. Default false. */
  readonly standalone: boolean;
  /** The period of every node's clock tick. Default 100 ms. */
  readonly tickUs: number;
  /** The minimum number of ticks without a leader before an election starts. Default 10. */
  readonly electionTicks: number;
  /** The number of ticks between a leader's heartbeats. Default 2. */
  readonly heartbeatTicks: number;
  /** One-way latency between brokers. Defaults 25 ms and 60 ms. At least 2 µs. */
  readonly latencyMinUs: number;
  readonly latencyMaxUs: number;
  /** Duration of a write to the disk's cache. Defaults 50 µs and 200 µs. */
  readonly writeMinUs: number;
  readonly writeMaxUs: number;
  /** Duration of an fsync. Defaults 8 ms and 24 ms. */
  readonly syncMinUs: number;
  readonly syncMaxUs: number;
  /**
   * If true, a random prefix of the unsynced bytes survives a power failure, which may tear a record. If
   * false, all unsynced bytes are lost. Default true.
   */
  readonly tornTails: boolean;
  /** One-way latency between a client and a broker. Defaults 5 ms and 15 ms. At least 2 µs. */
  readonly clientLatencyMinUs: number;
  readonly clientLatencyMaxUs: number;
  /** How long a client waits for a response. Default 3.5 s. */
  readonly clientRequestTimeoutUs: number;
  /** How long a client waits before it retries. Default 250 ms. */
  readonly clientRetryBackoffUs: number;
  /** How long a client keeps retrying a `produce` or `consume` action. Default 5 s. */
  readonly clientDeliveryTimeoutUs: number;
  /** How long a client keeps retrying a `createTopic` action. Default 10 s. */
  readonly clientCreateTimeoutUs: number;
  /** The timeout in a produce request: how long the broker may wait for its replicas. Default 3 s. */
  readonly produceTimeoutMs: number;
  /** A replica that has not caught up for this long leaves the ISR. Default 2 s. */
  readonly replicaLagTimeMaxUs: number;
  /** The interval between a broker's heartbeats to the controller. Default 300 ms. */
  readonly brokerHeartbeatIntervalUs: number;
  /** A broker that sends no heartbeat for this long loses its partition leaderships. Default 1.5 s. */
  readonly brokerSessionTimeoutUs: number;
  /** How long a leader holds a follower's fetch when there are no new records. Default 500 ms. */
  readonly fetchMaxWaitMs: number;
  /** The size at which a log segment is rolled. Default 16 KiB. */
  readonly segmentBytes: number;
  /** The number of applied entries between metadata snapshots, or 0 to disable them. Default 1000. */
  readonly snapshotEntries: number;
  /** The number of entries kept in memory after a snapshot, for slightly lagging followers. Default 100. */
  readonly snapshotTrailingEntries: number;
  /** The factor by which the "slow" fault slows a disk down. Default 20. */
  readonly slowDiskFactor: number;
  /** The interval between preferred leader elections, or 0 to disable them. Default 300 s, as in Kafka. */
  readonly preferredLeaderCheckUs: number;
  /**
   * The number of committed bytes at which a partition is flushed from the write-ahead log to its segments.
   * Default 1 MiB.
   */
  readonly partitionFlushBytes: number;
  /** The number of recent bytes that each partition keeps in memory. Default 4 MiB. */
  readonly partitionMemoryBytes: number;
  /** Creates a missing topic when a client requests it. Default false. */
  readonly autoCreateTopics: boolean;
  /** The partition count of a topic that is created on first use. Default 1. */
  readonly defaultPartitions?: number;
  /** The number of racks (A, B, ...), to which nodes are assigned round-robin. Default 0. */
  readonly rackCount: number;
  /** Consumers read from a replica in their own rack instead of from the leader. Default false. */
  readonly rackAwareReplicaSelector: boolean;
  /** Brokers forward produce requests to the leader instead of rejecting them. Default false. */
  readonly forwardProduce: boolean;
  /**
   * See `BrokerConfig`. False gives the behavior before KIP-966, where NOT_ENOUGH_REPLICAS_AFTER_APPEND can
   * occur.
   */
  readonly minIsrHoldsHighWatermark: boolean;
  /** How long the first rebalance of a group waits for more members. Default 3 s. */
  readonly groupInitialRebalanceDelayMs: number;
  /**
   * The session timeout that simulated consumers ask for. A value below 6 s also lowers the default of
   * `groupMinSessionTimeoutMs`. Outside the brokers' limits, a consumer fails with INVALID_SESSION_TIMEOUT.
   * Default 6 s, or the closest value within those limits.
   */
  readonly groupSessionTimeoutMs: number;
  /** How often a member of a KIP-848 group sends a heartbeat. Default 5 s, as in Kafka. */
  readonly groupConsumerHeartbeatIntervalMs?: number;
  /** Such a member is removed after this long without a heartbeat. Default 45 s, as in Kafka. */
  readonly groupConsumerSessionTimeoutMs?: number;
  /** The interval at which coordinators abort the transactions that have timed out. Default 10 s, as in Kafka. */
  readonly transactionAbortIntervalMs?: number;
  /** Whether leaders verify the partitions of older transactional producers (KIP-890). Default true. */
  readonly transactionPartitionVerification?: boolean;
  /** How long a producer keeps retrying a record. Default 30 s. */
  readonly producerDeliveryTimeoutUs: number;
  /** The interval between a group member's offset commits. Default 1 s. */
  readonly consumerCommitIntervalUs: number;
  /**
   * The age at which producers and consumers refresh their metadata to discover new partitions. Default 300
   * s, as in Kafka.
   */
  readonly metadataMaxAgeUs: number;
  /**
   * Clients use only non-flexible request versions, which have no leader hints (KIP-951) and no topic IDs.
   * Default false, in which case they use the highest versions that both sides support.
   */
  readonly classicClients: boolean;
  /**
   * How long a follower backs off after a rejected fetch, for example for a new partition. Default 200 ms.
   */
  readonly fetchBackoffUs?: number;
  /** How long a follower waits for a response before it fetches again. Default 1.2 s. */
  readonly fetchTimeoutUs?: number;
  /**
   * The interval at which brokers apply retention and compaction. By default they never do, and topics keep
   * all records.
   */
  readonly logRetentionCheckIntervalMs?: number;
  /**
   * Brokers keep an index for each partition segment, so that they can start without reading the segment.
   * Default false.
   */
  readonly indexSegments?: boolean;
  /**
   * A follower fetches a new partition immediately, instead of after its pending fetch has returned. Default
   * false.
   */
  readonly followAtOnce?: boolean;
  /** See `BrokerConfig.strictConfigs`. */
  readonly strictConfigs?: boolean;
  /**
   * Followers write records in parallel with the leader, as in `chronik broker`. Default false, in which case
   * they wait for the leader's write.
   */
  readonly syncTogether?: boolean;
  /** Nodes hold a pre-vote before they start an election. Default true. */
  readonly preVote?: boolean;
  /**
   * A leader steps down when it loses its majority, and its followers ignore vote requests while they hear
   * from it. Default true.
   */
  readonly checkQuorum?: boolean;
  /**
   * Checks no invariant but State Machine Safety. Otherwise, a run that is about to violate it halts at a
   * weaker invariant first. Default false.
   */
  readonly onlyStateMachineSafety?: boolean;
  /**
   * The names of invariants that are not checked, so that a run can continue from a broken contract to the harm
   * it does. Default none.
   */
  readonly skippedInvariants?: readonly string[];
  /**
   * Also checks liveness and cost. Their deadlines run only while a majority is up and connected, and no other
   * fault is active. Default false.
   */
  readonly checkProgress?: boolean;
  /** Raft's contract checker stops a broker whose Ready loop takes a step out of order. Default true. */
  readonly contractChecker?: boolean;
  /** A Raft leader sends one entry per append, as Figure 8 of the Raft paper requires. Default false. */
  readonly oneEntryPerMessage?: boolean;
  /** Disk marks keep a broker out of service if its log has lost synced records. Default true. */
  readonly keepDiskMarks?: boolean;
  /**
   * A powered-off node is silent towards simulated clients, whose requests then time out. Default false, in
   * which case it resets and refuses connections, like a node whose process was killed.
   */
  readonly silentPowerOff?: boolean;
  /** Followers omit idle partitions from most fetches, as in `chronik broker`. Default false. */
  readonly partialFetches?: boolean;
  /**
   * Backpressure limits, above which a broker stops reading from clients (see `BrokerConfig`). Unlimited by
   * default.
   */
  readonly queuedRequestBytesMax?: number;
  readonly unwrittenBytesMax?: number;
  /**
   * Brokers run with the configuration of `chronik broker` (`SHIPPED_BROKER_CONFIG`). Options that differ from
   * their defaults take precedence. Default false.
   */
  readonly shippedConfig?: boolean;
  /** The wall-clock time at the start of the run, in milliseconds since the Unix epoch. Default 0. */
  readonly wallClockStartMs?: number;
  /**
   * The addresses of n1, n2, ... that brokers advertise to clients (`advertised.listeners`). They are stored
   * in the replicated metadata, and are required for external clients. Default "n1:9092", "n2:9092", ...
   */
  readonly advertisedAddresses?: readonly string[];
}

/** The maximum number of nodes in a cluster, including removed ones. */
export const NODES_MAX = 9;
/** The highest client number. Client 1 is the interactive client. */
export const CLIENTS_MAX = 20;

/** The maximum wall-clock time, in the year 2200. It is still a safe integer in microseconds. */
export const WALL_CLOCK_MAX_MS = 7_258_118_400_000;

export const DEFAULT_RUN_OPTIONS: RunOptions = {
  nodeCount: 3,
  standalone: false,
  tickUs: 100_000,
  electionTicks: 10,
  heartbeatTicks: 2,
  latencyMinUs: 25_000,
  latencyMaxUs: 60_000,
  writeMinUs: 50,
  writeMaxUs: 200,
  syncMinUs: 8_000,
  syncMaxUs: 24_000,
  tornTails: true,
  clientLatencyMinUs: 5_000,
  clientLatencyMaxUs: 15_000,
  clientRequestTimeoutUs: 3_500_000,
  clientRetryBackoffUs: 250_000,
  clientDeliveryTimeoutUs: 5_000_000,
  clientCreateTimeoutUs: 10_000_000,
  produceTimeoutMs: 3_000,
  replicaLagTimeMaxUs: 2_000_000,
  brokerHeartbeatIntervalUs: 300_000,
  brokerSessionTimeoutUs: 1_500_000,
  fetchMaxWaitMs: 500,
  segmentBytes: 16_384,
  snapshotEntries: 1_000,
  snapshotTrailingEntries: 100,
  slowDiskFactor: 20,
  preferredLeaderCheckUs: 300_000_000,
  partitionFlushBytes: 1_048_576,
  partitionMemoryBytes: 4_194_304,
  autoCreateTopics: false,
  rackCount: 0,
  rackAwareReplicaSelector: false,
  forwardProduce: false,
  minIsrHoldsHighWatermark: true,
  groupInitialRebalanceDelayMs: 3_000,
  groupSessionTimeoutMs: 6_000,
  producerDeliveryTimeoutUs: 30_000_000,
  consumerCommitIntervalUs: 1_000_000,
  metadataMaxAgeUs: 300_000_000,
  classicClients: false,
};
