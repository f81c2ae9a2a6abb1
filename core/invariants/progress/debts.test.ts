import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { Broker } from "../../broker/index.ts";
import type { Action, ActionBody } from "../../actions/actions.ts";
import { replay, World } from "../../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";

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

test("a transaction cannot end while its partition's Raft group has no quorum after a repair", () => {
  const options = { ...DEFAULT_RUN_OPTIONS, checkProgress: true };
  const world = new World({ seed: 1, options, actions: [] }, { keepRecent: false });
  const play = (seconds: number, ...actions: ActionBody[]): void => {
    for (const action of actions) expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + seconds * 1_000_000);
  };
  const brokerOf = (node: number): Broker => world.processes[node - 1]!.broker!;
  const votersOn = (node: number): readonly number[] =>
    brokerOf(node).raftPartitions!.groups.get("orders-0")!.raft.status().confState.voters;
  const states = (): string[] =>
    [1, 2, 3].flatMap((node) => brokerOf(node).transactions.map(({ state }) => state));
  const sizes = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 2 };
  const client = 3;
  play(4, { kind: "createTopic", topic: "orders", ...sizes, replicationMode: "raft" });
  play(
    3,
    {
      kind: "startTransactionalProducer",
      client,
      transactionalId: "t",
      transactionVersion: 2,
      timeoutMs: 12_000,
    },
    { kind: "beginTransaction", client },
    { kind: "produceInTransaction", client, topic: "orders", partition: 0, key: "k", value: "v" },
  );
  play(0, { kind: "kill", node: 3 }, { kind: "repair", node: 3 });
  // The new disk votes in the metadata log before it joins the partition's group.
  const isMember = (): boolean => {
    const { generation, state } = brokerOf(2).metadata.nodes.get(nodeId(3))!;
    return generation === 1 && state === "member";
  };
  while (!isMember() && world.nowUs < 20_000_000) play(0.01);
  const { leader } = brokerOf(2).metadata.partitions.get("orders-0")!;
  play(30, { kind: "cut", nodes: [leader === 1 ? 2 : 1] });
  expect(world.violation).toBeNull();
  expect(votersOn(2)).toEqual([1, 2]);
  expect(states()).toContain("PrepareAbort");

  play(10, { kind: "heal" });
  expect(world.violation).toBeNull();
  expect(states()).toEqual(["CompleteAbort"]);
});
