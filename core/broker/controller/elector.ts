import { required } from "../../base/assert.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { inSyncOf, isAlive, isReassigned } from "../../metadata/index.ts";
import type {
  ClusterMetadata,
  CompleteReassignment,
  PartitionMetadata,
  SetPartitionLeader,
  TransferLeadership,
  UpdateIsr,
} from "../../metadata/index.ts";
import { keptEligible } from "../../metadata/eligible.ts";
import { canCommit } from "../../metadata/majority.ts";

/**
 * The next change that a partition in "isr" mode needs, or null. The result depends only on the committed
 * metadata, so every controller makes the same decision. A partition in "raft" mode elects its own leader.
 */
export function nextForPartition(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
): SetPartitionLeader | UpdateIsr | CompleteReassignment | null {
  if (partition.group !== 0) return null;
  if (!isAlive(metadata, partition.leader)) return nextLeader(metadata, partition);
  return withoutFencedReplicas(metadata, partition) ?? finishedReassignment(metadata, partition);
}

/** Moves leadership back to the first replica if that replica is alive and in the ISR. */
export function preferredLeader(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
): SetPartitionLeader | TransferLeadership | null {
  const preferred = partition.replicas[0];
  if (preferred === undefined || preferred === partition.leader) return null;
  if (!inSyncOf(metadata, partition).includes(preferred) || !isAlive(metadata, preferred))
    return null;
  if (partition.group === 0) return leadBy(partition, preferred, false);
  if (!canCommit(metadata, partition, (node) => isAlive(metadata, node))) return null;
  return { kind: "transferLeadership", ...seenEpochs(partition), leader: preferred };
}

/** Elects any live replica of an offline partition, whether or not its topic allows unclean elections. */
export function forcedLeader(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
): SetPartitionLeader | null {
  const alive = partition.replicas.filter((replica) => isAlive(metadata, replica));
  if (partition.group !== 0 || alive.length === 0) return null;
  const successor = cleanSuccessor(partition, alive);
  if (successor !== undefined) return leadBy(partition, successor, false);
  const unclean = required(
    uncleanSuccessor(partition, alive),
    "An unclean election must choose a live replica.",
  );
  return { ...leadBy(partition, unclean, true), isForced: true };
}

/** The command that starts a new leader epoch. */
export function leadBy(
  partition: PartitionMetadata,
  leader: NodeId,
  unclean: boolean,
): SetPartitionLeader {
  return { kind: "setPartitionLeader", ...seenEpochs(partition), leader, unclean };
}

/**
 * Elects the first live ISR member, in replica order, or else the first live eligible replica. If there is none, the
 * partition goes offline, because any other replica may lack acknowledged records. A topic with
 * unclean.leader.election.enable accepts that loss.
 */
function nextLeader(metadata: ClusterMetadata, of: PartitionMetadata): SetPartitionLeader | null {
  const alive = of.replicas.filter((replica) => isAlive(metadata, replica));
  const successor = cleanSuccessor(of, alive);
  if (successor !== undefined) return leadBy(of, successor, false);
  const fallback = uncleanSuccessor(of, alive);
  const isUnclean = metadata.topics.get(of.topic)?.config.uncleanLeaderElection === true;
  // lesson any-leader-at-any-price
  if (isUnclean && fallback !== undefined) return leadBy(of, fallback, true);
  return of.leader === NO_NODE ? null : leadBy(of, NO_NODE, false);
}

function cleanSuccessor(
  partition: PartitionMetadata,
  alive: readonly NodeId[],
): NodeId | undefined {
  return (
    electFromIsr(alive, partition.isr) ??
    alive.find((replica) => partition.eligible?.includes(replica))
  );
}

/** A replica that a reassignment has just added has the fewest records, so it is the last choice. */
function uncleanSuccessor(
  partition: PartitionMetadata,
  alive: readonly NodeId[],
): NodeId | undefined {
  return alive.find((replica) => !partition.addingReplicas.includes(replica)) ?? alive[0];
}

/** The first live replica that has every committed record; undefined if there is none. */
function electFromIsr(alive: readonly NodeId[], isr: readonly NodeId[]): NodeId | undefined {
  return alive.find((replica) => isr.includes(replica));
}

/**
 * Removes fenced brokers from the ISR, so that the high watermark does not wait for them (KIP-841).
 */
function withoutFencedReplicas(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
): UpdateIsr | null {
  if (partition.isr.every((node) => isAlive(metadata, node))) return null;
  return smallerIsr(
    metadata,
    partition,
    partition.isr.filter((node) => isAlive(metadata, node)),
  );
}

/** The command that shrinks the ISR to these replicas. */
export function smallerIsr(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  isr: readonly NodeId[],
): UpdateIsr {
  const brokerEpochs = isr.map((node) => metadata.nodes.get(node)?.brokerEpoch ?? 0);
  return {
    kind: "updateIsr",
    ...seenEpochs(partition),
    isr,
    brokerEpochs,
    ...keptEligible(metadata, partition, isr),
  };
}

function finishedReassignment(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
): CompleteReassignment | null {
  return isReassigned(metadata, partition)
    ? { kind: "completeReassignment", ...seenEpochs(partition) }
    : null;
}
