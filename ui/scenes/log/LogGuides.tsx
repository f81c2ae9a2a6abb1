import type { ReactNode } from "react";
import { countText } from "../../shared/countText.ts";
import { Fitting, Label } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { PositionLine } from "../marks/PositionLine.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { Column } from "./columns.ts";
import { rangeText } from "./facts.ts";
import { lineAfter, spanOf } from "./layout.ts";
import type { LogLayout } from "./layout.ts";
import type { LogPicture, Row } from "./picture.ts";

export interface LogParts {
  readonly picture: LogPicture;
  readonly layout: LogLayout;
}

export interface RowParts extends LogParts {
  readonly row: Row;
  /** Set in the Lab, where an entry can be picked. */
  readonly onPick?: ((node: string, index: number) => void) | undefined;
}

/** The headings, the lines between the rows, and a band behind the index in question. */
export function Head({ picture, layout }: LogParts): ReactNode {
  const { width, small, text, large } = useSceneBox();
  const { headY, columns, pad, machines, rowYs, rowTop, pitch, gridY, status, notes } = layout;
  const { isLab } = picture;
  const focus = columns.find(
    ({ first, last, isContext }) => first === picture.focus.index && first === last && !isContext,
  );
  const isCompacted = picture.rows.some(
    ({ snapshotIndex }) => snapshotIndex >= picture.focus.index,
  );
  const top = gridY;
  const bottom = (rowYs.at(-1) ?? 0) + rowTop + pitch;
  const heading = { y: headY, size: small, tone: "quiet" } as const;
  return (
    <g aria-hidden="true">
      {focus === undefined || layout.isStacked || isCompacted ? null : (
        <rect
          className="log-band mark-moves"
          style={placed(focus.x - pad - 1, top)}
          width={focus.width + 2 * pad + 2}
          height={bottom - top}
        />
      )}
      <path
        className="log-rules mark-reshapes"
        d={rowYs.map((y) => `M0 ${Math.round(y + rowTop) + 0.5}H${width}`).join("")}
      />
      {layout.isStacked ? null : (
        <Label {...status} {...heading} className="log-status">
          <span>term</span>
          <span>vote</span>
        </Label>
      )}
      {layout.isStacked || !picture.hasInboxes ? null : (
        <Label {...notes} {...heading}>
          <Fitting texts={["inbox, or what it just did", "inbox"]} />
        </Label>
      )}
      {columns.map((column) => (
        <Label
          key={column.first}
          x={column.x + column.width / 2}
          y={headY}
          anchor="middle"
          width={column.width + layout.gap}
          size={isLab ? small : column === focus ? large : column.width > 4 * text ? text : small}
          tone={column === focus ? "ink" : "quiet"}
          isStrong={column === focus}
        >
          <Fitting
            texts={[
              ...(column === focus && !isLab ? [`index ${column.first}`] : []),
              ...headingsOf(column),
            ]}
          />
        </Label>
      ))}
      {machines === null ? null : (
        <Label
          x={machines.x + machines.width / 2}
          y={headY}
          anchor="middle"
          size={small}
          tone="quiet"
        >
          State machine
        </Label>
      )}
    </g>
  );
}

const headingsOf = ({ first, last }: Column): string[] => [
  rangeText(first, last),
  ...(first === last ? [`…${String(last).slice(-2)}`] : [`–${countText(last)}`, "…"]),
];

export function Cuts({ layout }: LogParts): ReactNode {
  const { width, small } = useSceneBox();
  const { isStacked, notes } = layout;
  return layout.cutYs.map((y, at) => (
    <g
      key={at}
      className="mark-moves mark-appears mark-warn"
      style={placed(0, y)}
      data-mark="network-partition"
    >
      <path className="mark-stroke log-cut" d={`M2 0H${width - 2}`} />
      {/* Position lines cross the columns, so the label goes to the right of them. */}
      <Label
        x={isStacked ? 0 : width}
        y={0}
        anchor={isStacked ? "start" : "end"}
        width={isStacked ? width : width - notes.x}
        size={small}
        look="backed"
        className="is-tight"
        isStrong
      >
        <Fitting texts={["network partition", "partition"]} />
      </Label>
    </g>
  ));
}

/** Keeps an outline clear of the words above a stacked row. */
const STACKED_PAD = 2;

/** Outlines the stored replicas of the entry in question, joining those in adjacent rows. */
export function FocusOutline({ picture, layout }: LogParts): ReactNode {
  const { rows, focus, isOutlined } = picture;
  if (!isOutlined) return null;
  const holds = (row: Row | undefined): boolean =>
    row?.pieces.some(
      ({ first, look, term }) => first === focus.index && look === "solid" && term === focus.term,
    ) ?? false;
  const continues = (at: number): boolean =>
    !layout.isStacked &&
    holds(rows[at]) &&
    holds(rows[at - 1]) &&
    rows[at]?.side === rows[at - 1]?.side;
  const { x, width } = spanOf(layout, focus.index, focus.index);
  const pad = Math.min(layout.isStacked ? STACKED_PAD : layout.pad, layout.rowGap / 2);
  return rows.map((row, at) => {
    if (!holds(row) || continues(at)) return null;
    let end = at;
    while (continues(end + 1)) end++;
    const top = (layout.rowYs[at] ?? 0) - pad;
    const bottom = (layout.rowYs[end] ?? 0) + layout.cellHeight + pad;
    return (
      <rect
        key={row.name}
        className="log-outline mark-moves"
        style={placed(x - pad, top)}
        width={width + 2 * pad}
        height={bottom - top}
        rx={pad + 5}
      />
    );
  });
}

/** The commit index, and the leader's nextIndex for one follower. */
export function Positions({ picture, layout }: LogParts): ReactNode {
  const { rows, commit, nextIndex } = picture;
  const { rowYs } = layout;
  const yOf = (name: string): number => rowYs[rows.findIndex((row) => row.name === name)] ?? 0;
  const wasOf = (was: number | null, shift: number) =>
    was === null ? null : { x: lineAfter(layout, was + shift), value: was };
  return (
    <>
      {commit === null ? null : (
        <>
          {picture.isLab ? null : (
            <PositionLine
              x={lineAfter(layout, commit.index)}
              y={layout.commitY}
              toY={layout.gridY}
              label={commit.label}
              was={wasOf(commit.was, 0)}
              mark="commit-index"
            />
          )}
          <path
            className="mark-stroke mark-reshapes"
            strokeWidth={picture.isLab ? layout.gap / 2 : 3}
            d={commitPath(picture, commit.index, layout)}
            data-mark="commit-line"
          />
        </>
      )}
      {nextIndex === null ? null : (
        <PositionLine
          x={lineAfter(layout, nextIndex.index - 1)}
          y={layout.nextIndexY}
          toY={yOf(nextIndex.node) - 2}
          label={nextIndex.label}
          was={wasOf(nextIndex.was, -1)}
          mark="next-index"
        />
      )}
    </>
  );
}

/** A stroke through each row. Joining them around conflicting entries would draw a box around those entries. */
function commitPath({ rows, isLab }: LogPicture, index: number, layout: LogLayout): string {
  const { rowYs, cellHeight, rowGap, isStacked } = layout;
  // A stacked row has its words where the line would continue.
  const reach = isStacked || isLab ? 2 : rowGap / 2;
  const strokes = rows.map(({ commit }, at) => {
    if (isLab && commit === 0) return "";
    const [x, top] = [lineAfter(layout, commit ?? index), (rowYs[at] ?? 0) - reach];
    return `M${x} ${top}v${cellHeight + 2 * reach}`;
  });
  return strokes.join("");
}
