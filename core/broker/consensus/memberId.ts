import type { NodeId } from "../../base/ids.ts";

/** Kafka's node IDs are 32 bits wide. */
const GENERATION_UNIT = 2 ** 32;

/**
 * A node's ID in a partition's Raft group. Its generation grows whenever the disk is replaced or a
 * reassignment adds the replica, because the node then has none of its earlier votes and acknowledgments
 * (KIP-853 uses directory IDs for this). Messages from the old member are thus never attributed to the new one,
 * regardless of the order in which nodes learn of the change.
 */
export function memberId(node: NodeId, generation: number): NodeId {
  return (node + generation * GENERATION_UNIT) as NodeId;
}

export function nodeOfMember(member: NodeId): NodeId {
  return (member % GENERATION_UNIT) as NodeId;
}

export function generationOfMember(member: NodeId): number {
  return Math.floor(member / GENERATION_UNIT);
}
