import { expect, test } from "vitest";
import { isLinkCut } from "./links.ts";

test("a network partition cuts both directions between its sides, and none within a side", () => {
  const faults = { cuts: [{ nodes: [1, 2] }] };
  expect([isLinkCut(faults, 1, 3), isLinkCut(faults, 3, 1)]).toEqual([true, true]);
  expect([isLinkCut(faults, 1, 2), isLinkCut(faults, 3, 4)]).toEqual([false, false]);
});

test("a link's fault cuts only its own direction, and only if it is a cut", () => {
  const links = [
    { from: "n1", to: "n2", isCut: true },
    { from: "n2", to: "n1", isCut: false },
  ];
  expect(isLinkCut({ cuts: [], links }, "n1", "n2")).toBe(true);
  expect(isLinkCut({ cuts: [], links }, "n2", "n1")).toBe(false);
});
