import type { LinkView } from "@chronik/core/view";
import { linkLane } from "../shared/geometry/linkLane.ts";
import type { Point, RingLayout } from "../shared/geometry/ringLayout.ts";

/** A link between two nodes, covering both directions. */
export interface StageLink {
  readonly from: string;
  readonly to: string;
  readonly start: Point;
  readonly end: Point;
}

/** With more nodes, only the selected node's links are drawn. */
const ALL_LINKS_MAX = 5;
/** The space between an outline and the end of a link. */
const GAP = 4;

/** The links to draw, from outline to outline. Faulty links are always included. */
export function stageLinks(
  ring: RingLayout,
  names: readonly string[],
  selected: string,
  faults: readonly LinkView[],
): readonly StageLink[] {
  const gap = ring.outlineRadius + GAP;
  return names.flatMap((from, a) =>
    names.slice(a + 1).flatMap((to, offset): StageLink[] => {
      const start = ring.places[a];
      const end = ring.places[a + 1 + offset];
      const isDrawn =
        names.length <= ALL_LINKS_MAX ||
        from === selected ||
        to === selected ||
        faults.some((fault) => joins(fault, from, to));
      if (start === undefined || end === undefined || !isDrawn) return [];
      const { from: begin, to: finish } = linkLane(start, end, gap, gap, 0);
      return [{ from, to, start: begin, end: finish }];
    }),
  );
}

function joins(link: LinkView, one: string, other: string): boolean {
  return (link.from === one && link.to === other) || (link.from === other && link.to === one);
}

export function pathOf({ start, end }: Pick<StageLink, "start" | "end">): string {
  return `M${start.x} ${start.y}L${end.x} ${end.y}`;
}
