import { describe, expect, test } from "vitest";
import { labelBox, overlap, ringLayout } from "./ringLayout.ts";

describe("ringLayout", () => {
  test("puts the first node at the top and the others clockwise", () => {
    const { places } = ringLayout(704, 312, 3);
    const [top, right, left] = places;
    expect(top?.x).toBe(352);
    expect(right!.x).toBeGreaterThan(352);
    expect(left!.x).toBeCloseTo(704 - right!.x, 1);
    expect(right!.y).toBeCloseTo(left!.y, 1);
    expect(right!.y).toBeGreaterThan(top!.y);
  });

  test.each([3, 4, 5, 6, 7, 8, 9])(
    "keeps %i nodes and their outlines inside boxes of any size",
    (count) => {
      for (const [width, height] of [
        [704, 312],
        [1100, 500],
        [390, 264],
        [600, 200],
      ] as const) {
        const ring = ringLayout(width, height, count);
        for (const { x, y } of ring.places) {
          expect(x - ring.outlineRadius).toBeGreaterThanOrEqual(0);
          expect(x + ring.outlineRadius).toBeLessThanOrEqual(width);
          expect(y - ring.outlineRadius).toBeGreaterThanOrEqual(0);
          expect(y + ring.outlineRadius).toBeLessThanOrEqual(height);
        }
      }
    },
  );

  test.each([
    [3, 704, 312],
    [5, 704, 312],
    [7, 704, 312],
    [9, 704, 312],
    [3, 697, 186],
    [5, 697, 186],
    [7, 697, 186],
  ])("leaves a gap between neighbors with %i nodes in a %i x %i box", (count, width, height) => {
    const ring = ringLayout(width, height, count);
    ring.places.forEach((place, i) => {
      const next = ring.places[(i + 1) % count]!;
      const apart = Math.hypot(next.x - place.x, next.y - place.y);
      expect(apart).toBeGreaterThan(ring.outlineRadius * 2);
    });
  });

  test.each([
    [658, 212],
    [562, 212],
  ])("keeps the labels of nine nodes away from the clients in a %i x %i box", (width, height) => {
    const ring = ringLayout(width, height, 9);
    const { x, y } = ring.client;
    const secondClient = { left: x - 16, right: x + 16, top: y + 15, bottom: y + 37 };
    expect(ring.places.filter((place) => overlap(labelBox(place, ring), secondClient))).toEqual([]);
  });

  test("makes nodes smaller when there are more of them or less room", () => {
    const radii = [3, 5, 7, 9].map((count) => ringLayout(704, 312, count).nodeRadius);
    expect(radii).toEqual([36, 34, 26, 20]);
    expect(ringLayout(390, 264, 3).nodeRadius).toBe(28);
  });

  test("keeps labels away from the client's link, and places them below the lower nodes on a phone", () => {
    expect(ringLayout(704, 312, 3).places.map((place) => place.label)).toEqual([
      "left",
      "right",
      "left",
    ]);
    expect(ringLayout(390, 264, 3).places.map((place) => place.label)).toEqual([
      "right",
      "below",
      "below",
    ]);
  });
});
