export type Point = readonly [atUs: number, value: number];

const POINTS_MAX = 96;
/** The objects behind one point or range, as measured in V8. */
export const PAIR_BYTES = 80;
/** Changes within this time share a corner. */
const RESOLUTION_US = 100_000;
/** A value that has held for longer is drawn as a flat piece, and not as a slow rise. */
const FLAT_US = 600_000;

/** A value over a whole run, in bounded memory. Thinning only removes corners, so every corner is a true value. */
export class Line {
  #points: Point[] = [];
  #copy: readonly Point[] | null = null;

  /** Keeps its identity until the line changes. */
  get points(): readonly Point[] {
    return (this.#copy ??= this.#points.slice());
  }

  get last(): Point | undefined {
    return this.#points.at(-1);
  }

  get length(): number {
    return this.#points.length;
  }

  /** Continues the line to a value, toward which it has moved since `sinceUs`. */
  moveTo(atUs: number, value: number, sinceUs: number = atUs): void {
    const [before, last] = [this.#points.at(-2), this.#points.at(-1)];
    if (last?.[1] === value) return;
    // A line that is first observed at a value does not rise to it.
    if (before === undefined && last?.[0] === atUs) this.#points.pop();
    else if (last !== undefined && sinceUs - last[0] > FLAT_US) this.add([sinceUs, last[1]]);
    else if (before !== undefined && atUs - before[0] < RESOLUTION_US && before[1] !== last![1])
      this.#points.pop();
    this.add([atUs, value]);
  }

  add(point: Point): void {
    this.#copy = null;
    if (this.#points.push(point) > POINTS_MAX) this.thinTo((POINTS_MAX * 3) / 4);
  }

  /** Removes the corners that change the area under the line least (Visvalingam and Whyatt). Keeps both ends. */
  thinTo(count: number): void {
    const points = this.#points;
    while (points.length > count) {
      const at = leastIndex(1, points.length - 1, (at) => {
        const [a, b, c] = [points[at - 1]!, points[at]!, points[at + 1]!];
        const area = Math.abs((b[0] - a[0]) * (c[1] - a[1]) - (c[0] - a[0]) * (b[1] - a[1]));
        // The span spreads the corners of a straight line evenly.
        return area + (c[0] - a[0]) / 4;
      });
      points.splice(at, 1);
      this.#copy = null;
    }
  }
}

/** The first index from `from` up to, but not including, `to` that has the least cost. */
export function leastIndex(from: number, to: number, costOf: (at: number) => number): number {
  let [best, least] = [from, Infinity];
  for (let at = from; at < to; at++) {
    const cost = costOf(at);
    if (cost < least) [best, least] = [at, cost];
  }
  return best;
}

const PEAKS_MAX = 64;

/** The highest value of each interval. The intervals double in length whenever there are too many. */
export class Peaks {
  /** Replaced by every change. */
  points: readonly Point[] = [];
  #intervalUs = 500_000;

  /** Returns whether the value is a peak. */
  add(atUs: number, value: number): boolean {
    const last = this.points.at(-1);
    const isSameInterval = last !== undefined && this.#indexOf(last[0]) === this.#indexOf(atUs);
    if (isSameInterval && last[1] >= value) return false;
    this.points = [...(isSameInterval ? this.points.slice(0, -1) : this.points), [atUs, value]];
    while (this.points.length > PEAKS_MAX) {
      this.#intervalUs *= 2;
      const peaks = new Map<number, Point>();
      for (const point of this.points) {
        const index = this.#indexOf(point[0]);
        if (point[1] > (peaks.get(index)?.[1] ?? -1)) peaks.set(index, point);
      }
      this.points = [...peaks.values()];
    }
    return true;
  }

  #indexOf(atUs: number): number {
    return Math.floor(atUs / this.#intervalUs);
  }
}
