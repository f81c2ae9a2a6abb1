import { expect, test } from "vitest";
import { NO_NODE } from "../base/ids.ts";
import { checkHistory, logsOf } from "../invariants/historyCheck.ts";
import type { ActionBody } from "../actions/actions.ts";
import { createWorld } from "../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { threeBrokers } from "../run/scenario.ts";

const OPTIONS = { ...DEFAULT_RUN_OPTIONS, rackCount: 3, rackAwareReplicaSelector: true };

/** n1, n2 and n3 are in racks A, B and C. The consumer c3 is in rack B and reads all three partitions. */
function setUp() {
  const fetched: { readonly partitions: readonly number[]; readonly to: string }[] = [];
  const world = createWorld({ ...threeBrokers(1), options: OPTIONS });
  const note = (): void => {
    for (const { from, to, payload } of world.flights()) {
      if (from.name !== "c3" || payload.kind !== "clientFrame") continue;
      if (payload.request.api !== "fetch") continue;
      const partitions = payload.request.partitions.map(({ partition }) => partition);
      fetched.push({ partitions, to: to.name });
    }
  };
  const wait = (us: number): void => {
    for (const endUs = world.nowUs + us; world.nowUs < endUs; note()) {
      world.runUntil(world.nowUs + 2_000);
    }
  };
  const act = (body: ActionBody): void => expect(world.act(body)).toEqual({ ok: true });
  world.runUntil(4_000_000);
  const program = { topic: "orders", acks: -1, idempotent: true, keyCount: 9 } as const;
  act({ kind: "startProducer", client: 2, recordsPerSecond: 30, valueBytes: 8, ...program });
  act({ kind: "startConsumer", client: 3, topic: "orders", group: null, rack: "B" });
  const recently = () => new Set(fetched.slice(-20).map(({ to }) => to));
  return { world, wait, act, fetched, recently };
}

test("a consumer reads all records from the replica in its rack", () => {
  const { world, wait, act, fetched, recently } = setUp();
  wait(6_000_000);
  expect([...recently()]).toEqual(["n2"]);
  expect(fetched.some(({ to }) => to !== "n2")).toBe(true);
  act({ kind: "stopClient", client: 2, crash: false });
  wait(3_000_000);
  const report = checkHistory(world.history, logsOf(world.processes));
  expect(report).toMatchObject({ lost: [], unsafeReads: [], gaps: [] });
  const read = new Set(world.history.reads.flatMap(({ values }) => values));
  expect(read.size).toBe(world.history.acknowledged.length);
  expect(read.size).toBeGreaterThan(150);
});

test("a consumer falls back to the leaders while its rack's replica is down, and switches back afterward", () => {
  const { world, wait, act, recently } = setUp();
  wait(3_000_000);
  act({ kind: "kill", node: 2 });
  wait(6_000_000);
  expect(recently().has("n2")).toBe(false);
  const readCount = world.history.reads.length;
  wait(1_000_000);
  expect(world.history.reads.length).toBeGreaterThan(readCount);
  act({ kind: "restart", node: 2 });
  wait(8_000_000);
  const { partitions } = world.processes[0]!.broker!.metadata;
  expect([...partitions.values()].every(({ leader }) => leader !== NO_NODE)).toBe(true);
  expect([...recently()]).toEqual(["n2"]);
  expect(world.violation).toBe(null);
});
