import type { ReactNode } from "react";
import { Label } from "../marks/Label.tsx";
import type { Tone } from "../marks/paint.ts";
import type { Point } from "./readyLayout.ts";

interface LinesProps {
  /** The middle of the block. */
  readonly at: Point;
  readonly lines: readonly string[];
  readonly size: number;
  readonly tone: Tone;
  readonly isStrong?: boolean;
  readonly mark?: string;
}

/** Centered lines of text. */
export function Lines({ at: [x, y], lines, mark, ...style }: LinesProps): ReactNode {
  const pitch = style.size * 1.25;
  return (
    <g data-mark={mark}>
      {lines.map((line, row) => (
        <Label
          key={row}
          x={x}
          y={y + (row - (lines.length - 1) / 2) * pitch}
          anchor="middle"
          {...style}
        >
          {line}
        </Label>
      ))}
    </g>
  );
}
