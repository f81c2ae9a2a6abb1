import type { CSSProperties } from "react";
import { termHue, termToken } from "./hues.ts";

/** The color of a line or of text. */
export type Tone = "ink" | "quiet" | "line" | "inverse" | "ok" | "warn" | "bad" | "client" | "vote";

/** A cell's color: an entry's term, "record", "warn" for a suspect record, or "ink" for anything else. */
export type Hue = number | "record" | "warn" | "ink";

/** Sets `currentColor`, which marks use for their strokes and text. */
export const toneClass = (tone: Tone): string => `mark-${tone}`;

/** Sets the custom properties that a cell is painted with. */
export function hueStyle(hue: Hue): CSSProperties {
  const [fill, label, hatch] =
    hue === "record"
      ? ["message-client", "message-label", "client"]
      : hue === "ink" || hue === "warn"
        ? [hue === "ink" ? "ink-secondary" : "status-warn", "ink-inverse", "ink"]
        : [termToken(hue), `${termToken(hue)}-label`, termHue(hue)];
  return {
    "--hue": `var(--${fill})`,
    "--on-hue": `var(--${label})`,
    "--hatch": `url(#hatch-${hatch})`,
  } as CSSProperties;
}

/** Places an element with a CSS transform, which the class `mark-moves` animates. */
export const placed = (x: number, y: number): CSSProperties => ({
  transform: `translate(${x}px, ${y}px)`,
});

/** Exposes the ends of a moving message, which only its animation would otherwise reveal to a test. */
export const routed = (
  flight: number,
  from: readonly [x: number, y: number],
  to: readonly [x: number, y: number],
): Record<string, string | number> => ({
  "data-flight": flight,
  "data-route": `M${from.join()}L${to.join()}`,
});
