/** The broker's settings for transactions and idempotent producers. */
export interface TransactionConfig {
  /** The number of partitions of `__transaction_state` (transaction.state.log.num.partitions). Default: 3. */
  readonly transactionTopicPartitions?: number;
  /** The longest timeout that a producer may request (transaction.max.timeout.ms). Default: 15 minutes. */
  readonly transactionMaxTimeoutMs?: number;
  /**
   * How often transactions are checked for a timeout, and ids for expiry
   * (transaction.abort.timed.out.transaction.cleanup.interval.ms). Default: 10,000.
   */
  readonly transactionAbortIntervalMs?: number;
  /** How long an unused transactional id is kept (transactional.id.expiration.ms). Default: 7 days. */
  readonly transactionalIdExpirationMs?: number;
  /**
   * Whether a leader asks the coordinator before it accepts the first records of a transaction in the older
   * protocol (transaction.partition.verification.enable). Without it, a transaction can hang. Default: true.
   */
  readonly transactionPartitionVerification?: boolean;
  /**
   * The estimated size of all transactional ids in the cluster at which new ones are rejected. Default: 128 MiB,
   * or about 350,000 ids.
   */
  readonly transactionalIdsBytesMax?: number;
  /**
   * How long a partition remembers an idle producer (producer.id.expiration.ms). Needs
   * `logRetentionCheckIntervalMs`. Default: 1 day.
   */
  readonly producerIdExpirationMs?: number;
  /** How often producers are checked for expiry (producer.id.expiration.check.interval.ms). Default: 10 minutes. */
  readonly producerIdExpirationCheckIntervalMs?: number;
  /**
   * The number of producers, summed over the broker's replicas, at which a partition that has a hundredth of
   * them rejects new ones. Default: 1,000,000.
   */
  readonly producersMax?: number;
}

export const TRANSACTION_DEFAULTS = {
  transactionTopicPartitions: 3,
  transactionMaxTimeoutMs: 900_000,
  transactionAbortIntervalMs: 10_000,
  transactionalIdExpirationMs: 604_800_000,
  transactionalIdsBytesMax: 134_217_728,
  producerIdExpirationMs: 86_400_000,
  producerIdExpirationCheckIntervalMs: 600_000,
  producersMax: 1_000_000,
} as const;
