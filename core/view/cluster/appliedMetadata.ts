import { NO_INDEX } from "../../base/index.ts";
import { EMPTY_METADATA } from "../../metadata/clusterMetadata.ts";
import type { BrokerSource, ProcessSource } from "../source.ts";

/** The metadata of a node that has applied the log up to `appliedIndex`. */
export type AppliedMetadata = Pick<BrokerSource, "metadata" | "appliedIndex">;

export const NO_METADATA: AppliedMetadata = { metadata: EMPTY_METADATA, appliedIndex: NO_INDEX };

/** Returns the newest metadata among `known` and the nodes. A replay that ends with all of them down knows none yet. */
export function newestMetadata(
  processes: readonly ProcessSource[],
  known: AppliedMetadata,
): AppliedMetadata {
  let newest = known;
  for (const process of processes) {
    const broker = process.state === "running" ? process.broker : process.remains;
    if (broker != null && broker.appliedIndex > newest.appliedIndex) {
      newest = { metadata: broker.metadata, appliedIndex: broker.appliedIndex };
    }
  }
  return newest;
}
