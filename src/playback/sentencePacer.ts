import type { SentenceView } from "@chronik/core/view";

/** How long it takes to read a sentence. */
const READ_MS = 1_200;
/** After this much simulated time, a sentence describes something that is no longer on screen. */
const STALE_US = 1_000_000;

/**
 * Keeps each narration sentence on screen long enough to be read. Skipped events still appear in the event
 * list.
 */
export class SentencePacer {
  #shown: SentenceView | null = null;
  #sinceUs = 0;
  #sinceMs = 0;
  #trueAtUs = 0;

  /** The last time at which the shown sentence was the newest one. */
  get trueAtUs(): number {
    return this.#trueAtUs;
  }

  /** Lets the next sentence appear immediately, for example after a jump or an action. */
  interrupt(): void {
    this.#sinceMs = Number.NEGATIVE_INFINITY;
  }

  /** `viewUs` is the time of the view that `newest` is from. */
  next(newest: SentenceView, nowUs: number, wallMs: number, viewUs = nowUs): SentenceView {
    const isRead = wallMs >= this.#sinceMs + READ_MS || nowUs >= this.#sinceUs + STALE_US;
    if (newest !== this.#shown && this.#shown !== null && !isRead) return this.#shown;
    this.#trueAtUs = viewUs;
    if (newest === this.#shown) return newest;
    this.#shown = newest;
    this.#sinceUs = nowUs;
    this.#sinceMs = wallMs;
    return newest;
  }
}
