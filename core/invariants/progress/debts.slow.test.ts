import { expect, test } from "vitest";
import { PRODUCTION_LIMITS } from "../../broker/productionConfig.ts";
import { AuditedWorld } from "../../../verify/audits/auditedWorld.ts";
import { nodeId } from "../../base/ids.ts";
import type { Action } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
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

test("a replica that a move has left as a learner is no part of a quorum", () => {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    checkProgress: true,
    checkSpecifications: true,
    electionTicks: 5,
    latencyMinUs: 2000,
    latencyMaxUs: 6000,
    syncMinUs: 800,
    syncMaxUs: 2400,
    clientLatencyMinUs: 200,
    clientLatencyMaxUs: 600,
    clientRetryBackoffUs: 100_000,
    replicaLagTimeMaxUs: 6_000_000,
    brokerHeartbeatIntervalUs: 200_000,
    brokerSessionTimeoutUs: 500_000,
    fetchMaxWaitMs: 300,
    ...PRODUCTION_LIMITS,
    snapshotEntries: 4,
    snapshotTrailingEntries: 0,
    partitionFlushBytes: 1,
    fetchBackoffUs: 50_000,
    fetchTimeoutUs: 0,
    proposalRetryUs: 300_000,
  };
  // n2 is demoted by a move that is then reversed, and its full disk keeps it from voting again.
  const actions: Action[] = [
    { kind: "timeOut", node: 1, atUs: 18_000 },
    {
      kind: "createTopic",
      topic: "orders",
      partitionCount: 1,
      replicationFactor: 2,
      minInsyncReplicas: 2,
      replicationMode: "raft",
      atUs: 1_354_182,
    },
    { kind: "pause", node: 3, atUs: 1_645_879 },
    {
      kind: "admin",
      command: { kind: "reassign", topic: "orders", partition: 0, replicas: [3].map(nodeId) },
      atUs: 1_645_879,
    },
    { kind: "kill", node: 3, atUs: 3_054_021 },
    { kind: "restart", node: 3, atUs: 4_072_021 },
    { kind: "kill", node: 3, atUs: 5_272_021 },
    {
      kind: "admin",
      command: { kind: "reassign", topic: "orders", partition: 0, replicas: [1, 2].map(nodeId) },
      atUs: 6_647_186,
    },
    { kind: "restart", node: 3, atUs: 6_647_186 },
    {
      kind: "startProducer",
      client: 2,
      topic: "orders",
      acks: -1,
      recordsPerSecond: 50,
      keyCount: 3,
      idempotent: true,
      valueBytes: 100,
      atUs: 7_347_186,
    },
    { kind: "stopClient", client: 2, crash: false, atUs: 7_547_186 },
    { kind: "limitDisk", node: 2, capacityBytes: 12_531, atUs: 7_547_186 },
    {
      kind: "admin",
      command: { kind: "reassign", topic: "orders", partition: 0, replicas: [2, 1, 3].map(nodeId) },
      atUs: 7_547_186,
    },
    {
      kind: "produce",
      topic: "orders",
      partition: 0,
      key: "b",
      value: "5",
      acks: -1,
      idempotent: true,
      node: 1,
      atUs: 10_047_186,
    },
    { kind: "admin", command: { kind: "health" }, atUs: 11_047_186 },
    {
      kind: "produce",
      topic: "orders",
      partition: 0,
      key: "a",
      value: "7",
      acks: -1,
      node: null,
      atUs: 11_065_186,
    },
    { kind: "admin", command: { kind: "health" }, atUs: 12_065_186 },
    {
      kind: "produce",
      topic: "orders",
      partition: 0,
      key: "b",
      value: "9",
      acks: -1,
      node: null,
      atUs: 12_083_186,
    },
    {
      kind: "admin",
      command: { kind: "reassign", topic: "orders", partition: 0, replicas: [1, 3].map(nodeId) },
      atUs: 12_083_535,
    },
    { kind: "limitDisk", node: 2, capacityBytes: 0, atUs: 12_083_535 },
    { kind: "cut", nodes: [3], atUs: 12_157_849 },
    { kind: "consume", topic: "orders", partition: 0, node: null, atUs: 12_157_849 },
  ];
  const world = new AuditedWorld({ seed: 701_553, options, actions }, { keepRecent: false });
  world.runUntil(23_000_000);
  expect(world.violation).toBeNull();
  const { replicas, isr } = world.processes[0]!.broker!.metadata.partitions.get("orders-0")!;
  expect({ replicas, isr }).toEqual({ replicas: [1, 3, 2], isr: [1, 3] });
});

test("a copy over a slow link may take as long as its pieces need", () => {
  const { run, endsAtUs } = scriptedRun(
    [
      "cluster seed=1 nodeCount=4 fetchMaxBytes=60 partitionFlushBytes=1 snapshotEntries=50 snapshotTrailingEntries=0 checkProgress=true",
      "timeOut n2",
      "createTopic orders replicationMode=raft",
      "run 3s",
      "startProducer c2 orders recordsPerSecond=50 acks=all",
      "run 5s",
      "stopClient c2",
      "setLink n1 n4 bothWays=true extraLatencyUs=100000",
      "admin reassign orders-0 1,2,4",
      "run 80s",
    ].join("\n"),
  );
  const world = replay(run, endsAtUs, { keepRecent: false });
  expect(world.violation).toBeNull();
  const { replicas } = world.processes[0]!.broker!.metadata.partitions.get("orders-0")!;
  expect(replicas).toEqual([1, 2, 4]);
});
