import type { KeyboardEvent } from "react";
import { keyOf } from "../../shared/keys.ts";

interface SliderRange {
  readonly value: number;
  readonly max: number;
  readonly step: number;
  /** The distance for Page Up, Page Down, and an arrow with Shift. */
  readonly leap: number;
}

/** Handles the keys of a slider that starts at 0. */
export function moveSlider(
  event: KeyboardEvent,
  { value, max, step, leap }: SliderRange,
  moveTo: (value: number) => void,
): void {
  const arrow = event.shiftKey ? leap : step;
  const distances: Partial<Record<string, number>> = {
    ArrowLeft: -arrow,
    ArrowDown: -arrow,
    ArrowRight: arrow,
    ArrowUp: arrow,
    PageDown: -leap,
    PageUp: leap,
    Home: -Infinity,
    End: Infinity,
  };
  const distance = distances[keyOf(event)];
  if (distance === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  moveTo(Math.max(0, Math.min(max, value + distance)));
}
