import { matrixLayout } from "../shared/geometry/matrixLayout.ts";
import type { MatrixLayout } from "../shared/geometry/matrixLayout.ts";

/** The matrix's columns and rows, and the state of its nodes. */
export interface MatrixGrid extends MatrixLayout {
  readonly nodes: readonly string[];
  /** One character per node: "1" if the node is down or out of service. */
  readonly down: string;
  readonly head: number;
  readonly row: number;
  readonly height: number;
}

/** `ranks` has one `healthRank` digit per partition. */
export function matrixGrid(
  names: readonly string[],
  ranks: string,
  nodes: readonly string[],
  down: string,
  width: number,
  isLow: boolean,
): MatrixGrid {
  const items = names.map((name, at) => ({ name, rank: Number(ranks[at] ?? 0) }));
  const layout = matrixLayout(items, width);
  const row = rowHeight(nodes.length, isLow);
  const head = layout.numbers === "under" ? 30 : 22;
  return { ...layout, nodes, down, head, row, height: head + nodes.length * row };
}

/** Rows are shorter with more than five nodes, or in a short window. */
function rowHeight(nodes: number, isLow: boolean): number {
  if (nodes <= 5) return isLow ? (nodes <= 3 ? 16 : 13) : 18;
  if (nodes <= 7) return isLow ? 12 : 14;
  return 11;
}
