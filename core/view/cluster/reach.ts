import { isLinkCut } from "../../base/links.ts";
import { isActive } from "../narration/status/sceneWords.ts";
import type { Scene } from "../narration/status/sentence.ts";
import type { NodeView } from "../model/node.ts";
import { obstacleTo } from "./obstacle.ts";

/**
 * Returns the active voters that can exchange messages with the leader, including the leader if it is a
 * voter.
 */
export function reachableVoters(
  scene: Scene,
  leader: string,
  voters: readonly NodeView[],
): NodeView[] {
  return voters.filter(
    (node) =>
      !obstacleTo(leader, node.name, !isActive(node), (from, to) => isLinkCut(scene, from, to)),
  );
}

/** Why a node is unavailable to the leader, in the order used in sentences. */
export const NODE_FAULTS = [
  "down",
  "unreachable",
  "partly reachable",
  "paused",
  "out of service",
] as const;
type NodeFault = (typeof NODE_FAULTS)[number];

/** Returns null if the node is available. */
export function faultOf(scene: Scene, node: NodeView, leader: string): NodeFault | null {
  if (node.process !== "running") return "down";
  if (node.isPaused) return "paused";
  if (node.isOutOfService) return "out of service";
  const isCutThere = isLinkCut(scene, leader, node.name);
  if (isCutThere !== isLinkCut(scene, node.name, leader)) return "partly reachable";
  return isCutThere ? "unreachable" : null;
}
