import type { ReactNode } from "react";
import { useSceneBox } from "../sceneBox.ts";
import { Arrow } from "./Arrow.tsx";
import { Label } from "./Label.tsx";
import { placed, toneClass } from "./paint.ts";
import { textWidth } from "./textWidth.ts";

interface PositionLineProps {
  readonly x: number;
  /** The middle of the label, which is twice as high as the box's `text` size. */
  readonly y: number;
  /** The other end of the line, above or below the label. */
  readonly toY: number;
  /** For example "High watermark 3". */
  readonly label: string;
  readonly tone?: "ink" | "client";
  /** The old position and its value. A move to the left is drawn as a loss. */
  readonly was?: { readonly x: number; readonly value: number | string } | null | undefined;
  /** The range that the labels stay in; defaults to the box. */
  readonly within?: readonly [left: number, right: number];
  readonly mark: string;
}

const GAP = 8;
const ARROW_MIN = 14;

/** A commit index, a high watermark or a consumer's position. It slides when it moves. */
export function PositionLine(props: PositionLineProps): ReactNode {
  const { x, y, toY, label, tone = "ink", was, mark } = props;
  const { width, text } = useSceneBox();
  const [left, right] = props.within ?? [0, width];
  const half = textWidth(label, text, { isStrong: true }) / 2 + text * 0.6;
  const middle = Math.max(left + half, Math.min(right - half, x));
  return (
    <g data-mark={mark}>
      <g className={`mark-moves ${toneClass(tone)}`} style={placed(x, y)}>
        <path className="mark-stroke" strokeWidth={3} d={`M0 0V${toY - y}`} />
      </g>
      <g className={`mark-moves ${toneClass(tone)}`} style={placed(middle, y)}>
        <rect fill="currentColor" x={-half} y={-text} width={2 * half} height={2 * text} rx={5} />
        <Label x={0} y={0} anchor="middle" tone="inverse" isStrong>
          {label}
        </Label>
      </g>
      {was == null || was.x === x ? null : (
        <Was
          was={was}
          y={y}
          isLoss={was.x > x}
          label={[middle - half, middle + half]}
          within={[left, right]}
        />
      )}
    </g>
  );
}

interface WasProps {
  readonly was: NonNullable<PositionLineProps["was"]>;
  readonly y: number;
  readonly isLoss: boolean;
  readonly label: readonly [left: number, right: number];
  readonly within: readonly [left: number, right: number];
}

/** "was 5" beside the label, on an arrow from the old position if there is room for one. */
function Was({ was, y, isLoss, label, within }: WasProps): ReactNode {
  const words = `was ${was.value}`;
  const half = textWidth(words, useSceneBox().text) / 2 + GAP;
  const fitsRight = label[1] + 2 * half <= within[1];
  const fitsLeft = label[0] - 2 * half >= within[0];
  const side = (isLoss ? fitsRight || !fitsLeft : fitsRight && !fitsLeft) ? 1 : -1;
  const edge = side === 1 ? label[1] : label[0];
  const hasArrow = (was.x - edge) * side >= 2 * (half + ARROW_MIN);
  const middle = hasArrow ? (was.x + edge) / 2 : edge + side * half;
  const tone = isLoss ? "bad" : "quiet";
  return (
    <g className={`mark-appears ${toneClass(tone)}`}>
      <Label x={middle} y={y} anchor="middle">
        {words}
      </Label>
      {hasArrow ? (
        <>
          <Arrow
            from={[middle - side * half, y]}
            to={[edge + side * 6, y]}
            tone={tone}
            weight={1.5}
          />
          <path
            className="mark-stroke"
            strokeWidth={1.5}
            d={`M${middle + side * half} ${y}H${was.x}m0-7v14`}
          />
        </>
      ) : null}
    </g>
  );
}
