import type { EventView } from "@chronik/core/view";

type Drama = NonNullable<EventView["drama"]>;

/** The minimum simulated time for which playback stays slow after each kind of event. */
const DRAMA_US: Readonly<Record<Drama, number>> = {
  election: 400_000,
  loss: 300_000,
  truncation: 300_000,
  violation: 400_000,
};
/** The minimum wall-clock duration, so that the slowdown is noticeable at high speeds. */
const NOTICED_MS = 800;
const SLOWED = 1 / 4;

const CAUSES: Readonly<Record<Drama, string>> = {
  election: "an election",
  loss: "a loss",
  truncation: "a truncation",
  violation: "an invariant violation",
};

/** Slows playback after notable events. Each further event extends the slowdown. */
export class Slowdown {
  #lastEvent = 0;
  #drama: Drama | null = null;
  #untilUs = 0;
  #untilMs = 0;

  /** Checks for new events during playback. */
  watch(events: readonly EventView[], wallMs: number): void {
    for (const { id, atUs, drama } of events) {
      if (id <= this.#lastEvent || drama === null) continue;
      this.#drama = drama;
      this.#untilUs = atUs + DRAMA_US[drama];
      this.#untilMs = wallMs + NOTICED_MS;
    }
    this.#lastEvent = events.at(-1)?.id ?? 0;
  }

  /** Ends the slowdown after a seek, and marks the existing events as seen. */
  jump(events: readonly EventView[]): void {
    this.#drama = null;
    this.#lastEvent = events.at(-1)?.id ?? 0;
  }

  /** The reason for the current slowdown, or null if there is none. */
  cause(nowUs: number, wallMs: number): string | null {
    const lasts = nowUs < this.#untilUs || wallMs < this.#untilMs;
    if (!lasts) this.#drama = null;
    return this.#drama === null ? null : CAUSES[this.#drama];
  }

  /** The speed multiplier. */
  static factor(cause: string | null): number {
    return cause === null ? 1 : SLOWED;
  }
}
