import type { NodeId } from "../base/ids.ts";
import { isReassigning } from "../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../metadata/index.ts";
import { throttledRate } from "../metadata/throttleLimits.ts";

/** Whether a move's throttle is 0 for this replica, which also keeps an original replica from rejoining the ISR. */
export function isPausedByMove(
  state: ClusterMetadata,
  partition: PartitionMetadata,
  replica: NodeId,
): boolean {
  return (
    isReassigning(partition) && throttledRate(state, partition, partition.leader, replica) === 0
  );
}
