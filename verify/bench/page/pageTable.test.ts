import { expect, test } from "vitest";
import { isMet, tableOfFigures } from "./pageTable.ts";

test("checks a measurement against its lower or upper bound", () => {
  expect(isMet({ what: "", value: 58, unit: "", min: 58 })).toBe(true);
  expect(isMet({ what: "", value: 57.9, unit: "", min: 58 })).toBe(false);
  expect(isMet({ what: "", value: 50, unit: "ms", max: 50 })).toBe(true);
  expect(isMet({ what: "", value: 50.1, unit: "ms", max: 50 })).toBe(false);
  expect(isMet({ what: "", value: Number.NaN, unit: "ms", max: 50 })).toBe(false);
});

test("aligns the columns and marks measurements that are out of bounds", () => {
  const table = tableOfFigures([
    { what: "frames a second", value: 59.6, unit: "", min: 58 },
    { what: "longest task", value: 120, unit: "ms", max: 50 },
    { what: "heap", value: 12.3, unit: "MB" },
  ]);
  expect(table.split("\n")).toEqual([
    "frames a second     59.6  at least 58    met",
    "longest task      120 ms  at most 50 ms  MISSED",
    "heap             12.3 MB",
  ]);
});
