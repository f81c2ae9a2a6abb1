/** The totals of one or more partitions at one time. */
export interface Progress {
  readonly written: number;
  /** The sum of the furthest offsets that the group has reached. */
  readonly reached: number;
}

export const SAMPLE_US = 500_000;
const WINDOW_COUNT = 3;
/** A smaller rise per window may be chance. */
const RISE_MIN = 3;

/** Tells whether a backlog keeps growing. It compares the lows of consecutive windows, which a saw tooth does not raise. */
export class Trend {
  isRising = false;
  #samples: Progress[] = [];

  /** The records per second that were written and passed during the windows. */
  get rates(): { readonly written: number; readonly reached: number } {
    const [first, last] = [this.#samples[0]!, this.#samples.at(-1)!];
    const seconds = (Math.max(1, this.#samples.length - 1) * SAMPLE_US) / 1e6;
    return {
      written: (last.written - first.written) / seconds,
      reached: (last.reached - first.reached) / seconds,
    };
  }

  add(sample: Progress, windowUs: number): void {
    const length = windowUs / SAMPLE_US;
    const samples = this.#samples;
    samples.push(sample);
    samples.splice(0, samples.length - (WINDOW_COUNT + 1) * length);
    const backlogs = samples.map(({ written, reached }) => written - reached);
    const lowOf = (window: number): number =>
      Math.min(...backlogs.slice(window * length, (window + 1) * length));
    const rise = (from: number, to: number): number => lowOf(to) - lowOf(from);
    const isFull = samples.length === (WINDOW_COUNT + 1) * length;
    const isNearLow = backlogs.at(-1)! <= lowOf(WINDOW_COUNT - 1);
    // It takes less to stay rising than to start, so that the result does not flicker.
    this.isRising =
      isFull &&
      (this.isRising
        ? rise(1, WINDOW_COUNT) > 0 && !(isNearLow && rise(2, WINDOW_COUNT) <= 0)
        : [0, 1, 2].every((at) => rise(at, at + 1) > 0) &&
          rise(0, WINDOW_COUNT) >= RISE_MIN * WINDOW_COUNT);
  }
}
