import type { PartitionView } from "@chronik/core/view";
import { SmallReplica } from "../shared/glyph/SmallReplica.tsx";

interface MatrixReplicaProps {
  readonly partition: PartitionView;
  readonly node: string;
  readonly isDown: boolean;
  readonly x: number;
  readonly y: number;
  /** The width in pixels. */
  readonly size: number;
}

/** Narrower columns have no room for a square and its pennant. */
const SQUARE_MIN = 6;

/** A replica's mark, or in a narrow column a bar: tall for the partition leader, and pale outside the ISR. */
export function MatrixReplica({ partition, node, isDown, x, y, size }: MatrixReplicaProps) {
  const look =
    partition.leader === node ? "leader" : partition.isr.includes(node) ? "inIsr" : "outOfIsr";
  if (size >= SQUARE_MIN)
    return <SmallReplica x={x} y={y + size / 4} size={size} look={look} isDown={isDown} />;
  const height = look === "leader" ? 10 : 4;
  return (
    <rect
      className={isDown ? "fill-bad" : BARS[look]}
      x={x - size / 2}
      y={y - height / 2}
      width={size}
      height={height}
    />
  );
}

const BARS = {
  leader: "fill-ink",
  inIsr: "fill-line",
  outOfIsr: "none stroke-line thin dash-tiny",
};
