import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Fitting, Label, Line, Span } from "../marks/Label.tsx";
import { placed, toneClass } from "../marks/paint.ts";
import { RaftNode } from "../marks/RaftNode.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { Inbox } from "./Inbox.tsx";
import { Countdown, Progress, progressNote } from "./LabDetails.tsx";
import { spanOf } from "./layout.ts";
import type { LogLayout } from "./layout.ts";
import type { RowParts } from "./LogGuides.tsx";
import type { Note } from "./notes.ts";
import type { Row } from "./picture.ts";
import { voteText } from "./labWords.ts";
import { RowCells } from "./RowCells.tsx";

/** A node with its log, its note and its state machine. The origin is at the top of its cells. */
export function NodeRow({ y, ...parts }: RowParts & { readonly y: number }): ReactNode {
  const { row, layout, picture } = parts;
  const isSelected = useView(
    ({ selection }) => selection?.kind === "log" && selection.node === row.name,
  );
  const note = row.note ?? (picture.hasInboxes ? null : progressNote(row));
  const { radius, cellHeight, isStacked, columns, rowGap, rowTop, pitch } = layout;
  return (
    <g
      className={isSelected && picture.isLab ? "mark-moves log-selected" : "mark-moves"}
      style={placed(0, y)}
    >
      <Actionable
        of={`node:${row.name}`}
        label={`${row.name}, ${row.title.toLowerCase()}, term ${row.term}${voteText(row)}`}
        x={1}
        y={rowTop + 1}
        width={(columns[0]?.x ?? 0) - 5}
        height={pitch - 1}
      >
        <RaftNode
          x={layout.nodeX}
          y={cellHeight / 2 + (picture.isLab && !isStacked ? rowGap * 0.3 : 0)}
          radius={radius}
          name={row.name}
          role={row.role}
          condition={row.condition}
          term={picture.hues[row.term]}
        />
        {isStacked ? null : <Status {...parts} />}
      </Actionable>
      <RowCells {...parts} />
      {picture.hasInboxes ? (
        <Inbox {...parts} />
      ) : isStacked ? (
        <StackedWords {...parts} note={note} />
      ) : (
        <SideNote {...parts} note={note} />
      )}
      <Progress {...parts} />
      {isStacked ? null : <MessageArrow {...parts} />}
      <Machine {...parts} />
    </g>
  );
}

interface NoteParts extends RowParts {
  readonly note: Note | null;
}

const SHORT_TITLES: Readonly<Partial<Record<Row["role"], string>>> = { preCandidate: "Pre-vote" };

/** The term and the vote, above the role or condition. */
function Status({ row, picture: { isLab, hasInboxes }, layout }: RowParts): ReactNode {
  const { text, large } = useSceneBox();
  const { status, rowTop, pitch } = layout;
  const isDown = row.condition !== "up";
  const title = hasInboxes && row.isTitleDrawn ? "" : row.title;
  const room = Math.max(0, Math.floor(pitch / (1.1 * text)) - 1);
  const lines = room === 0 ? [] : [title, row.subtitle].filter(Boolean).slice(-room);
  return (
    <Label {...status} y={rowTop + pitch / 2} className="log-status" mark={`term:${row.term}`}>
      <Span size={pitch > 2.6 * text ? large : text} isStrong>
        {row.hasState ? row.term : "–"}
      </Span>
      <span>{row.votedFor ?? "–"}</span>
      {lines.map((line) => (
        <Line
          key={line}
          tone={isDown && isLab ? "bad" : row.isEmphasized ? "ink" : "quiet"}
          isStrong={row.isEmphasized}
        >
          <Fitting texts={[line, SHORT_TITLES[row.role] ?? []].flat()} />
        </Line>
      ))}
    </Label>
  );
}

/** All of a note's lines, then fewer and fewer of them. */
const fewerLines = ({ lines }: Note, lead: string, separator: string): string[] => [
  ...lines.map((_, at) => lead + lines.slice(0, lines.length - at).join(separator)),
  "",
];

/** The note beside a row, with a line to its entry. */
function SideNote({ row, note, layout }: NoteParts): ReactNode {
  const { small, text, large } = useSceneBox();
  if (note === null) return null;
  return (
    <g key={note.title} className="mark-appears" data-mark={note.mark}>
      <NoteLine row={row} layout={layout} />
      <Label
        {...layout.notes}
        y={layout.cellHeight / 2}
        height={layout.cellHeight + layout.rowGap}
        className="log-note is-tight"
      >
        <Line size={note.isFocus && small < text ? large : text} tone={note.tone} isStrong>
          {note.title}
        </Line>
        <Line tone={note.tone === "bad" ? "bad" : "quiet"}>
          <Fitting texts={fewerLines(note, "", "\n")} />
          <Countdown untilUs={note.untilUs} />
        </Line>
      </Label>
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
      data-mark="message-arrow"
    />
  );
}

/** A narrow box has the status and the note on one line above the cells. */
function StackedWords({ row, note, layout }: NoteParts): ReactNode {
  const { small } = useSceneBox();
  return (
    <Label
      {...layout.notes}
      y={-4}
      edge="bottom"
      size={small}
      className="is-spread"
      mark={`term:${row.term}`}
    >
      <Span tone={row.isEmphasized ? "ink" : "quiet"} isStrong={row.isEmphasized}>
        <Fitting
          texts={[`${row.title}, ${row.subtitle || `term ${row.term}`}`, row.title, ""]}
          after={note?.lines.length ?? 0}
        />
      </Span>
      {note === null ? null : (
        <Span tone={note.tone} mark={note.mark}>
          <Span isStrong>{note.title}</Span>
          <Fitting texts={fewerLines(note, ": ", ", ")} />
          <Countdown untilUs={note.untilUs} lead=": " />
        </Span>
      )}
    </Label>
  );
}

/** The topics or values that a node has applied. */
function Machine({ row: { machine }, layout }: RowParts): ReactNode {
  const { small } = useSceneBox();
  if (layout.machines === null) return null;
  const { x, width } = layout.machines;
  const height = layout.cellHeight;
  const items = machine?.items ?? [];
  const look = machine === null ? "is-down" : items.length > 0 ? "has-topics" : "";
  return (
    <g className={`log-machine ${look}`} data-mark="state-machine">
      <rect className="mark-body" x={x} width={width} height={height} rx={8} />
      {machine === null ? null : (
        <Label
          x={x + width / 2}
          y={height / 2}
          anchor="middle"
          width={width - 6}
          height={height - 2}
          tone="quiet"
          className="is-tight"
        >
          {items.length === 0 ? (
            `no ${machine.noun}s`
          ) : (
            <Line tone="ink" className="log-note" isStrong>
              <Fitting
                texts={[
                  items.join(", "),
                  `${items.length} ${machine.noun}${items.length === 1 ? "" : "s"}`,
                ]}
                after={2}
              />
            </Line>
          )}
          <Line size={small}>
            <Fitting
              texts={[`applied up to ${machine.applied}`, `applied ${machine.applied}`, ""]}
            />
          </Line>
        </Label>
      )}
    </g>
  );
}
