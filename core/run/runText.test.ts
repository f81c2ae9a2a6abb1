import { expect, test } from "vitest";
import { RELEASE } from "./release.ts";
import { changedOptions, formatRun, STORED_DEFAULTS } from "./runText.ts";

/**
 * The defaults of release 0.1.0, plus the neutral value of each later option. Never edit these: when a
 * default changes, keep its old value in `STORED_DEFAULTS`.
 */
const FOREVER = {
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
  groupInitialRebalanceDelayMs: 3_000,
  groupSessionTimeoutMs: 6_000,
  producerDeliveryTimeoutUs: 30_000_000,
  consumerCommitIntervalUs: 1_000_000,
  metadataMaxAgeUs: 300_000_000,
  classicClients: false,
  topicSegmentBytesMin: 14,
};

test("options omitted from a stored run keep their original defaults", () => {
  expect(STORED_DEFAULTS).toEqual(FOREVER);
});

test("a run file records the current release and the non-default options", () => {
  const run = { seed: 7, options: { ...STORED_DEFAULTS, nodeCount: 5 }, actions: [] };
  expect(JSON.parse(formatRun(run, { viewAtUs: 1, traceHash: "00ff" }))).toEqual({
    format: "chronik-run",
    version: 1,
    release: RELEASE,
    seed: 7,
    options: { nodeCount: 5 },
    traceHash: "00ff",
    viewAtUs: 1,
  });
  const later = { ...STORED_DEFAULTS, tickUs: 50_000 };
  expect(changedOptions(STORED_DEFAULTS, later)).toEqual({ tickUs: 100_000 });
});
