import type { EventView } from "@chronik/core/view";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ComparedWorld } from "../../page.ts";
import { firstDifference, currentBranchWorld } from "./differences.ts";

const event = (id: number, atUs: number, what: string): EventView => ({
  id,
  atUs,
  what: [{ text: what, ref: null }],
  why: [],
  tone: "plain",
  drama: null,
  importance: 1,
});

test("compares branches at the same time, or uses the other branch's end if that comes first", () => {
  const at = (nowUs: number) => ({ nowUs }) as ComparedWorld;
  const [mine, other] = [at(3), at(3)];
  const comparison = { name: "A", forkedAtUs: 1, isAtEnd: false, mine, other };
  const shown = [at(2), at(3), at(4)];
  expect(shown.map((world) => currentBranchWorld(world, comparison))).toEqual([
    mine,
    shown[1],
    mine,
  ]);
  const ended = { ...comparison, isAtEnd: true };
  expect(shown.map((world) => currentBranchWorld(world, ended))).toEqual([
    mine,
    shown[1],
    shown[2],
  ]);
});

describe("firstDifference", () => {
  const common = [event(1, 10, "n1 was elected."), event(2, 20, "n2 lost power.")];

  test("returns null if both branches have the same events", () => {
    expect(firstDifference(common, common, 15)).toBeNull();
  });

  test("returns the event that the other branch lacks", () => {
    const mine = [...common, event(3, 30, "n3 was elected.")];
    expect(firstDifference(mine, common, 25)).toEqual({ mine: mine[2], theirs: null });
  });

  test("returns both events if they differ at the same time", () => {
    const mine = [...common, event(3, 30, "n3 was elected.")];
    const theirs = [...common, event(3, 30, "n1 was elected.")];
    expect(firstDifference(mine, theirs, 25)).toEqual({ mine: mine[2], theirs: theirs[2] });
  });

  test("returns null if the event lists do not reach back to the fork", () => {
    const cutOff = [event(40, 400, "n1 was elected.")];
    expect(firstDifference(cutOff, [event(40, 400, "n2 was elected.")], 100)).toBeNull();
  });

  test("finds a changed event at any position", () => {
    const histories = fc.array(fc.constantFrom("a", "b", "c"), { minLength: 1, maxLength: 20 });
    fc.assert(
      fc.property(histories, fc.nat(), (words, where) => {
        const at = where % words.length;
        const mine = words.map((word, i) => event(i + 1, i * 10, word));
        const theirs = mine.map((one, i) => (i === at ? event(one.id, one.atUs, "other") : one));
        expect(firstDifference(mine, theirs, 0)).toEqual({ mine: mine[at], theirs: theirs[at] });
      }),
    );
  });
});
