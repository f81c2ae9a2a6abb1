import type { ReactNode } from "react";

interface CylinderProps {
  /** The top left corner. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  /** The height of the lid; contents go below it. */
  readonly lid: number;
}

/** A disk. */
export function Cylinder({ x, y, width, height, lid }: CylinderProps): ReactNode {
  const arc = `a${width / 2} ${lid / 2} 0 0`;
  const start = `M${x} ${y + lid / 2}`;
  return (
    <g className="mark-vessel" data-mark="disk">
      <path d={`${start}${arc} 1 ${width} 0v${height - lid}${arc} 1 ${-width} 0z`} />
      <path fill="none" d={`${start}${arc} 0 ${width} 0`} />
    </g>
  );
}
