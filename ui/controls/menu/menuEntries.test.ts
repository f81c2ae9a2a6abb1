import { describe, expect, test } from "vitest";
import { nodeCommands } from "../command/nodeCommands.ts";
import { pageWith } from "../command/testing.ts";
import { entryText, menuEntries, typedAhead } from "./menuEntries.ts";

describe("a menu", () => {
  const commands = nodeCommands("n1", pageWith());

  test("has one item for each submenu", () => {
    const entries = menuEntries(commands, null);
    const texts = entries.map(entryText);
    expect(texts.filter((text) => text === "Disk")).toHaveLength(1);
    expect(texts).not.toContain("Torn sectors");
    const inside = entries.flatMap((entry) => (entry.kind === "submenu" ? entry.commands : []));
    const outside = entries.flatMap((entry) => (entry.kind === "command" ? [entry.command] : []));
    expect(new Set([...inside, ...outside])).toEqual(new Set(commands));
  });

  test("shows only the open submenu's items", () => {
    const texts = menuEntries(commands, "Clock on n1").map(entryText);
    expect(texts).toEqual(["50%", "100%", "200%", "another value"]);
  });

  test("has separators between sections, but not before the first", () => {
    const entries = menuEntries(commands, null);
    expect(entries[0]?.startsSection).toBe(false);
    const starts = entries.filter(({ startsSection }) => startsSection).map(entryText);
    expect(starts).toContain("Isolate");
    expect(starts).not.toContain("Restart");
  });
});

describe("type-ahead", () => {
  const texts = ["Cut power", "Pause", "Cut links", "Clock"];

  test("a single letter moves to the next item that starts with it, wrapping around", () => {
    expect(typedAhead(texts, "c", 0)).toBe(2);
    expect(typedAhead(texts, "c", 2)).toBe(3);
    expect(typedAhead(texts, "C", 3)).toBe(0);
  });

  test("a longer prefix can match the focused item", () => {
    expect(typedAhead(texts, "cut", 0)).toBe(0);
    expect(typedAhead(texts, "cl", 3)).toBe(3);
    expect(typedAhead(texts, "cut l", 0)).toBe(2);
  });

  test("nothing matches if no item starts with the typed letters", () => {
    expect(typedAhead(texts, "x", 0)).toBeNull();
    expect(typedAhead([], "c", -1)).toBeNull();
  });
});
