import type { ReactNode } from "react";
import { countText } from "../../shared/countText.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { Bracket } from "../marks/Bracket.tsx";
import { Label, Span } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { Replica } from "../marks/Replica.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { cellX, edgeX } from "./layout.ts";
import type { Columns } from "./layout.ts";
import { OVERWRITTEN_EM } from "./partitionLayout.ts";
import type { RowLayout } from "./partitionLayout.ts";
import { Cells, Fitted } from "./parts.tsx";
import { phrase } from "./picture.ts";
import type { CellPicture } from "./picture.ts";
import type { ExchangePicture, ReplicaPicture, SpanPicture } from "./replicaPicture.ts";

interface ReplicaRowProps {
  readonly replica: ReplicaPicture;
  readonly y: number;
  readonly hasCaptions: boolean;
  /** The top of the line of overwritten records, relative to the row. */
  readonly overwrittenY: number;
  /** The middle of the epoch exchange, relative to the row. */
  readonly exchangeY: number;
  readonly row: RowLayout;
  readonly columns: Columns;
  readonly outlinedTo: number;
  /** The offset at which the high watermark crosses this row, if it does. */
  readonly watermark: number | null;
  /** Where that line ends, which may be at the next row. */
  readonly watermarkToY: number;
}

export function ReplicaRow(props: ReplicaRowProps): ReactNode {
  const { replica, y, hasCaptions, row, columns, outlinedTo, watermark, watermarkToY } = props;
  const { node, condition, isIsolated, hasPennant, title, notes, cells, spans, endOffset } =
    replica;
  const { cellHeight, nodeX, nodeSize } = row;
  const reach = nodeSize / 2 + 4;
  const area = { x: nodeX - reach, y: cellHeight / 2 - reach, width: 2 * reach, height: 2 * reach };
  const keys = cells.filter(({ look }) => look !== "lost").map(({ labels }) => labels[0]);
  const words = [node, ...[title, ...notes].map(({ texts }) => texts[0])].join(", ");
  const isBehindWindow = columns.first > 0 && endOffset <= columns.first;
  return (
    <g className="mark-moves" style={placed(0, y)}>
      <Actionable
        of={`node:${node}`}
        label={`${words}. Records: ${keys.join(", ") || "none"}.`}
        {...area}
      >
        {isIsolated && condition !== "down" ? (
          <rect className="partition-isolation" {...area} rx={reach * 0.35} />
        ) : null}
        <Replica
          x={nodeX}
          y={cellHeight / 2}
          size={nodeSize}
          name={node}
          isLeader={hasPennant}
          condition={condition}
        />
      </Actionable>
      {row.labelX === null ? (
        <LabelAbove replica={replica} x={cellX(columns, columns.first)} />
      ) : (
        <LabelBeside
          replica={replica}
          row={row}
          x={row.labelX}
          width={columns.left - row.labelX - 3}
        />
      )}
      {isBehindWindow ? (
        <Fitted
          phrase={phrase("quiet", `log ends at offset ${countText(endOffset)}`, "far behind")}
          x={cellX(columns, columns.first)}
          y={cellHeight / 2}
          width={columns.pitch * columns.count}
        />
      ) : (
        <Cells
          cells={hasCaptions ? cells : cells.map((cell) => withCaption(cell, spans))}
          columns={columns}
          y={0}
          height={cellHeight}
          outlinedTo={outlinedTo}
        />
      )}
      {spans.map((span) =>
        hasCaptions ? (
          <Caption key={span.epoch ?? "removed"} span={span} columns={columns} y={cellHeight} />
        ) : null,
      )}
      {replica.exchange === null ? null : (
        <Exchange exchange={replica.exchange} x={nodeX} y={props.exchangeY} />
      )}
      <Overwritten cells={replica.overwritten} columns={columns} y={props.overwrittenY} />
      {watermark === null || isBehindWindow ? null : (
        <path
          className="mark-stroke mark-moves mark-ink"
          style={placed(edgeX(columns, watermark), 0)}
          strokeWidth={3}
          d={`M0-2V${watermarkToY}`}
        />
      )}
    </g>
  );
}

/** The partition leader's row is above, so the fetch points up and the response points down. */
function Exchange({
  exchange,
  x,
  y,
}: {
  exchange: ExchangePicture;
  x: number;
  y: number;
}): ReactNode {
  const { width, text: em } = useSceneBox();
  const textX = x + 1.1 * em;
  return [exchange.fetch, exchange.response].map((words, at) => {
    const side = at === 0 ? -1 : 1;
    const middle = y + side * 0.7 * em;
    const reach = side * 0.5 * em;
    return (
      <g key={at}>
        <Arrow from={[x, middle - reach]} to={[x, middle + reach]} tone={words.tone} weight={1.5} />
        <Fitted phrase={words} x={textX} y={middle} width={width - textX} isStrong={at === 1} />
      </g>
    );
  });
}

/** Truncated records, under the offsets that they had. */
function Overwritten(props: {
  cells: readonly CellPicture[];
  columns: Columns;
  y: number;
}): ReactNode {
  const { cells, columns, y } = props;
  const { text: em } = useSceneBox();
  const [first] = cells;
  if (first === undefined) return null;
  const height = OVERWRITTEN_EM * em;
  const x = cellX(columns, first.offset) - 0.5 * em;
  return (
    <>
      <Fitted
        phrase={phrase("bad", "truncated")}
        x={x}
        y={y + height / 2}
        width={x}
        anchor="end"
        isStrong
      />
      <Cells cells={cells} columns={columns} y={y} height={height} />
    </>
  );
}

/** Without room for captions, a cell carries its caption as a note. */
function withCaption(cell: CellPicture, spans: readonly SpanPicture[]): CellPicture {
  const span = spans.find(({ from, to }) => cell.offset >= from && cell.offset < (to ?? from));
  return cell.note !== "" || span === undefined ? cell : { ...cell, note: span.texts.at(-1) ?? "" };
}

function Caption({
  span,
  columns,
  y,
}: {
  span: SpanPicture;
  columns: Columns;
  y: number;
}): ReactNode {
  const { text: em, small } = useSceneBox();
  const inset = (columns.pitch - columns.cellWidth) / 2;
  const from = edgeX(columns, span.from) + inset;
  const to = edgeX(columns, span.to ?? Infinity) - inset;
  if (to <= from) return null;
  const width = to - from + 2 * inset - 2;
  const isStrong = span.tone !== "quiet";
  const isSmall = textWidth(span.texts[0] ?? "", em, { isStrong }) > width;
  const mark = span.epoch === null ? undefined : `epoch:${span.epoch} term:${span.epoch}`;
  return (
    <g data-mark={mark}>
      <Bracket
        side="bottom"
        at={y + 0.45 * small}
        from={from}
        to={to}
        tone={span.tone === "bad" ? "bad" : "line"}
        weight={1.25}
        tip={3}
      />
      <Fitted
        phrase={span}
        x={(from + to) / 2}
        y={y + 0.45 * small + 0.72 * em}
        width={width}
        anchor="middle"
        isSmall={isSmall}
        isStrong={isStrong}
      />
    </g>
  );
}

interface LabelBesideProps {
  readonly replica: ReplicaPicture;
  readonly row: RowLayout;
  readonly x: number;
  readonly width: number;
}

/** With room for only one line, a fault replaces the role, which the node's mark also shows. */
function LabelBeside({ replica: { title, notes }, row, x, width }: LabelBesideProps): ReactNode {
  const { text: em } = useSceneBox();
  const [first] = notes;
  const isReplaced =
    row.labelLines === 1 && first !== undefined && first.tone !== "quiet" && title.tone !== "bad";
  const lines = isReplaced ? [first] : [title, ...notes].slice(0, row.labelLines);
  const pitch = Math.min(1.4 * em, Math.max(1.15 * em, row.cellHeight / lines.length));
  return lines.map((line, at) => (
    <Fitted
      key={line.texts[0]}
      phrase={line}
      x={x}
      y={row.cellHeight / 2 + (at - (lines.length - 1) / 2) * pitch}
      width={width}
      isStrong={line === title}
    />
  ));
}

function LabelAbove({
  replica: { title, notes },
  x,
}: {
  replica: ReplicaPicture;
  x: number;
}): ReactNode {
  const { width, text: em } = useSceneBox();
  const room = width - x - textWidth(title.texts[0] ?? "", em, { isStrong: true });
  const spans = fittingNotes(notes, room, em).map(({ text, tone }) => (
    <Span key={text} tone={tone}>
      {text}
    </Span>
  ));
  return (
    <Label x={x} y={-0.8 * em}>
      <Span tone={title.tone} isStrong>
        {title.texts[0]}
      </Span>
      {spans}
    </Label>
  );
}

/** The notes that fit in one line, each with its separator. */
function fittingNotes(notes: ReplicaPicture["notes"], width: number, size: number) {
  let room = width;
  return notes.flatMap(({ texts, tone }) => {
    const text = firstFitting(
      texts.map((one) => ` · ${one}`),
      room,
      size,
    );
    room -= textWidth(text, size);
    return text === "" ? [] : [{ text, tone }];
  });
}
