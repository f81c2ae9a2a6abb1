import { expect, test } from "vitest";
import { placeLabels } from "./stripLabels.ts";

const label = (x: number, text: string, isFault = false) => ({ x, text, isFault });

test("drops a label that would overlap a fault's label", () => {
  const placed = placeLabels([label(200, "2.250 s"), label(210, "n1 lost power", true)], 800);
  expect(placed.map(({ text }) => text)).toEqual(["n1 lost power"]);
});

test("shifts labels at the edges inward", () => {
  const [first, last] = placeLabels([label(0, "0.100 s"), label(400, "2.250 s")], 400);
  expect(first?.x).toBeGreaterThan(20);
  expect(last?.x).toBeLessThan(380);
});
