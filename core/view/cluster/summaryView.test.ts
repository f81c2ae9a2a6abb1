import { expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../sim/index.ts";
import { summaryView } from "./summaryView.ts";
import { projectedWorld } from "../testing/projectedWorld.contract.ts";

/**
 * n2 is the leader in term 1 and is isolated. Another node wins term 2 and immediately loses power. n2 has
 * not noticed, but the highest term is now 2, which has no leader.
 */
test("ignores a leader from an older term", () => {
  const scenario = threeBrokers(1042);
  const world = createWorld({
    ...scenario,
    actions: [...scenario.actions, { atUs: 4_400_000, kind: "cut", nodes: [2] }],
  });
  const leads = (id: number): boolean => {
    const { broker } = world.processes[id - 1]!;
    return broker?.raft?.role === "leader";
  };
  while (!leads(1) && !leads(3) && world.nowUs < 20_000_000) world.stepTimestamp();
  const heir = leads(1) ? 1 : 3;
  expect(leads(2)).toBe(true);
  expect(summaryView(world.processes, 0)).toMatchObject({ term: 2, leader: `n${heir}` });

  world.act({ kind: "kill", node: heir });
  expect(leads(2)).toBe(true);
  expect(summaryView(world.processes, 0)).toMatchObject({ term: 2, leader: null });
});

test("keeps showing the commit index after all nodes that knew it go down", () => {
  const { world, view } = projectedWorld(threeBrokers(1042));
  world.runUntil(6_000_000);
  const { commit, lastIndex } = view().summary;
  world.act({ kind: "powerCut" });
  expect(view().summary).toMatchObject({ commit, lastIndex, leader: null });
  const known = Object.values(view().nodes).map((node) => node.commit);
  expect(Math.max(...known)).toBeLessThan(commit);
});
