import { useCallback, useEffect, useLayoutEffect, useRef, useSyncExternalStore } from "react";
import { usePage } from "../../pageContext.ts";
import type { FramePace } from "../../pageContext.ts";

/**
 * Calls `write` with the simulated time on every frame, and after every render so that new elements are
 * positioned immediately. `write` must update refs, never React state.
 */
export function useMotion(write: (nowUs: number) => void): void {
  useFrames(write, "travel");
}

/**
 * Like `useMotion`, but for numbers and meters. They update less often during playback, and immediately while
 * paused.
 */
export function useReadout(write: (nowUs: number) => void): void {
  useFrames(write, "readout");
}

function useFrames(write: (nowUs: number) => void, pace: FramePace): void {
  const { frames } = usePage();
  const latest = useRef(write);
  useLayoutEffect(() => {
    latest.current = write;
    write(frames.nowUs());
  });
  useEffect(() => frames.subscribe((nowUs) => latest.current(nowUs), pace), [frames, pace]);
}

/** `matchMedia` parses its query, which is too slow for every render. */
const mediaLists: Partial<Record<string, MediaQueryList>> = {};
const mediaList = (query: string): MediaQueryList => (mediaLists[query] ??= matchMedia(query));

/** Whether a media query matches. */
export function useMedia(query: string): boolean {
  const subscribe = useCallback(
    (listener: () => void) => {
      mediaList(query).addEventListener("change", listener);
      return () => mediaList(query).removeEventListener("change", listener);
    },
    [query],
  );
  return useSyncExternalStore(
    subscribe,
    () => mediaList(query).matches,
    // Outside a browser, no query matches.
    () => false,
  );
}

const REDUCED_MOTION = "(prefers-reduced-motion: reduce)";

export const prefersReducedMotion = (): boolean =>
  typeof matchMedia !== "undefined" && mediaList(REDUCED_MOTION).matches;

/** With reduced motion, a count at each receiver replaces the animated messages. */
export function useReducedMotion(): boolean {
  return useMedia(REDUCED_MOTION);
}
