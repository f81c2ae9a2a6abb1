/**
 * Defines reachability: `node` reaches `peer` unless the peer is `halted` (down, paused or out of service) or
 * either direction is cut. A lossy link is no obstacle. An obstacle is the fault to blame, or just `true`.
 */
export function obstacleTo<Node, Obstacle>(
  node: Node,
  peer: Node,
  halted: Obstacle,
  cutOf: (from: Node, to: Node) => Obstacle,
): Obstacle {
  return halted || cutOf(node, peer) || cutOf(peer, node);
}
