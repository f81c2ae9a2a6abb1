import type { PartitionView } from "@chronik/core/view";
import { useRef } from "react";
import { useView } from "../../pageContext.ts";

/**
 * Selects a partition but ignores updates that only advance its logs. Such updates are continuous under
 * traffic, and a slim column does not show them.
 */
export function usePartitionShape(name: string): PartitionView | undefined {
  const last = useRef<PartitionView | undefined>(undefined);
  return useView((state) => {
    const next = state.world?.partitions[name];
    if (last.current === undefined || next === undefined || !sameShape(last.current, next)) {
      last.current = next;
    }
    return last.current;
  });
}

function sameShape(a: PartitionView, b: PartitionView): boolean {
  return (
    a.leader === b.leader &&
    a.leaderAlive === b.leaderAlive &&
    a.replicas === b.replicas &&
    a.move === b.move &&
    a.isr === b.isr &&
    a.belowMinIsr === b.belowMinIsr &&
    a.offline === b.offline &&
    a.mode === b.mode &&
    a.partitionEpoch === b.partitionEpoch &&
    a.replicaLogs.every((log, at) => log.alive === b.replicaLogs[at]?.alive) &&
    a.minInsyncReplicas === b.minInsyncReplicas
  );
}
