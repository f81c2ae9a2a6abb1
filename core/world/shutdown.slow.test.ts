import { expect, test } from "vitest";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { createWorld } from "./world.ts";
import type { World } from "./world.ts";
import type { WorldEvent } from "./worldEvent.ts";

/** n1 leads orders-0. */
const start = (seed: number, controller: number, settings = ""): string =>
  `cluster seed=${seed}; timeOut n${controller}; run 1s; createTopic orders partitionCount=1 ${settings}; run 1500ms`;

function play(script: string, checkers = true): { world: World; exits: WorldEvent[] } {
  const { run, endsAtUs } = scriptedRun(script.replaceAll("; ", "\n"));
  const exits: WorldEvent[] = [];
  const onEvent = (one: WorldEvent): void => {
    if (one.event.kind === "actionRefused") throw new Error(one.event.message);
    if (one.event.kind === "processKilled") exits.push(one);
  };
  const world = createWorld(run, { keepRecent: false, checkers, ...(checkers && { onEvent }) });
  world.runUntil(endsAtUs);
  expect(world.violation).toBeNull();
  return { world, exits };
}

/** The longest time without an acknowledgment after the action has hit the partition leader. */
function stallUs(
  seed: number,
  controller: number,
  kind: "kill" | "shutDown",
  seconds: number,
): number {
  const producer = "startProducer c2 orders recordsPerSecond=50 idempotent=true";
  const { world } = play(`${start(seed, controller)}; ${producer}; run ${700 + 7 * seed}ms`, false);
  const { broker } = world.processes[controller - 1]!;
  expect([broker?.raft?.role, broker?.metadata.partitions.get("orders-0")?.leader]).toEqual([
    "leader",
    1,
  ]);
  world.act({ kind, node: 1 });
  world.runUntil(world.nowUs + seconds * 1_000_000);
  expect(world.history.unacknowledged).toEqual([]);
  const times = [...world.history.acknowledged.map(({ atUs }) => atUs), world.nowUs];
  return Math.max(...times.slice(1).map((atUs, at) => atUs - times[at]!));
}

const mean = (all: readonly number[]): number => all.reduce((a, b) => a + b) / all.length;

test.each([
  ["is the controller", 1],
  ["is not the controller", 3],
])(
  "a shutdown stalls writes for under a tenth as long as a power failure if the leader %s",
  (_, controller) => {
    const seeds = Array.from({ length: 20 }, (_seed, at) => at + 1);
    const shutdowns = seeds.map((seed) => stallUs(seed, controller, "shutDown", 2));
    // The end of the run can only shorten these.
    const failures = seeds.map((seed) => stallUs(seed, controller, "kill", 4));
    expect(mean(shutdowns)).toBeLessThan(mean(failures) / 10);
    // A retry that reaches the new leader before the metadata does waits for the producer's backoff of 500 ms.
    expect(Math.max(...shutdowns)).toBeLessThan(Math.min(...failures) / 5);
  },
  120_000,
);

test.each(["isr", "raft"])("a broker shuts down and rejoins in %s mode", (mode) => {
  const setup = `${start(1, 1, `replicationMode=${mode}`)}; run 2s; produce orders 0 key=a value=1`;
  const { world, exits } = play(`${setup}; run 1s; shutDown n1; run 2s; restart n1; run 3s`);
  expect(exits).toMatchObject([{ node: 1, event: { shutdown: "complete" } }]);
  const { broker } = world.processes[0]!;
  expect(broker?.raft?.role).toBe("follower");
  expect(broker?.metadata.nodes.get(broker.id)?.isFenced).toBe(false);
  expect(broker?.metadata.partitions.get("orders-0")?.leader).not.toBe(1);
});

test.each([
  ["there is no controller", `${start(1, 2)}; kill n2; kill n3; run 2s`, "incomplete"],
  ["it is isolated", `${start(1, 1)}; cut n1`, "incomplete"],
  ["it is the only node", "cluster nodeCount=1; run 3s; createTopic orders; run 1s", "incomplete"],
  ["its partition has no other replica", start(1, 2, "replicationFactor=1"), "complete"],
])("a shutdown ends within 7 s if %s", (_, setup, shutdown) => {
  const { exits } = play(`${setup}; shutDown n1; run 7s`);
  expect(exits).toMatchObject([{ node: 1, event: { shutdown } }]);
});

test("a paused broker does not exit, and a shutdown does not outlive its process", () => {
  const paused = `${start(1, 2)}; shutDown n1; pause n1; run 8s`;
  const { world, exits } = play(`${paused}; kill n1; restart n1; run 8s`);
  expect(exits).toEqual([]);
  expect(world.act({ kind: "shutDown", node: 1 })).toEqual({ ok: true });
  expect(world.act({ kind: "shutDown", node: 1 })).toEqual({
    ok: false,
    message: "n1 is already shutting down.",
  });
});
