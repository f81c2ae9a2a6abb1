import { afterEach, expect, test, vi } from "vitest";
import { offset } from "../base/ids.ts";
import { createWorld } from "../sim/clients.ts";
import { threeBrokers } from "../sim/index.ts";
import { ReplicaWatch } from "./partition/replicaWatch.ts";

afterEach(() => vi.restoreAllMocks());

const TOPIC = { partitionCount: 100, replicationFactor: 3, minInsyncReplicas: 2 };

function worldWithManyPartitions(logRetentionMs: number) {
  const run = threeBrokers(7);
  const cleaning = { logRetentionCheckIntervalMs: 1_000, logRetentionMs };
  const world = createWorld({ ...run, options: { ...run.options, ...cleaning } });
  world.runUntil(5_000_000);
  for (const topic of ["one", "two"])
    expect(world.act({ kind: "createTopic", topic, ...TOPIC })).toEqual({ ok: true });
  world.runUntil(8_000_000);
  return world;
}

test("most ticks check no idle partition, but an unreported change is still found", () => {
  const world = worldWithManyPartitions(3_600_000);
  const refresh = vi.spyOn(ReplicaWatch.prototype, "refresh");
  world.runUntil(10_000_000);
  const tickCount = (3 * 2_000_000) / world.options.tickUs;
  expect(refresh.mock.calls.length / tickCount).toBeLessThan(70);
  vi.spyOn(
    world.processes[0]!.broker!.replicas.get("two-99")!,
    "logStartOffset",
    "get",
  ).mockReturnValue(offset(1));
  world.runUntil(world.nowUs + 7 * world.options.tickUs);
  expect(world.violation?.partition).toBe("two-99");
});

test("retention may delete the records of an idle partition", () => {
  const world = worldWithManyPartitions(1_234);
  for (let partition = 0; partition < 20; partition++) {
    const record = { node: null, topic: "one", partition, key: "k", value: "v", acks: -1 } as const;
    expect(world.act({ kind: "produce", ...record })).toEqual({ ok: true });
    world.runUntil(world.nowUs + 137_000);
  }
  world.runUntil(world.nowUs + 6_000_000);
  expect(world.violation).toBeNull();
  expect(world.processes[0]!.broker!.replicas.get("one-19")!.logStartOffset).toBe(1);
});
