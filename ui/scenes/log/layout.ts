import type { SceneBox } from "../sceneBox.ts";
import type { Column } from "./columns.ts";
import { asksFor } from "./facts.ts";
import type { LogPicture } from "./picture.ts";
import type { LogSpec } from "./spec.ts";

export interface Span {
  readonly x: number;
  readonly width: number;
}

export interface LogLayout {
  /** Whether each row's words are on a line above its cells, instead of beside them. */
  readonly isStacked: boolean;
  readonly commitY: number;
  readonly headY: number;
  /** The bottom of the headings. */
  readonly gridY: number;
  /** The top of each row's cells. */
  readonly rowYs: readonly number[];
  readonly cellHeight: number;
  /** The space between two rows' cells. */
  readonly rowGap: number;
  readonly nodeX: number;
  readonly radius: number;
  readonly columns: readonly (Column & Span)[];
  readonly gap: number;
  /** The space between the entry in question and its outline. */
  readonly pad: number;
  readonly notes: Span;
  /** The node's role and term. */
  readonly status: Span;
  readonly machines: Span | null;
  /** The table of the leader's progress; null if the box is too narrow for one. */
  readonly progress: Span | null;
  /** The middle of each network partition's line. */
  readonly cutYs: readonly number[];
  readonly nextIndexY: number;
  readonly clientY: number;
}

/** The widths of the columns of text, in ems of the box's `text` size. Longer text wraps or is shortened. */
const STATUS_EM = { narrow: 6.3, roomy: 7.8 };
const NOTES_EM = { min: 7.4, narrow: 8.6, roomy: 11.4 };
const PROGRESS_EM = 17;
/** Rows are stacked if their cells would be narrower than this. */
const CELL_MIN_EM = 2.8;

const hasTable = ({ width, text }: SceneBox): boolean => width >= 52 * text;

/** The number of full columns that a box has room for. */
export function columnsMax(box: SceneBox, isLab = false): number {
  const ems = box.width / box.small;
  if (isLab && hasTable(box)) return Math.max(3, Math.floor((ems - 48) / 6));
  return Math.max(4, Math.min(10, Math.floor((ems - 24) / 4.5)));
}

/** Sizes are in ems of the box's smallest text, so that the projector scales them. */
export function logLayout(picture: LogPicture, spec: LogSpec, box: SceneBox): LogLayout {
  const beside = arranged(picture, spec, box, false);
  const isSqueezed = beside.columns.some(
    ({ isContext, width }) => !isContext && width < CELL_MIN_EM * box.small,
  );
  const hasNotes = beside.notes.width >= NOTES_EM.min * box.text - 1;
  if (box.width >= 33 * box.small && hasNotes && !isSqueezed) return beside;
  const stacked = arranged(picture, spec, box, true);
  return stacked.cellHeight >= 1.7 * box.small ? stacked : beside;
}

function arranged(
  picture: LogPicture,
  spec: LogSpec,
  box: SceneBox,
  isStacked: boolean,
): LogLayout {
  const rows = rowLayout(picture, spec, box, isStacked);
  return { isStacked, ...rows, ...columnLayout(picture, spec, box, isStacked, rows.radius) };
}

function rowLayout({ rows, lab }: LogPicture, spec: LogSpec, box: SceneBox, isStacked: boolean) {
  const { height, small: em, text } = box;
  const commitHeight = asksFor(spec, "commit") ? 2 * text + 2 : 0;
  const indexHeight = 1.9 * em;
  // The Lab names each entry below its index.
  const headHeight = indexHeight + (lab === null ? 0 : 1.5 * em);
  const nextHeight = asksFor(spec, "nextIndex") ? 2 * text + 4 : 0;
  const clientHeight = asksFor(spec, "client") ? 2.7 * text + 4 : 0;
  const cutHeight = 1.2 * em;
  const cuts = rows.at(-1)?.side ?? 0;
  const fixed = commitHeight + headHeight + nextHeight + clientHeight + cuts * cutHeight;
  const pitch = Math.min((isStacked ? 8 : 10.5) * em, (height - fixed) / Math.max(1, rows.length));
  const rowGap = Math.max(6, Math.min(2 * em, pitch * (isStacked ? 0.1 : 0.22)));
  const lineHeight = isStacked ? 1.5 * em : 0;
  const cellHeight = pitch - rowGap - lineHeight;
  const top = Math.max(0, (height - fixed - pitch * rows.length) * 0.35);
  const gridY = top + commitHeight + headHeight;
  const rowYs = rows.map(
    ({ side }, at) => gridY + at * pitch + side * cutHeight + rowGap / 2 + lineHeight,
  );
  const bottom = gridY + rows.length * pitch + cuts * cutHeight;
  return {
    commitY: top + text,
    headY: gridY - headHeight + indexHeight / 2,
    gridY,
    rowYs,
    cellHeight,
    rowGap,
    radius: Math.max(0.95 * em, Math.min(1.85 * em, pitch * 0.29)),
    cutYs: rows.flatMap(({ side }, at) =>
      side > (rows[at - 1]?.side ?? 0) ? gridY + at * pitch + (side - 0.5) * cutHeight : [],
    ),
    nextIndexY: bottom + text + 2,
    clientY: bottom + nextHeight + clientHeight / 2 + 1,
  };
}

function columnLayout(
  picture: LogPicture,
  spec: LogSpec,
  box: SceneBox,
  isStacked: boolean,
  radius: number,
) {
  const { width, small: em, text } = box;
  const { columns, lab } = picture;
  const isRoomy = width >= 55 * em;
  // The commit index needs room beside the outline of the entry in question.
  const gap =
    (isRoomy ? 12 : 8) *
    (lab === null && asksFor(spec, "commit") && columns.length <= 6 && width >= 30 * em ? 2 : 1);
  const fit = isRoomy ? "roomy" : "narrow";
  // The Lab leaves room for the shading of the selected row.
  const nodeX = radius + (lab !== null && isRoomy ? em : 4);
  const statusX = nodeX + radius + (isRoomy ? 0.8 : 0.45) * em;
  const left = isStacked ? nodeX + radius + 0.7 * em : statusX + STATUS_EM[fit] * text;
  const tableWidth = lab !== null && hasTable(box) && !isStacked ? PROGRESS_EM * text : 0;
  const machineWidth = asksFor(spec, "applied")
    ? Math.min(12 * em, Math.max(7.2 * em, width * 0.17))
    : 0;
  const right = width - tableWidth - 2 - (machineWidth > 0 ? machineWidth + gap : 0);
  const contextMin = ({ first, last }: Column): number =>
    (isRoomy ? 2.6 : first === last ? 1.7 : 2.2) * em;
  const fullCount = columns.filter(({ isContext }) => !isContext).length;
  const contexts = columns.filter(({ isContext }) => isContext);
  const fixed = contexts.reduce((sum, column) => sum + contextMin(column), columns.length * gap);
  const room = right - left - fixed;
  // Reserved even without notes, so that the layout does not change when one appears.
  const wanted = NOTES_EM[lab === null ? fit : "min"] * text;
  const lead = (isRoomy ? 1.6 : 0.4) * em;
  const noteRoom = isStacked
    ? 0
    : Math.max(0, Math.min(wanted + lead, room - fullCount * 2.5 * em));
  const cellWidth = Math.max(em, Math.min(13 * em, (room - noteRoom) / Math.max(1, fullCount)));
  const spare = Math.max(0, room - noteRoom - cellWidth * fullCount) / Math.max(1, contexts.length);
  let x = left;
  const placed = columns.map((column) => {
    const own = column.isContext ? Math.min(6.5 * em, contextMin(column) + spare) : cellWidth;
    x += own + gap;
    return { ...column, x: x - own - gap, width: own };
  });
  const machineX = Math.min(right + gap, x + noteRoom + gap + 2 * em);
  const notesEnd = machineWidth > 0 ? machineX - gap : width - tableWidth;
  return {
    nodeX,
    status: { x: statusX, width: left - statusX - 4 },
    progress: tableWidth > 0 ? { x: width - tableWidth, width: tableWidth - em } : null,
    columns: placed,
    gap,
    pad: isRoomy ? 5 : 3.5,
    notes: isStacked
      ? { x: left, width: width - left }
      : { x: x + lead, width: notesEnd - x - lead },
    machines: machineWidth > 0 ? { x: machineX, width: machineWidth } : null,
  };
}

/** The place of entries `first` to `last`, which may be part of a collapsed column. */
export function spanOf({ columns }: LogLayout, first: number, last: number): Span {
  const edge = (index: number, side: 0 | 1): number => {
    const column = columns.find((each) => index <= each.last) ?? columns.at(-1);
    if (column === undefined) return 0;
    const share = (index + side - column.first) / (column.last - column.first + 1);
    return column.x + column.width * Math.max(0, Math.min(1, share));
  };
  const x = edge(first, 0);
  return { x, width: edge(last, 1) - x };
}

/** The x of a line between entry `index` and the next one. */
export function lineAfter(layout: LogLayout, index: number): number {
  const { x, width } = spanOf(layout, index, index);
  if (index === 0) return x - layout.gap / 2;
  return x + width + (isCollapsed(layout, index) ? 0 : layout.gap / 2);
}

/** Whether entry `index` and the next one share a column. */
const isCollapsed = ({ columns }: LogLayout, index: number): boolean =>
  columns.some(({ first, last }) => first <= index && index < last);
