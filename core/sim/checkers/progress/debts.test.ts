import { expect, test } from "vitest";
import type { Action } from "../../actions/actions.ts";
import { replay } from "../../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../../run/runOptions.ts";

test("a slow broker that fills several WAL segments with one Ready has not stalled", () => {
  // A slow fsync takes a second, and the deadline without the segments is 24 s.
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    electionTicks: 4,
    heartbeatTicks: 1,
    syncMinUs: 900,
    syncMaxUs: 1_000,
    slowDiskFactor: 1_000,
    replicaLagTimeMaxUs: 6_000_000,
    brokerSessionTimeoutUs: 3_000_000,
    segmentBytes: 512,
    checkProgress: true,
  };
  const sizes = { partitionCount: 30, replicationFactor: 1, minInsyncReplicas: 1 };
  const actions: Action[] = [
    { atUs: 0, kind: "kill", node: 1 },
    { atUs: 0, kind: "createTopic", topic: "orders", ...sizes },
    { atUs: 4_000_000, kind: "deleteTopic", topic: "orders" },
    { atUs: 5_000_000, kind: "diskFault", node: 1, fault: "slow", on: true },
    { atUs: 5_000_000, kind: "restart", node: 1 },
  ];
  const world = replay({ seed: 1, options, actions }, 32_000_000, { keepRecent: false });
  expect(world.violation).toBeNull();
  const { appliedIndex, wal } = world.processes[0]!.broker!;
  expect(appliedIndex).toBe(0);
  expect(wal!.segments.length).toBeGreaterThan(10);
});
