import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../../../core/base/testScale.contract.ts";
import { crossedLinks, severedSide } from "./crossedLinks.ts";
import type { Pair } from "./crossedLinks.ts";

const NODES = [
  { name: "n1", x: 50, y: 0 },
  { name: "n2", x: 100, y: 100 },
  { name: "n3", x: 0, y: 100 },
];
const NAMES = ["n1", "n2", "n3", "n4", "n5"];

test("a line crosses the links whose ends lie on opposite sides of the line", () => {
  const between = crossedLinks({ x: 0, y: 50 }, { x: 100, y: 50 }, NODES);
  expect(between).toEqual([
    ["n1", "n2"],
    ["n1", "n3"],
  ]);
  expect(crossedLinks({ x: 50, y: 50 }, { x: 50, y: 150 }, NODES)).toEqual([["n2", "n3"]]);
  expect(crossedLinks({ x: 0, y: 0 }, { x: 10, y: 20 }, NODES)).toEqual([]);
  expect(crossedLinks({ x: 50, y: 50 }, { x: 50, y: 50 }, NODES)).toEqual([]);
});

test("a line that stops short of a link does not cross it", () => {
  expect(crossedLinks({ x: 50, y: 50 }, { x: 50, y: 99 }, NODES)).toEqual([]);
});

test("returns the smaller side when the links split the cluster", () => {
  const cut = NAMES.flatMap((a) => (a === "n2" ? [] : [pair(a, "n2")]));
  expect(severedSide(cut, NAMES)).toEqual(["n2"]);
});

test("returns null when there is one link too many or too few", () => {
  const cut = NAMES.flatMap((a) => (a === "n2" ? [] : [pair(a, "n2")]));
  expect(severedSide(cut.slice(1), NAMES)).toBeNull();
  expect(severedSide([...cut, pair("n3", "n4")], NAMES)).toBeNull();
  expect(severedSide([pair("n1", "n2")], NAMES)).toBeNull();
  expect(severedSide([], NAMES)).toBeNull();
});

test("returns a side if and only if the links are exactly those between two groups of nodes", () => {
  const all = NAMES.flatMap((a, at) => NAMES.slice(at + 1).map((b): Pair => [a, b]));
  fc.assert(
    fc.property(fc.subarray(all), (links) => {
      expect(severedSide(links, NAMES)).toEqual(sideBySearch(links, all));
    }),
    { numRuns: scaled(300) },
  );
  fc.assert(
    fc.property(fc.subarray(NAMES, { minLength: 1, maxLength: 4 }), (side) => {
      const links = all.filter(([a, b]) => side.includes(a) !== side.includes(b));
      const other = NAMES.filter((name) => !side.includes(name));
      expect(severedSide(links, NAMES)).toEqual(side.length < other.length ? side : other);
    }),
  );
});

/** The reference implementation: tries every subset of nodes. */
function sideBySearch(links: readonly Pair[], all: readonly Pair[]): readonly string[] | null {
  for (let mask = 1; mask < 1 << NAMES.length; mask++) {
    const side = NAMES.filter((_, at) => (mask & (1 << at)) !== 0);
    if (side.length * 2 >= NAMES.length) continue;
    const between = all.filter(([a, b]) => side.includes(a) !== side.includes(b));
    if (between.join(" ") === links.join(" ")) return side;
  }
  return null;
}

function pair(a: string, b: string): Pair {
  return a < b ? [a, b] : [b, a];
}
