import type { BrokerConfig } from "./config.ts";
import { joinFlushed } from "./segments/joinedBatches.ts";
import { joinedSegmentIndexes } from "./segments/segmentIndexes.ts";

const MIB = 1_024 * 1_024;

/** `SHIPPED_BROKER_CONFIG` without the compression codecs, which the page loads on demand. */
export const SHIPPED_TUNING = {
  // Followers may learn of a new leader before that broker knows it is the leader, and clients are blocked
  // while followers back off.
  fetchBackoffUs: 10_000,
  followAtOnce: true,
  // Large enough for a producer's in-flight data, because a follower that never reaches the log end leaves
  // the ISR.
  fetchMaxBytes: 8 * MIB,
  syncTogether: true,
  announceSyncs: true,
  partialFetches: true,
  logRetentionCheckIntervalMs: 300_000,
  queuedRequestBytesMax: 8 * MIB,
  unwrittenBytesMax: 32 * MIB,
  uncommittedBytesMax: 128 * MIB,
  // Room for the records that are still unwritten when the disk fills up, and then for metadata.
  reservedDiskBytesMax: 64 * MIB,
  // Rely on the operating system's page cache, which shares the available memory among all partitions.
  partitionMemoryBytes: 0,
  joinBatches: joinFlushed,
  segmentIndexes: joinedSegmentIndexes,
} as const satisfies Partial<BrokerConfig>;
