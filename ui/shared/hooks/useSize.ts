import { useLayoutEffect, useRef, useState } from "react";
import type { RefObject } from "react";
import { flushSync } from "react-dom";

export interface Size {
  readonly width: number;
  readonly height: number;
}

/**
 * An element's size in whole pixels, for drawings that fill it. A resize is rendered one frame late, unless `isEager`
 * is set and new children cause it.
 */
export function useSize<Element extends HTMLElement>(
  first: Size,
  isEager = false,
): readonly [RefObject<Element | null>, Size] {
  const ref = useRef<Element>(null);
  const [size, setSize] = useState(first);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const measure = (): void => {
      const width = element.clientWidth;
      const height = element.clientHeight;
      setSize((old) => (old.width === width && old.height === height ? old : { width, height }));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    const children = isEager ? new MutationObserver(() => flushSync(measure)) : null;
    children?.observe(element, { childList: true, subtree: true });
    return () => {
      observer.disconnect();
      children?.disconnect();
    };
  }, [isEager]);
  return [ref, size];
}
