import type { EventView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { eventsWith, keyEvents } from "./eventSearch.ts";

function event(id: number, what: string, why: string): EventView {
  const parts = (text: string) => [
    { text: text.slice(0, 2), ref: "node:n1" },
    { text: text.slice(2), ref: null },
  ];
  return {
    id,
    atUs: id,
    what: parts(what),
    why: parts(why),
    tone: "plain",
    drama: null,
    importance: 1,
  };
}

const events = [
  event(1, "n1 leads term 1.", "2 of 3 votes."),
  event(2, "n2 lost power.", "You cut it."),
  event(3, "n1 proposed entry 20.", "n4 fell behind."),
];
const found = (text: string): number[] => eventsWith(text, events).map(({ id }) => id);

test("finds events that contain every word in their text or reason", () => {
  expect(found("n1")).toEqual([1, 3]);
  expect(found("behind N1")).toEqual([3]);
  expect(found("power votes")).toEqual([]);
});

test("matches across text spans", () => {
  expect(found("n2 lost")).toEqual([2]);
});

test("returns every event for an empty query", () => {
  expect(eventsWith("  ", events)).toBe(events);
});

test("the key events are the important ones and the newest one", () => {
  const all = [1, 2, 1, 1, 2, 1, 1].map((importance, id) => ({ id, importance }) as EventView);
  expect(keyEvents(all).map(({ id }) => id)).toEqual([1, 4, 6]);
});
