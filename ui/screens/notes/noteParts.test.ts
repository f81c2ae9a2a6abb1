import { expect, test } from "vitest";
import { noteParts } from "./noteParts.ts";
import { openUntilUs } from "./notes.ts";

const NODES = ["n1", "n2", "n3"];

test("splits out node names and timestamps", () => {
  expect(noteParts("Watch n3 at 4.2 s.", NODES)).toEqual([
    { text: "Watch ", node: null, atUs: null },
    { text: "n3", node: "n3", atUs: null },
    { text: " at ", node: null, atUs: null },
    { text: "4.2 s", node: null, atUs: 4_200_000 },
    { text: ".", node: null, atUs: null },
  ]);
});

test.each(["At 3 s", "until 3 s", "since about 3s", "before 3.0\u00a0s"])(
  "%j names a time",
  (note) => {
    expect(noteParts(note, NODES).at(-1)!.atUs).toBe(3_000_000);
  },
);

test.each([
  "n4 is not here",
  "n12, an3",
  "at 4,2 s",
  "at -1 s or at 1:30 s",
  "at 4.2 sheep",
  "",
  "Stalled for 3.5 s",
  "a timeout of 3 s, after 2 s",
  "that 3 s",
  "at least 3 s",
  "at 2 s intervals",
])("finds no node or timestamp in %j", (note) => {
  const parts = noteParts(note, NODES);
  expect(parts.map(({ text }) => text).join("")).toBe(note);
  expect(parts.filter(({ node, atUs }) => node !== null || atUs !== null)).toEqual([]);
});

test("no time leads past a question that is still open", () => {
  const list = [
    { atUs: 1, text: "Watch." },
    { atUs: 2, text: "Who leads at 12 s?", answers: ["n1", "n2"], right: 0 },
    { atUs: 3, text: "n1 does." },
  ];
  expect([0, 1, 2].map((at) => openUntilUs({ list, at, isRevealed: false }))).toEqual([
    2,
    2,
    Infinity,
  ]);
  expect(openUntilUs({ list: list.slice(0, 2), at: 1, isRevealed: true })).toBe(Infinity);
});
