import { useLayoutEffect, useRef } from "react";
import type { RefObject } from "react";
import { fit } from "./concessions.ts";
import type { Priority } from "./concessions.ts";

/**
 * Keeps an element from scrolling, by setting its `data-fit`. Line breaks depend on the text, the font and
 * the window, so this measures instead of guessing. `content` must change whenever the text does.
 */
export function useFit(priority: Priority, content: string): RefObject<HTMLElement | null> {
  const screen = useRef<HTMLElement>(null);
  const fitted = useRef("");
  useLayoutEffect(() => {
    if (fitted.current !== content) fit(screen.current, priority);
    fitted.current = content;
  }, [priority, content]);
  useLayoutEffect(() => {
    const refit = (): void => fit(screen.current, priority);
    const observer = new ResizeObserver(refit);
    if (screen.current !== null) observer.observe(screen.current, { box: "border-box" });
    // A translator replaces the text after it was fitted.
    const translation = new MutationObserver((records) => {
      if (records.some(isTranslatedText)) refit();
    });
    if (screen.current !== null)
      translation.observe(screen.current, { subtree: true, childList: true });
    document.fonts.addEventListener("loadingdone", refit);
    return () => {
      observer.disconnect();
      translation.disconnect();
      document.fonts.removeEventListener("loadingdone", refit);
    };
  }, [priority]);
  return screen;
}

const isTranslatedText = ({ addedNodes: [added] }: MutationRecord): boolean =>
  added instanceof Element && added.matches("[data-lesson-text] font");
