import { expect, test } from "vitest";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { createWorld } from "../../world/world.ts";

test("a broker stops if the fsync of its arrival times fails", () => {
  const { run, endsAtUs } = scriptedRun(`
    cluster seed=1 nodeCount=1 logRetentionCheckIntervalMs=300
    createTopic orders partitionCount=1 replicationFactor=1 minInsyncReplicas=1
    run 3s
    produce orders 0 key=a value=1`);
  const world = createWorld(run);
  const { node, broker } = world.processes[0]!;
  const isSaving = (): boolean => {
    const operation = world.writes(node).at(-1)?.operation;
    return operation?.kind === "create" && operation.file === "arrival-times.tmp";
  };
  world.runUntil(endsAtUs);
  while (!isSaving() && world.nowUs < 2 * endsAtUs) world.stepTimestamp();
  expect(isSaving()).toBe(true);
  world.act({ kind: "failSync", node });
  world.runUntil(world.nowUs + 100_000);
  expect(world.violation).toBeNull();
  expect(broker!.stopped).toMatch(/^The disk failed: fsync/);
});
