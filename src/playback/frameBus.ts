import type { FramePace, PagePort } from "../../ui/pageContext.ts";

/**
 * During playback, readouts update about 10 times per second: after 6 frames if the page is already
 * re-rendering, and otherwise after 9.
 */
const READOUT_FRAMES = 6;
const READOUT_FRAMES_MAX = 9;

export interface FrameBus extends Readonly<PagePort["frames"]> {
  /**
   * Calls the listeners with this frame's simulated time. During playback, readouts wait for a frame in which
   * the page is already re-rendering, so that most frames only animate.
   */
  emit(nowUs: number, frame: Frame): void;
}

interface Frame {
  readonly runs: boolean;
  /** Whether the store has changes to render in this frame. */
  readonly changes: boolean;
}

/** Broadcasts simulated time to animations and readouts. */
export function createFrameBus(): FrameBus {
  const listeners: Readonly<Record<FramePace, Set<(nowUs: number) => void>>> = {
    travel: new Set(),
    readout: new Set(),
  };
  let lastNowUs = 0;
  let readoutAge = 0;
  return {
    nowUs: () => lastNowUs,
    subscribe(listener, pace) {
      listeners[pace].add(listener);
      return () => listeners[pace].delete(listener);
    },
    emit(nowUs, { runs, changes }) {
      lastNowUs = nowUs;
      for (const listener of listeners.travel) listener(nowUs);
      readoutAge += 1;
      if (runs && readoutAge < (changes ? READOUT_FRAMES : READOUT_FRAMES_MAX)) return;
      readoutAge = 0;
      for (const listener of listeners.readout) listener(nowUs);
    },
  };
}
