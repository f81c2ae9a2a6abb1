import { useLayoutEffect } from "react";
import type { RefObject } from "react";
import { placeMenu } from "./placeMenu.ts";

/**
 * Positions an element next to `at`. Runs after every render because the element's size depends on its
 * content.
 */
export function usePlaced(ref: RefObject<HTMLElement | null>, at: DOMRectReadOnly): void {
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const size = { width: element.offsetWidth, height: element.offsetHeight };
    const { left, top } = placeMenu(at, size, { width: innerWidth, height: innerHeight });
    element.style.left = `${left}px`;
    element.style.top = `${top}px`;
  });
}
