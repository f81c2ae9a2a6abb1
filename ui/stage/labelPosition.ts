import type { Place, RingLayout } from "../shared/geometry/ringLayout.ts";

const LABEL_HALF_WIDTH = 52;
const CROWN_HEIGHT = 13;
/** The distance from the edge of the diagram. */
const MARGIN = 4;

interface LabelOptions {
  readonly isLeader: boolean;
  /** Shifts the top or bottom node's label clear of the messages on its links. */
  readonly rise: number;
}

/** The style that positions a node's label next to the node. */
export function labelPosition(place: Place, ring: RingLayout, { isLeader, rise }: LabelOptions) {
  const away = ring.outlineRadius + (ring.compact || ring.crowded ? 5 : 12);
  const isMiddle = Math.abs(place.x - ring.center.x) < 1;
  const besideY = place.y - (!isMiddle ? 0 : place.y < ring.center.y ? rise : -rise);
  const inside = Math.max(LABEL_HALF_WIDTH, Math.min(ring.width - LABEL_HALF_WIDTH, place.x));
  switch (place.label) {
    case "below":
      return { left: inside, top: place.y + away };
    case "above": {
      const crown = isLeader ? CROWN_HEIGHT : 0;
      return { left: inside, bottom: ring.height - place.y + away + crown };
    }
    case "left":
      return {
        right: ring.width - place.x + away,
        top: besideY,
        maxWidth: place.x - away - MARGIN,
      };
    case "right": {
      const maxWidth = ring.width - place.x - away - MARGIN;
      return { left: place.x + away, top: besideY, maxWidth };
    }
  }
}
