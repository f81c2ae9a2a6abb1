import { describe, expect, test } from "vitest";
import { sampled } from "../base/testScale.contract.ts";
import { createWorld } from "../world/world.ts";
import { accountOf } from "./accountText.ts";
import { SCENARIOS } from "./scenarios.ts";

const UP_US = 9_000_000;

test("each scenario has a unique URL name, a title and a description", () => {
  const names = SCENARIOS.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names[0]).toBe("three-brokers");
  for (const { name, title, about } of SCENARIOS) {
    expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)*$/);
    expect(title).toMatch(/^[A-Z].*[^.]$/);
    expect(about).toMatch(/^[A-Z].*\.$/);
  }
});

describe.each(SCENARIOS)("$name", ({ name, run, seed, viewAtUs }) => {
  const refused: string[] = [];
  const world = createWorld(run(seed), {
    keepRecent: false,
    onEvent: ({ event }) => {
      if (event.kind === "actionRefused") refused.push(event.message);
    },
  });
  world.runUntil(Math.max(UP_US, viewAtUs ?? 0));

  test("has no rejected actions", () => expect(refused).toEqual([]));

  test("starts with a cluster that has a leader and all of its topics", () => {
    expect(world.violation !== null).toBe(name === "lying-disk");
    const leader = world.processes.find(({ broker }) => broker?.raft?.role === "leader");
    const metadata = leader?.broker?.metadata;
    const topics = run(seed).actions.filter(({ kind }) => kind === "createTopic");
    expect(metadata?.topics.size).toBe(topics.length);
    const isUp = world.processes.every(({ state }) => state === "running");
    expect(isUp).toBe(name !== "five-in-trouble" && !name.startsWith("figure-8"));
  });

  test("produces a different run of the same cluster with another seed", () => {
    const other = run(seed + 1);
    expect(other).toEqual({ ...run(seed), seed: seed + 1 });
  });
});

test("the lying-disk scenario violates an invariant, which halts the simulation", () => {
  const { run, seed, viewAtUs } = SCENARIOS.find(({ name }) => name === "lying-disk")!;
  const world = createWorld(run(seed), { keepRecent: false });
  world.runUntil(viewAtUs! - 1);
  expect(world.violation).toBeNull();
  world.runUntil(viewAtUs! + 1_000_000);
  expect(world.violation).toEqual({
    rule: "Acknowledged records are kept",
    atUs: viewAtUs,
    text: "n1 acknowledged offset 0 of orders-0, but n1, its leader in epoch 0, has nothing there.",
    nodes: [1],
    partition: "orders-0",
    position: 0,
  });
  expect(world.nowUs).toBe(viewAtUs);
});

test("the same run with an honest disk violates no invariant", () => {
  const { run, seed, viewAtUs } = SCENARIOS.find(({ name }) => name === "lying-disk")!;
  const honest = run(seed);
  const actions = honest.actions.filter(({ kind }) => kind !== "diskFault");
  const world = createWorld({ ...honest, actions }, { keepRecent: false });
  world.runUntil(viewAtUs! + 5_000_000);
  expect(world.violation).toBeNull();
});

test.each(sampled([0, 1, 2]))("a rolling restart with seed 1042 + %i loses nothing", (more) => {
  const { run, seed } = SCENARIOS.find(({ name }) => name === "rolling-restart")!;
  const shutdowns: unknown[] = [];
  const world = createWorld(run(seed + more), {
    keepRecent: false,
    onEvent: ({ event }) => event.kind === "processKilled" && shutdowns.push(event.shutdown),
  });
  world.runUntil(22_000_000);
  expect(shutdowns).toEqual(["complete", "complete", "complete"]);
  expect(world.processes.map(({ incarnation }) => incarnation)).toEqual([2, 2, 2]);
  expect(world.violation).toBeNull();
  expect(world.act({ kind: "stopClient", client: 2, crash: false })).toEqual({ ok: true });
  world.runUntil(24_000_000);
  const { report, acknowledged, read, ...account } = accountOf(world);
  expect(report).toMatchObject({ lost: [], duplicates: [], gaps: [], unsafeReads: [] });
  expect(account).toMatchObject({ givenUp: 0, readAgain: 0 });
  expect(acknowledged).toBeGreaterThan(320);
  expect(read).toBe(acknowledged);
  expect(account.ackPauseMaxS).toBeLessThanOrEqual(1);
  expect(account.readPauseMaxS).toBeLessThanOrEqual(1);
});

test("three zones open in sync, and the loss of one leaves only payments below its minimum ISR", () => {
  const { run, seed, viewAtUs } = SCENARIOS.find(({ name }) => name === "three-zones")!;
  const world = createWorld(run(seed), { keepRecent: false });
  const isrSizes = (): readonly number[] =>
    [...world.processes[0]!.broker!.metadata.partitions.values()].map(({ isr }) => isr.length);
  world.runUntil(viewAtUs!);
  expect(isrSizes().join("")).toBe("333333333333222222");
  for (const node of [2, 5]) world.act({ kind: "kill", node });
  world.runUntil(14_000_000);
  expect(isrSizes().join("")).toBe("222222222222112112");
  expect(world.violation).toBeNull();
});

test("the hundred-partition scenario has two hundred messages in flight", () => {
  const { run, seed } = SCENARIOS.find(({ name }) => name === "hundred-partitions")!;
  const world = createWorld(run(seed), { keepRecent: false });
  world.runUntil(UP_US);
  const counts: number[] = [];
  for (let atUs = 12_000_000; atUs <= 16_000_000; atUs += 500_000) {
    world.runUntil(atUs);
    counts.push(world.flights().length);
  }
  expect(Math.min(...counts)).toBeGreaterThan(120);
  expect(counts.reduce((sum, count) => sum + count, 0) / counts.length).toBeGreaterThan(180);
  const { metadata } = world.processes[0]!.broker!;
  expect(metadata.partitions.size).toBe(100);
  for (const { isr, replicas } of metadata.partitions.values()) expect(isr).toEqual(replicas);
  expect(world.violation).toBeNull();
});

test("an idle group of the paper keeps sending its own heartbeats", () => {
  const { run, seed } = SCENARIOS.find(({ name }) => name === "paper")!;
  const world = createWorld(run(seed));
  world.runUntil(10_000_000);
  const types = world
    .flights()
    .filter(({ sentAtUs }) => sentAtUs > 9_000_000)
    .map(({ payload }) => {
      if (payload.kind === "raft") return payload.group > 0 && payload.message.type;
      return payload.kind === "request" && payload.request.api;
    });
  // Five in a second, to each of four followers.
  expect(types.filter((type) => type === "MsgHeartbeat")).toHaveLength(20);
  expect(types).not.toContain("groupHeartbeat");
});
