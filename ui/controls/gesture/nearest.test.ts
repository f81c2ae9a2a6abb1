import { expect, test } from "vitest";
import { nearest } from "./nearest.ts";

const CENTER = { x: 50, y: 50 };

test("picks the nearest point in the given direction", () => {
  const spots = [
    { x: 90, y: 50 },
    { x: 70, y: 50 },
    { x: 10, y: 50 },
  ];
  expect(nearest(CENTER, spots, "ArrowRight")).toBe(1);
  expect(nearest(CENTER, spots, "ArrowLeft")).toBe(2);
});

test("prefers an aligned point over a nearer one off to the side", () => {
  const spots = [
    { x: 60, y: 90 },
    { x: 100, y: 50 },
  ];
  expect(nearest(CENTER, spots, "ArrowRight")).toBe(1);
  expect(nearest(CENTER, spots, "ArrowDown")).toBe(0);
});

test("returns null if there is nothing in that direction", () => {
  expect(nearest(CENTER, [{ x: 50, y: 90 }], "ArrowUp")).toBeNull();
  expect(nearest(CENTER, [{ x: 50.5, y: 90 }], "ArrowRight")).toBeNull();
  expect(nearest(CENTER, [], "ArrowLeft")).toBeNull();
});
