import { afterEach, expect, test, vi } from "vitest";
import { PartitionGroup } from "../../broker/multiraft/partitionGroup.ts";
import type { Action } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { World } from "../../world/world.ts";

afterEach(() => void vi.restoreAllMocks());

test("a storm in a partition's Raft group is caught", () => {
  const play = () => {
    const options = { ...DEFAULT_RUN_OPTIONS, nodeCount: 1, checkProgress: true };
    const world = new World({ seed: 1, options, actions: [] });
    const sizes = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
    world.act({ kind: "createTopic", topic: "orders", ...sizes, replicationMode: "raft" });
    const records = { recordsPerSecond: 10, keyCount: 0, valueBytes: 10, idempotent: false };
    world.act({ kind: "startProducer", client: 2, topic: "orders", acks: -1, ...records });
    world.runUntil(5_000_000);
    return world.violation;
  };
  expect(play()).toBeNull();
  vi.spyOn(PartitionGroup.prototype, "releaseSegments").mockImplementation(function (
    this: PartitionGroup,
  ) {
    this.snapshots.take();
  });
  expect(play()?.text).toMatch(/^n1 took \d+ snapshots of orders-0 within/);
});

test("snapshots that release the WAL segments of an earlier incarnation are not a storm", () => {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    electionTicks: 5,
    latencyMinUs: 2_000,
    latencyMaxUs: 6_000,
    syncMinUs: 2_000,
    syncMaxUs: 20_000,
    clientLatencyMinUs: 200,
    clientLatencyMaxUs: 600,
    segmentBytes: 1_024,
    checkProgress: true,
  };
  const topic = { kind: "createTopic", partitionCount: 1, replicationFactor: 3 } as const;
  const record = { topic: "orders", partition: 0, key: "k", value: "7".padEnd(900, ".") };
  const actions: Action[] = [
    { atUs: 685_599, ...topic, topic: "orders", minInsyncReplicas: 2 },
    { atUs: 793_349, ...topic, topic: "topic-3", partitionCount: 4, minInsyncReplicas: 1, node: 2 },
    { atUs: 819_366, kind: "kill", node: 2 },
    { atUs: 891_954, kind: "restart", node: 2 },
    { atUs: 1_080_594, kind: "produce", ...record, acks: -1, node: null },
    { atUs: 1_142_530, kind: "killProcess", node: 1 },
    { atUs: 1_142_530, kind: "restart", node: 1 },
    { atUs: 1_697_265, kind: "kill", node: 1 },
    { atUs: 1_766_309, kind: "restart", node: 1 },
  ];
  let snapshots = 0;
  const world = new World(
    { seed: 175, options, actions },
    {
      onEvent: ({ node, event }) =>
        void (snapshots += Number(node === 1 && event.kind === "snapshotTaken")),
    },
  );
  world.runUntil(3_000_000);
  expect(world.violation).toBeNull();
  expect(snapshots).toBeGreaterThan(2);
});

test("jitter may cause an election if the timeout is only one tick longer than the heartbeat interval", () => {
  const ticks = { electionTicks: 4, heartbeatTicks: 3, preVote: false, checkProgress: true };
  const latency = { latencyMinUs: 2_000, latencyMaxUs: 6_000, syncMinUs: 800, syncMaxUs: 2_400 };
  const clients = { clientLatencyMinUs: 200, clientLatencyMaxUs: 600 };
  const options = { ...DEFAULT_RUN_OPTIONS, ...ticks, ...latency, ...clients };
  const actions: Action[] = [
    { atUs: 18_000, kind: "timeOut", node: 1 },
    { atUs: 79_097, kind: "timeOut", node: 3 },
    { atUs: 454_907, kind: "kill", node: 3 },
  ];
  const world = new World({ seed: 230_658, options, actions });
  world.runUntil(3_000_000);
  expect(world.violation).toBeNull();
  expect(world.processes[1]!.broker!.raft).toMatchObject({ role: "leader", term: 5 });
});
