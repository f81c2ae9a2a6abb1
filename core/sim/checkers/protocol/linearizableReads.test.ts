import { afterEach, expect, test, vi } from "vitest";
import { MetadataReads } from "../../../broker/consensus/metadataReads.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { World } from "../../world.ts";

afterEach(() => void vi.restoreAllMocks());

function violation(): string | undefined {
  const run = threeBrokers(1);
  const options = { ...run.options, checkProgress: true, checkSpecifications: true };
  const world = new World({ ...run, options }, { keepRecent: false });
  world.runUntil(3_000_000);
  const { node } = world.processes.find(({ broker }) => broker?.raft?.role === "leader")!;
  world.act({ kind: "readMetadata", node, mode: "readIndex" });
  world.runUntil(world.nowUs + 200_000);
  return world.violation?.text;
}

test("a served read must name the quorum that confirmed it", () => {
  expect(violation()).toBeUndefined();
  vi.spyOn(MetadataReads.prototype, "messageHandled").mockReturnValue();
  expect(violation()).toMatch(/^n\d would report /);
});
