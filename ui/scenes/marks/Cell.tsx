import { memo } from "react";
import type { ReactNode } from "react";
import { useSceneBox } from "../sceneBox.ts";
import { Label, Span } from "./Label.tsx";
import { hueStyle, placed } from "./paint.ts";
import type { Hue } from "./paint.ts";
import { textWidth } from "./textWidth.ts";

/**
 * "solid" is on disk, "unsynced" has a hatched rim, "lost" is dashed magenta, and "pale" is context. A transaction's
 * record is outlined while "open", and gray once "aborted".
 */
export type CellLook = "solid" | "unsynced" | "lost" | "pale" | "empty" | "open" | "aborted";

interface CellProps {
  /** The top left corner. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly look: CellLook;
  readonly hue: Hue;
  readonly text?: string | undefined;
  /** Defaults to a size that suits the cell. */
  readonly textSize?: number | undefined;
  /** The distance of `text` from the left edge. Default: centered. */
  readonly textStart?: number | undefined;
  /** Small text before `text`, such as "term". Dropped if it does not fit. */
  readonly prefix?: string | undefined;
  /** Small text below `text`, such as "lost". Dropped if it does not fit. */
  readonly note?: string | undefined;
  readonly mark?: string | undefined;
}

/** A log entry or a record. Changes of place and look are animated, so give it a stable key. */
export const Cell = memo(function Cell(props: CellProps): ReactNode {
  const { x, y, width, height, look, hue, text = "", prefix = "", note = "", mark } = props;
  const { small } = useSceneBox();
  const side = Math.min(width, height);
  const rim = Math.max(3, Math.min(9, Math.round(side / 9)));
  const radius = Math.max(3, Math.min(8, side / 8));
  const room = width - (look === "unsynced" ? 2 * rim : 4);
  const strong = { isStrong: true };
  const fitting = (room * 100) / Math.max(1, textWidth(text, 100, strong));
  const suiting = Math.min(Math.max(side * 0.44, Math.min(17, side * 0.56)), small * 2.8, fitting);
  const size = Math.max(small, props.textSize ?? Math.floor(suiting));
  const hasPrefix =
    prefix !== "" && textWidth(`${prefix} `, small) + textWidth(text, size, strong) <= room - 4;
  const hasNote =
    note !== "" &&
    textWidth(note, small) <= room &&
    (text === "" ? 0 : size) + small * 1.2 + 8 <= height;
  const noteY = text === "" ? height / 2 : (height + size * 1.2) / 2 - 1;
  return (
    <g
      className={`mark-cell mark-moves is-${look}`}
      style={{ ...placed(x, y), ...hueStyle(hue) }}
      data-mark={mark}
    >
      <rect className="mark-body" width={width} height={height} rx={radius} />
      {look === "unsynced" ? (
        <rect
          className="fill-stage"
          x={rim}
          y={rim}
          width={room}
          height={height - 2 * rim}
          rx={2}
        />
      ) : null}
      {text === "" ? null : (
        <Label
          x={props.textStart ?? width / 2}
          y={(height - (hasNote ? small * 1.25 : 0)) / 2 - (hasNote ? 1 : 0)}
          anchor={props.textStart === undefined ? "middle" : "start"}
          size={size}
        >
          {hasPrefix ? <Span size={small}>{prefix} </Span> : null}
          <Span isStrong>{text}</Span>
        </Label>
      )}
      {hasNote ? (
        <Label x={width / 2} y={noteY} anchor="middle" size={small}>
          {note}
        </Label>
      ) : null}
    </g>
  );
});
