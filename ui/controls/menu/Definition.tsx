import { useEffect, useRef } from "react";
import { GLOSSARY } from "../bar/glossary.ts";
import { overlayStore } from "../gesture/overlay.ts";
import { useOverlayPopover } from "../gesture/useOverlayPopover.ts";
import { usePlaced } from "./usePlaced.ts";
import { keyOf } from "../../shared/keys.ts";

const close = (): void => overlayStore.setState({ overlay: null });

/** A glossary definition, shown next to its term. The focus stays on the term. */
export function Definition({ word, at }: { word: string; at: DOMRectReadOnly }) {
  const root = useRef<HTMLParagraphElement>(null);
  const popover = useOverlayPopover(root);
  usePlaced(root, at);
  useEffect(() => {
    const listeners = new AbortController();
    const options = { capture: true, signal: listeners.signal };
    const onKey = (event: KeyboardEvent): void => {
      // Otherwise the page-wide Escape shortcut would move the focus off the term.
      if (keyOf(event) === "Escape") event.stopPropagation();
      if (keyOf(event) === "Escape" || keyOf(event) === "Tab") close();
    };
    document.addEventListener("keydown", onKey, options);
    document.addEventListener("scroll", close, options);
    addEventListener("resize", close, options);
    return () => listeners.abort();
  }, []);
  const meaning = GLOSSARY.find((one) => one.word === word)?.meaning;
  return (
    <p ref={root} {...popover} className="menu definition">
      <b>{word}</b> {meaning}
    </p>
  );
}
