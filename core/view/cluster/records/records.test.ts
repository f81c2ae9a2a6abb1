import { describe, expect, test } from "vitest";
import { createWorld } from "../../../world/world.ts";
import { scriptedRun } from "../../../scenario/scriptedRun.ts";
import type { LookedAt, WorldView } from "../../model/world.ts";
import { Projector } from "../../project.ts";

const START = `cluster seed=7
  timeOut n3
  run until=2s
  createTopic orders partitionCount=2 replicationFactor=2 minInsyncReplicas=1 uncleanLeaderElection=true
  run until=3s
  produce orders 0 key=a value=1
  run 300ms
`;

/** Projects only at the end, as after a seek, so nothing may depend on earlier views. */
function played(script: string, lookedAt?: LookedAt): () => WorldView {
  const { run, endsAtUs } = scriptedRun(START + script);
  const projector = new Projector();
  if (lookedAt !== undefined) projector.lookAt(lookedAt);
  const world = createWorld(run, { onEvent: projector.onEvent });
  world.runUntil(endsAtUs);
  return () => projector.project(world);
}

test("reports the fate of each sent record", () => {
  const { sent } = played(`produce orders 0 key=b value=2 acks=0
    produce orders 0 key=c value=3 node=n2
    run 200ms
    produce orders 0 key=d value=4
    run 1ms`)();
  expect(sent).toMatchObject([
    { key: "a", acks: "all", state: "acknowledged", offset: 0, attempts: 1, isLost: false },
    { key: "b", acks: "0", state: "sent", offset: null },
    { key: "c", state: "failed", to: "n2", error: "NOT_LEADER_OR_FOLLOWER" },
    { key: "d", state: "waiting", to: "n1", tookUs: null },
  ]);
});

test("reports the outcome of each read, also of a partition that is not drawn", () => {
  const script = `consume orders 0
    consume orders 1 node=n1
    run 200ms
    kill n1
    consume orders 0 node=n1
    run 4s
    consume orders 1`;
  const { readBacks } = played(`${script}\nrun 1us`, { disk: null, partition: null })();
  expect(readBacks).toMatchObject([
    { state: "done", from: "n1", errorName: null, records: [{ offset: 0, key: "a", value: "1" }] },
    { state: "failed", from: "n1", errorName: "NOT_LEADER_OR_FOLLOWER", records: [] },
    { state: "failed", from: "n1", errorName: null, records: [] },
    { state: "waiting", from: null },
  ]);
});

test("counts each running producer's acknowledged records by partition", () => {
  const { clients, partitionDetails } = played(`startProducer c2 orders recordsPerSecond=20
    startProducer c3 orders recordsPerSecond=5 acks=0
    run 2s`)();
  const writers = Object.values(partitionDetails).map((detail) => detail.writers!);
  const each = [{ client: "c2" }, { client: "c3", acknowledgedCount: 0 }];
  expect(writers).toMatchObject([each, each]);
  const [first, second] = writers.map(([c2]) => c2!.acknowledgedCount);
  expect(Math.min(first!, second!)).toBeGreaterThan(0);
  expect(first! + second!).toBe(clients[0]!.acknowledgedCount);
});

describe("after an unclean election", () => {
  const ELECTED = `startConsumer c2 orders
    kill n2
    run 2500ms
    produce orders 0 key=b value=2
    run 200ms
    cut n1
    restart n2
    run 2500ms
`;

  test("the isolated leader is stale, and still serves reads", () => {
    const view = played(`${ELECTED}consume orders 0 node=n1\nrun 100ms`)();
    const { decision, staleLeaders, reads } = view.partitionDetails["orders-0"]!;
    expect(decision).toEqual({ kind: "elected", leader: "n2", from: "unclean" });
    const { decisionIndex } = view.partitionDetails["orders-0"]!;
    const entry = view.logs["n2"]!.cells.find(({ index }) => index === decisionIndex);
    expect(entry?.text).toBe("n2 is the partition leader of orders-0");
    expect(staleLeaders).toEqual(["n1"]);
    expect(reads[0]).toMatchObject({ client: "c1", from: "n1", position: 2 });
  });

  test("the truncated record is known to the replica, the producer and the consumer", () => {
    const project = played(`${ELECTED}heal\nrun 2500ms`);
    const view = project();
    expect(view.partitionDetails["orders-0"]).toMatchObject({
      formerLeader: "n1",
      formerHighWatermark: 2,
      staleLeaders: [],
      truncated: { n1: [{ offset: 1, key: "b" }] },
      reads: [{ client: "c2", position: 1, records: [{ key: "a" }, { key: "b" }] }],
    });
    expect(view.sent.map(({ isLost }) => isLost)).toEqual([false, true]);
    expect(project()).toBe(view);
  });
});

test.each([
  [null, []],
  ["orders-1", ["orders-1"]],
  ["orders", ["orders-0", "orders-1"]],
])("includes details and records only if drawn (%s)", (drawn, names) => {
  const view = played("", { disk: null, partition: null, drawn })();
  expect(Object.keys(view.partitionDetails)).toEqual(names);
  expect(view.partitions["orders-0"]?.replicaLogs[0]?.records).toHaveLength(
    drawn === "orders" ? 1 : 0,
  );
});
