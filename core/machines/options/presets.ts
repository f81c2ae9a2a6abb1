/** How the page and the test cluster differ from `DEFAULT_RUN_OPTIONS`. The explorer searches these options too. */
import { SEGMENT_BYTES_MIN } from "../../broker/controller/topicConfigs.ts";
import type { RunOptions } from "./runOptions.ts";

export function pageOptions(options: RunOptions): RunOptions {
  // Replacing a node that was also the controller can take longer than one request timeout.
  const clientDeliveryTimeoutUs = 3 * options.clientRequestTimeoutUs;
  return { ...options, clientDeliveryTimeoutUs };
}

export const TEST_OPTIONS = {
  autoCreateTopics: true,
  topicSegmentBytesMin: SEGMENT_BYTES_MIN,
  // Kafka checks every 5 minutes, which is longer than a test lasts.
  logRetentionCheckIntervalMs: 250,
};

/** The test cluster's options without `likeProduction`. Real sockets add their own latency to the simulated client latency. */
export const FAST_TEST_OPTIONS: Partial<RunOptions> = {
  tickUs: 40_000,
  electionTicks: 6,
  heartbeatTicks: 2,
  latencyMinUs: 40,
  latencyMaxUs: 60,
  clientLatencyMinUs: 20,
  clientLatencyMaxUs: 30,
  writeMinUs: 10,
  writeMaxUs: 20,
  syncMinUs: 40,
  syncMaxUs: 60,
  clientRetryBackoffUs: 10_000,
  brokerHeartbeatIntervalUs: 150_000,
  brokerSessionTimeoutUs: 500_000,
  replicaLagTimeMaxUs: 500_000,
  fetchMaxWaitMs: 100,
  fetchBackoffUs: 10_000,
  // A follower must repeat a lost fetch before it reaches the lag limit.
  fetchTimeoutUs: 250_000,
  groupInitialRebalanceDelayMs: 0,
  groupConsumerHeartbeatIntervalMs: 100,
  transactionAbortIntervalMs: 100,
  segmentBytes: 1_048_576,
  partitionFlushBytes: 65_536,
  partitionMemoryBytes: 65_536,
};
