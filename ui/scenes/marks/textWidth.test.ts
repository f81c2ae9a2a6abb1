import { expect, test } from "vitest";
import { firstFitting, textWidth, wrapped } from "./textWidth.ts";

test("picks the longest wording that fits, or none", () => {
  const texts = ["Process memory", "Process"];
  expect(firstFitting(texts, textWidth("Process memory", 15), 15)).toBe("Process memory");
  expect(firstFitting(texts, 70, 15)).toBe("Process");
  expect(firstFitting(texts, 20, 15)).toBe("");
});

test("wraps at spaces, and never splits a word", () => {
  expect(wrapped("nothing to sync", 70, 13)).toEqual(["nothing to", "sync"]);
  expect(wrapped("nothing to sync", 10, 13)).toEqual(["nothing", "to", "sync"]);
});
