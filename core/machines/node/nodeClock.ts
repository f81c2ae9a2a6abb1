import { wallClockMs } from "../../broker/clock.ts";

const REAL_TIME_PERCENT = 100;

/**
 * A node's clock. Its rate can change at any time, even while the node is down, but it never goes backward.
 * If the rate is never changed, it shows the world's time.
 */
export class NodeClock {
  /** The node's wall-clock time minus `shownUs`. Changing it makes only the wall clock jump. */
  wallOffsetUs = 0;
  #percent = REAL_TIME_PERCENT;
  /** The time of the last rate change, in world time and on this clock. */
  #setAtUs = 0;
  #shownAtUs = 0;

  /** 100 is real time, and 50 is half speed. */
  get percent(): number {
    return this.#percent;
  }

  setPercent(percent: number, worldUs: number): void {
    this.#shownAtUs = this.shownUs(worldUs);
    this.#setAtUs = worldUs;
    this.#percent = percent;
  }

  /** The time that the clock shows at `worldUs`, which must not be before the last `setPercent`. */
  shownUs(worldUs: number): number {
    return this.#shownAtUs + Math.floor(((worldUs - this.#setAtUs) * this.#percent) / 100);
  }

  /** The node's wall-clock time at `worldUs`, in milliseconds since the Unix epoch. */
  wallClockMs(worldUs: number): number {
    return wallClockMs({ nowUs: this.shownUs(worldUs), wallOffsetUs: this.wallOffsetUs });
  }

  /**
   * The world time at which this clock shows `shownUs`. Approximate for times before the last `setPercent`.
   */
  worldUs(shownUs: number): number {
    return this.#setAtUs + Math.ceil(((shownUs - this.#shownAtUs) * 100) / this.#percent);
  }

  /** Converts a duration on this clock to world time. */
  spanUs(shownUs: number): number {
    return Math.max(1, Math.round((shownUs * 100) / this.#percent));
  }
}
