import type { NodeId, Offset } from "../../../base/ids.ts";
import { isAlive } from "../../../metadata/index.ts";
import type { ClusterMetadata } from "../../../metadata/index.ts";
import type { FollowerProgress, LedPartition } from "../../replicas/ledPartition.ts";

/**
 * Returns the follower that a consumer in `rack` should read from (KIP-392), or null for the leader. Picks
 * the most caught-up in-sync follower in that rack that has all records before `fetchOffset`. A leader in the
 * same rack takes precedence.
 */
export function preferredReadReplica(
  metadata: ClusterMetadata,
  { metadata: { leader, isr }, followers }: LedPartition,
  rack: string,
  fetchOffset: Offset,
): NodeId | null {
  const isNear = (node: NodeId): boolean => metadata.nodes.get(node)?.rack === rack;
  if (rack === "" || isNear(leader)) return null;
  let best: { readonly node: NodeId; readonly progress: FollowerProgress } | null = null;
  for (const [node, progress] of followers) {
    const isCandidate = isNear(node) && isr.includes(node) && isAlive(metadata, node);
    if (!isCandidate || progress.logEndOffset < fetchOffset) continue;
    if (best === null || isAhead(progress, best.progress)) best = { node, progress };
  }
  return best?.node ?? null;
}

function isAhead(a: FollowerProgress, b: FollowerProgress): boolean {
  if (a.logEndOffset !== b.logEndOffset) return a.logEndOffset > b.logEndOffset;
  return a.caughtUpAtUs > b.caughtUpAtUs;
}
