import { afterEach, expect, test, vi } from "vitest";
import { ReadyLoop } from "../../broker/consensus/readyLoop.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { World } from "../../world/world.ts";

afterEach(() => void vi.restoreAllMocks());

function violation(): string | undefined {
  const run = threeBrokers(1);
  const options = { ...run.options, checkProgress: true, checkSpecifications: true };
  const world = new World({ ...run, options }, { keepRecent: false });
  world.runUntil(4_000_000);
  world.act({ kind: "holdStage", node: 2, stage: "apply", on: true });
  world.runUntil(4_500_000);
  return world.violation?.text;
}

test("the shipped loop holds its stages and reports its Readys", () => {
  expect(violation()).toBeUndefined();
});

test("finds a loop that ignores a hold", () => {
  vi.spyOn(ReadyLoop.prototype, "hold").mockReturnValue();
  expect(violation()).toBe("n2 misreports the stages that it holds.");
});

test("finds a loop that forgets its last synced Ready", () => {
  vi.spyOn(ReadyLoop.prototype, "lastSyncedReady", "get").mockReturnValue(null);
  expect(violation()).toMatch(/^n\d misreports its last synced Ready/);
});

test("finds a loop that takes its Readys only at a tick", () => {
  const { run, tick } = Object.getOwnPropertyDescriptors(ReadyLoop.prototype);
  const ticked = new Set<ReadyLoop>();
  vi.spyOn(ReadyLoop.prototype, "tick").mockImplementation(function (this: ReadyLoop) {
    ticked.add(this);
    tick.value!.call(this);
  });
  vi.spyOn(ReadyLoop.prototype, "run").mockImplementation(function (this: ReadyLoop) {
    if (ticked.delete(this) || this.openReady !== null) run.value!.call(this);
  });
  expect(violation()).toMatch(/^n\d owes n\d .*, but leaves its Ready waiting/);
});
