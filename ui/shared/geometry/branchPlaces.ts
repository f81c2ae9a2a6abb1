import type { RunScale } from "./runScale.ts";

/** A branch in the row below the time bar: the positions of its fork and its name. */
export interface PlacedBranch {
  readonly index: number;
  readonly forkX: number;
  readonly x: number;
  readonly width: number;
}

interface Fork {
  readonly forkedAtUs: number;
  readonly label: string;
}

const LETTER = 6;
/** The space for the curved line from the fork to the name. */
const STEM = 32;
/** The width of the compare button, with padding. */
const COMPARE = 70;
const LABEL_MAX = 180;

/** Places as many branches as fit in one row, latest fork first, each as close to its fork as possible. */
export function placeBranches(forks: readonly Fork[], scale: RunScale): readonly PlacedBranch[] {
  const placed: PlacedBranch[] = [];
  const byFork = forks
    .map((fork, index) => ({ index, forkX: scale.x(fork.forkedAtUs), width: forkWidth(fork) }))
    .sort((a, b) => b.forkX - a.forkX || b.index - a.index);
  let free = scale.width;
  for (const { index, forkX, width } of byFork) {
    const x = Math.max(0, Math.min(forkX + STEM, free - width));
    if (x + width > free) break;
    placed.push({ index, forkX, x, width });
    free = x - STEM;
  }
  return placed;
}

function forkWidth({ label }: Fork): number {
  return Math.min(LABEL_MAX, label.length * LETTER + 20) + COMPARE;
}

/** Half the height of a name. */
const NAME_RISE = 9;

/**
 * The line from the time bar down to a branch's name. It curves to the name's nearer end, or drops straight
 * down if the name is under the fork.
 */
export function branchPath({ forkX, x, width }: PlacedBranch, top: number, y: number): string {
  const isBefore = forkX < x - 6;
  if (!isBefore && forkX <= x + width) return `M${forkX} ${top}V${y - NAME_RISE}`;
  const endX = isBefore ? x - 6 : x + width;
  const bend = Math.min(10, Math.abs(endX - forkX));
  return `M${forkX} ${top}V${y - bend}q0 ${bend} ${isBefore ? bend : -bend} ${bend}H${endX}`;
}
