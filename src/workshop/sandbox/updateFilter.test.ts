import { expect, test } from "vitest";
import type { JobUpdate } from "@chronik/core/workshop";
import { updateFilter } from "./updateFilter.ts";

const searching = { kind: "searching", stage: "election" } as JobUpdate;

test("progress passes every 50 ms", () => {
  const passes = updateFilter();
  const times = [0, 10, 49, 50, 99, 100];
  expect(times.filter((atMs) => passes(searching, atMs))).toEqual([0, 50, 100]);
});

test.each([
  { kind: "failedStage", stage: "election" },
  { kind: "searching", stage: "replication" },
  { kind: "shrinking" },
  { kind: "passed" },
])("%j passes right after a progress update", (update) => {
  const passes = updateFilter();
  passes(searching, 0);
  expect(passes(update as JobUpdate, 1)).toBe(true);
});
