/** The nodes' positions in the cluster diagram, in unscaled pixels. */
export interface RingLayout {
  readonly width: number;
  readonly height: number;
  /** Whether the box is narrow, as on a phone. */
  readonly compact: boolean;
  /** Whether there are so many nodes that a label has room for only the name and one word. */
  readonly crowded: boolean;
  readonly nodeRadius: number;
  /** The radius of the ring around a node, used for the timer arc and the role outline. */
  readonly outlineRadius: number;
  readonly center: Point;
  readonly places: readonly Place[];
  readonly client: Point;
}
export interface Point {
  readonly x: number;
  readonly y: number;
}
/** A node's center, and the side that its label is on. */
export interface Place extends Point {
  readonly label: "left" | "right" | "above" | "below";
}

const OUTLINE_GAP = 6;
const CROWN_HEIGHT = 18;
/** The least space between a label and the side of the box. */
const EDGE_GAP = 14;
const COMPACT_BELOW = 560;
const LOW_BELOW = 250;
const FLAT_BELOW = 230;
const FEW_MAX = 5;
/** With more nodes, labels go above and below because there is no room beside them. */
const BESIDE_MAX = 7;
/**
 * The space for a label beside a node, a typical label's width, and half the width of a label above a node.
 */
const LABEL_ROOM = 134;
const LABEL_WIDTH = 116;
const LABEL_HALF_WIDTH = 46;
const LABEL_HEIGHT = 44;
/** With many nodes, a label is a single line with a name and one word. */
const SHORT_LABEL_WIDTH = 80;
const SHORT_LABEL_HEIGHT = 20;
/** Extra space for a leader's label above the second node. */
const LABEL_ABOVE = 13;

/** Places the first node at the top and the others clockwise, on an ellipse that fills the box. */
export function ringLayout(width: number, height: number, nodeCount: number): RingLayout {
  const compact = width < COMPACT_BELOW;
  const isLow = height < LOW_BELOW;
  const crowded = nodeCount > (compact || isLow ? FEW_MAX : BESIDE_MAX);
  const beside = !compact && !crowded;
  // In the flattest box, four or five nodes shrink to leave room for their labels.
  const isFlat = !compact && height < FLAT_BELOW && nodeCount > 3;
  const nodeRadius = Math.min(radiusOf(nodeCount, compact || isLow), isFlat ? 20 : Infinity);
  const outlineRadius = nodeRadius + OUTLINE_GAP;
  const top = outlineRadius + CROWN_HEIGHT + (crowded ? LABEL_ABOVE : 0);
  const bottom = height - outlineRadius - (beside ? 8 : 24);
  const sideRoom = beside
    ? outlineRadius + LABEL_ROOM
    : LABEL_HALF_WIDTH + (crowded ? 0 : EDGE_GAP);
  // In a short box, neighbors can only be kept apart horizontally.
  const flatness = isLow ? 6 : crowded ? 2.75 : 2;
  const radiiOf = (angles: readonly number[]): Point => {
    const lowest = Math.max(...angles.map(Math.sin), 0);
    const widest = Math.max(...angles.map((angle) => Math.abs(Math.cos(angle))), 0.5);
    const y = Math.max(0, bottom - top) / (1 + lowest);
    return { x: Math.min((width / 2 - sideRoom) / widest, y * flatness), y };
  };
  let angles = evenAngles(nodeCount, { x: 1, y: 1 });
  let radii = radiiOf(angles);
  // With more nodes, equal angles would crowd the ends of a flat ellipse.
  const roundCount = nodeCount > FEW_MAX ? 4 : 0;
  for (let round = 0; round < roundCount; round++) {
    angles = evenAngles(nodeCount, radii);
    radii = radiiOf(angles);
  }
  const center = { x: width / 2, y: top + radii.y };
  const points = angles.map((angle) => ({
    x: round(center.x + radii.x * Math.cos(angle)),
    y: round(center.y + radii.y * Math.sin(angle)),
  }));
  const client = { x: width - (compact ? 28 : 36), y: compact ? 22 : 24 };
  const ring = { width, height, compact, crowded, nodeRadius, outlineRadius, center, client };
  return { ...ring, places: withLabels(points, ring) };
}

type Ring = Omit<RingLayout, "places">;

/** Puts each label on its preferred side, unless it would cover another node or the clients there. */
function withLabels(points: readonly Point[], ring: Ring): readonly Place[] {
  return points.map((point) => {
    const others = points.filter((other) => other !== point).map((other) => circleBox(other, ring));
    const coveredBy = (label: Place["label"]): number => {
      const box = labelBox({ ...point, label }, ring);
      // Most labels are shorter than their box and clear a neighbor, but not the clients right above.
      const clients = ring.crowded && overlap(box, clientsBox(ring)) ? 2 : 0;
      return others.filter((other) => overlap(box, other)).length + clients + (box.top < 0 ? 1 : 0);
    };
    const sides: Place["label"][] = [labelSide(point, ring), "below", "above"];
    if (ring.crowded && point.x > ring.center.x) sides.push("left");
    const best = Math.min(...sides.map(coveredBy));
    return { ...point, label: sides.find((side) => coveredBy(side) === best)! };
  });
}

const STEPS = 720;

/** The angles of points evenly spaced along an ellipse, clockwise from the top. */
function evenAngles(count: number, radii: Point): readonly number[] {
  const angles: number[] = [];
  const lengths = Array.from({ length: STEPS }, (_, step) => {
    const angle = angleAt(step + 0.5);
    return Math.hypot(radii.x * Math.sin(angle), radii.y * Math.cos(angle));
  });
  const apart = lengths.reduce((sum, length) => sum + length, 0) / count;
  let passed = 0;
  lengths.forEach((length, step) => {
    while (angles.length * apart < passed + length && angles.length < count) {
      angles.push(angleAt(step + (angles.length * apart - passed) / length));
    }
    passed += length;
  });
  return angles;
}

const angleAt = (step: number): number => ((4 * step) / STEPS - 1) * (Math.PI / 2);

/** A rectangle in the cluster diagram. */
export interface Area {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export const overlap = (one: Area, other: Area): boolean =>
  one.left < other.right &&
  one.right > other.left &&
  one.top < other.bottom &&
  one.bottom > other.top;

function circleBox({ x, y }: Point, { outlineRadius: r }: Pick<Ring, "outlineRadius">): Area {
  return { left: x - r, right: x + r, top: y - r, bottom: y + r };
}

/** In a crowded ring: c1, the one client below it, and the count of the other clients. */
function clientsBox({ client: { x, y }, width }: Ring): Area {
  return { left: x - 46, right: width, top: 0, bottom: y + 37 };
}

/** A node's bounds, including its outline and room for a crown. */
export function nodeBox(at: Point, ring: Pick<Ring, "outlineRadius">): Area {
  const circle = circleBox(at, ring);
  return { ...circle, top: circle.top - CROWN_HEIGHT };
}

/** The approximate bounds of a node's longest label. */
export function labelBox(
  { x, y, label }: Place,
  { outlineRadius, crowded }: Pick<Ring, "outlineRadius" | "crowded">,
): Area {
  const height = crowded ? SHORT_LABEL_HEIGHT : LABEL_HEIGHT;
  const width = outlineRadius + (crowded ? SHORT_LABEL_WIDTH : LABEL_WIDTH);
  const beside = { top: y - height / 2, bottom: y + height / 2 };
  const across = { left: x - LABEL_HALF_WIDTH, right: x + LABEL_HALF_WIDTH };
  switch (label) {
    case "left":
      return { left: x - width, right: x, ...beside };
    case "right":
      return { left: x, right: x + width, ...beside };
    case "above":
      return { ...across, top: y - outlineRadius - height, bottom: y };
    case "below":
      return { ...across, top: y, bottom: y + outlineRadius + height };
  }
}

function radiusOf(nodeCount: number, small: boolean): number {
  if (nodeCount <= 3) return small ? 28 : 36;
  if (nodeCount <= 5) return small ? 26 : 34;
  if (nodeCount <= 7) return small ? 18 : 26;
  return small ? 18 : 20;
}

/**
 * Labels go on the outside of the ring. The first node's label goes on the left, away from the client's link;
 * in a narrow box it goes on the right, because isolating the last node draws a line on the left.
 */
function labelSide(place: Point, { center, crowded, compact }: Ring): Place["label"] {
  const atTop = Math.abs(place.x - center.x) < 1 && place.y < center.y;
  if (atTop) return compact && !crowded ? "right" : "left";
  if (!compact && !crowded) return place.x < center.x ? "left" : "right";
  return crowded && place.y < center.y ? "above" : "below";
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
