/** The totals of one or more partitions at one time. */
export interface Progress {
  readonly written: number;
  /** The sum of the furthest offsets that the group has reached. */
  readonly reached: number;
}

export const SAMPLE_US = 500_000;
/**
 * The samples in a window. Long windows reveal a slow rise. They are also the only ones for a real program, because
 * Kafka's consumer commits every five seconds.
 */
const [SHORT, LONG] = [3, 12];
const WINDOW_COUNT = 4;
export const SAMPLES_MAX: number = WINDOW_COUNT * LONG;
/** A smaller rise over all windows may be chance. */
const RISE_MIN = 9;

/** Tells whether a backlog keeps growing. It compares the lows of consecutive windows, which a saw tooth does not raise. */
export class Trend {
  isRising = false;
  /** The length of the windows that last showed a rise. */
  #length = SHORT;
  /** Newest first. */
  readonly #samples: Progress[] = [];

  /** The records per second that were written and passed during the last two windows. */
  get rates(): Progress {
    const count = Math.min(2 * this.#length, this.#samples.length - 1);
    const [last, first] = [this.#samples[0]!, this.#samples[count]!];
    const seconds = (Math.max(1, count) * SAMPLE_US) / 1e6;
    return {
      written: (last.written - first.written) / seconds,
      reached: (last.reached - first.reached) / seconds,
    };
  }

  add(sample: Progress, isWorkKnown: boolean): void {
    this.#samples.unshift(sample);
    this.#samples.splice(SAMPLES_MAX);
    const backlogs = this.#samples.map(({ written, reached }) => written - reached);
    // The low of a window that has no samples yet is infinite.
    const lowOf = (length: number, age: number): number =>
      Math.min(...backlogs.slice(age * length, (age + 1) * length));
    const hasRisen = (length: number): boolean =>
      [0, 1, 2].every((age) => lowOf(length, age) > lowOf(length, age + 1)) &&
      lowOf(length, 0) - lowOf(length, WINDOW_COUNT - 1) >= RISE_MIN;
    const lengths = isWorkKnown ? [SHORT, LONG] : [LONG];
    const [shortest, risen] = [lengths[0]!, lengths.find(hasRisen)];
    // It takes less to stay rising than to start, so that the result does not flicker.
    const continues = this.isRising && lowOf(this.#length, 0) > lowOf(this.#length, 2);
    const isFalling = lowOf(shortest, 0) < lowOf(shortest, 2) - 1;
    const isFed = sample.written > (this.#samples[2 * shortest]?.written ?? Infinity);
    this.#length = risen ?? this.#length;
    // A real program's rate is too uneven for this test, because only its commits reveal it.
    const keepsUp = isWorkKnown && this.rates.reached >= this.rates.written;
    this.isRising = (risen !== undefined || continues) && isFed && !isFalling && !keepsUp;
  }
}
