import { required } from "../../../base/assert.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { ClusterMetadata } from "../../../metadata/clusterMetadata.ts";
import type { CurrentLeader, NodeEndpoint } from "../../../wire/index.ts";

const NO_ENDPOINTS: readonly NodeEndpoint[] = [];

/**
 * Returns a node's client address, or null if the node is unknown. The port is -1 if the address has none.
 */
function endpointOf({ nodes }: ClusterMetadata, node: NodeId): NodeEndpoint | null {
  const known = nodes.get(node);
  if (known === undefined) return null;
  const { address, rack } = known;
  return { nodeId: node, ...hostAndPort(address), ...(rack ? { rack } : {}) };
}

export function endpointOfMember(metadata: ClusterMetadata, member: NodeId): NodeEndpoint {
  return required(endpointOf(metadata, member), "A member must be in the metadata.");
}

export function hostAndPort(address: string): Pick<NodeEndpoint, "host" | "port"> {
  const colon = address.lastIndexOf(":");
  if (colon < 0) return { host: address, port: -1 };
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

/** The addresses of the leaders mentioned in a response (KIP-951). */
export function endpointsOf(
  metadata: ClusterMetadata,
  responses: readonly { readonly currentLeader: CurrentLeader | null }[],
): readonly NodeEndpoint[] {
  let endpoints: NodeEndpoint[] | null = null;
  for (const { currentLeader } of responses) {
    if (currentLeader === null) continue;
    const { leaderId } = currentLeader;
    if (endpoints?.some(({ nodeId }) => nodeId === leaderId)) continue;
    const endpoint = endpointOf(metadata, leaderId);
    if (endpoint !== null) (endpoints ??= []).push(endpoint);
  }
  return endpoints ?? NO_ENDPOINTS;
}
