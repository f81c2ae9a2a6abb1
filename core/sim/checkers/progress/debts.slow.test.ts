import { expect, test } from "vitest";
import type { Action } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../run/runOptions.ts";
import { replay } from "../../world/world.ts";

test("a slow broker's metadata snapshot may wait for those of its partitions", () => {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    electionTicks: 4,
    heartbeatTicks: 1,
    syncMinUs: 900,
    syncMaxUs: 1_000,
    slowDiskFactor: 1_000,
    replicaLagTimeMaxUs: 6_000_000,
    brokerSessionTimeoutUs: 3_000_000,
    snapshotEntries: 2,
    checkProgress: true,
  };
  const topic = { kind: "createTopic", replicationFactor: 3, minInsyncReplicas: 1 } as const;
  const load = {
    acks: -1,
    recordsPerSecond: 50,
    idempotent: false,
    keyCount: 100,
    valueBytes: 1,
  } as const;
  const actions: Action[] = [
    { atUs: 0, kind: "timeOut", node: 3 },
    { atUs: 1_000_000, ...topic, topic: "orders", partitionCount: 12, replicationMode: "raft" },
    { atUs: 4_000_000, kind: "diskFault", node: 1, fault: "slow", on: true },
    { atUs: 4_000_000, kind: "startProducer", client: 2, topic: "orders", ...load },
    { atUs: 8_000_000, kind: "stopClient", client: 2, crash: true },
    { atUs: 25_000_000, ...topic, topic: "payments", partitionCount: 3 },
  ];
  const world = replay({ seed: 1, options, actions }, 65_000_000, { keepRecent: false });
  expect(world.violation).toBeNull();
});
