import type { NodeId } from "../../base/ids.ts";
import type { Broker, BrokerInput } from "../../broker/index.ts";
import {
  hasQuorum,
  inSyncOf,
  isAlive,
  minIsrOf,
  originOf,
  partitionKey,
} from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";

/** The timeout for each of the two waits. This leaves one second of the documented 8 s for closing files. */
const WAIT_MS = 3_500;
const POLL_MS = 10;

/**
 * Transfers leadership of this broker's partitions to other brokers, so that clients need not wait for its
 * session to expire. First waits for enough in-sync replicas: in a rolling restart, the previous broker may
 * still be catching up.
 */
export async function handOver(
  broker: Broker,
  step: (input: BrokerInput) => void,
  pause: (ms: number) => Promise<void> = (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  nowMs: () => number = () => performance.now(),
): Promise<void> {
  const startMs = nowMs();
  const until = async (isTrue: (broker: Broker) => boolean): Promise<void> => {
    const deadlineMs = Math.min(nowMs() + WAIT_MS, startMs + 2 * WAIT_MS);
    while (nowMs() < deadlineMs && !isTrue(broker) && hasLivePeer(broker)) {
      await pause(POLL_MS);
    }
  };
  await until(hasEnoughOtherReplicas);
  step({ kind: "handOver" });
  await until(isDrained);
}

function hasLivePeer({ id, metadata, stopped, outOfService }: Broker): boolean {
  if (stopped !== null || outOfService !== null) return false;
  return [...metadata.nodes.keys()].some((node) => node !== id && isAlive(metadata, node));
}

/** Whether every partition would keep enough in-sync replicas without this broker. */
function hasEnoughOtherReplicas({ id, metadata }: Broker): boolean {
  return sharedBy(id, metadata).every((of) => {
    const { topic, group, replicas, isr } = of;
    const others = inSyncOf(metadata, of).filter((node) => node !== id && isAlive(metadata, node));
    if (group > 0) {
      const isNoneAwaited = [...originOf(of), ...isr].every(
        (node) => node === id || others.includes(node),
      );
      return isNoneAwaited || hasQuorum(metadata, of, (node) => others.includes(node));
    }
    const known = metadata.topics.get(topic);
    return (
      others.length >= Math.min(known === undefined ? 1 : minIsrOf(known, of), replicas.length - 1)
    );
  });
}

/** Whether the broker no longer leads anything, and no other leader needs its acknowledgments. */
function isDrained({ id, metadata, led, raft, raftPartitions }: Broker): boolean {
  if (led.size > 0 || raft?.role === "leader") return false;
  return sharedBy(id, metadata).every(({ topic, partition, group, isr }) => {
    if (isr.length === 1) return true;
    if (group === 0) return !isr.includes(id);
    return raftPartitions?.groups.get(partitionKey(topic, partition))?.raft.role !== "leader";
  });
}

/** The partitions that have replicas both on this broker and on others. */
function sharedBy(id: NodeId, { partitions }: ClusterMetadata): readonly PartitionMetadata[] {
  return [...partitions.values()].filter(
    ({ replicas }) => replicas.length > 1 && replicas.includes(id),
  );
}
