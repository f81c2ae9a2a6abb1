import type { Point } from "../../shared/geometry/ringLayout.ts";
import type { SceneBox } from "../sceneBox.ts";

export interface Area extends Point {
  readonly width: number;
  readonly height: number;
}

/** A node's center, and where its label is. */
export interface Seat extends Point {
  readonly side: "left" | "right" | "below";
  readonly labelWidth: number;
}

export interface ClusterLayout {
  readonly ring: Area;
  readonly seats: readonly Seat[];
  readonly radius: number;
  /** The radius of the election timer around a node. */
  readonly outline: number;
  readonly lineHeight: number;
  /** How many lines of a label fit. */
  readonly lineCount: number;
  /** The height of a disk below a label. */
  readonly diskHeight: number;
  /** The cards are beside the ring or, without their headings and timers, below it. */
  readonly panel: Area & { readonly isBeside: boolean };
}

interface Contents {
  readonly nodeCount: number;
  readonly hasDisks: boolean;
  /** The number of rows to reserve if the cards are below the ring. */
  readonly rowCount: number;
}

// All in multiples of the text size.
const BESIDE_FROM = 52;
const NARROW_BELOW = 32;
const HEADING = 2.2;
export const ROW = 2.3;

export function clusterLayout(box: SceneBox, contents: Contents): ClusterLayout {
  const { width, height, text: em } = box;
  const isBeside = width >= BESIDE_FROM * em;
  const top = HEADING * em;
  const panelWidth = Math.min(18 * em, 0.3 * width);
  const panelHeight = contents.rowCount * ROW * em;
  const panel = isBeside
    ? { x: width - panelWidth, y: top, width: panelWidth, height: height - top, isBeside }
    : { x: 0, y: height - panelHeight, width, height: panelHeight, isBeside };
  const ring = {
    x: 0,
    y: top,
    width: isBeside ? panel.x - em : width,
    height: height - top - (isBeside ? 0 : panelHeight + 0.3 * em),
  };
  return { ring, panel, ...seated(ring, em, contents) };
}

/** Places the first node at the top and the others clockwise. */
function seated(
  ring: Area,
  em: number,
  { nodeCount, hasDisks }: Contents,
): Omit<ClusterLayout, "ring" | "panel"> {
  const turns = Array.from({ length: nodeCount }, (_, at) => (2 * Math.PI * at) / nodeCount);
  const rows = Math.floor(nodeCount / 2) + 1;
  const isNarrow = ring.width < NARROW_BELOW * em;
  const radius = Math.round(
    Math.max(em, Math.min(2.7 * em, ring.height / (3.4 * rows + 1), ring.width / 17)),
  );
  const outline = radius + Math.max(5, radius / 5);
  const lineHeight = Math.round(1.3 * em);
  const lineCount = Math.max(1, Math.min(3, Math.floor(ring.height / rows / lineHeight - 0.4)));
  const diskHeight = hasDisks
    ? Math.round(Math.min(5.6 * em, Math.max(2.6 * em, ring.height / 8)))
    : 0;
  const labelHeight = lineCount * lineHeight + diskHeight;
  const labelWidth = isNarrow ? 5.6 * em : Math.min(8.4 * em, Math.max(7.4 * em, ring.width / 5));
  const gap = 0.6 * em;
  const lowest = Math.max(...turns.map((turn) => -Math.cos(turn)), 0);
  const widest = Math.max(...turns.map(Math.sin), 0.5);
  const isBelow = (turn: number): boolean =>
    (isNarrow || (hasDisks && ring.height > 30 * em)) &&
    nodeCount % 2 === 1 &&
    -Math.cos(turn) > lowest - 0.01 &&
    turn > 0;
  const above = Math.max(outline + 0.65 * radius, labelHeight / 2);
  const below = turns.some(isBelow)
    ? outline + labelHeight + gap
    : Math.max(outline, labelHeight / 2) + 4;
  // A ring much taller than it is wide would only spread the nodes apart.
  const span = Math.min(ring.height - above - below, 0.68 * ring.width);
  const firstY = ring.y + above + (ring.height - above - below - span) / 2;
  const seats = turns.map((turn): Seat => {
    const belowWidth = Math.min(9 * em, 0.36 * ring.width);
    const margin = isBelow(turn) ? belowWidth / 2 : outline + gap + labelWidth;
    const reach = Math.min(ring.width / 2 - margin, 1.1 * span);
    const x = ring.x + ring.width / 2 + (reach * Math.sin(turn)) / widest;
    const y = firstY + (span * (1 - Math.cos(turn))) / (1 + (lowest || 1));
    const side = isBelow(turn) ? "below" : Math.sin(turn) < -0.01 ? "left" : "right";
    const room = (side === "left" ? x - ring.x : ring.x + ring.width - x) - outline - gap;
    return {
      x: Math.round(x),
      y: Math.round(y),
      side,
      labelWidth: side === "below" ? belowWidth : room,
    };
  });
  return { seats, radius, outline, lineHeight, lineCount, diskHeight };
}

/**
 * The walls of a network partition. The ring is convex, so a straight line separates each run of neighbors
 * from the other nodes.
 */
export function wallsOf(
  seats: readonly Point[],
  isInside: readonly boolean[],
  overhang: number,
): readonly (readonly [Point, Point])[] {
  const count = seats.length;
  const between = (at: number): Point => {
    const [one, next] = [seats[(at + count - 1) % count]!, seats[at % count]!];
    return { x: (one.x + next.x) / 2, y: (one.y + next.y) / 2 };
  };
  return seats.flatMap((seat, first) => {
    if (!isInside[first] || isInside[(first + count - 1) % count]) return [];
    let end = first;
    while (isInside[end % count]) end++;
    const [from, to] = [between(first), between(end)];
    // With two nodes, both ends are the middle of the only link.
    const [dx, dy] =
      count === 2 ? [seat.y - from.y, from.x - seat.x] : [to.x - from.x, to.y - from.y];
    const share = overhang / Math.hypot(dx, dy);
    return [
      [
        { x: from.x - dx * share, y: from.y - dy * share },
        { x: to.x + dx * share, y: to.y + dy * share },
      ] as const,
    ];
  });
}
