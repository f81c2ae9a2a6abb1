import type { NodeId } from "../../base/ids.ts";

const rackName = (at: number): string => String.fromCodePoint(0x41 + at);

/** The names of the racks, such as "A" and "B". */
export function rackNames(rackCount: number): readonly string[] {
  return Array.from({ length: rackCount }, (_, at) => rackName(at));
}

/**
 * Assigns nodes to racks round-robin: n1 to A, n2 to B, and so on. Returns undefined if there are no racks.
 */
export function rackOf(node: NodeId, rackCount: number): string | undefined {
  return rackCount === 0 ? undefined : rackName((node - 1) % rackCount);
}
