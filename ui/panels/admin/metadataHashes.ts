import type { NodeView } from "@chronik/core/view";

const SIDE = 4;

/** The SVG path of a hash's 4 × 4 identicon. */
export function fingerprint(hash: string, cell: number): string {
  const value = Number.parseInt(hash, 16);
  // Folds 32 bits into 16 cells so that every digit affects the pattern.
  const bits = (value ^ (value >>> 16)) & 0xffff;
  let path = "";
  for (let at = 0; at < SIDE * SIDE; at++) {
    if (((bits >> at) & 1) === 0) continue;
    path += `M${(at % SIDE) * cell} ${Math.floor(at / SIDE) * cell}h${cell}v${cell}h${-cell}z`;
  }
  return path;
}

type Hashed = Pick<NodeView, "metadataHash" | "applied">;

/** Whether another node applied the same entries but has a different metadata hash. */
export function differsFromOther(node: Hashed, all: readonly Hashed[]): boolean {
  return all.some(
    ({ applied, metadataHash }) =>
      applied === node.applied &&
      metadataHash !== "" &&
      node.metadataHash !== "" &&
      metadataHash !== node.metadataHash,
  );
}
