import type { Ladder, LadderArrow, LadderGlyph, LadderPlace } from "@chronik/core/workshop";
import { textWidth, wrapped } from "../../../scenes/marks/textWidth.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Maps a ladder's lanes and rows to pixels. */
export interface Frame {
  readonly width: number;
  /** The distance between two lanes. */
  readonly gap: number;
  readonly tops: readonly number[];
  readonly xOf: (lane: number) => number;
  readonly pointOf: (place: LadderPlace) => Point;
}

export const CELL_WIDTH = 26;
export const NOTE_SIZE = 11;
export const NOTE_LINE_HEIGHT = 12;
const GAP_MAX = 104;
const PILL_LETTERS_MAX = 18;

/** `stretch` multiplies the distances within a row. */
export function frameOf(
  width: number,
  laneCount: number,
  tops: readonly number[] = [],
  stretch = 1,
): Frame {
  const gap = Math.min(GAP_MAX, width / (laneCount + (laneCount <= 4 && width > 240 ? 0.55 : 0.2)));
  const xOf = (lane: number): number => Math.round(width / 2 + (lane - (laneCount - 1) / 2) * gap);
  const pointOf = ({ lane, row, y }: LadderPlace): Point => ({
    x: xOf(lane),
    y: (tops[row] ?? 0) + Math.round(y * stretch),
  });
  return { width, gap, tops, xOf, pointOf };
}

export const pillText = (text: string): string =>
  text.length > PILL_LETTERS_MAX ? `${text.slice(0, PILL_LETTERS_MAX - 1)}…` : text;

export function widthOf(glyph: LadderGlyph): number {
  switch (glyph.kind) {
    case "node":
      return glyph.role === "follower" || glyph.condition !== "up" ? 22 : 28;
    case "cells":
      return glyph.cells.length * (CELL_WIDTH + 1) - 1;
    case "result":
      return textWidth(pillText(glyph.text), NOTE_SIZE, { isCode: true }) + 16;
    case "tag":
      return textWidth(pillText(glyph.text), NOTE_SIZE) + 8;
    case "synced":
      return 12;
  }
}

export interface ArrowShape {
  readonly arrow: LadderArrow;
  readonly from: Point;
  readonly to: Point;
  /** Where the message's glyph sits. */
  readonly label: Point;
}

interface Box extends Point {
  readonly halfWidth: number;
  readonly halfHeight: number;
}

const overlap = (a: Box, b: Box): boolean =>
  Math.abs(a.x - b.x) < a.halfWidth + b.halfWidth &&
  Math.abs(a.y - b.y) < a.halfHeight + b.halfHeight;

const square = (center: Point, half: number): Box => ({
  ...center,
  halfWidth: half,
  halfHeight: half,
});

const between = (from: Point, to: Point, share: number): Point => ({
  x: from.x + (to.x - from.x) * share,
  y: from.y + (to.y - from.y) * share,
});

const markBoxes = ({ marks }: Ladder, frame: Frame): Box[] =>
  marks.map((mark) => ({
    ...frame.pointOf(mark),
    halfWidth: widthOf(mark.glyph) / 2,
    halfHeight: 11,
  }));

/** Shortens each arrow so that it clears the marks at its ends, and finds a free place for its glyph. */
export function arrowShapes(ladder: Ladder, frame: Frame): readonly ArrowShape[] {
  const marks = markBoxes(ladder, frame);
  // A phone separates the rows, which would cut a glyph on a border in two.
  const borders = frame.tops.map((y): Box => ({ x: 0, y, halfWidth: Infinity, halfHeight: 0 }));
  const taken = [...marks];
  const isFree = (place: Point, boxes: readonly Box[]): boolean =>
    !boxes.some((box) => overlap(box, square(place, 9)));
  const firstFree = (places: readonly Point[]): Point =>
    places.find((place) => isFree(place, taken) && isFree(place, borders)) ??
    places.find((place) => isFree(place, taken)) ??
    places[0]!;
  // A message that stops short has the least choice of places, so it goes first.
  const arrows = ladder.arrows.toSorted(
    (a, b) => Number(a.fate === "arrived") - Number(b.fate === "arrived"),
  );
  return arrows.map((arrow) => {
    const start = frame.pointOf(arrow.from);
    const target = frame.pointOf(arrow.to);
    const lanes = Math.max(1, Math.abs(arrow.to.lane - arrow.from.lane));
    const lastGap = 1 - 0.5 / lanes;
    const hasArrived = arrow.fate === "arrived";
    const stops = [0, 19, -19].map((shift) => ({
      x: between(start, target, lastGap).x,
      y: target.y + shift,
    }));
    const end = hasArrived
      ? target
      : firstFree(stops.filter(({ y }) => y >= Math.min(start.y, target.y)));
    const length = Math.max(1, Math.hypot(end.x - start.x, end.y - start.y));
    const clearance = (point: Point): number => {
      const mark = marks.find(({ x, y }) => x === point.x && y === point.y);
      if (mark === undefined) return 1 / length;
      const sideways = (mark.halfWidth + 3) / Math.abs(end.x - start.x);
      return Math.min(
        sideways,
        (mark.halfWidth + 5) / length,
        15 / Math.abs(end.y - start.y),
        0.45,
      );
    };
    const shares = [0, -0.15, 0.12, -0.25, 0.22].map((shift) => lastGap + shift / lanes);
    const places = [...shares, 0.5 / lanes].map((share) => between(start, end, share));
    const label = hasArrived ? firstFree(places) : end;
    taken.push(square(label, 9));
    return {
      arrow,
      from: between(start, end, clearance(start)),
      to: between(start, end, hasArrived ? 1 - clearance(end) : 1),
      label,
    };
  });
}

export interface NoteShape extends Point {
  readonly lines: readonly string[];
  readonly isFaulty: boolean;
}

/** Puts each note on the side of its mark where it covers the least. A note without room is left out. */
export function noteShapes(
  ladder: Ladder,
  frame: Frame,
  arrows: readonly ArrowShape[],
  stateRow: number,
): readonly NoteShape[] {
  const taken = [...markBoxes(ladder, frame), ...arrows.map(({ label }) => square(label, 9))];
  const strokes = arrows.flatMap(({ from, to }) =>
    Array.from({ length: 17 }, (_, at) => square(between(from, to, at / 16), 1)),
  );
  return ladder.marks.flatMap((mark): NoteShape[] => {
    const { note, shortNote, glyph, row, isFaulty } = mark;
    if (note === "" || row === stateRow) return [];
    const { x, y } = frame.pointOf(mark);
    const halved = wrapped(note, textWidth(note, NOTE_SIZE) * 0.75, NOTE_SIZE);
    const variants = [[note], halved, ...(shortNote === undefined ? [] : [[shortNote]])];
    const options = variants.flatMap((lines, variant) =>
      [-1, 1].map((side) => {
        const halfWidth = Math.max(...lines.map((line) => textWidth(line, NOTE_SIZE))) / 2;
        const center = x + side * (widthOf(glyph) / 2 + 3 + halfWidth);
        const box = {
          x: center,
          y,
          halfWidth,
          halfHeight: (lines.length * NOTE_LINE_HEIGHT) / 2 - 1,
        };
        const isOutside = center - halfWidth < 0 || center + halfWidth > frame.width;
        const isBlocked = isOutside || taken.some((other) => overlap(box, other));
        const isOnLane = Math.abs(center - x) + halfWidth > frame.gap - 2;
        const crossings =
          (strokes.some((stroke) => overlap(box, stroke)) ? 3 : 0) + (isOnLane ? 4 : 0);
        const inward = side === Math.sign(frame.width / 2 - x) ? 1.5 : 0;
        return { box, lines, cost: isBlocked ? Infinity : variant ** 3 + crossings + inward };
      }),
    );
    const best = options.reduce((a, b) => (b.cost < a.cost ? b : a));
    if (best.cost === Infinity) return [];
    taken.push(best.box);
    return [{ x: best.box.x, y, lines: best.lines, isFaulty }];
  });
}

/** Whether the captions of the last row need two lines, because neighbors would touch. */
export function areCaptionsStaggered({ marks }: Ladder, gap: number, stateRow: number): boolean {
  const widths = marks
    .filter(({ row }) => row === stateRow)
    .map(({ note }) => textWidth(note, NOTE_SIZE));
  return widths.some((width, at) => at > 0 && (width + widths[at - 1]!) / 2 > gap - 2);
}
