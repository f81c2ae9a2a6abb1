import { expect, test } from "vitest";
import { concessionsFor } from "./concessions.ts";

test("text that fits is left alone", () => {
  expect(concessionsFor("words", () => true)).toEqual([]);
});

test("a text is hidden only if hiding it helps", () => {
  expect(concessionsFor("words", (made) => made.includes("note"))).toEqual(["tight", "note"]);
});

test("the scene shrinks only after everything else has failed", () => {
  const made = concessionsFor("words", () => false);
  expect(made).toContain("why-not");
  expect(made.at(-1)).toBe("grow");
});

test("the priority decides between smaller type and a hidden reason", () => {
  const fits = (made: readonly string[]) => made.includes("tighter") || made.includes("reason");
  expect(concessionsFor("words", fits)).toEqual(["tight", "tighter"]);
  expect(concessionsFor("type", fits)).toEqual(["tight", "reason"]);
});
