import { labelBox, nodeBox, overlap } from "./ringLayout.ts";
import type { Area, Point, RingLayout } from "./ringLayout.ts";

/** The path of messages between two points. */
export type Lane = readonly [from: Point, to: Point];

const STEP = 12;
/** Half a lane's width, covering both directions and half a message glyph. */
const LANE = 18;
/** Covering text costs more than covering any number of lanes. */
const TEXT_COST = 100;
const NODE_COST = 1_000;

/**
 * The center point for a box of this size that avoids all nodes, labels and lanes and is closest to the
 * ring's center. If there is none, the box covers as little as possible.
 */
export function freePlace(
  size: { readonly width: number; readonly height: number },
  ring: RingLayout,
  lanes: readonly Lane[],
): Point {
  const nodes = ring.places.map((place) => nodeBox(place, ring));
  const texts = [...ring.places.map((place) => labelBox(place, ring)), clientArea(ring)];
  const [halfWidth, halfHeight] = [size.width / 2, size.height / 2];
  const { center } = ring;
  let best = center;
  let least = Infinity;
  for (const y of around(center.y, halfHeight, ring.height - halfHeight)) {
    for (const x of around(center.x, halfWidth, ring.width - halfWidth)) {
      const area = {
        left: x - halfWidth,
        right: x + halfWidth,
        top: y - halfHeight,
        bottom: y + halfHeight,
      };
      const cost =
        NODE_COST * nodes.filter((box) => overlap(area, box)).length +
        TEXT_COST * texts.filter((box) => overlap(area, box)).length +
        lanes.filter((lane) => crosses(lane, area)).length +
        Math.hypot(x - center.x, y - center.y) / (ring.width + ring.height);
      if (cost < least) [best, least] = [{ x, y }, cost];
    }
  }
  return best;
}

/** Evenly spaced values around `middle`, clamped to the range. */
function around(middle: number, from: number, to: number): readonly number[] {
  const steps = Math.ceil(Math.max(middle - from, to - middle) / STEP);
  return Array.from({ length: 2 * steps + 1 }, (_, at) =>
    Math.max(from, Math.min(to, middle + (at - steps) * STEP)),
  );
}

/** The corner occupied by the clients and c1's latest request. */
function clientArea({ client, center, outlineRadius, compact, crowded, width }: RingLayout): Area {
  const hasText = !compact && !crowded;
  const left = hasText ? center.x + outlineRadius : client.x - 20;
  return { left, right: width, top: 0, bottom: client.y + 16 };
}

/** Whether messages on a lane pass over an area. */
export function crosses([from, to]: Lane, { left, right, top, bottom }: Area): boolean {
  const wide = { left: left - LANE, right: right + LANE, top: top - LANE, bottom: bottom + LANE };
  const isNear = overlap(wide, {
    left: Math.min(from.x, to.x),
    right: Math.max(from.x, to.x),
    top: Math.min(from.y, to.y),
    bottom: Math.max(from.y, to.y),
  });
  const sides = [wide.left, wide.right].flatMap((x) =>
    [wide.top, wide.bottom].map(
      (y) => (to.x - from.x) * (y - from.y) > (to.y - from.y) * (x - from.x),
    ),
  );
  return isNear && new Set(sides).size === 2;
}
