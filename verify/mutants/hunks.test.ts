import { parseSync } from "vite";
import { expect, test } from "vitest";
import { findRegion } from "../../scripts/build/workshop/findRegion.ts";
import { MUTANTS } from "./mutants.ts";

test("every mutant has its own ID and function", () => {
  expect(new Set(MUTANTS.map(({ id }) => id)).size).toBe(MUTANTS.length);
  expect(new Set(MUTANTS.map(({ hunk: [region] }) => region)).size).toBe(MUTANTS.length);
});

test.each(MUTANTS)(
  "$id matches its function once, and parses",
  ({ hunk: [region, oldText, newText] }) => {
    const { text, owner } = findRegion(region);
    const parts = text.split(oldText);
    expect(parts).toHaveLength(2);
    const edited = parts.join(newText);
    expect(parseSync("mutant.ts", owner ? `class Owner { ${edited} }` : edited).errors).toEqual([]);
  },
);
