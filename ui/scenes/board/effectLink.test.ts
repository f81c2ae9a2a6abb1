import type { EntryEffectView, WorldView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { linkedEffect, linkPath } from "./effectLink.ts";

const EFFECTS: readonly EntryEffectView[] = [
  { index: 14, atUs: 1_000_000, partition: "orders-0", part: "isr" },
  { index: 15, atUs: 1_000_000, partition: "orders-1", part: "leader" },
  { index: 16, atUs: 1_100_000, partition: "orders-2", part: "leader" },
];

const linkedAt = (nowUs: number, brushed = 0): number | undefined =>
  linkedEffect({ nowUs, log: { recent: { effects: EFFECTS } } } as WorldView, brushed)?.index;

test("the link briefly shows the first new leader", () => {
  expect([linkedAt(1_200_000), linkedAt(9_000_000)]).toEqual([15, undefined]);
});

test("a hovered entry takes the link, and has none if it changed no partition", () => {
  expect([linkedAt(9_000_000, 14), linkedAt(1_200_000, 13)]).toEqual([14, undefined]);
});

test("the link starts at the nearest copy, and follows the edge of its row", () => {
  const copies = [0, 100].map((top) => ({
    tile: { x: 50, top: top + 30, bottom: top + 70 },
    row: { x: 50, top, bottom: top + 100 },
  }));
  expect(linkPath(copies, { x: 400, top: 140, bottom: 160 })).toMatch(/^M50 130V100H400V138m/);
  expect(linkPath(copies, { x: 400, top: 220, bottom: 240 })).toMatch(/^M50 170V200H400V218m/);
  expect(linkPath([], { x: 400, top: 0, bottom: 10 })).toBe("");
});
