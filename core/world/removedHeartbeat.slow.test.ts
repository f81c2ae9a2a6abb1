import { expect, test } from "vitest";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "./world.ts";

test("a node that restarted just before its removal rejoins with an empty disk", () => {
  const { run, endsAtUs } = scriptedRun(`
    cluster nodeCount=4
    timeOut n1
    run 2s
    kill n3
    run 2s
    removeNode n3
    run 20ms
    restart n3
    run 1s
    wipeDisk n3
    restart n3
    run 5s`);
  const world = new World(run);
  world.runUntil(endsAtUs);
  expect(world.violation).toBeNull();
  expect(world.processes[2]!.broker!.isInService).toBe(true);
});
