import { afterEach, expect, test, vi } from "vitest";
import { GroupReads } from "../../broker/consensus/groupReads.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { World } from "../../world/world.ts";

afterEach(() => void vi.restoreAllMocks());

function violation(): string | undefined {
  const run = threeBrokers(1);
  const options = { ...run.options, checkProgress: true, checkSpecifications: true };
  const world = new World({ ...run, options }, { keepRecent: false });
  world.runUntil(4_000_000);
  const { node } = world.processes.find(({ broker }) => broker?.raft?.role === "leader")!;
  for (const mode of ["readIndex", "lease"] as const) {
    world.act({ kind: "readMetadata", node, mode });
    world.runUntil(world.nowUs + 200_000);
  }
  return world.violation?.text;
}

test("a leader must use its lease", () => {
  expect(violation()).toBeUndefined();
  const start = Reflect.get(GroupReads.prototype, "start");
  vi.spyOn(GroupReads.prototype, "start").mockImplementation(function (this: GroupReads) {
    start.call(this, "readIndex");
  });
  expect(violation()).toMatch(/^n\d did not use its lease for a read/);
});

test("a leader must act on the confirmation of a read", () => {
  vi.spyOn(GroupReads.prototype, "run").mockReturnValue();
  expect(violation()).toMatch(/^n\d has not acted on the confirmation of a read/);
});
