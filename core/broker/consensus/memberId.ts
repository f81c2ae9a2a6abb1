import type { NodeId } from "../../base/ids.ts";

/** Kafka's node IDs are 32 bits wide. */
const GENERATION_UNIT = 2 ** 32;

/**
 * A node's ID in a partition's Raft group. It equals the node ID for the first disk and changes whenever the
 * disk is replaced, because the node has then lost its votes and acknowledgments (KIP-853 uses directory IDs
 * for this). Messages from the old disk are thus never attributed to the new one, regardless of the order in
 * which nodes learn of the replacement.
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
