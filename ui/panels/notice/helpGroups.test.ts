import { expect, test } from "vitest";
import { keyCommands } from "../../controls/command/objectCommands.ts";
import { pageWith } from "../../controls/command/testing.ts";
import { helpGroups } from "./helpGroups.ts";

test("help lists every shortcut", () => {
  const meanings = helpGroups(pageWith()).flatMap(({ rows }) => rows.map((row) => row.meaning));
  const keyed = keyCommands(pageWith()).filter(({ section }) => section !== "select");
  expect(keyed.length).toBeGreaterThan(20);
  for (const { name } of keyed) expect(meanings).toContain(name);
});

test("help shows the digits in one row and splits key combinations", () => {
  const keys = helpGroups(pageWith()).flatMap(({ rows }) => rows.map((row) => row.keys));
  expect(keys).toContainEqual(["1 … 3"]);
  expect(keys).toContainEqual(["Shift", "B"]);
});

test("help explains why a shortcut is disabled", () => {
  const rows = helpGroups(pageWith()).flatMap((group) => group.rows);
  expect(rows.find(({ meaning }) => meaning === "Restart n2")?.disabledReason).toBe(
    "n2 is already running.",
  );
});

test("on the stage, help gives Space and the arrows to Forward and Back", () => {
  const rows = helpGroups({ ...pageWith(), route: { screen: "lab", isProjected: true } }).flatMap(
    (group) => group.rows,
  );
  const meanings = (key: string) =>
    rows.filter(({ keys }) => keys.includes(key)).map(({ meaning }) => meaning);
  expect(["Space", "→", "←"].map(meanings)).toEqual([["Forward"], ["Forward"], ["Back"]]);
});
