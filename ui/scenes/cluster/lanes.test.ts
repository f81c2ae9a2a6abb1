import { expect, test } from "vitest";
import { crossingAt } from "../../controls/gesture/crossedLinks.ts";
import { labLayout } from "./clusterLayout.ts";
import { laneOf, routeOf, wallsOf } from "./lanes.ts";

const a = { x: 100, y: 100, gap: 20 };
const b = { x: 300, y: 100, gap: 40 };

test("a lane leaves each end its gap, and keeps the two directions apart", () => {
  expect(laneOf(a, b, 5, 14)).toEqual([
    { x: 125, y: 107 },
    { x: 255, y: 107 },
  ]);
  expect(laneOf(b, a, 5, 14)[0]).toEqual({ x: 255, y: 93 });
  expect(laneOf(a, a)[0]).toEqual({ x: 100, y: 100 });
});

test("a route reaches a wall halfway through the flight", () => {
  const wall = [
    { x: 150, y: 0 },
    { x: 150, y: 200 },
  ];
  const route = routeOf([a, b], [wall]);
  expect([0, 0.25, 0.5, 0.75, 1].map((at) => route(at).x)).toEqual([100, 125, 150, 225, 300]);
  expect(routeOf([a, b])(0.25).x).toBe(150);
});

test.each([2, 3, 4, 5, 6, 7, 8, 9])("the walls cross every cut link among %i nodes", (count) => {
  const { seats, outline } = labLayout(424, 480, { nodeCount: count, isSmall: false, top: 0 });
  for (let mask = 0; mask < 1 << count; mask++) {
    const isCutOff = seats.map((_, at) => (mask & (1 << at)) !== 0);
    const walls = wallsOf(seats, isCutOff, outline + 10, outline);
    const missed = seats.flatMap((from, one) =>
      seats.filter(
        // The shift keeps a link from passing exactly through a point of the wall.
        ({ x, y }, other) =>
          isCutOff[one] !== isCutOff[other] &&
          !walls.some((wall) =>
            wall
              .slice(1)
              .some((end, at) => crossingAt(from, { x: x + 0.1, y: y + 0.2 }, wall[at]!, end)),
          ),
      ),
    );
    expect(missed, `nodes ${mask.toString(2)}`).toEqual([]);
  }
});

test("draws one wall for each run of isolated neighbors", () => {
  const { seats } = labLayout(424, 480, { nodeCount: 5, isSmall: false, top: 0 });
  expect(wallsOf(seats, [true, false, false, false, true], 10, 10)).toHaveLength(1);
  expect(wallsOf(seats, [true, false, true, false, false], 10, 10)).toHaveLength(2);
  expect(wallsOf(seats, [true, true, true, true, true], 10, 10)).toEqual([]);
});
