import type { RunMarkView, TermBandView } from "@chronik/core/view";
import { nice } from "d3-array";
import { scaleLinear } from "d3-scale";
import type { ScaleLinear } from "d3-scale";

/** Maps simulated microseconds to pixels of the track. */
export type RunScale = ScaleLinear<number, number>;

export function runScale(fromUs: number, toUs: number, width: number): RunScale {
  return scaleLinear([fromUs, toUs], [0, width]).clamp(true);
}

/** The length of an axis with room after the run. It grows in round steps, so that marks rarely move. */
export function axisSpanUs(simulatedUs: number, minUs: number): number {
  return nice(0, Math.max(minUs, simulatedUs * 1.05), 3)[1];
}

interface PlacedBand {
  readonly x: number;
  readonly width: number;
  readonly band: TermBandView;
}

/** The run's term bands as rectangles. One that is narrower than a pixel is merged into the next. */
export function placeBands(bands: readonly TermBandView[], scale: RunScale): readonly PlacedBand[] {
  const placed: PlacedBand[] = [];
  let x = 0;
  for (const band of bands) {
    const endX = scale(band.toUs ?? Infinity);
    if (endX - x < 1 && band.toUs !== null) continue;
    placed.push({ x, width: endX - x, band });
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
    if (last === undefined || scale(mark.atUs) - scale(last.atUs) >= MARK_MIN) {
      placed.push(mark);
    } else if (last.tone !== "bad" || mark.tone === "bad") {
      placed[placed.length - 1] = mark;
    }
  }
  return placed;
}

const LABEL_GAP = 16;

/**
 * The left edge of each label, or null if it has no room. Earlier labels are placed first, and each stays
 * under its tick at `x`.
 */
export function placeLabels(
  labels: readonly { readonly x: number; readonly width: number }[],
  trackWidth: number,
): readonly (number | null)[] {
  const placed: { x: number; left: number; right: number }[] = [];
  return labels.map(({ x, width }) => {
    const before = placed.filter((other) => other.x <= x).map(({ right }) => right + LABEL_GAP);
    const after = placed.filter((other) => other.x > x).map(({ left }) => left - LABEL_GAP);
    const min = Math.max(0, x - width, ...before);
    const max = Math.min(trackWidth - width, x, ...after.map((end) => end - width));
    if (min > max) return null;
    const left = Math.max(min, Math.min(max, x - width / 2));
    placed.push({ x, left, right: left + width });
    return left;
  });
}
