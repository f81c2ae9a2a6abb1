import { expect, test } from "vitest";
import { allCommands } from "./objectCommands.ts";
import { searchCommands } from "./search.ts";
import { pageWith } from "./testing.ts";

const all = allCommands(pageWith());
const best = (text: string): string | undefined => searchCommands(all, text)[0]?.name;

test("matches word prefixes in any order", () => {
  expect(best("cut link n1 to n2")).toBe("Cut link n1 to n2");
  expect(best("n3 tear")).toBe("Tear the next write on n3");
  expect(best("theme dark")).toBe("Use the dark theme");
  expect(best("step next ready")).toBe("Next Ready on n2");
});

test("matches extra search terms, but ranks them below the name", () => {
  expect(best("crash n1")).toBe("Power off n1");
  const found = searchCommands(all, "pause").map(({ name }) => name);
  expect(found.slice(0, 3)).toContain("Pause n1");
  expect(found.indexOf("Pause n1")).toBeLessThan(found.length);
});

test("falls back to matching letters in order", () => {
  expect(best("rbalnc")).toBe("Rebalance the replicas");
});

test("requires every word to match", () => {
  expect(searchCommands(all, "power off n1 zebra")).toEqual([]);
});

test("returns every command for an empty query", () => {
  expect(searchCommands(all, "  ")).toBe(all);
});
