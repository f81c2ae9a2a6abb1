/** The integers from `from` up to, but not including, `to`. */
export type Range = readonly [from: number, to: number];

export const sizeOf = (ranges: readonly Range[]): number =>
  ranges.reduce((sum, [from, to]) => sum + to - from, 0);

/** A set of integers, whose memory grows only with its gaps. */
export class Ranges {
  /** The number of integers. */
  size = 0;
  /** Sorted, and never adjacent. */
  readonly #all: Range[] = [];

  get all(): readonly Range[] {
    return this.#all;
  }

  has(value: number): boolean {
    return (this.#all[this.search(([, to]) => to > value)]?.[0] ?? Infinity) <= value;
  }

  /** The parts of a range that are in the set. */
  within([from, to]: Range): Range[] {
    const found: Range[] = [];
    if (from >= to) return found;
    for (let at = this.search((one) => one[1] > from); ; at++) {
      const one = this.#all[at];
      if (one === undefined || one[0] >= to) break;
      found.push([Math.max(one[0], from), Math.min(one[1], to)]);
    }
    return found;
  }

  /** The parts of a range that are not in the set. */
  outside(range: Range): Range[] {
    const found: Range[] = [];
    let [next] = range;
    for (const [from, to] of this.within(range)) {
      if (next < from) found.push([next, from]);
      next = to;
    }
    if (next < range[1]) found.push([next, range[1]]);
    return found;
  }

  add([from, to]: Range): void {
    if (from >= to) return;
    const start = this.search((one) => one[1] >= from);
    const end = this.search((one) => one[0] > to);
    const joined = this.#all.slice(start, end);
    const whole: Range = [
      Math.min(from, joined[0]?.[0] ?? from),
      Math.max(to, joined.at(-1)?.[1] ?? to),
    ];
    this.#replace(start, end, [whole]);
  }

  delete([from, to]: Range): void {
    const start = this.search((one) => one[1] > from);
    const end = this.search((one) => one[0] >= to);
    if (from >= to || start >= end) return;
    const rest: Range[] = [
      [this.#all[start]![0], from],
      [to, this.#all[end - 1]![1]],
    ];
    this.#replace(
      start,
      end,
      rest.filter((one) => one[0] < one[1]),
    );
  }

  /** The index of the first range from which `isReached` holds. */
  search(isReached: (range: Range) => boolean): number {
    let [low, high] = [0, this.#all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (isReached(this.#all[middle]!)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #replace(start: number, end: number, ranges: readonly Range[]): void {
    this.size += sizeOf(ranges) - sizeOf(this.#all.splice(start, end - start, ...ranges));
  }
}
