import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { Action } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { replay } from "../../world/world.ts";

test("a leader with fewer replicas than min.insync.replicas may install a metadata snapshot", () => {
  const options = { ...DEFAULT_RUN_OPTIONS, snapshotTrailingEntries: 0 };
  const shape = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 2 };
  const command = {
    kind: "reassign",
    topic: "orders",
    partition: 0,
    replicas: [nodeId(1)],
  } as const;
  const actions: Action[] = [
    { atUs: 0, kind: "timeOut", node: 3 },
    { atUs: 2_000_000, kind: "createTopic", topic: "orders", ...shape },
    { atUs: 3_000_000, kind: "admin", command },
    { atUs: 5_000_000, kind: "cut", nodes: [1] },
    { atUs: 5_000_000, kind: "createTopic", topic: "payments", ...shape },
    { atUs: 5_600_000, kind: "snapshot", node: 3 },
    { atUs: 5_800_000, kind: "heal" },
  ];
  const world = replay({ seed: 1, options, actions }, 7_000_000, { keepRecent: false });
  expect(world.violation).toBeNull();
  const { lastSnapshot, led } = world.processes[0]!.broker!;
  expect(lastSnapshot).not.toBeNull();
  expect(led.has("orders-0")).toBe(true);
});

test("a forced timeout lets a member of a partition's group campaign", () => {
  const options = { ...DEFAULT_RUN_OPTIONS, checkProgress: true, checkSpecifications: true };
  const shape = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 1 };
  const actions: Action[] = [
    { atUs: 0, kind: "timeOut", node: 3 },
    { atUs: 2_000_000, kind: "createTopic", topic: "orders", ...shape, replicationMode: "raft" },
    { atUs: 4_000_000, kind: "timeOut", node: 2, raftGroup: "orders-0" },
  ];
  const world = replay({ seed: 1, options, actions }, 4_000_001, { keepRecent: false });
  expect(world.violation).toBeNull();
  const { raft } = world.processes[1]!.broker!.raftPartitions!.groups.get("orders-0")!;
  expect(raft.role).toBe("preCandidate");
});
