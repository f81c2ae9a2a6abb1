import { expect, test } from "vitest";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { createWorld } from "../../world/world.ts";
import { Projector } from "../project.ts";

test("shows each configuration of a moving Raft group by node name", () => {
  const { run, endsAtUs } =
    scriptedRun(`cluster seed=3 nodeCount=5 snapshotEntries=4 snapshotTrailingEntries=0
    createTopic orders replicationMode=raft
    run 5s
    admin reassign orders-0 3,4,5`);
  const projector = new Projector(null);
  projector.follow("orders-0");
  const world = createWorld(run, { onEvent: projector.onEvent, followedGroup: "orders-0" });
  const view = () => projector.project(world);
  const seen = new Set<string>();
  for (let atUs = endsAtUs; atUs < endsAtUs + 5_000_000; atUs += 40_000) {
    world.runUntil(atUs);
    const { members } = view().partitions["orders-0"]!.move ?? {};
    expect(JSON.stringify(view()).match(/42949673\d\d/)?.[0], "a member ID").toBeUndefined();
    if (members) seen.add([members.oldVoters, members.voters, members.learners].join("/"));
  }
  expect([...seen]).toEqual(
    expect.arrayContaining(["/n1,n2,n3/n4,n5", "n1,n2,n3/n3,n4,n5/", "/n3,n4,n5/n1,n2"]),
  );
  expect(view().partitions["orders-0"]).not.toHaveProperty("move");
});
