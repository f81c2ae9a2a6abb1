import { required } from "../../base/assert.ts";
import type { NodeId } from "../../base/ids.ts";
import { aliveIds, isMember, targetOf } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";

/** A partition's new replicas, with the preferred leader first. */
export interface Move {
  readonly of: PartitionMetadata;
  readonly replicas: readonly NodeId[];
}

/**
 * Plans an even spread of replicas that copies as little data as possible, and returns the partitions that
 * change. It first replaces replicas on removed nodes. It then moves replicas from the most to the least
 * loaded nodes until the counts differ by at most one, unless a partition would span fewer racks. Finally, it
 * balances the preferred leaders among the existing replicas, which copies nothing. Fenced nodes receive no
 * replicas.
 */
export function planRebalance(metadata: ClusterMetadata): Move[] {
  const spread = new Map([...metadata.partitions.values()].map((of) => [of, [...targetOf(of)]]));
  const alive = aliveIds(metadata);
  const loads = new Map(alive.map((node) => [node, 0]));
  for (const of of metadata.partitions.values()) {
    for (const node of targetOf(of)) if (loads.has(node)) addLoad(loads, node, 1);
  }
  for (const [of, replicas] of spread) {
    if (!replaceLost(metadata, replicas, loads)) spread.delete(of);
  }
  const lists = [...spread.values()];
  const stuck: Stuck = new Map();
  while (moveOne(metadata, lists, loads, stuck));
  const leads = new Map(alive.map((node) => [node, 0]));
  for (const [first] of lists) {
    if (first !== undefined && leads.has(first)) addLoad(leads, first, 1);
  }
  while (moveLeadership(lists, leads));
  return [...spread]
    .filter(([of, replicas]) => targetOf(of).join() !== replicas.join())
    .map(([of, replicas]) => ({ of, replicas }));
}

/** Returns false if there are too few nodes, in which case the partition is left unchanged. */
function replaceLost(
  metadata: ClusterMetadata,
  replicas: NodeId[],
  loads: Map<NodeId, number>,
): boolean {
  for (const [at, node] of replicas.entries()) {
    if (isMember(metadata, node)) continue;
    const candidates = ascending(loads).filter((candidate) => !replicas.includes(candidate));
    const addsRack = (candidate: NodeId) => isAloneInRack(metadata, candidate, replicas, node);
    const successor = candidates.find(addsRack) ?? candidates[0];
    if (successor === undefined) return false;
    replicas[at] = successor;
    addLoad(loads, successor, 1);
  }
  return true;
}

/** Node pairs between which no partition can move, cached to avoid repeating the search for each move. */
type Stuck = Map<string, readonly [from: NodeId, to: NodeId]>;

/**
 * Moves one replica from the most loaded node to the least loaded one. The source has more partitions than
 * the target, so at least one can move, unless every candidate would then span fewer racks.
 */
function moveOne(
  metadata: ClusterMetadata,
  spread: readonly NodeId[][],
  loads: Map<NodeId, number>,
  stuck: Stuck,
): boolean {
  const nodes = ascending(loads);
  for (const to of nodes) {
    for (const from of nodes.toReversed()) {
      if (loadOf(loads, from) - loadOf(loads, to) < 2) break;
      const pair = `${from} ${to}`;
      if (stuck.has(pair)) continue;
      const isMovable = (replicas: readonly NodeId[]) => canMove(metadata, replicas, from, to);
      // Prefer a follower, because moving the preferred leader would also move the leadership.
      const replicas =
        spread.find((one) => one[0] !== from && isMovable(one)) ?? spread.find(isMovable);
      if (replicas === undefined) {
        stuck.set(pair, [from, to]);
        continue;
      }
      replicas[replicas.indexOf(from)] = to;
      addLoad(loads, from, -1);
      addLoad(loads, to, 1);
      for (const [other, nodes] of stuck) {
        if (canMove(metadata, replicas, ...nodes)) stuck.delete(other);
      }
      return true;
    }
  }
  return false;
}

/**
 * Moves one preferred leadership from the node that has the most to one that has the fewest, via other nodes
 * if necessary.
 */
function moveLeadership(spread: readonly NodeId[][], leads: Map<NodeId, number>): boolean {
  const nodes = ascending(leads);
  for (const from of nodes.toReversed()) {
    const reached = reachableFrom(from, spread, leads);
    const to = nodes.find(
      (node) => loadOf(leads, from) - loadOf(leads, node) >= 2 && reached.has(node),
    );
    if (to === undefined) continue;
    for (let node = to; node !== from;) {
      const replicas = required(
        reached.get(node),
        "Every node on the path must have been reached.",
      );
      const before = required(replicas[0], "A partition must have a replica.");
      replicas[replicas.indexOf(node)] = before;
      replicas[0] = node;
      node = before;
    }
    addLoad(leads, from, -1);
    addLoad(leads, to, 1);
    return true;
  }
  return false;
}

/**
 * Maps each node that can take over a leadership, directly or indirectly, to the replica list of the
 * partition that would move to it.
 */
function reachableFrom(
  from: NodeId,
  spread: readonly NodeId[][],
  leads: ReadonlyMap<NodeId, number>,
): Map<NodeId, NodeId[]> {
  const reached = new Map<NodeId, NodeId[]>();
  const queue = [from];
  for (const leader of queue) {
    for (const replicas of spread) {
      if (replicas[0] !== leader) continue;
      for (const node of replicas) {
        if (node === from || reached.has(node) || !leads.has(node)) continue;
        reached.set(node, replicas);
        queue.push(node);
      }
    }
  }
  return reached;
}

/** Whether the replica can move without reducing the number of racks that the partition spans. */
function canMove(
  metadata: ClusterMetadata,
  replicas: readonly NodeId[],
  from: NodeId,
  to: NodeId,
): boolean {
  if (!replicas.includes(from) || replicas.includes(to)) return false;
  return (
    isAloneInRack(metadata, to, replicas, from) || !isAloneInRack(metadata, from, replicas, from)
  );
}

/** Whether no replica other than `leaving` is in the same rack as `node`. */
function isAloneInRack(
  { nodes }: ClusterMetadata,
  node: NodeId,
  replicas: readonly NodeId[],
  leaving: NodeId,
): boolean {
  const rack = nodes.get(node)?.rack;
  return replicas.every((other) => other === leaving || nodes.get(other)?.rack !== rack);
}

function loadOf(loads: ReadonlyMap<NodeId, number>, node: NodeId): number {
  return required(loads.get(node), "Only live nodes may take part in a rebalance.");
}

function addLoad(loads: Map<NodeId, number>, node: NodeId, count: number): void {
  loads.set(node, loadOf(loads, node) + count);
}

/** Sorts nodes by load, then by id. */
function ascending(loads: ReadonlyMap<NodeId, number>): NodeId[] {
  return [...loads].sort((a, b) => a[1] - b[1] || a[0] - b[0]).map(([node]) => node);
}
