import { leastIndex, Line } from "./line.ts";
import type { Point } from "./line.ts";
import type { Range } from "./ranges.ts";

export type StrokeKind = "first" | "repeat" | "rewind" | "skip";

/** A piece of the line of processed offsets. */
export interface Stroke {
  readonly kind: StrokeKind;
  readonly line: Line;
  readonly fromUs: number;
  /** The member that has drawn its end. */
  client: number;
  /** The number of strokes that this one represents, and the time and offsets that they cover. */
  count: number;
  untilUs: number;
  offsets: Range;
}

/** The maximum number of strokes of each kind. */
export const STROKES_MAX = 16;
/** Only the newest few strokes can continue, and keep all their corners. */
const OPEN_COUNT = 4;
const CLOSED_POINTS_MAX = 24;

/** A group's work on one partition as a drawing. A stroke is only ever merged into a nearby one of its kind. */
export class Strokes {
  /** By their start. */
  readonly all: Stroke[] = [];
  /** The offset that the last work has reached. */
  #head = 0;

  get pointCount(): number {
    return this.all.reduce((sum, { line }) => sum + line.length, 0);
  }

  /** Returns whether the work starts a stroke. */
  worked(kind: "first" | "repeat", client: number, from: Point, to: Point): boolean {
    // Two members work side by side while one that has left finishes its poll.
    const own = this.all.slice(-OPEN_COUNT).findLast((one) => one.client === client);
    const open = [this.all.at(-1), own].find(
      (one) => one?.kind === kind && one.line.last![1] === from[1],
    );
    if (open === undefined && kind === "repeat" && this.#head > from[1])
      this.#add("rewind", client, [from[0], this.#head], from);
    this.#head = to[1];
    if (open === undefined) this.#add(kind, client, from, to);
    else {
      open.line.moveTo(to[0], to[1], from[0]);
      open.client = client;
      open.untilUs = to[0];
    }
    return open === undefined;
  }

  /** Extends the last work over offsets that have no records. */
  passed(atUs: number, [from, to]: Range): void {
    const last = this.all.findLast(({ kind }) => kind === "first" || kind === "repeat");
    if (last?.line.last![1] !== from) return;
    last.line.moveTo(atUs, to);
    this.#head = to;
  }

  skipped(atUs: number, [from, to]: Range): void {
    this.#add("skip", 0, [atUs, from], [atUs, to]);
  }

  #add(kind: StrokeKind, client: number, from: Point, to: Point): void {
    const line = new Line();
    line.add(from);
    line.add(to);
    const [fromUs, untilUs] = [from[0], to[0]];
    const stroke: Stroke = {
      kind,
      line,
      client,
      fromUs,
      untilUs,
      count: 1,
      offsets: [from[1], to[1]],
    };
    this.all.splice(this.all.findLastIndex((one) => one.fromUs <= fromUs) + 1, 0, stroke);
    this.all.at(-OPEN_COUNT - 1)?.line.thinTo(CLOSED_POINTS_MAX);
    const alike = this.all.filter((one) => one.kind === kind);
    if (alike.length > STROKES_MAX) this.#mergeClosest(alike);
  }

  /** Joining the corners of two repeats or skips would mark the records between them, so the earlier one represents both. */
  #mergeClosest(alike: readonly Stroke[]): void {
    const at = leastIndex(0, alike.length - OPEN_COUNT, (at) => {
      return alike[at + 1]!.untilUs - alike[at]!.fromUs;
    });
    const [kept, merged] = [alike[at]!, alike[at + 1]!];
    this.all.splice(this.all.indexOf(merged), 1);
    kept.count += merged.count;
    kept.untilUs = Math.max(kept.untilUs, merged.untilUs);
    const ends = [...kept.offsets, ...merged.offsets];
    kept.offsets = [Math.min(...ends), Math.max(...ends)];
    if (kept.kind !== "first") return;
    for (const point of merged.line.points)
      if (point[0] >= kept.line.last![0]) kept.line.add(point);
    kept.line.thinTo(CLOSED_POINTS_MAX);
  }
}
