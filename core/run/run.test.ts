import { describe, expect, test } from "vitest";
import type { Action } from "../actions/actions.ts";
import { World } from "../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";

const kill = (atUs: number, node: number): Action => ({ atUs, kind: "kill", node });

function start(...actions: readonly Action[]): { world: World; taken: Action[] } {
  const taken: Action[] = [];
  const world = new World(
    { seed: 1, options: DEFAULT_RUN_OPTIONS, actions },
    { onEvent: ({ event }) => void (event.kind === "actionTaken" && taken.push(event.action)) },
  );
  return { world, taken };
}

describe("the actions of a run", () => {
  test("are taken once, in order, when they are due", () => {
    const { world, taken } = start(kill(5, 1), kill(5, 2), kill(9, 3));
    expect(world.nextEventAtUs()).toBe(5);
    world.runUntil(4);
    expect(taken).toEqual([]);
    world.runUntil(5);
    expect(taken).toEqual([kill(5, 1), kill(5, 2)]);
    expect(world.nextEventAtUs()).toBe(9);
    world.runUntil(20);
    expect(taken).toEqual([kill(5, 1), kill(5, 2), kill(9, 3)]);
  });

  test("are dropped if a new action is taken before them", () => {
    const { world, taken } = start(kill(5, 1), kill(9, 3));
    world.runUntil(7);
    world.act({ kind: "kill", node: 2 });
    world.runUntil(20);
    expect(world.run.actions).toEqual([kill(5, 1), kill(7, 2)]);
    expect(taken).toEqual(world.run.actions);
  });

  test("must be sorted by time", () => {
    expect(() => start(kill(5, 1), kill(4, 2))).toThrow("sorted by time");
    expect(() => start(kill(0.5, 1))).toThrow("sorted by time");
  });
});
