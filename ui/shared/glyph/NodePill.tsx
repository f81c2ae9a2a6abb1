import { useView } from "../../pageContext.ts";

/** A node's name. The selected node is highlighted in every panel. */
export function NodePill({ node }: { node: string }) {
  const selected = useView((state) => state.selectedNode === node);
  const down = useView((state) => state.world?.nodes[node]?.process !== "running");
  const state = selected ? "selected" : down ? "down" : "";
  return <span className={`node-pill ${state}`}>{node}</span>;
}
