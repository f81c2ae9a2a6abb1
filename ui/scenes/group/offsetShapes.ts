import type { OffsetLaneView, OffsetPoint, StrokeView } from "@chronik/core/view";
import { bisector, max, min } from "d3-array";
import type { TimeRange } from "./Lanes.tsx";

/** The shapes of a lane's plot, in times and offsets. */

export type OffsetLine = readonly OffsetPoint[];

export interface OffsetShapes {
  readonly written: OffsetLine;
  readonly deleted: OffsetLine;
  /** Where the group stood, also while it processed nothing. */
  readonly position: OffsetLine;
  /** The outline of the area between `position` and `written`. */
  readonly backlog: OffsetLine;
  readonly strokes: readonly StrokeView[];
  readonly commits: OffsetLine;
  /** From a commit to the rewind or skip that led to it, and from the last commit to the present. */
  readonly guides: readonly OffsetLine[];
}

const byTime = bisector(([atUs]: OffsetPoint) => atUs);

export function offsetShapes(lane: OffsetLaneView, [fromUs, nowUs]: TimeRange): OffsetShapes {
  const whole = (line: OffsetLine): OffsetLine => since(heldUntil(line, nowUs), fromUs);
  const strokes = lane.strokes
    .map((stroke) => ({ ...stroke, points: since(stroke.points, fromUs) }))
    .filter(({ points }) => points.length > 0);
  const guides = strokes.filter(isJump).flatMap(({ points }): OffsetLine[] => {
    const end = points.at(-1)!;
    const commit = lane.commits.findLast(([atUs, offset]) => atUs <= end[0] && offset === end[1]);
    return commit === undefined ? [] : [since([commit, end], fromUs)];
  });
  const written = whole(lane.written);
  const position = whole(lane.strokes.length === 0 ? lane.commits : positionOf(lane.strokes));
  return {
    written,
    deleted: whole(lane.deleted),
    position,
    backlog: [...position, ...since(written, position[0]?.[0] ?? Infinity).toReversed()],
    strokes,
    commits: lane.commits.filter(([atUs]) => atUs >= fromUs),
    guides: [...guides, whole(lane.commits.slice(-1))],
  };
}

export const isJump = ({ kind }: StrokeView): boolean => kind === "rewind" || kind === "skip";

/** Follows the newest stroke, because a member that has left may still be working on an older one. */
function positionOf(strokes: readonly StrokeView[]): OffsetLine {
  return strokes.flatMap(({ points }, at) => {
    const nextUs = strokes[at + 1]?.points[0]?.[0];
    if (nextUs === undefined) return points;
    const own = points.filter(([atUs]) => atUs <= nextUs);
    return heldUntil(own, nextUs);
  });
}

function heldUntil(line: OffsetLine, toUs: number): OffsetLine {
  const last = line.at(-1);
  return last === undefined || last[0] >= toUs ? line : [...line, [toUs, last[1]]];
}

/** Cuts off the part of a line that is left of the axis. */
function since(line: OffsetLine, fromUs: number): OffsetLine {
  const at = byTime.left(line, fromUs);
  const [before, after] = [line[at - 1], line[at]];
  if (before === undefined || after === undefined) return line.slice(at);
  const share = (fromUs - before[0]) / (after[0] - before[0]);
  return [[fromUs, before[1] + share * (after[1] - before[1])], ...line.slice(at)];
}

/** The offsets at both ends of the shared scale. The top grows in steps, so that the lines seldom move. */
export function offsetRangeOf(all: readonly OffsetShapes[]): readonly [low: number, high: number] {
  const points = all.flatMap(({ written, position, commits }) =>
    [written, position, commits].flat(),
  );
  const low = Math.floor(min(points, ([, offset]) => offset) ?? 0);
  const span = Math.max(SPAN_MIN, (max(points, ([, offset]) => offset) ?? 0) - low);
  return [low, low + GROWTH ** Math.ceil(Math.log(span) / Math.log(GROWTH))];
}

const SPAN_MIN = 4;
const GROWTH = 1.15;

/** Moves labels apart by at least `gap`, keeping their order and their range. `ys` is sorted. */
export function spread(
  ys: readonly number[],
  gap: number,
  [top, bottom]: readonly [number, number],
): readonly number[] {
  const placed: number[] = [];
  for (const y of ys) placed.push(Math.max(y, (placed.at(-1) ?? top - gap) + gap));
  return placed.map((y, at) => Math.min(y, bottom - (ys.length - 1 - at) * gap));
}
