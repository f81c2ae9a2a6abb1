import { playStory } from "@chronik/core/sim/stories";
import { describe, expect, test } from "vitest";
import { PLANNED_TESTS } from "./plannedTests.ts";
import { watchFromUs } from "./scorecard.ts";

describe("a planned test", () => {
  test.each(PLANNED_TESTS)("passes: $title", ({ story }) => {
    const { run, claimCount, difference } = playStory(story);
    expect(difference).toBeNull();
    expect(claimCount).toBeGreaterThan(0);
    expect(watchFromUs(run!)).toBeGreaterThan(0);
  });
});

describe("a scenario file", () => {
  const story = (claim: string, transcript = ""): string =>
    `cluster seed=7 nodeCount=1\n----\n1 nodes, seed 7\n\n${claim}\n----\n${transcript}\n`;

  test("reports the actual value when a claim fails", () => {
    expect(playStory(story("claim lost=3")).difference).toEqual({
      directive: "claim lost=3",
      found: "lost is 0, expected 3",
    });
  });

  test("fails when its output differs from the transcript", () => {
    expect(playStory(story("rules", "no rule holds\n")).difference).toEqual({
      directive: "rules",
      found: "all rules hold",
    });
  });

  test("returns the first run when it has several clusters", () => {
    const { run } = playStory(`${story("kill n1", "ok\n")}\ncluster seed=8\n----\n`);
    expect(run).toMatchObject({ seed: 7, actions: [{ kind: "kill", node: 1 }] });
  });
});

test("a test's run opens at its first fault, or else at its first record", () => {
  const produce = { kind: "produce", atUs: 2 } as never;
  const kill = { kind: "kill", atUs: 3, node: 1 } as const;
  expect(watchFromUs({ actions: [produce, kill] })).toBe(3);
  expect(watchFromUs({ actions: [produce] })).toBe(2);
  expect(watchFromUs({ actions: [] })).toBe(0);
});
