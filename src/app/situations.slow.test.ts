/** Causes and ends each common trouble of consumers with the Lab's commands. The page's frames are left out for speed. */
import { World } from "@chronik/core/sim";
import type { ActionBody } from "@chronik/core/sim";
import { Projector } from "@chronik/core/view";
import { beforeEach, describe, expect, test } from "vitest";
import type { Command } from "../../ui/controls/command/command.ts";
import { partitionCommands } from "../../ui/controls/command/partitionCommands.ts";
import { pageWith } from "../../ui/controls/command/testing.ts";
import {
  changeAction,
  chosenConsumers,
  startAction,
  STATIC,
} from "../../ui/panels/clients/simulatedClients.ts";
import type { ConsumerChange } from "../../ui/panels/clients/simulatedClients.ts";
import { selectionActions } from "../../ui/screens/lab/selectionActions.ts";
import { labOpening } from "../share/opening.ts";

const opening = labOpening();
let cluster: World;
let projector: Projector;

const world = () => projector.project(cluster);
const group = () => world().consumption![0]!;
const state = () =>
  pageWith({
    world: world(),
    page: {
      selection: { kind: "group", group: "readers" },
      scenario: { name: "", title: "", link: "", seed: 0, options: opening.options },
    },
  });

function runFor(seconds: number): void {
  cluster.runUntil(cluster.nowUs + seconds * 1_000_000);
  expect(cluster.violation).toBeNull();
}

const act = (action: ActionBody): void => expect(cluster.act(action)).toMatchObject({ ok: true });

function perform(command: Command | undefined): void {
  expect(command).toMatchObject({ disabledReason: null });
  const [effect] = command!.does;
  const intent = effect?.kind === "intent" ? effect.intent : null;
  if (intent?.kind === "act") act(intent.action as ActionBody);
  else if (intent?.kind === "startClient") act(startAction(intent.client, state())!);
  else throw new Error(`"${command!.name}" takes no action.`);
}

const run = (name: string): void =>
  perform(partitionCommands("orders-0", state()).find((one) => one.name === name));

function press(label: string, seconds = 0.1): void {
  perform(selectionActions(state()).find(({ short }) => short === label));
  runFor(seconds);
}

function change(part: ConsumerChange, seconds = 0.1): void {
  act(changeAction(chosenConsumers("readers", state()), part, world()));
  runFor(seconds);
}

beforeEach(() => {
  projector = new Projector(null);
  const { onEvent, onStep } = projector;
  cluster = new World(
    { ...opening.run, options: { ...opening.run.options, checkSteps: false } },
    { onEvent, onStep },
  );
  runFor(3);
  run("Start a producer for orders");
  run("Start a consumer for orders");
  runFor(3);
});

describe("a situation", () => {
  test("of rising lag ends with more consumers, which also read added partitions", () => {
    change({ workMs: 150 }, 12);
    expect(group().isLagRising).toBe(true);
    press("Add a consumer");
    press("Add a consumer");
    press("Add a consumer");
    run("Add a partition to orders");
    runFor(12);
    expect(world().clients.map(({ assignedCount }) => assignedCount)).toEqual([
      undefined,
      1,
      1,
      1,
      1,
    ]);
    expect(group().isLagRising).toBe(false);
  });

  test("of missed deadlines ends with smaller polls", () => {
    change({ commit: "after" });
    change({ workMs: 500 }, 25);
    expect(group().repeatedCount).toBeGreaterThan(0);
    change({ maxPollRecords: 5 }, 25);
    const { rebalanceCount } = group();
    runFor(10);
    expect(group().rebalanceCount).toBe(rebalanceCount);
  });

  test("of a rebalance at every deploy ends with static members", () => {
    const rebalancesOfRestart = (): number => {
      const before = group().rebalanceCount;
      press("Restart c4", 6);
      return group().rebalanceCount - before;
    };
    press("Add a consumer", 4);
    expect(rebalancesOfRestart()).toBeGreaterThan(0);
    change({ instanceId: STATIC }, 7);
    expect(rebalancesOfRestart()).toBe(0);
  });

  test("of a crash repeats records, whereas a clean stop does not", () => {
    change({ workMs: 150 }, 4);
    press("Stop c3", 4);
    press("Restart c3", 6);
    expect(group().repeatedCount).toBe(0);
    while ((world().clients.at(-1)!.poll?.doneCount ?? 0) === 0) runFor(0.1);
    press("Crash c3");
    // The consumer may first work through the backlog of the other two partitions.
    press("Restart c3", 30);
    expect(group().repeatedCount).toBeGreaterThan(0);
  });

  test("of a hot key lags in one partition", () => {
    press("Add a consumer");
    press("Add a consumer");
    change({ workMs: 150 });
    act({ kind: "setLoad", client: 2, hotKeyPercent: 90 });
    runFor(15);
    expect(group().lanes.filter(({ lag }) => lag > 20)).toHaveLength(1);
  });

  test("of a poison record ends with a dead-letter topic", () => {
    run("Send a poison record to orders");
    runFor(15);
    expect(group().lanes[0]!.marks.filter(({ kind }) => kind === "poison").length).toBeGreaterThan(
      1,
    );
    change({ onPoison: "deadLetter" }, 15);
    expect(world().partitions["orders-dead-letters-0"]?.highWatermark).toBe(1);
  });

  test("of a short retention skips records, and fails a consumer without a reset policy", () => {
    run("Keep the records of orders for 3 s");
    press("Stop c3", 7);
    change({ autoOffsetReset: "none" }, 5);
    expect(world().clients.at(-1)).toMatchObject({ errorName: "OFFSET_OUT_OF_RANGE" });
    change({ autoOffsetReset: "earliest" }, 12);
    expect(group().skippedCount).toBeGreaterThan(0);
  });
});
