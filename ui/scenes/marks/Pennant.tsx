import type { ReactNode } from "react";

/** The partition leader's pennant. `x` and `y` give the foot of its pole. */
export function Pennant({ x, y, height }: { x: number; y: number; height: number }): ReactNode {
  return (
    <path
      className="mark-pennant"
      transform={`translate(${x} ${y}) scale(${height / 22})`}
      d="M-1.2 0v-22l19.2 7-16.8 6.5V0z"
    />
  );
}
