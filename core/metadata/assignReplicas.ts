import { assert } from "../base/assert.ts";
import type { NodeId } from "../base/ids.ts";

/** Constraints on where `assignReplicas` places leaders and replicas. */
export interface AssignmentOptions {
  /** The preferred leader of partition 0. Default: the first node that is not fenced. */
  readonly firstLeader?: NodeId;
  /** Nodes that never lead, and get a replica only if the others are too few or span too few racks. */
  readonly fenced?: readonly NodeId[];
}

/**
 * Assigns a new topic's replicas round-robin, preferred leader first, so that leaders and replicas are spread
 * evenly. With nodes 1, 2, 3: p0 → 1,2,3; p1 → 2,3,1; p2 → 3,1,2. No rack gets a second replica of a
 * partition until every rack has one. Nodes without a rack count as a single rack.
 */
export function assignReplicas(
  nodeIds: readonly NodeId[],
  partitionCount: number,
  replicationFactor: number,
  rackOf: (node: NodeId) => string | undefined = () => undefined,
  { firstLeader, fenced = [] }: AssignmentOptions = {},
): NodeId[][] {
  assert(
    nodeIds.every((id, at) => at === 0 || nodeIds[at - 1]! < id),
    "node IDs must be sorted and distinct",
  );
  assert(
    replicationFactor >= 1 && replicationFactor <= nodeIds.length,
    `cannot place ${replicationFactor} replicas on ${nodeIds.length} nodes`,
  );
  const racks = new Set(nodeIds.map(rackOf));
  const unfenced = nodeIds.filter((node) => !fenced.includes(node));
  const inTurn = alternateRacks(unfenced, rackOf);
  const start = firstLeader === undefined ? 0 : Math.max(0, inTurn.indexOf(firstLeader));
  return Array.from({ length: partitionCount }, (_, partition) => {
    const leaderAt = (start + partition) % inTurn.length;
    const candidates = [...inTurn.slice(leaderAt), ...inTurn.slice(0, leaderAt), ...fenced];
    const replicas: NodeId[] = [];
    const taken = new Set<string | undefined>();
    for (let at = 0; replicas.length < replicationFactor; at++) {
      const node = candidates[at % candidates.length]!;
      const rack = rackOf(node);
      if (replicas.includes(node) || (taken.has(rack) && taken.size < racks.size)) continue;
      replicas.push(node);
      taken.add(rack);
    }
    return replicas;
  });
}

/** Interleaves nodes by rack: the first node of each rack, then the second of each, and so on. */
function alternateRacks(
  nodeIds: readonly NodeId[],
  rackOf: (node: NodeId) => string | undefined,
): readonly NodeId[] {
  const round = (node: NodeId): number =>
    nodeIds.filter((other) => other < node && rackOf(other) === rackOf(node)).length;
  return nodeIds.toSorted((a, b) => round(a) - round(b));
}
