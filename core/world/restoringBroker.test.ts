import { expect, test } from "vitest";
import { messageType } from "../machines/network/messageSelector.ts";
import type { Flight } from "../machines/network/network.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "./world.ts";

test("health names a registered broker that still waits for the metadata's snapshot", () => {
  const { run, endsAtUs } = scriptedRun(
    [
      "cluster seed=1 snapshotEntries=2 snapshotTrailingEntries=0 replicaLagTimeMaxUs=10s",
      "timeOut n1",
      "run 3s",
      "kill n3",
      "run 3s",
      "createTopic orders partitionCount=3 replicationFactor=2 minInsyncReplicas=1 replicationMode=raft",
      "run 3s",
      "deleteTopic orders",
      "run 3s",
      "restart n3",
    ].join("\n"),
  );
  const world = new World(run);
  world.runUntil(endsAtUs);
  const wait = (seconds: number) => world.runUntil(world.nowUs + seconds * 1_000_000);
  const problems = () => {
    world.act({ kind: "admin", command: { kind: "health" } });
    wait(0.5);
    const { node, outcome } = world.history.requests.at(-1)!;
    expect(node).toBe(1);
    return outcome.kind === "answered" && outcome.result?.rows;
  };
  const isSnapshot = (flight: Flight) => messageType(flight) === "MsgSnap";
  while (![...world.flights()].some(isSnapshot)) world.stepTimestamp();
  for (const { id, from } of world.flights())
    if (from.name === "n1") world.act({ kind: "dropMessage", message: id });
  wait(2);
  expect(problems()).toEqual([["not caught up", "n3"]]);
  wait(10);
  expect(problems()).toEqual([]);
});
