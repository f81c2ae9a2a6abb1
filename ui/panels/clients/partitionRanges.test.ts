import { expect, test } from "vitest";
import { partitionRanges } from "./partitionRanges.ts";

test.each([
  [[], ""],
  [["orders-0"], "orders-0"],
  [["orders-0", "orders-1", "orders-2", "orders-4", "users-5"], "orders-0 to 2, orders-4, users-5"],
  [["a-b-9", "a-b-10"], "a-b-9 to 10"],
])("formats %j as %j", (names, text) => {
  expect(partitionRanges(names)).toBe(text);
});
