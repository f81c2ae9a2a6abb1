import { textWidth, STRONG } from "../marks/textWidth.ts";
import type { SceneBox } from "../sceneBox.ts";
import type { Column } from "./columns.ts";
import { asksFor, rangeText } from "./facts.ts";
import type { LogPicture, Row } from "./picture.ts";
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
  /** The top of each row's cells. */
  readonly rowYs: readonly number[];
  readonly cellHeight: number;
  /** The space between two rows' cells. */
  readonly rowGap: number;
  readonly radius: number;
  readonly columns: readonly (Column & Span)[];
  readonly gap: number;
  /** The space between the entry in question and its outline. */
  readonly pad: number;
  readonly notes: Span;
  readonly machines: Span | null;
  /** The middle of each network partition's line. */
  readonly cutYs: readonly number[];
  readonly nextIndexY: number;
  readonly clientY: number;
}

/** The number of full columns that a box has room for. */
export const columnsMax = ({ width, small }: SceneBox): number =>
  Math.max(4, Math.min(10, Math.floor((width / small - 24) / 4.5)));

/** Reserved even without notes, so that the layout does not change when one appears. */
const NOTES_MIN_EM = 7.4;

/** Sizes are in ems of the box's smallest text, so that the projector scales them. */
export function logLayout(picture: LogPicture, spec: LogSpec, box: SceneBox): LogLayout {
  const beside = arranged(picture, spec, box, false);
  const fitsBeside =
    box.width >= 33 * box.small &&
    beside.notes.width >= Math.max(NOTES_MIN_EM * box.small, notesWidth(picture.rows, box, 1));
  if (fitsBeside) return beside;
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

function rowLayout({ rows }: LogPicture, spec: LogSpec, box: SceneBox, isStacked: boolean) {
  const { height, small: em, text } = box;
  const commitHeight = asksFor(spec, "commit") ? 2 * text + 2 : 0;
  const headHeight = 1.9 * em;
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
    headY: gridY - headHeight / 2,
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
  const { rows, columns } = picture;
  const isRoomy = width >= 55 * em;
  // The commit index needs room beside the outline of the entry in question.
  const gap =
    (isRoomy ? 12 : 8) *
    (asksFor(spec, "commit") && columns.length <= 6 && width >= 30 * em ? 2 : 1);
  const titles = ["Candidate", ...rows.map(({ title }) => title)];
  const titleWidth = Math.max(...titles.map((title) => textWidth(title, text, STRONG)));
  const left = 2 * radius + 4 + (isStacked ? 0.7 * em : titleWidth + (isRoomy ? 2 : 0.9) * em);
  const machineWidth = asksFor(spec, "applied")
    ? Math.min(12 * em, Math.max(7.2 * em, width * 0.17))
    : 0;
  const right = width - 2 - (machineWidth > 0 ? machineWidth + gap : 0);
  const contextMin = ({ first, last }: Column): number =>
    Math.max((isRoomy ? 2.6 : 1.7) * em, textWidth(rangeText(first, last), em) + 4);
  const fullCount = columns.filter(({ isContext }) => !isContext).length;
  const contexts = columns.filter(({ isContext }) => isContext);
  const fixed = contexts.reduce((sum, column) => sum + contextMin(column), columns.length * gap);
  const room = right - left - fixed;
  const wanted = Math.max((isRoomy ? 13 : NOTES_MIN_EM) * em, notesWidth(rows, box, Infinity)) + 1;
  const lead = (isRoomy ? 1.6 : 0.4) * em;
  const noteRoom = isStacked
    ? 0
    : Math.max(0, Math.min(wanted + lead, room - fullCount * 2.5 * em));
  const cellWidth = Math.min(13 * em, (room - noteRoom) / Math.max(1, fullCount));
  const spare = (room - noteRoom - cellWidth * fullCount) / Math.max(1, contexts.length);
  let x = left;
  const placed = columns.map((column) => {
    const own = column.isContext ? Math.min(6.5 * em, contextMin(column) + spare) : cellWidth;
    x += own + gap;
    return { ...column, x: x - own - gap, width: own };
  });
  const machineX = Math.min(right + gap, x + noteRoom + gap + 2 * em);
  const notesEnd = machineWidth > 0 ? machineX - gap : width;
  return {
    columns: placed,
    gap,
    pad: isRoomy ? 5 : 3.5,
    notes: isStacked
      ? { x: left, width: width - left }
      : { x: x + lead, width: notesEnd - x - lead },
    machines: machineWidth > 0 ? { x: machineX, width: machineWidth } : null,
  };
}

/** The width of the notes' titles and first `lineCount` lines. */
function notesWidth(
  rows: readonly Row[],
  { small, text, large }: SceneBox,
  lineCount: number,
): number {
  const widths = rows.flatMap(({ note }) =>
    note === null
      ? []
      : [
          textWidth(note.title, note.isFocus && small < text ? large : text, STRONG),
          ...note.lines.slice(0, lineCount).map((line) => textWidth(line, text)),
        ],
  );
  return Math.max(0, ...widths) + 1;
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
