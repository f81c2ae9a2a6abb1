import { expect, test } from "vitest";
import { plainText } from "../../base/richText.ts";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { createWorld } from "../../world/world.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import type { NodeView } from "../model/node.ts";
import { Projector } from "../project.ts";
import { node, scene } from "../testing/scene.ts";
import { electionWaits } from "./nodeWaits.ts";

/** The Raft leader is n2, which leads orders-1. */
function play(script: string, options = "") {
  const setup = `cluster seed=1042 ${options}\nrun until=2s\ncreateTopic orders partitionCount=3\nrun 3s`;
  const { run, endsAtUs } = scriptedRun(`${setup}\n${script.replaceAll("; ", "\n")}`);
  const projector = new Projector();
  const events: WorldEvent[] = [];
  const world = createWorld(run, {
    onEvent: (event) => {
      events.push(event);
      projector.onEvent(event);
    },
  });
  world.runUntil(endsAtUs);
  return { world, events, wait: () => projector.project(world).wait };
}

const SEND = "produce orders 0 key=a value=1";
const CONSUMER = "startConsumer c2 orders group=g";
const OPEN =
  "startTransactionalProducer c2 t; run 4s; beginTransaction c2; produceInTransaction c2 orders 0 key=a value=1; run 2s";

test.each([
  ["kill n2; run 200ms", "The followers wait for an election timeout.", "roleChanged"],
  ["cut n2; run 200ms", "The followers wait for an election timeout.", "roleChanged"],
  ["kill n2; run 2300ms", "orders-1 waits for n2's session to expire.", "brokerSessionEnded"],
  ["pause n1; run 200ms", "orders-0 waits for n1's session to expire.", "brokerSessionEnded"],
  [
    `kill n3; ${SEND}; run 200ms`,
    "orders-0 and orders-2 wait for n3's session to expire.",
    "brokerSessionEnded",
  ],
  [
    "kill n3; run 4s; restart n3; run 4s; kill n3; run 200ms",
    "The controller waits for n3's session to expire.",
    "brokerSessionEnded",
  ],
  [
    `setLink n1 n3 isCut=true bothWays=true; ${SEND}; run 500ms`,
    "orders-0 waits for n3, which cannot fetch.",
    "isrProposed",
  ],
  [
    `${SEND}; run 1s; pause n1; pause n2; ${SEND}; run 1s`,
    "The client waits for a response from n1.",
    "requestEnded",
  ],
  [`${CONSUMER}; run 2s`, "Group g waits for more members.", "groupGenerationFormed"],
  [
    `${CONSUMER}; run 8s; stopClient c2 crash; run 1s`,
    "Group g waits for c2's session to expire.",
    "groupRebalanceBegan",
  ],
  [
    `${OPEN}; stopClient c2 crash; run 1s`,
    "Transaction t waits for its timeout.",
    "recordsAppended",
  ],
])("after %s, the headline is %j, and the timer's expiry has an effect", (script, what, effect) => {
  const { world, events, wait } = play(script);
  expect(plainText(wait()?.what ?? [])).toBe(what);
  const { expiresAtUs } = wait()!.timer;
  events.length = 0;
  world.runUntil(expiresAtUs - 1);
  expect(wait()?.timer.expiresAtUs).toBe(expiresAtUs);
  events.length = 0;
  world.runUntil(expiresAtUs);
  expect(events.map(({ event }) => event.kind)).toContain(effect);
});

test("a rebalance waits for the heartbeat of the member that has yet to learn of it", () => {
  const { world, wait } = play(`${CONSUMER}; run 8s; startConsumer c3 orders group=g; run 300ms`);
  expect(plainText(wait()!.what)).toBe("Group g waits for c2's next heartbeat.");
  world.runUntil(wait()!.timer.expiresAtUs + 100_000);
  expect(wait()).toBeNull();
});

test("without a majority, the client's retries are the only wait, and they end", () => {
  const { world, wait } = play(`killProcess n1; killProcess n2; run 5s; ${SEND}; run 1s`);
  expect(plainText(wait()!.what)).toBe("The client is retrying its request.");
  world.runUntil(wait()!.timer.expiresAtUs + 500_000);
  expect(world.history.operations.at(-1)?.state).toBe("gaveUp");
  expect(wait()).toBeNull();
});

test("a timer on a slow clock ends when that clock gets there", () => {
  const { world, events, wait } = play("skewClock n2 percent=70; kill n1; run 300ms");
  world.runUntil(wait()!.timer.expiresAtUs);
  expect(events.findLast(({ event }) => event.kind === "brokerSessionEnded")?.atUs).toBe(
    world.nowUs,
  );
});

test.each([
  ["a healthy cluster", "run 1s"],
  ["steady traffic", `startProducer c3 orders; ${CONSUMER}; run 8s`],
  ["a record on its way", `${SEND}; run 1ms`],
  ["a finished failover", "kill n2; run 4s"],
  ["nodes without a majority", "kill n2; kill n1; run 1ms"],
  ["a leader without a majority", "kill n1; kill n3; run 1ms"],
  ["a transaction whose producer is running", OPEN],
  [
    "the transactions of a processor",
    "createTopic b partitionCount=3; run 1s; startProcessor c2 orders b transactionalId=p; startProducer c3 orders; run 9s",
  ],
])("nothing waits in %s", (_, script) => {
  const { world, wait } = play(script);
  for (let step = 0; step < 200; step++) {
    expect(wait(), `at ${world.nowUs}`).toBeNull();
    world.runUntil(world.nowUs + 20_000);
  }
});

test("a member that has not opened its group yet cannot vote, so no election is awaited", () => {
  const waits = (others: Partial<NodeView>) =>
    electionWaits({ ...scene([node(1), node(2, others), node(3, others)]), pending: [] }, 0);
  expect(waits({ timer: null })).toHaveLength(1);
  expect(waits({ timer: null, awaitsMetadata: true })).toEqual([]);
});
