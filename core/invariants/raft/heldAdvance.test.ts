import { expect, test } from "vitest";
import { replay } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";

test("a snapshot may end at an entry that was applied while advance is held", () => {
  const applications: WorldEvent[] = [];
  replay(threeBrokers(1), 5_000_000, {
    onEvent: (each) => void (each.event.kind === "commandApplied" && applications.push(each)),
  });
  const { atUs, node } = applications[0]!;
  const world = replay(threeBrokers(1), atUs - 1);
  world.act({ kind: "holdStage", node, stage: "advance", on: true });
  world.runUntil(atUs);
  world.act({ kind: "snapshot", node });
  world.runUntil(atUs + 150_000);
  const { appliedIndex, raft } = world.processes[node - 1]!.broker!;
  expect(appliedIndex).toBeGreaterThan(raft!.applied);
  expect(world.violation).toBeNull();
});
