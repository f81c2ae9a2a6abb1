import { formatList } from "../../base/format.ts";
import type { NodeId } from "../../base/ids.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { majorityOf, possibleVoters } from "../../metadata/majority.ts";

/**
 * Describes a Raft group that would have no majority without the node; null if every group keeps one. A removed node
 * stops voting immediately, but counts as a voter until the others have committed the configuration change.
 */
export function lostMajority(
  metadata: ClusterMetadata,
  metadataVoters: readonly NodeId[],
  node: NodeId,
  isAlive: (node: NodeId) => boolean,
): string | null {
  const remains = (id: NodeId): boolean =>
    id !== node && metadata.nodes.get(id)?.state !== "removed";
  const groups = [
    { name: "the metadata group", voters: metadataVoters, current: metadataVoters, otherFix: "" },
    ...[...metadata.partitions]
      .filter(([, { group, replicas }]) => group !== 0 && replicas.includes(node))
      .map(([key, of]) => ({
        name: `the Raft group of ${key}`,
        voters: possibleVoters(metadata, of),
        current: of.isr,
        otherFix: `, or delete the topic with "delete-topic ${of.topic}"`,
      })),
  ];
  for (const { name, voters, current, otherFix } of groups) {
    const live = current.filter((id) => remains(id) && isAlive(id));
    const needed = majorityOf(voters.length);
    if (live.length >= needed) continue;
    const awaited = voters.filter((id) => remains(id) && !live.includes(id));
    const fix =
      live.length + awaited.length >= needed
        ? `Bring ${listed(awaited)} back into service`
        : `Keep node ${node} running on its latest disk`;
    const left = live.length === 0 ? "none" : `only ${listed(live)}`;
    return `Removing node ${node} would leave ${name} without a majority: it needs ${needed} of its voters (${listed(voters)}), and ${left} would be available. ${fix}${otherFix}.`;
  }
  return null;
}

/** Describes a partition whose records, leadership or reassignment depend on the node; null if there is none. */
export function dependentPartition(
  { partitions, topics }: ClusterMetadata,
  node: NodeId,
): string | null {
  for (const [
    key,
    { topic, replicas, isr, leader, addingReplicas, removingReplicas },
  ] of partitions) {
    if (isr.length === 1 && isr[0] === node) {
      const minIsr = topics.get(topic)?.config.minInsyncReplicas ?? 1;
      const elect =
        replicas.length === 1
          ? ""
          : ` elect another replica with "alter-topic ${topic} ${minIsr} unclean",`;
      return `Node ${node} has the only in-sync copy of ${key}, so removing it would lose records. Restore that disk,${elect} or delete the topic with "delete-topic ${topic}".`;
    }
    if (leader === node) return `Node ${node} is still the leader of ${key}.`;
    if (addingReplicas.includes(node) || removingReplicas.includes(node)) {
      return `Node ${node} is part of a reassignment of ${key}.`;
    }
  }
  return null;
}

function listed(nodes: readonly NodeId[]): string {
  return `${nodes.length === 1 ? "node" : "nodes"} ${formatList(nodes.map(String))}`;
}
