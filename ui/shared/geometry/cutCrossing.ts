import type { Point } from "./ringLayout.ts";

/** The distance from an isolated node's outline to the partition line. */
const REACH = 40;

/**
 * The distance from `from` at which the partition line crosses its link to `to`. The line stays close to the
 * enclosed node, which keeps the middle of the diagram clear.
 */
export function cutDistance(from: Point, to: Point, outlineRadius: number): number {
  return Math.min(outlineRadius + REACH, Math.hypot(to.x - from.x, to.y - from.y) / 2);
}

/** Whether the partition line encloses this side. It always encloses the smaller one. */
export function isDrawnAround(sideCount: number, otherCount: number): boolean {
  return sideCount <= otherCount;
}
