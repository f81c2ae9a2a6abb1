import type { OffsetLaneView } from "@chronik/core/view";
import { greatest } from "d3-array";
import type { ComparedWorld } from "../../page.ts";

/** Lag rises and falls between commits, which must not make the choice flicker. */
const [FACTOR, LAG_MARGIN] = [2, 20];

export const lanesOf = (world: ComparedWorld, group: string | null): readonly OffsetLaneView[] =>
  world.consumption?.find((one) => one.group === group)?.lanes ?? [];

/** The partition that fared worst in either branch. The `shown` one stays unless another is clearly worse. */
export function worstPartition(
  lanes: readonly OffsetLaneView[],
  shown: string | null,
): string | null {
  const scores = lanes.map(({ partition, repeatedCount, skippedCount, lag }) => {
    const harm = repeatedCount + skippedCount;
    return partition === shown
      ? { partition, harm: FACTOR * harm, lag: FACTOR * lag + LAG_MARGIN }
      : { partition, harm, lag };
  });
  return greatest(scores, (a, b) => a.harm - b.harm || a.lag - b.lag)?.partition ?? null;
}
