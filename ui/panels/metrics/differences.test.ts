import { expect, test } from "vitest";
import type { ComparedWorld } from "../../page.ts";
import { currentBranchWorld } from "./differences.ts";

test("compares branches at the same time, or uses the other branch's end if that comes first", () => {
  const at = (nowUs: number) => ({ nowUs }) as ComparedWorld;
  const [mine, other] = [at(3), at(3)];
  const comparison = { name: "A", changes: { mine: "", other: "" }, isAtEnd: false, mine, other };
  const shown = [at(2), at(3), at(4)];
  expect(shown.map((world) => currentBranchWorld(world, comparison))).toEqual([
    mine,
    shown[1],
    mine,
  ]);
  const ended = { ...comparison, isAtEnd: true };
  expect(shown.map((world) => currentBranchWorld(world, ended))).toEqual([
    mine,
    shown[1],
    shown[2],
  ]);
});
