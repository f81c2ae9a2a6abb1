/**
 * The timeouts that follow from the settings. A retry that repeats or discards work must not start while a
 * broker that the settings still tolerate is doing that work, or a slow disk would never let it finish.
 */
import type { BrokerConfig } from "./config.ts";

type Limits = Pick<BrokerConfig, "brokerSessionTimeoutUs" | "replicaLagTimeMaxUs">;
type FetchLimits = Pick<BrokerConfig, "fetchMaxWaitMs" | "fetchTimeoutUs" | "replicaLagTimeMaxUs">;

/** Fixed because these are only lower bounds, which leave room for a failover when the limits are short. */
const MIN_US = {
  disk: 2_000_000,
  markers: 30_000_000,
  request: 3_000_000,
  replication: 5_000_000,
  roundTrip: 1_000_000,
};

/** A write may wait for the previous one, and a broker gives up its partitions if either takes a session. */
const longestWriteUs = (config: Limits): number => 2 * config.brokerSessionTimeoutUs;

/** The leader writes a record, and then each follower copies it or leaves the ISR. */
const longestReplicationUs = (config: Limits): number =>
  longestWriteUs(config) + config.replicaLagTimeMaxUs;

/** How long to wait for this broker's own disk. */
export function diskTimeoutUs(config: Limits): number {
  return Math.max(MIN_US.disk, longestWriteUs(config));
}

/** How long to wait until a record is committed. */
export function replicationTimeoutUs(config: Limits): number {
  return Math.max(MIN_US.replication, longestReplicationUs(config));
}

/** How long the group coordinator waits for its records (offsets.commit.timeout.ms). */
export function offsetsCommitTimeoutUs(
  config: Limits & Pick<BrokerConfig, "offsetsCommitTimeoutUs">,
): number {
  return config.offsetsCommitTimeoutUs ?? replicationTimeoutUs(config);
}

/** How long a request to another broker may take if it waits for replication (request.timeout.ms). */
export function requestTimeoutUs(config: Limits & Pick<BrokerConfig, "requestTimeoutUs">): number {
  return config.requestTimeoutUs ?? Math.max(MIN_US.request, longestReplicationUs(config));
}

/** How long a leader holds a WriteTxnMarkers request, whose sender may be a tool with Kafka's timeout. */
export function markersTimeoutUs(config: Limits & Pick<BrokerConfig, "requestTimeoutUs">): number {
  return Math.max(MIN_US.markers, requestTimeoutUs(config));
}

/** A link with a longer round trip cannot keep a Raft leader in office. */
export function roundTripTimeoutUs(config: Pick<BrokerConfig, "electionTicks" | "tickUs">): number {
  return Math.max(MIN_US.roundTrip, config.electionTicks * config.tickUs);
}

/**
 * Grows with the duration of the last fetch, because repeated responses would congest a slow link. Half of the
 * lag limit leaves time to repeat a lost fetch.
 */
export function fetchTimeoutUs(config: FetchLimits, lastFetchUs = 0): number {
  const slowLinkUs = Math.min(2 * lastFetchUs, config.replicaLagTimeMaxUs / 2);
  return Math.max(config.fetchTimeoutUs, 2 * config.fetchMaxWaitMs * 1_000, slowLinkUs);
}

/** A failed leadership transfer blocks proposals for one election timeout, so they get the next one. */
export function transferRetryUs(config: Pick<BrokerConfig, "electionTicks" | "tickUs">): number {
  return 2 * config.electionTicks * config.tickUs;
}

/** How long an admin request waits for a step that the controller cannot force, which may take an election. */
export function lingerTimeoutUs(config: Pick<BrokerConfig, "electionTicks" | "tickUs">): number {
  return 2 * roundTripTimeoutUs(config);
}

/** A follower may take as long to store a snapshot as it may to store records. */
export function snapshotSendTimeoutUs(
  config: Pick<BrokerConfig, "replicaLagTimeMaxUs" | "snapshotSendTimeoutUs">,
): number {
  return Math.max(config.snapshotSendTimeoutUs, config.replicaLagTimeMaxUs);
}

/**
 * Requests to alter configs have no timeout field, and this one is shorter than the clients' default request
 * timeout. Fixed because a timeout withdraws no proposal, so a retry finds the change made.
 */
export const ALTER_CONFIGS_TIMEOUT_MS = 15_000;
