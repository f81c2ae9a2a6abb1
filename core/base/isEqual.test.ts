import { expect, test } from "vitest";
import { isEqual } from "./isEqual.ts";

test.each([
  [{ a: 1, b: [Uint8Array.of(2)] }, { b: [Uint8Array.of(2)], a: 1 }, true],
  [{ a: 1 }, { b: 1 }, false],
  [{ a: 1 }, { a: 1, b: 2 }, false],
  [[1], [1, 2], false],
  [[], {}, false],
  [null, {}, false],
  [Uint8Array.of(1), { 0: 1 }, false],
])("isEqual(%j, %j) is %s in either order", (a, b, expected) => {
  expect([isEqual(a, b), isEqual(b, a)]).toEqual([expected, expected]);
});
