import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { Label, Span } from "../marks/Label.tsx";
import { placed, toneClass } from "../marks/paint.ts";
import { RaftNode } from "../marks/RaftNode.tsx";
import { firstFitting, textWidth, wrapped, STRONG } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { spanOf } from "./layout.ts";
import type { LogLayout } from "./layout.ts";
import type { LogParts } from "./LogGuides.tsx";
import type { Row } from "./picture.ts";
import { RowCells } from "./RowCells.tsx";

export interface RowParts extends LogParts {
  readonly row: Row;
}

/** A node with its log, its note and its state machine. The origin is at the top of its cells. */
export function NodeRow({ y, ...parts }: RowParts & { readonly y: number }): ReactNode {
  const { row, layout } = parts;
  const { radius, cellHeight, isStacked, columns, rowGap } = layout;
  const height = Math.max(2 * radius, cellHeight) + Math.min(6, rowGap);
  return (
    <g className="mark-moves" style={placed(0, y)}>
      <Actionable
        of={`node:${row.name}`}
        label={`${row.name}, ${row.title.toLowerCase()}, term ${row.term}`}
        x={1}
        y={(cellHeight - height) / 2}
        width={(columns[0]?.x ?? 0) - 5}
        height={height}
      >
        <RaftNode
          x={radius + 4}
          y={cellHeight / 2}
          radius={radius}
          name={row.name}
          role={row.role}
          condition={row.condition}
        />
        {isStacked ? null : <Status {...parts} />}
      </Actionable>
      <RowCells {...parts} />
      {isStacked ? <StackedWords {...parts} /> : <SideNote {...parts} />}
      {isStacked ? null : <MessageArrow {...parts} />}
      <Machine {...parts} />
    </g>
  );
}

function Status({ row, layout }: RowParts): ReactNode {
  const { small, text } = useSceneBox();
  const x = 2 * layout.radius + 4 + small * (small < text ? 0.8 : 0.45);
  const middle = layout.cellHeight / 2;
  const hasTwoLines = layout.cellHeight + layout.rowGap >= 2.3 * text;
  const step = hasTwoLines ? Math.min(0.68 * text, layout.cellHeight / 3.4 + 2) : 0;
  const isDown = row.condition !== "up";
  return (
    <g data-mark={`term:${row.term}`}>
      <Label
        x={x}
        y={middle - step}
        tone={isDown ? "quiet" : "ink"}
        isStrong={row.isEmphasized && !isDown}
      >
        {row.title}
      </Label>
      {hasTwoLines ? (
        <Label
          x={x}
          y={middle + step}
          tone={row.isEmphasized ? "ink" : "quiet"}
          isStrong={row.isEmphasized && isDown}
        >
          {row.subtitle}
        </Label>
      ) : null}
    </g>
  );
}

/** The note beside a row, with a line to its entry. */
function SideNote({ row, layout }: RowParts): ReactNode {
  const { small, text, large } = useSceneBox();
  const { note } = row;
  const { x, width } = layout.notes;
  if (note === null) return null;
  const size = note.isFocus && small < text ? large : text;
  if (textWidth(note.title, size, STRONG) > width) return null;
  const room = layout.cellHeight + layout.rowGap - 4;
  const lines = note.lines
    .filter((line) => textWidth(line, text) <= width)
    .slice(0, Math.max(0, Math.floor(room / (1.15 * text)) - 1));
  const step = Math.min(1.35 * text, room / (lines.length + 1));
  const middle = layout.cellHeight / 2;
  const top = middle - (lines.length * step) / 2;
  return (
    <g key={note.title} className="mark-appears" data-mark={note.mark}>
      <NoteLine row={row} layout={layout} />
      <Label x={x} y={top} size={size} tone={note.tone} isStrong>
        {note.title}
      </Label>
      {lines.map((line, at) => (
        <Label
          key={line}
          x={x}
          y={top + (at + 1) * step}
          tone={note.tone === "bad" ? "bad" : "quiet"}
        >
          {line}
        </Label>
      ))}
    </g>
  );
}

/** The y of a line that passes below a row's cells. */
const belowCells = ({ cellHeight, rowGap }: LogLayout): number =>
  cellHeight + Math.max(3, rowGap * 0.36);

/** Joins a note to its entry, passing below any later entries. */
function NoteLine({ row, layout }: Omit<RowParts, "picture">): ReactNode {
  const { note, pieces, lost } = row;
  if (note?.index === undefined) return null;
  const { x, width } = spanOf(layout, note.index, note.index);
  const [middle, noteX] = [layout.cellHeight / 2, layout.notes.x - 5];
  // An overwritten entry is drawn below its replacement, so its line also starts at the bottom.
  const isLast = note.index >= (pieces.at(-1)?.last ?? 0) + (lost.length > 0 ? 1 : 0);
  const [fromX, fromY] = isLast ? [x + width, middle] : [x + width * 0.75, layout.cellHeight];
  const detour = isLast ? "" : `V${belowCells(layout)}H${noteX - 4}V${middle}`;
  return (
    <g className={toneClass(note.tone === "ink" && !note.isFocus ? "quiet" : note.tone)}>
      <circle cx={fromX} cy={fromY} r={3.5} fill="currentColor" />
      <path className="mark-stroke" strokeWidth={1.5} d={`M${fromX} ${fromY}${detour}H${noteX}`} />
    </g>
  );
}

/** An arrow from the sender's log or snapshot to the end of the receiver's log, past the logs in between. */
function MessageArrow({ row, picture: { rows }, layout }: RowParts): ReactNode {
  const arrow = row.note?.arrow;
  const [from, to] = [arrow?.from, arrow?.to].map((node) => rows.find(({ name }) => name === node));
  if (from === undefined || to === undefined || row.note === null) return null;
  const edgeOf = (index: number): number => {
    const { x, width } = spanOf(layout, index, index);
    return x + width;
  };
  const endOf = ({ pieces, snapshotIndex }: Row): number =>
    edgeOf(pieces.at(-1)?.last ?? snapshotIndex) + layout.pad + 2;
  const topOf = (one: Row): number =>
    (layout.rowYs[rows.indexOf(one)] ?? 0) - (layout.rowYs[rows.indexOf(row)] ?? 0);
  const middle = layout.cellHeight / 2;
  const start = arrow?.isSnapshot
    ? `M${edgeOf(from.snapshotIndex) - 16} ${topOf(from) + layout.cellHeight}V${topOf(from) + belowCells(layout)}`
    : `M${endOf(from)} ${topOf(from) + middle}`;
  return (
    <path
      className={`mark-stroke mark-appears ${toneClass(row.note.tone)}`}
      strokeWidth={2}
      d={`${start}H${layout.notes.x - 8}V${topOf(to) + middle}H${endOf(to)}m7-7l-7 7l7 7`}
    />
  );
}

/** A narrow box has the status and the note on one line above the cells. */
function StackedWords({ row, layout }: RowParts): ReactNode {
  const { small } = useSceneBox();
  const { x, width } = layout.notes;
  const { note } = row;
  const y = -0.65 * small - 4;
  const titleWidth = note === null ? 0 : textWidth(note.title, small, STRONG) + small;
  const status = firstFitting(
    [`${row.title}, ${row.subtitle}`, row.title],
    width - titleWidth,
    small,
    STRONG,
  );
  const room = width - titleWidth - textWidth(status, small, { isStrong: row.isEmphasized });
  const details = note?.lines.map((_, at) => `: ${note.lines.slice(0, at + 1).join(", ")}`) ?? [];
  return (
    <g data-mark={`term:${row.term}`}>
      <Label
        x={x}
        y={y}
        size={small}
        tone={row.isEmphasized ? "ink" : "quiet"}
        isStrong={row.isEmphasized}
      >
        {status}
      </Label>
      {note === null ? null : (
        <Label x={x + width - 1} y={y} anchor="end" size={small} tone={note.tone} mark={note.mark}>
          <Span isStrong>{note.title}</Span>
          {firstFitting(details.toReversed(), room, small)}
        </Label>
      )}
    </g>
  );
}

/** The topics that a node has applied. */
function Machine({ row, layout }: RowParts): ReactNode {
  const { small, text } = useSceneBox();
  if (layout.machines === null) return null;
  const { x, width } = layout.machines;
  const height = layout.cellHeight;
  const topics = row.machine?.topics ?? [];
  const lineHeight = 1.2 * text;
  const countMax = Math.max(1, Math.floor((height - 2) / lineHeight));
  const listed = wrapped(topics.join(", "), width - 6, text, STRONG);
  const fits =
    listed.length <= countMax && listed.every((line) => textWidth(line, text, STRONG) <= width - 4);
  const count = `${topics.length} ${topics.length === 1 ? "topic" : "topics"}`;
  const lines =
    topics.length === 0 ? [row.machine === null ? "" : "no topics"] : fits ? listed : [count];
  const applied =
    row.machine === null || lines.length >= countMax
      ? ""
      : firstFitting(
          [`applied up to ${row.machine.applied}`, `applied ${row.machine.applied}`],
          width - 6,
          small,
        );
  const top = (height - (lines.length - (applied === "" ? 1 : 0)) * lineHeight) / 2;
  const look = row.machine === null ? "is-down" : topics.length > 0 ? "has-topics" : "";
  return (
    <g className={`log-machine ${look}`} data-mark="state-machine">
      <rect className="mark-body" x={x} width={width} height={height} rx={8} />
      {lines.map((line, at) => (
        <Label
          key={line}
          x={x + width / 2}
          y={top + at * lineHeight}
          anchor="middle"
          tone={topics.length > 0 ? "ink" : "quiet"}
          isStrong={topics.length > 0}
        >
          {line}
        </Label>
      ))}
      <Label
        x={x + width / 2}
        y={top + lines.length * lineHeight}
        anchor="middle"
        size={small}
        tone="quiet"
      >
        {applied}
      </Label>
    </g>
  );
}
