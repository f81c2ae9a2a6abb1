import { useCallback, useLayoutEffect, useRef } from "react";
import type { RefObject } from "react";

/** The animation never plays; its current time is set directly. */
const DURATION_MS = 1_000;

/**
 * Moves an element along evenly spaced transforms. The returned function sets its position, from 0 to 1.
 *
 * Seeking a paused animation lets the compositor move the element, whereas setting `transform` would
 * recomposite the whole page. Each element gets its own layer, so use this only for a few large elements.
 */
export function useTrack(
  element: RefObject<Element | null>,
  transforms: readonly string[],
): (share: number) => void {
  const animation = useRef<Animation | null>(null);
  const path = transforms.join(";");
  useLayoutEffect(() => {
    const keyframes = path.split(";").map((transform) => ({ transform }));
    const options: KeyframeAnimationOptions = { duration: DURATION_MS, fill: "both" };
    const paused = element.current?.animate(keyframes, options) ?? null;
    paused?.pause();
    animation.current = paused;
    return () => {
      animation.current = null;
      paused?.cancel();
    };
  }, [element, path]);
  return useCallback((share: number) => {
    if (animation.current !== null) animation.current.currentTime = share * DURATION_MS;
  }, []);
}
