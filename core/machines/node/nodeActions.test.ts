import { describe, expect, test } from "vitest";
import { createWorld, replay } from "../../world/world.ts";
import type { Process } from "./process.ts";
import type { ActionBody } from "../../actions/actions.ts";
import type { Run } from "../../run/run.ts";
import { threeBrokers } from "../../run/scenario.ts";
import type { World } from "../../world/world.ts";

const READY_US = 4_000_000;

const ready = (seed = 1): World => replay(threeBrokers(seed), READY_US);

function act(world: World, body: ActionBody): void {
  expect(world.act(body)).toEqual({ ok: true });
}

function refusal(world: World, body: ActionBody): string {
  const result = world.act(body);
  return result.ok ? "" : result.message;
}

/** The leader with the highest term. */
function leader({ processes }: World): Process {
  const leads = processes.filter(
    ({ state, broker }) => state === "running" && broker?.raft?.role === "leader",
  );
  return leads.sort((a, b) => b.broker!.raft!.term - a.broker!.raft!.term)[0]!;
}

const follower = (world: World): Process =>
  world.processes.find((process) => process !== leader(world))!;

/** Checks that a replay of the run has the same trace. */
function expectReplayed(world: World): void {
  const again = createWorld(world.run, {});
  again.runUntil(world.nowUs);
  expect(again.traceHash()).toBe(world.traceHash());
}

describe("a paused process", () => {
  test("does not notice that another leader was elected until it resumes", () => {
    const world = ready();
    const old = leader(world);
    const { term } = old.broker!.raft!;
    act(world, { kind: "pause", node: old.node });
    world.runUntil(READY_US + 5_000_000);
    expect(old.state).toBe("running");
    expect(old.broker!.raft!.role).toBe("leader");
    expect(old.broker!.raft!.term).toBe(term);
    const next = leader(world);
    expect(next.broker!.raft!.term).toBeGreaterThan(term);

    act(world, { kind: "resume", node: old.node });
    world.runUntil(READY_US + 6_000_000);
    expect(old.broker!.raft!.role).toBe("follower");
    expect(old.broker!.raft!.term).toBe(next.broker!.raft!.term);
    expect(world.violation).toBeNull();
    expectReplayed(world);
  });

  test("receives its queued messages in order when it resumes", () => {
    const world = ready();
    const paused = follower(world);
    const before = paused.broker!.raft!.commit;
    act(world, { kind: "pause", node: paused.node });
    act(world, {
      kind: "createTopic",
      topic: "users",
      partitionCount: 1,
      replicationFactor: 3,
      minInsyncReplicas: 2,
    });
    world.runUntil(READY_US + 1_000_000);
    const { commit } = leader(world).broker!.raft!;
    expect(commit).toBeGreaterThan(before);
    expect(paused.broker!.raft!.commit).toBe(before);
    act(world, { kind: "resume", node: paused.node });
    expect(paused.broker!.raft!.lastIndex).toBe(leader(world).broker!.raft!.lastIndex);
    expectReplayed(world);
  });

  test("queues disk completions until it resumes, and loses its queue on power-off", () => {
    const world = ready();
    const { node } = follower(world);
    act(world, { kind: "pause", node });
    world.runUntil(READY_US + 1_000_000);
    act(world, { kind: "kill", node });
    expect(world.processes[node - 1]!.isPaused).toBe(false);
    act(world, { kind: "restart", node });
    world.runUntil(READY_US + 3_000_000);
    expect(world.processes[node - 1]!.broker!.raft!.commit).toBe(
      leader(world).broker!.raft!.commit,
    );
    expectReplayed(world);
  });

  test("cannot be paused again, or be the target of actions that need a responsive broker", () => {
    const world = ready();
    expect(refusal(world, { kind: "resume", node: 1 })).toBe("n1 is not paused.");
    act(world, { kind: "pause", node: 1 });
    expect(refusal(world, { kind: "pause", node: 1 })).toBe("n1 is already paused.");
    expect(refusal(world, { kind: "timeOut", node: 1 })).toBe("n1 is paused. Resume it first.");
    expect(refusal(world, { kind: "snapshot", node: 1 })).toBe("n1 is paused. Resume it first.");
    act(world, { kind: "kill", node: 1 });
    expect(refusal(world, { kind: "pause", node: 1 })).toContain("is not running");
  });
});

describe("a skewed clock", () => {
  test("makes a fast follower start pre-votes even though its leader is up", () => {
    const run: Run = threeBrokers(1);
    const world = ready();
    const { term } = leader(world).broker!.raft!;
    const fast = follower(world);
    act(world, { kind: "skewClock", node: fast.node, percent: 1_000 });
    let hasCampaigned = false;
    while (!hasCampaigned && world.nowUs < READY_US + 5_000_000) {
      world.runUntil(world.nowUs + 20_000);
      hasCampaigned ||= fast.broker!.raft!.role === "preCandidate";
    }
    expect(hasCampaigned).toBe(true);
    // Pre-vote and check quorum prevent clock skew alone from deposing a healthy leader.
    expect(leader(world).broker!.raft!.term).toBe(term);
    expect(run.options.electionTicks).toBe(10);
    expectReplayed(world);
  });

  test("makes a node tick half as often at 50 percent", () => {
    const world = ready();
    const slow = follower(world);
    act(world, { kind: "skewClock", node: slow.node, percent: 50 });
    world.runUntil(READY_US + 500_000);
    const ticks: number[] = [];
    for (let at = 0; at < 20; at++) {
      if (ticks.at(-1) !== slow.nextTickAtUs) ticks.push(slow.nextTickAtUs);
      world.runUntil(world.nowUs + 100_000);
    }
    const apart = ticks.slice(1).map((atUs, at) => atUs - ticks[at]!);
    expect(new Set(apart)).toEqual(new Set([200_000]));
  });

  test("cannot be set to an invalid or unchanged rate", () => {
    const world = ready();
    const skew = (percent: number) => refusal(world, { kind: "skewClock", node: 1, percent });
    expect(skew(100)).toBe("n1's clock already runs at 100 percent.");
    expect(skew(9)).toBe("The clock rate must be between 10 and 1000 percent.");
    expect(skew(1.5)).toContain("10 and 1000");
    expect(refusal(world, { kind: "skewClock", node: 7, percent: 50 })).toContain("no n7");
  });
});

describe("holding a Ready stage", () => {
  test.each(["persist", "sendAfter", "apply", "advance"] as const)(
    "%s: stalls the Ready while the cluster continues, and the node catches up once released",
    (stage) => {
      const world = ready();
      const held = follower(world);
      act(world, { kind: "holdStage", node: held.node, stage, on: true });
      act(world, {
        kind: "createTopic",
        topic: "users",
        partitionCount: 1,
        replicationFactor: 3,
        minInsyncReplicas: 2,
      });
      world.runUntil(READY_US + 1_000_000);
      expect(held.broker!.openReady?.stage).toBe(stage);
      expect(held.broker!.metadata.topics.has("users")).toBe(false);
      expect(leader(world).broker!.metadata.topics.has("users")).toBe(true);

      act(world, { kind: "holdStage", node: held.node, stage, on: false });
      world.runUntil(READY_US + 2_000_000);
      expect(held.broker!.metadata.topics.has("users")).toBe(true);
      expect(world.violation).toBeNull();
      expectReplayed(world);
    },
  );

  test("makes a leader lose leadership if it cannot send messages", () => {
    const world = ready();
    const old = leader(world);
    act(world, { kind: "holdStage", node: old.node, stage: "send", on: true });
    world.runUntil(READY_US + 5_000_000);
    expect(leader(world)).not.toBe(old);
    expect(world.violation).toBeNull();
  });

  test("has no effect after a restart", () => {
    const world = ready();
    const { node } = follower(world);
    const hold = (on: boolean): ActionBody => ({ kind: "holdStage", node, stage: "apply", on });
    act(world, hold(true));
    expect(refusal(world, hold(true))).toBe(`n${node} is already held at that stage.`);
    act(world, { kind: "kill", node });
    act(world, { kind: "restart", node });
    expect(refusal(world, hold(false))).toBe(`n${node} is not held at that stage.`);
  });
});
