import { expect, test } from "vitest";
import { CORRECT_SOURCE, MISTAKES, sourceWith } from "./mistakes.ts";

test("each of the 40 mistakes applies exactly once, and gives a different program", () => {
  expect(new Set(MISTAKES.map(({ id }) => id)).size).toBe(40);
  expect(new Set([CORRECT_SOURCE, ...MISTAKES.map(sourceWith)]).size).toBe(41);
});

test.each([
  ["no such text", "occurs 0 times"],
  ["self.save(log=self.log)", "occurs 2 times"],
])("rejects an edit of %j", (oldText, message) => {
  expect(() => sourceWith({ ...MISTAKES[0]!, oldText })).toThrow(message);
});
