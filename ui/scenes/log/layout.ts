import type { WorldView } from "@chronik/core/view";
import type { SceneBox } from "../sceneBox.ts";
import type { Column } from "./columns.ts";
import { asksFor } from "./facts.ts";
import type { LogPicture } from "./picture.ts";
import type { LogSpec } from "./spec.ts";
import { jointOf } from "./voterSets.ts";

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
  /** The node's term, vote and role. */
  readonly status: Span;
  readonly machines: Span | null;
  /** The columns of a joint configuration's old and new voters. */
  readonly voters: readonly Span[];
  /** The top of a row, relative to its cells, and its height. */
  readonly rowTop: number;
  readonly pitch: number;
  /** The middle of each network partition's line. */
  readonly cutYs: readonly number[];
  readonly nextIndexY: number;
  readonly clientY: number;
}

/** The widths of the columns of text, in ems of the box's `text` size. Longer text wraps or is shortened. */
const STATUS_EM = { narrow: 6.3, roomy: 7.8 };
const NOTES_EM = { min: 7.4, narrow: 8.6, roomy: 11.4 };
const INBOX_EM = { joint: 10.4, alone: 16 };
/** Rows are stacked if their cells would be narrower than this. */
const CELL_MIN_EM = 2.8;

export const isNarrow = ({ width, small }: SceneBox): boolean => width < 47 * small;

/** The greatest height of a row in the Lab, in em. Few rows share the height that many would take. */
export const labRowMax = (rowCount: number, isStacked: boolean): number =>
  isStacked ? 6.4 : Math.max(4.3, 30 / Math.max(3, rowCount));

/** The number of full columns that a box has room for, in a lesson or in the Lab with this view. */
export function columnsMax(box: SceneBox, lab: WorldView | null = null): number {
  const ems = box.width / box.small;
  if (lab === null) return Math.max(4, Math.min(10, Math.floor((ems - 24) / 4.5)));
  const count = isNarrow(box) ? (ems - 4) / 2 : Math.max(12, (ems - 26) / 2.7);
  // A metadata command needs a wider cell than a record.
  return Math.max(4, Math.floor(count * (lab.raft.followed ? 1 : 0.7)) - (jointOf(lab) ? 3 : 0));
}

/** Sizes are in ems of the box's smallest text, so that the projector scales them. */
export function logLayout(picture: LogPicture, spec: LogSpec, box: SceneBox): LogLayout {
  if (picture.isLab) return arranged(picture, spec, box, isNarrow(box));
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

function rowLayout(
  { rows, isLab, voterSets }: LogPicture,
  spec: LogSpec,
  box: SceneBox,
  isStacked: boolean,
) {
  const { height, small: em, text } = box;
  const commitHeight = asksFor(spec, "commit") && !isLab ? 2 * text + 2 : 0;
  const headHeight = 1.9 * em;
  const nextHeight = asksFor(spec, "nextIndex")
    ? 2 * text + 4
    : voterSets.length > 0
      ? 2 * text
      : 0;
  const clientHeight = asksFor(spec, "client") ? 2.7 * text + 4 : 0;
  const cutHeight = 1.2 * em;
  const cuts = rows.at(-1)?.side ?? 0;
  const fixed = commitHeight + headHeight + nextHeight + clientHeight + cuts * cutHeight;
  const pitch = Math.min(
    (isLab ? labRowMax(rows.length, isStacked) : isStacked ? 8 : 10.5) * em,
    (height - fixed) / Math.max(1, rows.length),
  );
  const rowGap = isLab
    ? Math.max(Math.min(1.2 * em, pitch * (isStacked ? 0.2 : 0.36)), pitch - 7.4 * em)
    : Math.max(6, Math.min(2 * em, pitch * (isStacked ? 0.1 : 0.22)));
  const lineHeight = isStacked ? (isLab ? 2 : 1.5) * em : 0;
  // The leader's marks go below the cells.
  const above = rowGap * (isLab ? 0.33 : 0.5) + lineHeight;
  const cellHeight = pitch - rowGap - lineHeight;
  const top = isLab ? 0 : Math.max(0, (height - fixed - pitch * rows.length) * 0.35);
  const gridY = top + commitHeight + headHeight;
  const rowYs = rows.map(({ side }, at) => gridY + at * pitch + side * cutHeight + above);
  const bottom = gridY + rows.length * pitch + cuts * cutHeight;
  return {
    commitY: top + text,
    headY: gridY - headHeight / 2,
    gridY,
    rowYs,
    cellHeight,
    rowGap,
    rowTop: -above,
    pitch,
    radius: isLab
      ? Math.max(0.8 * em, Math.min(1.12 * em, pitch * 0.33), pitch * 0.16)
      : Math.max(0.95 * em, Math.min(1.85 * em, pitch * 0.29)),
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
  const { columns, isLab, voterSets } = picture;
  const isRoomy = width >= 55 * em;
  // The commit index needs room beside the outline of the entry in question.
  const gap = isLab
    ? 0.4 * em
    : (isRoomy ? 12 : 8) *
      (asksFor(spec, "commit") && columns.length <= 6 && width >= 30 * em ? 2 : 1);
  const fit = isRoomy && !isLab ? "roomy" : "narrow";
  const nodeX = radius + 4;
  const statusX = nodeX + radius + (isRoomy ? 0.8 : 0.45) * em;
  const left = isStacked
    ? nodeX + radius + 0.7 * em
    : statusX + (STATUS_EM[fit] + (isLab ? 0.7 : 0)) * text;
  const voterWidth = (isStacked ? 3.3 : 4) * em;
  const votersWidth = voterSets.length * voterWidth;
  const machineWidth = asksFor(spec, "applied")
    ? Math.min(12 * em, Math.max(7.2 * em, width * 0.17))
    : 0;
  const right = width - votersWidth - 2 - (machineWidth > 0 ? machineWidth + gap : 0);
  const contextMin = ({ first, last }: Column): number =>
    (isRoomy ? 2.6 : first === last ? 1.7 : 2.2) * em;
  const fullCount = columns.filter(({ isContext }) => !isContext).length;
  const contexts = columns.filter(({ isContext }) => isContext);
  const fixed = contexts.reduce((sum, column) => sum + contextMin(column), columns.length * gap);
  const room = right - left - fixed;
  // Reserved even without notes, so that the layout does not change when one appears.
  const wanted = (isLab ? INBOX_EM[votersWidth > 0 ? "joint" : "alone"] : NOTES_EM[fit]) * text;
  const lead = (isLab ? 1 : isRoomy ? 1.6 : 0.4) * em;
  const noteRoom = isStacked
    ? isLab
      ? lead
      : 0
    : Math.max(0, Math.min(wanted + lead, room - fullCount * (isLab ? 2 : 2.5) * em));
  const cellWidth = Math.max(
    em,
    Math.min((isLab ? 5.5 : 13) * em, (room - noteRoom) / Math.max(1, fullCount)),
  );
  const spare = Math.max(0, room - noteRoom - cellWidth * fullCount) / Math.max(1, contexts.length);
  let x = left;
  const placed = columns.map((column) => {
    const own = column.isContext ? Math.min(6.5 * em, contextMin(column) + spare) : cellWidth;
    x += own + gap;
    return { ...column, x: x - own - gap, width: own };
  });
  const machineX = Math.min(right + gap, x + noteRoom + gap + 2 * em);
  const notesEnd = machineWidth > 0 ? machineX - gap : width;
  // The inboxes stay in place while the logs grow.
  const votersX = (isLab ? right - noteRoom : x) + lead;
  const notesX = votersX + votersWidth;
  return {
    nodeX,
    status: { x: statusX, width: left - statusX - 4 },
    voters: voterSets.map((_, at) => ({
      x: votersX + at * voterWidth,
      width: voterWidth - 0.8 * em,
    })),
    columns: placed,
    gap,
    pad: isRoomy ? 5 : 3.5,
    notes: isStacked
      ? { x: left, width: width - left - 1.1 * votersWidth }
      : { x: notesX, width: notesEnd - notesX },
    machines: machineWidth > 0 ? { x: machineX, width: machineWidth } : null,
  };
}

/** The place of entries `first` to `last`, which may be part of a collapsed column. */
export function spanOf({ columns }: LogLayout, first: number, last: number): Span {
  const edge = (index: number, side: 0 | 1): number => {
    const column = columns.find((each) => index <= each.last) ?? columns.at(-1);
    if (column === undefined) return 0;
    const share = (index + side - column.first) / (column.last - column.first + 1);
    // A log that ends inside a folded column keeps room for its term.
    const least = column.isContext || share <= 0 ? 0 : 0.6;
    return column.x + column.width * (least + (1 - least) * Math.max(0, Math.min(1, share)));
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
