import type { Spot } from "./nearest.ts";

/** A node's position. */
export interface PlacedNode extends Spot {
  readonly name: string;
}

/** A link, given as the names of its two nodes. */
export type Pair = readonly [string, string];

/** The links that a straight line crosses, in node order. */
export function crossedLinks(from: Spot, to: Spot, nodes: readonly PlacedNode[]): readonly Pair[] {
  return allPairs(nodes).flatMap(([a, b]): readonly Pair[] =>
    crossingAt(from, to, a, b) !== null ? [[a.name, b.name]] : [],
  );
}

/**
 * If cutting exactly these links splits the cluster in two, returns the smaller side; otherwise null. On a
 * tie, returns the side without the first node.
 */
export function severedSide(
  links: readonly Pair[],
  names: readonly string[],
): readonly string[] | null {
  const [first] = names;
  if (first === undefined || links.length === 0) return null;
  // All nodes are linked, so the other side is the set of nodes whose link to the first node is cut.
  const lost = new Set(links.flatMap(([a, b]) => (a === first ? [b] : b === first ? [a] : [])));
  const other = names.filter((name) => lost.has(name));
  const own = names.filter((name) => !lost.has(name));
  const isBetween = ([a, b]: Pair): boolean => lost.has(a) !== lost.has(b);
  if (other.length === 0 || links.length !== own.length * other.length) return null;
  if (!links.every(isBetween)) return null;
  return own.length < other.length ? own : other;
}

function allPairs<Node>(nodes: readonly Node[]): readonly (readonly [Node, Node])[] {
  return nodes.flatMap((a, at) => nodes.slice(at + 1).map((b): readonly [Node, Node] => [a, b]));
}

/** The fraction of the way from `a` to `b` at which the segment from `c` to `d` crosses it, or null. */
export function crossingAt(a: Spot, b: Spot, c: Spot, d: Spot): number | null {
  const [before, after] = [side(c, d, a), side(c, d, b)];
  const isCrossed = before * after < 0 && side(a, b, c) * side(a, b, d) < 0;
  return isCrossed ? before / (before - after) : null;
}

/** The cross product, whose sign tells on which side of a line a point is. */
function side(a: Spot, b: Spot, spot: Spot): number {
  return (b.x - a.x) * (spot.y - a.y) - (b.y - a.y) * (spot.x - a.x);
}
