import type { Comparison, Ladder, LadderSpan } from "@chronik/core/workshop";
import type { CSSProperties, ReactNode } from "react";
import { hatchClass, messageHue, termClass } from "../../../shared/glyph/hues.ts";
import { MessageGlyph } from "../../../shared/glyph/MessageGlyph.tsx";
import { textWidth } from "../../../scenes/marks/textWidth.ts";
import {
  NOTE_LINE_HEIGHT,
  NOTE_SIZE,
  areCaptionsStaggered,
  arrowShapes,
  frameOf,
  noteShapes,
  widthOf,
} from "./geometry.ts";
import type { ArrowShape, Frame } from "./geometry.ts";
import { Glyph } from "./Glyph.tsx";

interface LadderDrawingProps {
  readonly comparison: Comparison;
  readonly ladder: Ladder;
  /** The top of each row in the schedule. */
  readonly tops: readonly number[];
  readonly stretch: number;
  /** The part of the schedule that the drawing covers. */
  readonly box: {
    readonly left: number;
    readonly top: number;
    readonly width: number;
    readonly height: number;
  };
  /** The height, in the coordinates of `tops`, at which the box starts. Defaults to 0. */
  readonly from?: number;
  /** Fades the drawing above this height. */
  readonly fadedUntil?: number;
}

/** One run, drawn over the rows of the schedule. `Story` is its text alternative. */
export function LadderDrawing({
  comparison,
  ladder,
  tops,
  stretch,
  box,
  from = 0,
  fadedUntil = 0,
}: LadderDrawingProps): ReactNode {
  const frame = frameOf(box.width, comparison.lanes.length, tops, stretch);
  const stateRow = comparison.rows.length - 1;
  const arrows = arrowShapes(ladder, frame);
  const isStaggered = areCaptionsStaggered(ladder, frame.gap, stateRow);
  const spans = ladder.spans.toSorted(
    (a, b) => Number(a.kind === "unsynced") - Number(b.kind === "unsynced"),
  );
  return (
    <svg
      className={`ladder-drawing ${ladder.isViolated ? "tone-bad" : "tone-ok"}`}
      style={{ ...box, "--faded-until": `${fadedUntil}px` } as CSSProperties}
      viewBox={`0 ${from}  ${box.width} ${box.height}`}
      aria-hidden="true"
    >
      {spans.map((span, at) => (
        <Span key={at} span={span} frame={frame} />
      ))}
      {arrows.map(({ arrow, from: start, to }, at) => (
        <path
          key={at}
          className={`none w125 stroke-${messageHue(arrow.kind)}${messageHue(arrow.kind) === "vote" ? " dash" : ""}`}
          d={`M${start.x} ${start.y}L${to.x} ${to.y}`}
          markerEnd={arrow.fate === "arrived" ? `url(#tip-${messageHue(arrow.kind)})` : undefined}
        />
      ))}
      {ladder.marks.map((mark, at) => {
        const { x, y } = frame.pointOf(mark);
        const half = Math.max(14, widthOf(mark.glyph) / 2) + 4;
        const [above, below] = mark.glyph.kind === "node" ? [26, 17] : [15, 15];
        const captionHalf = textWidth(mark.note, NOTE_SIZE, { isStrong: true }) / 2 + 2;
        const captionY = below + 9 + (isStaggered && mark.lane % 2 === 1 ? NOTE_LINE_HEIGHT : 0);
        return (
          <g key={at} transform={`translate(${x} ${y})`}>
            <Glyph glyph={mark.glyph} isReplica={comparison.partition !== null} />
            {mark.isFaulty ? (
              <rect
                className="none stroke-bad w15"
                x={-half}
                y={-above}
                width={2 * half}
                height={above + below}
                rx={6}
              />
            ) : null}
            {mark.row === stateRow ? (
              <text
                className={`middle ${mark.isFaulty ? "t-bad-s" : "t-m"}`}
                x={Math.max(0, captionHalf - x) - Math.max(0, x + captionHalf - box.width)}
                y={captionY}
              >
                {mark.note}
              </text>
            ) : null}
          </g>
        );
      })}
      {arrows.map((shape, at) => (
        <Message key={at} {...shape} />
      ))}
      {noteShapes(ladder, frame, arrows, stateRow).map(({ x, y, lines, isFaulty }, at) =>
        lines.map((line, index) => (
          <text
            key={`${at} ${index}`}
            className={`middle halo ${isFaulty ? "t-bad-s" : "t-m"}`}
            x={x}
            y={y + (index - (lines.length - 1) / 2) * NOTE_LINE_HEIGHT}
          >
            {line}
          </text>
        )),
      )}
      {ladder.remarks.map((remark, row) =>
        remark === "" ? null : (
          <foreignObject key={row} x={0} y={(tops[row] ?? 0) + 4} width={box.width} height={18}>
            <p className="ladder-remark cut-short">{remark}</p>
          </foreignObject>
        ),
      )}
    </svg>
  );
}

function Span({
  span: { kind, from, to, term, label = "" },
  frame,
}: {
  span: LadderSpan;
  frame: Frame;
}): ReactNode {
  const { x, y: top } = frame.pointOf(from);
  const { y: bottom } = frame.pointOf(to);
  switch (kind) {
    case "up":
      return (
        <path
          className={term === null ? "stroke-line thin" : `w2 stroke-${termClass(term)}`}
          d={`M${x} ${top}V${bottom}`}
        />
      );
    case "down":
      return <path className="stroke-line w2 dash-pre" d={`M${x} ${top}V${bottom}`} />;
    case "unsynced":
      return (
        <rect
          className={hatchClass(term ?? 0)}
          x={x - 5}
          y={top}
          width={10}
          height={Math.max(0, bottom - top)}
        />
      );
    case "cut": {
      const middle = x + frame.gap / 2;
      return (
        <>
          <g className="stroke-ink-2 w15">
            <path className="dash-cut" d={`M${middle} ${top}V${bottom}`} />
            <path d={`M${middle - 4} ${top}h8M${middle - 4} ${bottom}h8`} />
          </g>
          {label === "" ? null : (
            <text className="t-m middle halo" x={middle} y={top - 6}>
              {label}
            </text>
          )}
        </>
      );
    }
  }
}

function Message({ arrow, label }: ArrowShape): ReactNode {
  const { kind, answer, refused, fate, fault, title } = arrow;
  return (
    <g className="ladder-message" transform={`translate(${label.x} ${label.y})`}>
      <title>{title}</title>
      <MessageMark
        kind={kind}
        answer={answer}
        refused={refused}
        lost={fate === "lost"}
        held={fault === "held"}
        duplicate={fault === "duplicate"}
      />
    </g>
  );
}

/** The stage's message glyph, at the ladder's size. */
export function MessageMark(props: Parameters<typeof MessageGlyph>[0]): ReactNode {
  return (
    <g className="ladder-letter" transform="scale(0.82)">
      <MessageGlyph {...props} />
    </g>
  );
}
