import type { LogRowView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { collapsedColumns, edgeOf, lastColumns } from "./logColumns.ts";

/** A log with one digit per entry, which is its term; 0 means an entry outside the view. */
function columnsOf(terms: string): string {
  const row = { cells: [], earlyTerms: Array.from(terms, Number) } as unknown as LogRowView;
  return collapsedColumns(terms.length, row)
    .map(({ from, to }) => (from === to ? from : `${from}-${to}`))
    .join(" ");
}

test.each([
  ["", ""],
  ["112", "1 2 3"],
  ["111111111112", "1-9 10 11 12"],
  ["11111111111222222", "1-11 12-15 16 17"],
  ["1122333344", "1-4 5-8 9 10"],
  ["0000033333", "1-7 8 9 10"],
  ["0000000000", "1-7 8 9 10"],
])("the log %j collapses to %j", (terms, columns) => {
  expect(columnsOf(terms)).toBe(columns);
});

test("a commit index falls inside a collapsed column, or at the edge of the window", () => {
  expect(edgeOf([{ from: 1, to: 8 }, ...lastColumns(10, 2)], 4)).toBe(0.5);
  expect([47, 82, 84].map((index) => edgeOf(lastColumns(84, 5), index))).toEqual([0, 3, 5]);
});
