import { useLayoutEffect } from "react";
import type { ScrollTops } from "../route.ts";

/** The boxes of the index and the Lab that may scroll, depending on the window's size and the selection. */
const SCROLLERS = ["html", "main", ".subject", ".board", ".tools-panel"];

const INPUTS = ["pointerdown", "wheel", "keydown"];

export const readScrollTops = (): ScrollTops =>
  SCROLLERS.map((selector) => document.querySelector(selector)?.scrollTop ?? 0);

/** Scrolls to `wanted`. A box's content may still be loading, so this repeats until it succeeds or the user takes over. */
export function useScrollTops(wanted: ScrollTops | undefined): void {
  useLayoutEffect(() => {
    if (wanted === undefined) return;
    const scroll = (): void => {
      SCROLLERS.forEach((selector, at) =>
        document.querySelector(selector)?.scrollTo(0, wanted[at] ?? 0),
      );
      if (readScrollTops().every((top, at) => top >= (wanted[at] ?? 0) - 1)) stop();
    };
    const observer = new MutationObserver(scroll);
    const stop = (): void => {
      observer.disconnect();
      for (const input of INPUTS) removeEventListener(input, stop, true);
    };
    observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ["class"] });
    for (const input of INPUTS) addEventListener(input, stop, true);
    scroll();
    return stop;
  }, [wanted]);
}
