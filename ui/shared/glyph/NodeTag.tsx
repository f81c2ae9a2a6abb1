import { useView } from "../../pageContext.ts";
import { Crown } from "./Crown.tsx";

interface NodeTagProps {
  readonly node: string;
  readonly y: number;
  /** Less than 16 when rows are tightly packed. */
  readonly height?: number;
  /** False next to partitions, where the controller could be mistaken for their leader. */
  readonly showsCrown?: boolean;
}

/** A node's name at the start of a row, with a crown if it is the controller. */
export function NodeTag({ node, y, height = 16, showsCrown = true }: NodeTagProps) {
  const selected = useView((state) => state.selectedNode === node);
  const down = useView((state) => state.world?.nodes[node]?.process !== "running");
  const leads = useView((state) => showsCrown && state.world?.summary.leader === node);
  const ink = selected ? "fill-inverse" : down ? "fill-ink-2" : "fill-ink";
  return (
    <g>
      {selected ? (
        <rect className="fill-ink" x="0" y={y - height / 2} width="24" height={height} rx="4" />
      ) : null}
      <text className={`${height < 16 ? "t-ms" : "t-s"} middle ${ink}`} x="12" y={y + 0.5}>
        {node}
      </text>
      {leads ? <Crown x={31.5} y={y + 4} small /> : null}
    </g>
  );
}
