import { memo } from "react";
import type { ReactNode } from "react";
import type { Condition } from "./condition.ts";
import { NodeFace } from "./NodeFace.tsx";
import { placed } from "./paint.ts";
import { Pennant } from "./Pennant.tsx";

interface ReplicaProps {
  /** The center. */
  readonly x: number;
  readonly y: number;
  readonly size: number;
  readonly name: string;
  /** The text inside; defaults to the name. */
  readonly text?: string;
  /** The pennant adds 0.42 sizes above the square. */
  readonly isLeader: boolean;
  readonly condition?: Condition;
}

/** A replica is a square: solid with a pennant for the partition leader, outlined for a follower. */
export const Replica = memo(function Replica(props: ReplicaProps): ReactNode {
  const { x, y, size, name, text = name, isLeader, condition = "up" } = props;
  const half = size / 2;
  const isAlive = condition === "up" || condition === "paused";
  const look = isAlive ? (isLeader ? "solid" : "follower") : condition;
  return (
    <g
      className={`mark-node mark-moves is-${look}`}
      style={placed(x, y)}
      data-mark={`node:${name}${isLeader ? " partition-leader" : ""}`}
    >
      <rect className="mark-body" x={-half} y={-half} width={size} height={size} rx={size * 0.15} />
      {isLeader ? <Pennant x={-size * 0.12} y={-half} height={size * 0.42} /> : null}
      <NodeFace text={text} condition={condition} half={half} />
    </g>
  );
});
