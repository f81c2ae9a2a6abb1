import { expect, test } from "vitest";
import { differenceOf } from "./difference.ts";

const always = { mayReorder: () => true };

/** Counts the reads of its objects, as a measure of the work. */
function counted() {
  const it = {
    reads: 0,
    of: (value: unknown) => ({
      get value() {
        return (it.reads++, value);
      },
    }),
  };
  return it;
}

test.each<[string, (items: object[]) => unknown]>([
  ["a set", (items) => new Set(items)],
  ["the keys of a map", (items) => new Map(items.map((item) => [item, 1]))],
  ["an array", (items) => items],
])("the work for reordering %s grows with its size", (_, collect) => {
  const counter = counted();
  // These texts have the same characters.
  const items = () =>
    Array.from({ length: 300 }, (_, at) => counter.of(`${"0".repeat(at)}1`.padEnd(300, "0")));
  expect(differenceOf(collect(items()), collect(items().reverse()), always)).toBeNull();
  expect(counter.reads).toBeLessThan(10 * 300);
});

test("the work for a deep difference grows with its depth", () => {
  const counter = counted();
  const nested = (leaf: number) =>
    Array.from({ length: 14 }).reduce((inner) => [counter.of(inner)], leaf);
  expect(differenceOf(nested(1), nested(2), always)?.path).toBe("[0].value".repeat(14));
  expect(counter.reads).toBeLessThan(50 * 14);
});

test("a permutation has each item equally often", () => {
  expect(differenceOf([1, 1, 2], [2, 1, 1], always)).toBeNull();
  expect(differenceOf([1, 1, 2], [2, 2, 1], always)?.path).toBe("[0]");
  expect(differenceOf(new Set([[1, 2], [3]]), new Set([[3], [2, 1]]), always)).toBeNull();
  expect(differenceOf(new Set([[1, 2], [3]]), new Set([[3], [2, 1]]))).not.toBeNull();
});

test("reordered items may refer to their collection", () => {
  const family = (ids: number[]) => {
    const children = new Set<object>();
    for (const id of ids) children.add({ parent: children, id });
    return children;
  };
  expect(differenceOf(family([1, 2, 3]), family([3, 1, 2]))).toBeNull();
  expect(differenceOf(family([1, 2, 3]), family([3, 1, 4]))).not.toBeNull();
});

test("errors differ in their names and fields, but not in their stacks", () => {
  const errorOf = (fields: object) => Object.assign(new Error("a"), fields);
  expect(differenceOf(errorOf({ code: 1, stack: "b" }), errorOf({ code: 1 }))).toBeNull();
  expect(differenceOf(errorOf({ code: 1 }), errorOf({ code: 2 }))?.path).toBe(".code");
  expect(differenceOf(new Error("a"), new TypeError("a"))?.path).toBe(".name");
  expect(differenceOf(new AggregateError([1]), new AggregateError([2]))?.path).toBe(".errors[0]");
  const setOf = (codes: number[]) => new Set(codes.map((code) => errorOf({ code })));
  expect(differenceOf(setOf([1, 2]), setOf([2, 1]))).toBeNull();
  expect(differenceOf(setOf([1, 2]), setOf([2, 3]))).not.toBeNull();
});

test("an object without a prototype equals only another such object", () => {
  const of = (prototype: object | null, a: number) =>
    new Set([Object.assign(Object.create(prototype), { a, valueOf: 1, toString: 2 })]);
  expect(differenceOf(of(null, 1), of(Object.create(null), 1))).toBeNull();
  expect(differenceOf(of(null, 1), of(null, 2))).not.toBeNull();
  expect(differenceOf(of(null, 1), of(Object.prototype, 1))).not.toBeNull();
});

test("patterns differ in their lastIndex", () => {
  expect(differenceOf(/a/g, Object.assign(/a/g, { lastIndex: 1 }))?.path).toBe(".lastIndex");
});
