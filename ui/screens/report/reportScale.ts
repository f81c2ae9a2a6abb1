/** The diagram's scale relative to the Lab's, if there is room. */
const LARGE = 1.25;
const LARGE_COMPACT = 1.12;
/** Below this width labels go under the nodes, and below this height nodes shrink (in unscaled pixels). */
const BESIDE_FROM = 560;
const LOW_BELOW = 250;
const FEW_MAX = 3;

/** Whether each node has room for only a name and one word, as with five nodes on a phone. */
export const isTight = (width: number, nodeCount: number): boolean =>
  width < BESIDE_FROM && nodeCount > FEW_MAX;

/** The drawing's scale in a box of this size. The drawing shrinks before it drops labels. */
export function reportScale(width: number, height: number, nodeCount: number): number {
  if (isTight(width, nodeCount)) return 1;
  const fitting = Math.min(LARGE, width / BESIDE_FROM);
  return Math.max(1, Math.min(fitting > 1 ? fitting : LARGE_COMPACT, height / LOW_BELOW));
}
