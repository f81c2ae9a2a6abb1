import { expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { Projector } from "../project.ts";

test("a paused node's election timer is frozen until the node resumes", () => {
  const projector = new Projector();
  const world = createWorld(threeBrokers(1042), { onEvent: projector.onEvent });
  world.runUntil(5_000_000);
  const leader = projector.project(world).summary.leader;
  const nodeOf = () => {
    const { nodes } = projector.project(world);
    return Object.values(nodes).find(({ name }) => name !== leader)!;
  };
  const { id, timer } = nodeOf();
  expect(timer).not.toBeNull();
  expect(nodeOf().pausedTimer).toBeNull();

  world.act({ kind: "pause", node: id });
  const frozen = nodeOf().pausedTimer;
  const tickUs = world.options.tickUs;
  // The remaining time is in whole ticks, including the next one.
  const leftUs = timer!.expiresAtUs - world.nowUs;
  expect(frozen?.leftUs).toBe(Math.ceil(leftUs / tickUs) * tickUs);
  expect(frozen?.longestUs).toBe(timer!.longestUs);

  world.runUntil(world.nowUs + 3_000_000);
  expect(nodeOf()).toMatchObject({ timer: null, pausedTimer: frozen });

  // The queued messages reset the timer.
  world.act({ kind: "resume", node: id });
  expect(nodeOf().pausedTimer).toBeNull();
  expect(nodeOf().timer?.longestUs).toBe(timer!.longestUs);
});
