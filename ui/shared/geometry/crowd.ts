/** A list of items of which only a limited number are drawn individually. */
export interface Crowd<Thing> {
  /** The items drawn individually. */
  readonly single: readonly Thing[];
  /** The remaining items, which are merged into a texture. */
  readonly folded: readonly Thing[];
}

/** Items of rank 0 are the last to be merged. */
export type Rank = 0 | 1 | 2;
const RANKS: readonly Rank[] = [0, 1, 2];

/** Within a rank, the oldest items are merged first. Both lists keep the original order. */
export function crowdOf<Thing>(
  things: readonly Thing[],
  singleMax: number,
  rankOf: (thing: Thing) => Rank,
): Crowd<Thing> {
  if (things.length <= singleMax) return { single: things, folded: [] };
  let left = singleMax;
  const isSingle = new Set<Thing>();
  for (const rank of RANKS) {
    for (let at = things.length - 1; at >= 0 && left > 0; at--) {
      const thing = things[at]!;
      if (rankOf(thing) !== rank) continue;
      isSingle.add(thing);
      left--;
    }
  }
  return {
    single: things.filter((thing) => isSingle.has(thing)),
    folded: things.filter((thing) => !isSingle.has(thing)),
  };
}

/** Groups merged items by key. With a time-based key, only the newest group changes. */
export function piecesOf<Thing, Key>(
  folded: readonly Thing[],
  keyOf: (thing: Thing) => Key,
): ReadonlyMap<Key, readonly Thing[]> {
  const pieces = new Map<Key, Thing[]>();
  for (const thing of folded) {
    const key = keyOf(thing);
    const piece = pieces.get(key);
    if (piece === undefined) pieces.set(key, [thing]);
    else piece.push(thing);
  }
  return pieces;
}
