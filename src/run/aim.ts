import type { PartitionView, WorldView } from "@chronik/core/view";
import { isInternal } from "../../ui/controls/command/partitionCommands.ts";

/**
 * A partition that fails over if the Raft leader is killed. During a fault the aim stays at `current`, so that the
 * next record goes to the same partition under its new leader. Returns null if no partition is preferable.
 */
export function aimAtRaftLeader(world: WorldView, current: string | null): string | null {
  const partitions = Object.values(world.partitions).filter(({ topic }) => !isInternal(topic));
  const isAway = (node: string, { isr }: PartitionView): boolean =>
    world.nodes[node]?.process !== "running" ||
    world.cuts.some(({ nodes }) => nodes.includes(node)) ||
    !isr.includes(node);
  const led = partitions.filter(({ leader }) => leader === world.summary.leader);
  const isHealthy = partitions.every((one) => !one.replicas.some((node) => isAway(node, one)));
  if (isHealthy) return (led.find(({ name }) => name === current) ?? led[0])?.name ?? current;
  // A run that opens during a fault has no earlier aim.
  const failedOver = partitions.find((one) => isAway(one.replicas[0]!, one));
  return current ?? (failedOver ?? led[0])?.name ?? null;
}
