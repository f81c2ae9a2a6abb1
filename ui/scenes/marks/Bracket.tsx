import type { ReactNode } from "react";
import { toneClass } from "./paint.ts";
import type { Tone } from "./paint.ts";

interface BracketProps {
  /** The side of the content that the bracket is on. Its tips point toward the content. */
  readonly side: "top" | "bottom" | "left" | "right";
  /** The spine's y for "top" and "bottom", and its x otherwise. */
  readonly at: number;
  readonly from: number;
  readonly to: number;
  readonly tone?: Tone;
  readonly weight?: number;
  /** The length of the tips. Long tips get round corners. */
  readonly tip?: number;
  readonly mark?: string | undefined;
}

export function Bracket(props: BracketProps): ReactNode {
  const { side, at, from, to, tone = "ink", weight = 3, tip = 7, mark } = props;
  const sign = side === "top" || side === "left" ? 1 : -1;
  const round = tip > 8 ? Math.min(8, (to - from) / 2) : 0;
  const point = (along: number, inward: number): string =>
    side === "top" || side === "bottom"
      ? `${along} ${at + sign * inward}`
      : `${at + sign * inward} ${along}`;
  const d =
    `M${point(from, tip)}L${point(from, round)}Q${point(from, 0)} ${point(from + round, 0)}` +
    `L${point(to - round, 0)}Q${point(to, 0)} ${point(to, round)}L${point(to, tip)}`;
  return (
    <path
      className={`mark-stroke mark-reshapes ${toneClass(tone)}`}
      strokeWidth={weight}
      d={d}
      data-mark={mark}
    />
  );
}
