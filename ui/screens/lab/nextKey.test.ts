import { expect, test } from "vitest";
import { nextKey } from "./nextKey.ts";

test.each([
  ["k1", "k2"],
  ["k9", "k10"],
  ["order-007", "order-008"],
  ["order-099", "order-100"],
  ["order-999", "order-1000"],
  ["paid", "paid"],
  ["", ""],
])("the key after %j is %j", (key, next) => {
  expect(nextKey(key)).toBe(next);
});
