/** A label centered at `x`. */
export interface StripLabel {
  readonly x: number;
  readonly text: string;
  readonly isFault: boolean;
}

/** The average character width at 13 px. */
const LETTER_WIDTH = 6.4;
const APART = 10;

export const textWidth = (text: string): number => text.length * LETTER_WIDTH;

/**
 * The labels that fit between 0 and `width`. Faults take priority, and labels at the edges are shifted
 * inward.
 */
export function placeLabels(labels: readonly StripLabel[], width: number): readonly StripLabel[] {
  const placed: StripLabel[] = [];
  for (const label of labels.toSorted((a, b) => Number(b.isFault) - Number(a.isFault))) {
    const half = textWidth(label.text) / 2;
    const x = Math.max(half, Math.min(width - half, label.x));
    const isFree = placed.every(
      (other) => Math.abs(other.x - x) >= half + textWidth(other.text) / 2 + APART,
    );
    if (isFree) placed.push({ ...label, x });
  }
  return placed;
}
