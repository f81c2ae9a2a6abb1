import { expect, test } from "vitest";
import { findRegion } from "../../scripts/build/workshop/findRegion.ts";
import { MUTANTS } from "./mutants.ts";

test("every mutant has its own ID and function", () => {
  expect(new Set(MUTANTS.map(({ id }) => id)).size).toBe(MUTANTS.length);
  expect(new Set(MUTANTS.map(({ hunk: [region] }) => region)).size).toBe(MUTANTS.length);
});

test.each(MUTANTS)("$id matches its function once", ({ hunk: [region, oldText] }) => {
  expect(findRegion(region).text.split(oldText)).toHaveLength(2);
});
