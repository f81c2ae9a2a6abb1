import type { PartitionView } from "@chronik/core/view";
import type { PageState } from "../page.ts";

/** The selected partition, or the first one. */
export function selectPartition(state: PageState): PartitionView | null {
  const name = state.selectedPartition ?? state.world?.partitionNames[0];
  return name === undefined ? null : (state.world?.partitions[name] ?? null);
}
