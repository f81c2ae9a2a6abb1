import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { reuse } from "./reuse.ts";

describe("reuse", () => {
  test("returns the previous object when the values are equal", () => {
    const previous = { a: [{ id: 1, b: "x" }], c: { d: null } };
    expect(reuse(previous, structuredClone(previous))).toBe(previous);
  });

  test("keeps the parts that did not change", () => {
    const previous = { a: { n: 1 }, b: { n: 1 } };
    const next = reuse(previous, { a: { n: 1 }, b: { n: 2 } });
    expect(next).not.toBe(previous);
    expect(next.a).toBe(previous.a);
    expect(next.b).toEqual({ n: 2 });
  });

  test("reuses the elements of a sliding window", () => {
    const previous = [
      { id: 1, v: {} },
      { id: 2, v: {} },
      { id: 3, v: {} },
    ];
    const next = reuse(previous, [
      { id: 2, v: {} },
      { id: 3, v: {} },
      { id: 4, v: {} },
    ]);
    expect(next[0]).toBe(previous[1]);
    expect(next[1]).toBe(previous[2]);
    expect(next.map(({ id }) => id)).toEqual([2, 3, 4]);
  });

  test("reads each id a bounded number of times if a window has moved past all its elements", () => {
    let readCount = 0;
    const window = (from: number) =>
      Array.from({ length: 500 }, (_, at) => ({
        get id() {
          readCount++;
          return from + at;
        },
      }));
    reuse(window(0), window(500));
    expect(readCount).toBeLessThan(5_000);
  });

  test("reuses list elements after removals and insertions in the middle", () => {
    const previous = [1, 2, 3, 4].map((id) => ({ id, v: {} }));
    const next = reuse(
      previous,
      [9, 1, 3, 8, 4].map((id) => ({ id, v: {} })),
    );
    expect(next.map(({ id }) => id)).toEqual([9, 1, 3, 8, 4]);
    expect(next[1]).toBe(previous[0]);
    expect(next[2]).toBe(previous[2]);
    expect(next[4]).toBe(previous[3]);
  });

  test("detects a key that was added or removed, even if its value is undefined", () => {
    expect(reuse<object>({ a: 1 }, {})).toEqual({});
    expect(Object.keys(reuse<object>({ b: 1 }, { a: undefined }))).toEqual(["a"]);
    expect(reuse<object>([], {})).toEqual({});
  });

  test("always equals the next value, and returns the previous object only if the two are equal", () => {
    const value = fc.jsonValue({ maxDepth: 3 });
    fc.assert(
      fc.property(value, value, (previous, next) => {
        const result = reuse<unknown>(previous, next);
        expect(result).toStrictEqual(next);
        const copy = JSON.parse(JSON.stringify(next)) as unknown;
        if (typeof next === "object" && next !== null)
          expect(reuse<unknown>(next, copy)).toBe(next);
      }),
    );
  });
});
