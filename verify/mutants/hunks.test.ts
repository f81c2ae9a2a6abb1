import { parseSync } from "vite";
import { expect, test } from "vitest";
import { editOf } from "../../core/workshop/index.ts";
import { findRegion } from "../../scripts/build/workshop/findRegion.ts";
import { MUTANTS } from "./mutants.ts";

test("every mutant has its own ID and function", () => {
  expect(new Set(MUTANTS.map(({ id }) => id)).size).toBe(MUTANTS.length);
  expect(new Set(MUTANTS.map(({ hunk: [region] }) => region)).size).toBe(MUTANTS.length);
});

test.each(MUTANTS)("$id matches its function once, and parses", ({ hunk }) => {
  const [region, oldText] = hunk;
  const { text, owner } = findRegion(region);
  expect(text.split(oldText)).toHaveLength(2);
  const edited = editOf([hunk], { [region]: { text } })[region]!;
  expect(parseSync("mutant.ts", owner ? `class Owner { ${edited} }` : edited).errors).toEqual([]);
});
