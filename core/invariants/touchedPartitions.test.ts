import { afterEach, expect, test, vi } from "vitest";
import { offset } from "../base/ids.ts";
import { Broker } from "../broker/index.ts";
import { threeBrokers } from "../sim/index.ts";
import { createWorld } from "../sim/clients.ts";
import { AcknowledgedKept } from "./partition/acknowledgedKept.ts";
import { ReplicaWatch } from "./partition/replicaWatch.ts";
import { PartitionLeader } from "./protocol/partitionLeader.ts";

afterEach(() => vi.restoreAllMocks());

function worldWithIdlePartitions(replicationMode: "isr" | "raft") {
  const world = createWorld(threeBrokers(7));
  world.runUntil(5_000_000);
  const topic = { topic: "idle", partitionCount: 8, replicationFactor: 3, minInsyncReplicas: 2 };
  expect(world.act({ kind: "createTopic", ...topic, replicationMode })).toEqual({ ok: true });
  world.runUntil(10_000_000);
  expect(world.processes[0]!.broker!.replicas.has("idle-7")).toBe(true);
  return world;
}

test.each(["isr", "raft"] as const)("a write checks no idle %s partition", (mode) => {
  const world = worldWithIdlePartitions(mode);
  const step = vi.spyOn(Broker.prototype, "step");
  const checked = new Set<string>();
  const note = (topic: string) => {
    if (step.mock.lastCall?.[0].kind !== "tick") checked.add(topic);
  };
  const { refresh } = ReplicaWatch.prototype as { refresh: (this: ReplicaWatch) => boolean };
  vi.spyOn(ReplicaWatch.prototype, "refresh").mockImplementation(function (this: ReplicaWatch) {
    note(this.history.metadata.topic);
    return refresh.call(this);
  });
  vi.spyOn(PartitionLeader.prototype, "stepped").mockImplementation(function (
    this: PartitionLeader,
  ) {
    note(this.led.log.topic);
  });
  const record = {
    node: 1,
    topic: "orders",
    partition: 0,
    key: "",
    value: "paid",
    acks: -1,
  } as const;
  expect(world.act({ kind: "produce", ...record })).toEqual({ ok: true });
  world.runUntil(11_000_000);
  expect([...checked]).toEqual(["orders"]);
  expect(world.violation).toBeNull();
});

test("a change that the broker does not report is found at its next tick", () => {
  const world = worldWithIdlePartitions("isr");
  const { broker, nextTickAtUs } = world.processes[0]!;
  vi.spyOn(broker!.replicas.get("idle-7")!, "logStartOffset", "get").mockReturnValue(offset(1));
  world.runUntil(nextTickAtUs);
  expect(world.violation?.partition).toBe("idle-7");
});

test("a new topic checks no partition of another", () => {
  const world = worldWithIdlePartitions("isr");
  const step = vi.spyOn(Broker.prototype, "step");
  const { check } = AcknowledgedKept.prototype as { check: AcknowledgedKept["check"] };
  const checkers = new Set<AcknowledgedKept>();
  vi.spyOn(AcknowledgedKept.prototype, "check").mockImplementation(function (
    this: AcknowledgedKept,
    ...args
  ) {
    if (step.mock.lastCall?.[0].kind !== "tick") checkers.add(this);
    return check.apply(this, args);
  });
  const topic = { topic: "new", partitionCount: 2, replicationFactor: 3, minInsyncReplicas: 2 };
  expect(world.act({ kind: "createTopic", ...topic })).toEqual({ ok: true });
  world.runUntil(11_000_000);
  expect(checkers.size).toBe(2);
});
