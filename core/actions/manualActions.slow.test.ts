import { describe, expect, test } from "vitest";
import { scaled } from "../base/testScale.contract.ts";
import { DELIVER, FIGURE_7, FIGURE_8C, byHand, timeOut } from "../scenario/paperScripts.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "../world/world.ts";

const raftGroup = "orders-0";
const steps = (...lines: string[]) => lines.map((line) => `\n${line}\nrun 200ms`).join("");

function play(script: string, seed = 1) {
  const { run, endsAtUs } = scriptedRun(script);
  const refusals: string[] = [];
  const options = { ...run.options, checkProgress: true };
  const world = new World(
    { ...run, options, seed },
    { onEvent: ({ event }) => event.kind === "actionRefused" && refusals.push(event.message) },
  );
  world.runUntil(endsAtUs);
  expect(world.violation).toBeNull();
  const rafts = world.processes.flatMap(({ broker, remains }) => {
    const groups = (broker ?? remains)!.raftPartitions!;
    return (groups.groups.get(raftGroup) ?? groups.stored(1))?.raft ?? [];
  });
  const logs = rafts.map((raft) =>
    Array.from({ length: raft.lastIndex }, (_, at) => raft.termAt((at + 1) as never)).join(""),
  );
  const held = () =>
    world
      .flights()
      .filter(({ heldAtUs }) => heldAtUs !== null)
      .sort((a, b) => a.heldAtUs! - b.heldAtUs!);
  return { world, rafts, logs, refusals, held };
}

describe.each(Array.from({ length: scaled(20) }, (_, at) => at + 1))("with seed %i", (seed) => {
  test("reaches the logs of Figure 7", () => {
    const { logs, refusals } = play(FIGURE_7, seed);
    expect(refusals).toEqual([]);
    expect(logs).toEqual([
      "11144556668",
      "111445566",
      "1114",
      "11144556666",
      "111445566677",
      "1114444",
      "11122233333",
    ]);
  });

  const n5Campaigns = steps(
    "dropInbox orders-0",
    "kill n1",
    "restart n5\nrun 4s",
    timeOut(5),
    timeOut(5),
    ...Array(8).fill(DELIVER),
  );

  test("overwrites an entry that is on a majority, as in Figure 8 (d)", () => {
    expect(play(FIGURE_8C, seed)).toMatchObject({
      logs: ["224", "224", "22", "2", "23"],
      refusals: [],
    });
    expect(play(FIGURE_8C + n5Campaigns, seed).logs).toEqual(["224", "235", "235", "235", "235"]);
  });

  test("keeps it once an entry of the leader's term has followed, as in Figure 8 (e)", () => {
    const { logs, rafts } = play(
      FIGURE_8C + steps(`${DELIVER} node=n3`, `${DELIVER} node=n1`) + n5Campaigns,
      seed,
    );
    expect(logs).toEqual(["224", "224", "224", "2", "23"]);
    expect(rafts[4]!.role).toBe("candidate");
  });
});

test("stops the timers, and releases every held message when it ends", () => {
  const { world, rafts, held } = play(byHand(5, timeOut(1), "run 30s"));
  expect(rafts.map(({ term }) => term)).toEqual([1, 0, 0, 0, 0]);
  expect(held()).toHaveLength(4);
  world.act({ kind: "setManual", raftGroup, on: false });
  expect(held()).toEqual([]);
  world.runUntil(world.nowUs + 20_000_000);
  expect(rafts.map(({ lead }) => lead)).toEqual([1, 1, 1, 1, 1]);
  expect(world.violation).toBeNull();
});

test("returns a delayed message to the end of its inbox", () => {
  const { world, held } = play(byHand(5, timeOut(1)));
  const { id } = held()[0]!;
  world.act({ kind: "delayMessage", message: id, byUs: 1_000 });
  world.runUntil(world.nowUs + 2_000);
  expect(held().at(-1)?.id).toBe(id);
});

test("loses a message that is delivered over a cut link or to a node that is off", () => {
  const { world } = play(`${byHand(5, "cut n2", "kill n3")}\n${timeOut(1)}`);
  const requests = () =>
    world.flights().filter(({ payload }) => payload.kind === "raft" && payload.group > 0);
  while (requests().length === 0) world.stepTimestamp();
  for (const { id } of requests()) world.act({ kind: "deliverMessage", message: id });
  expect(requests().map(({ loss }) => loss)).toEqual(["cut", "nodeDown", null, null]);
});

test("holds a stage and takes a snapshot in the named group only", () => {
  const script = byHand(
    5,
    timeOut(1),
    Array(6).fill(DELIVER),
    "snapshot n1 raftGroup=orders-0",
    "holdStage n1 persist on raftGroup=orders-0",
  );
  const broker = play(script).world.processes[0]!.broker!;
  const { loop } = broker.raftPartitions!.groups.get(raftGroup)!;
  expect([loop.storage.snapshot().metadata.index, broker.lastSnapshot]).toEqual([1, null]);
  expect([loop.held.size, broker.heldStages.size]).toEqual([1, 0]);
});

test.each([
  ["setManual users-0 on", "There is no Raft group users-0."],
  ["timeOut n1 raftGroup=orders-1", "There is no Raft group orders-1."],
  ["setManual orders-0 on", "Manual mode is already on."],
  [`${DELIVER} node=n2`, "n2's inbox is empty."],
  ["heartbeat n1 raftGroup=orders-0", "n1 is not a Raft leader"],
  ["createTopic users replicationMode=raft", "starts with 5 voters"],
])("rejects %s", (line, message) => {
  expect(play(byHand(5, line)).refusals).toEqual([expect.stringContaining(message)]);
});
