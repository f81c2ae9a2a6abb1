import { metadataVersionOf } from "../../metadata/metadataVersion.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import type { BrokerConfig } from "../config.ts";

/** On average, a follower lists no more idle partitions than this to a leader in each `fetchMaxWaitMs`. */
const PARTITIONS_PER_WAIT = 64;

/**
 * The interval between the full fetches of this many partitions, as a multiple of `fetchMaxWaitMs`. A leader of
 * release 0.6.0 counts the time since a partition was last listed as lag, so longer intervals need version 2.
 */
export function waitsPerFullFetch(
  config: Pick<BrokerConfig, "partialFetches">,
  metadata: ClusterMetadata,
  partitionCount: number,
): number {
  const isFew = partitionCount <= PARTITIONS_PER_WAIT;
  if (isFew || config.partialFetches !== true || metadataVersionOf(metadata) < 2) return 1;
  return Math.ceil(partitionCount / PARTITIONS_PER_WAIT);
}
