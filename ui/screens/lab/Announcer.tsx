import { useEffect, useRef, useState } from "react";
import { plainText } from "../../shared/glyph/Rich.tsx";
import { useView } from "../../pageContext.ts";

const APART_MIN_MS = 1_000;

/** Announces the newest event to screen readers, at most once per second. */
export function Announcer() {
  const newest = useView((state) => state.world?.events.at(-1) ?? null);
  const [text, setText] = useState("");
  const announcedAtMs = useRef(0);
  useEffect(() => {
    if (newest === null) return;
    const waitMs = Math.max(0, announcedAtMs.current + APART_MIN_MS - performance.now());
    const timer = setTimeout(() => {
      announcedAtMs.current = performance.now();
      setText(`${plainText(newest.what)} ${plainText(newest.why)}`);
    }, waitMs);
    return () => clearTimeout(timer);
  }, [newest]);
  return (
    <div className="hidden-text" role="status" aria-live="polite" aria-label="Announcements">
      {text}
    </div>
  );
}
