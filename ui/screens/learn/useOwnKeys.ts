import { useEffect, useRef } from "react";
import { keyOf, modifierOf } from "../../shared/keys.ts";

/**
 * Intercepts keys while another screen replaces the cluster, so that shortcuts cannot act on hidden nodes.
 * `onKey` receives every key and returns whether the page-wide shortcuts may handle it too.
 */
export function useOwnKeys(onKey: (event: KeyboardEvent) => boolean): void {
  const latest = useRef(onKey);
  useEffect(() => {
    latest.current = onKey;
  });
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      if (!latest.current(event)) event.stopPropagation();
    };
    // The last element that an event bubbles through before it reaches the document's shortcut listener.
    const last = document.documentElement;
    last.addEventListener("keydown", listen);
    return () => last.removeEventListener("keydown", listen);
  }, []);
}

/** The page-wide shortcuts that still apply: help, the palette and Escape. */
export const isForWholePage = (event: KeyboardEvent): boolean =>
  modifierOf(event) === "Ctrl" || ["?", "Escape"].includes(keyOf(event));
