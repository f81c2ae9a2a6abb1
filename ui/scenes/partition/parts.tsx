import type { ReactNode } from "react";
import { countText } from "../../shared/countText.ts";
import { Cell } from "../marks/Cell.tsx";
import { Label } from "../marks/Label.tsx";
import type { Hue } from "../marks/paint.ts";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import type { TextStyle } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { cellX, isInside, middleX, offsetsOf } from "./layout.ts";
import type { Area, Columns } from "./layout.ts";
import { recordMark } from "./picture.ts";
import type { CellPicture, Phrase, RecordPicture } from "./picture.ts";

/** The small parts that both figures are made of. */

interface FittedProps extends TextStyle {
  readonly phrase: Phrase;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly anchor?: "start" | "middle" | "end";
  readonly isSmall?: boolean;
  readonly mark?: string | undefined;
}

/** The longest wording of a phrase that fits, or nothing. */
export function Fitted({ phrase, width, isSmall = false, ...label }: FittedProps): ReactNode {
  const { small, text } = useSceneBox();
  const size = isSmall ? small : text;
  const words = firstFitting(phrase.texts, width, size, label);
  return words === "" ? null : (
    <Label {...label} size={size} tone={phrase.tone}>
      {words}
    </Label>
  );
}

interface RecordProps extends Area {
  readonly record: RecordPicture;
  readonly note?: string;
  readonly hue?: Hue;
}

export function RecordCell({ record, note, hue = "record", ...area }: RecordProps): ReactNode {
  const { small, large } = useSceneBox();
  const text = firstFitting(record.labels, area.width - 4, small, { isStrong: true });
  return (
    <Cell
      {...area}
      look={record.look}
      hue={hue}
      text={text}
      textSize={hue === "ink" ? Math.min(large, Math.floor(area.width / 5.4)) : undefined}
      note={note}
      mark={recordMark(record)}
    />
  );
}

/** The width of a chip: a record outside a log. */
export function chipWidth({ labels }: RecordPicture, height: number, small: number): number {
  const label = firstFitting(labels, 3 * height, small, { isStrong: true });
  const size = Math.max(small, 0.42 * height, Math.min(17, 0.56 * height));
  return Math.max(height, textWidth(label, size, { isStrong: true }) + size * 0.8);
}

interface ChipsProps extends Area {
  readonly records: readonly RecordPicture[];
}

/** The newest records that fit in a line, with the left edge of each and the end of the last. */
export function placeChips({ records, x, width, height }: ChipsProps, small: number) {
  const widths = records.map((record) => chipWidth(record, height, small));
  const from = widths.findIndex(
    (_, at) => widths.slice(at).reduce((sum, one) => sum + one + CHIP_GAP, 0) <= width + CHIP_GAP,
  );
  let end = x;
  const chips = (from === -1 ? [] : records.slice(from)).map((record, at) => {
    const chip = { record, index: from + at, x: end, width: widths[from + at]! };
    end += chip.width + CHIP_GAP;
    return chip;
  });
  return { chips, end };
}

const CHIP_GAP = 4;

export function Chips(props: ChipsProps): ReactNode {
  return placeChips(props, useSceneBox().small).chips.map(({ index, ...chip }) => (
    <RecordCell key={index} {...chip} y={props.y} height={props.height} />
  ));
}

interface CellsProps {
  readonly cells: readonly CellPicture[];
  readonly columns: Columns;
  readonly y: number;
  readonly height: number;
  /** Offsets below this one get an outline if they have no record. */
  readonly outlinedTo?: number;
}

export function Cells({ cells, columns, y, height, outlinedTo = 0 }: CellsProps): ReactNode {
  const areaOf = (offset: number): Area => ({
    x: cellX(columns, offset),
    y,
    width: columns.cellWidth,
    height,
  });
  const lastOffset = cells.at(-1)?.offset ?? -1;
  const vacant = offsetsOf(columns).filter((offset) => offset > lastOffset && offset < outlinedTo);
  return (
    <>
      {vacant.map((offset) => (
        <Cell key={offset} {...areaOf(offset)} look="empty" hue="record" />
      ))}
      {cells
        .filter(({ offset }) => isInside(columns, offset))
        .map((cell) => (
          <g key={cell.id} className="mark-appears">
            <RecordCell
              record={cell}
              note={cell.note}
              hue={cell.isSuspect ? "warn" : cell.isMarker ? "ink" : "record"}
              {...areaOf(cell.offset)}
            />
          </g>
        ))}
    </>
  );
}

/** The word "offset" goes left of the numbers if `hasRoomLeft`, and otherwise into the first column. */
export function Offsets(props: { columns: Columns; y: number; hasRoomLeft: boolean }): ReactNode {
  const { columns, y, hasRoomLeft } = props;
  const { small } = useSceneBox();
  return (
    <g className="mark-quiet">
      {hasRoomLeft ? (
        <Label x={columns.left - 6} y={y} anchor="end" size={small}>
          offset
        </Label>
      ) : null}
      {offsetsOf(columns).map((offset, at) => {
        const number = countText(offset);
        const texts = at === 0 && !hasRoomLeft ? [`offset ${number}`, number] : [number];
        return (
          <Label
            key={offset}
            x={middleX(columns, offset)}
            y={y}
            anchor="middle"
            size={small}
            mark={`offset:${offset}`}
          >
            {firstFitting(texts, 1.4 * columns.pitch, small)}
          </Label>
        );
      })}
    </g>
  );
}
