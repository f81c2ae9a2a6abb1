import { memo } from "react";
import type { ReactNode } from "react";
import { textSize, useSceneBox } from "../sceneBox.ts";
import { toneClass } from "./paint.ts";
import type { Tone } from "./paint.ts";
import type { TextStyle } from "./textWidth.ts";

interface SpanProps extends TextStyle {
  /** In pixels. A label defaults to the box's `text` size, and is never smaller than its `small` size. */
  readonly size?: number | undefined;
  /** Defaults to the color of the enclosing mark. */
  readonly tone?: Tone | undefined;
  readonly children: ReactNode;
}

interface LabelProps extends SpanProps {
  readonly x: number;
  /** The middle of the line. */
  readonly y: number;
  readonly anchor?: "start" | "middle" | "end";
  readonly mark?: string | undefined;
}

/** One line of text. */
export const Label = memo(function Label(props: LabelProps): ReactNode {
  const { x, y, anchor = "start", mark, size, ...span } = props;
  const { small, text } = useSceneBox();
  const style = { ...textSize(Math.max(small, size ?? text)), textAnchor: anchor };
  return (
    <text className={classes(span)} x={x} y={y} style={style} data-mark={mark}>
      {span.children}
    </text>
  );
});

/** Part of a label, in another style. */
export function Span({ size, ...span }: SpanProps): ReactNode {
  return (
    <tspan className={classes(span)} style={size === undefined ? undefined : textSize(size)}>
      {span.children}
    </tspan>
  );
}

function classes({ tone, isStrong, isCode }: SpanProps): string {
  return ["mark-text", tone && toneClass(tone), isStrong && "mark-strong", isCode && "mark-code"]
    .filter(Boolean)
    .join(" ");
}
