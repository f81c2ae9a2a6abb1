import { useEffect, useState } from "react";
import { controlUsesKey } from "../../../controls/gesture/controlUsesKey.ts";
import { keyOf, modifierOf } from "../../../shared/keys.ts";

const ROW_DURATION_MS = 1_100;

export interface Stepper {
  /** The last row that is revealed. */
  readonly row: number;
  readonly isPlaying: boolean;
  readonly move: (by: number) => void;
  readonly togglePlay: () => void;
}

/** Reveals the rows one by one, with buttons or with the arrow keys and Space. Starts at the end. */
export function useStepper(rowCount: number): Stepper {
  const last = rowCount - 1;
  const [state, setState] = useState({ row: Infinity, isPlaying: false });
  const row = Math.min(state.row, last);
  const isPlaying = state.isPlaying && row < last;
  const move = (by: number): void =>
    setState({ row: Math.max(0, Math.min(last, row + by)), isPlaying: false });
  const togglePlay = (): void => setState({ row: row === last ? 0 : row, isPlaying: !isPlaying });

  useEffect(() => {
    if (!isPlaying) return undefined;
    const timer = setTimeout(() => setState({ row: row + 1, isPlaying: true }), ROW_DURATION_MS);
    return () => clearTimeout(timer);
  }, [isPlaying, row]);

  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (!["ArrowLeft", "ArrowRight", " "].includes(keyOf(event)) || isTaken(event)) return;
      event.preventDefault();
      if (keyOf(event) === " ") togglePlay();
      else move(keyOf(event) === "ArrowLeft" ? -1 : 1);
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  });

  return { row, isPlaying, move, togglePlay };
}

/** The editor is in a shadow root, which hides it from `event.target`. */
function isTaken(event: KeyboardEvent): boolean {
  const { shiftKey, defaultPrevented, target } = event;
  if (modifierOf(event) !== null || shiftKey || defaultPrevented) return true;
  const isInOverlay =
    target instanceof Element && target.closest("dialog, [popover], summary") !== null;
  return isInOverlay || event.composedPath()[0] !== target || controlUsesKey(event);
}
