/** The faults that drop every message on a link, with nodes as ids or as names. */
export interface CutLinks<Node> {
  /** Each network partition separates its nodes from all others. */
  readonly cuts: readonly { readonly nodes: readonly Node[] }[];
  /** The faults on single directions of links. Omit them to ask only about network partitions. */
  readonly links?: readonly { readonly from: Node; readonly to: Node; readonly isCut: boolean }[];
}

/** Whether every message from one node to another is dropped. The other direction may differ. */
export function isLinkCut<Node>({ cuts, links }: CutLinks<Node>, from: Node, to: Node): boolean {
  return (
    cuts.some(({ nodes }) => nodes.includes(from) !== nodes.includes(to)) ||
    (links?.some((link) => link.isCut && link.from === from && link.to === to) ?? false)
  );
}
