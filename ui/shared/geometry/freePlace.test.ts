import { expect, test } from "vitest";
import { sampled } from "../../../core/base/testScale.contract.ts";
import { crosses, freePlace } from "./freePlace.ts";
import type { Lane } from "./freePlace.ts";
import { nodeBox, overlap, ringLayout } from "./ringLayout.ts";

const METER = { width: 132, height: 64 };

test.each([
  [704, 312],
  [1100, 500],
  [697, 186],
  [390, 264],
])(
  "the box avoids nodes, and also the leader's messages if there is room, in a %i x %i area",
  (width, height) => {
    for (const count of sampled([3, 4, 5, 6, 7, 8, 9], 2)) {
      const ring = ringLayout(width, height, count);
      for (const leader of ring.places) {
        const lanes = ring.places
          .filter((place) => place !== leader)
          .map((to): Lane => [leader, to]);
        const { x, y } = freePlace(METER, ring, lanes);
        const area = { left: x - 66, right: x + 66, top: y - 32, bottom: y + 32 };
        expect(area.left).toBeGreaterThanOrEqual(0);
        expect(area.bottom).toBeLessThanOrEqual(height);
        const where = `${count} nodes, ${ring.places.indexOf(leader)} leads`;
        expect(
          ring.places.filter((place) => overlap(area, nodeBox(place, ring))),
          where,
        ).toEqual([]);
        if (height > 300)
          expect(
            lanes.filter((lane) => crosses(lane, area)),
            where,
          ).toEqual([]);
      }
    }
  },
);
