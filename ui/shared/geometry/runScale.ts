import type { RunMarkView, TermBandView } from "@chronik/core/view";
import { linearScale } from "./linearScale.ts";

/** The time axis of the whole run. */
export interface RunScale {
  readonly endUs: number;
  readonly width: number;
  x(atUs: number): number;
  atUs(x: number): number;
}

export const ENDS_S: readonly number[] = [10, 20, 30, 60, 120, 180, 300, 600, 900, 1200, 1800];

/** The axis grows in steps, so that marks rarely move. */
export function runAxisEndUs(simulatedUs: number, endsS = ENDS_S): number {
  const neededS = (simulatedUs * 1.05) / 1e6;
  const endS = endsS.find((s) => s >= neededS) ?? Math.ceil(neededS / 600) * 600;
  return endS * 1e6;
}

export function runScale(endUs: number, width: number, fromUs = 0): RunScale {
  const x = linearScale([fromUs, endUs], [0, width]);
  const timeAt = linearScale([0, width], [fromUs, endUs]);
  return { endUs, width, x, atUs: (pixels) => Math.round(timeAt(pixels)) };
}

/** For example "60 s" or "3 min". */
export function endText(endUs: number): string {
  const seconds = endUs / 1e6;
  return seconds < 120 ? `${seconds} s` : `${seconds / 60} min`;
}

export interface PlacedBand {
  readonly x: number;
  readonly width: number;
  readonly term: number;
  /** Whether there was a leader with a quorum. */
  readonly isLed: boolean;
}

/** A narrower band would be invisible, so it is merged into its neighbor. */
const BAND_MIN = 1;

/** The run's term bands as rectangles, at most one per pixel. */
export function placeBands(
  bands: readonly TermBandView[],
  scale: RunScale,
  endUs: number,
): readonly PlacedBand[] {
  const placed: PlacedBand[] = [];
  let x = 0;
  for (const band of bands) {
    const endX = scale.x(band.toUs ?? endUs);
    if (endX - x < BAND_MIN && band.toUs !== null) continue;
    placed.push({ x, width: Math.max(0, endX - x), term: band.term, isLed: band.leader !== null });
    x = endX;
  }
  return placed;
}

/** Marks that are closer than this would look like one line. */
const MARK_MIN = 3;

/** If two marks are too close, keeps the fault's mark, or else the later mark. */
export function placeMarks<Mark extends Pick<RunMarkView, "atUs" | "tone">>(
  marks: readonly Mark[],
  scale: RunScale,
): readonly Mark[] {
  const placed: Mark[] = [];
  for (const mark of marks) {
    const last = placed.at(-1);
    if (last === undefined || scale.x(mark.atUs) - scale.x(last.atUs) >= MARK_MIN) {
      placed.push(mark);
    } else if (last.tone !== "bad" || mark.tone === "bad") {
      placed[placed.length - 1] = mark;
    }
  }
  return placed;
}

/** The average character width of Inter at 11 px. */
export const LETTER_WIDTH = 6;

export interface PlacedLabel {
  readonly index: number;
  /** The label's center. */
  readonly x: number;
}

/**
 * Picks the labels that fit on one line without overlapping. Later ones win, since recent events matter most.
 */
export function placeLabels(
  marks: readonly { readonly x: number; readonly text: string }[],
  width: number,
  left: number,
  right: number,
  letterWidth = LETTER_WIDTH,
): readonly PlacedLabel[] {
  const placed: PlacedLabel[] = [];
  let free = width - right;
  for (let index = marks.length - 1; index >= 0; index--) {
    const mark = marks[index];
    if (mark === undefined) continue;
    const room = mark.text.length * letterWidth;
    const from = Math.max(left, Math.min(mark.x - room / 2, width - right - room));
    if (from + room > free || mark.x < left) continue;
    placed.push({ index, x: from + room / 2 });
    free = from - 12;
  }
  return placed;
}
