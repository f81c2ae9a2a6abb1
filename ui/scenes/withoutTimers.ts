import type { NodeView, WorldView } from "@chronik/core/view";

/** Every heartbeat resets an election timer, which must not redraw a picture that does not show it. */
export const withoutTimer = (node: NodeView): NodeView => ({
  ...node,
  timer: null,
  pausedTimer: null,
});

export const withoutTimers = ({ nodes }: WorldView): WorldView["nodes"] =>
  Object.fromEntries(Object.values(nodes).map((node) => [node.name, withoutTimer(node)]));
