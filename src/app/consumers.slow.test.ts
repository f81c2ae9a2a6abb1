/** The Lab's controls for consumers, from the visitor's first scenario. `situations.slow.test.ts` tests their effects. */
import { plainText } from "@chronik/core/view/parts";
import { beforeEach, expect, test } from "vitest";
import { objectCommands } from "../../ui/controls/command/objectCommands.ts";
import { applicable } from "../../ui/controls/menu/menuEntries.ts";
import { changeAction, chosenConsumers, STATIC } from "../../ui/panels/clients/simulatedClients.ts";
import type { ConsumerChange } from "../../ui/panels/clients/simulatedClients.ts";
import { selectionActions } from "../../ui/screens/lab/selectionActions.ts";
import { expectReplayed, openLab, run, runFor } from "../testing/labPage.ts";
import { app, openTabForEachTest } from "../testing/runningApp.ts";

openTabForEachTest();

const state = () => app.store.getState();
const world = () => state().world!;
const settings = () => chosenConsumers("readers", state());
const lastAction = () => plainText(world().timeline!.lines[0]!.what);

async function press(label: string, seconds = 0.1): Promise<void> {
  const button = selectionActions(state()).find(({ short }) => short === label);
  expect(button, label).toMatchObject({ disabledReason: null });
  await run(button!.name);
  await runFor(seconds);
}

function change(part: ConsumerChange, seconds = 0.1): Promise<void> {
  app.dispatch({ kind: "act", action: changeAction(settings(), part, world()) });
  return runFor(seconds);
}

beforeEach(async () => {
  await openLab("?scenario=failover&paused=1");
  await run("Start a producer for orders");
  await run("Start a consumer for orders");
  await run("Settings of c3");
  await runFor(2);
});

test("a change of the whole group is one action, with one Undo, and survives a link", async () => {
  await press("Add a consumer");
  await change({ instanceId: STATIC });
  expect(lastAction()).toBe("You restarted c3 and c4 with an instance id each.");
  await press("Add a consumer");
  await change({ workMs: 50 });
  expect(lastAction()).toBe("You set c3, c4 and c5 to 50 ms per record.");
  app.dispatch({ kind: "undo" });
  await runFor(0.1);
  expect(settings().map(({ instanceId, workMs }) => [instanceId, workMs])).toEqual(
    [3, 4, 5].map((client) => [`instance-c${client}`, undefined]),
  );
  await expectReplayed();
});

test("a group's offsets can be reset once its consumers have stopped", async () => {
  const reset = "Reset orders to earliest for group readers";
  const menu = applicable(objectCommands("group:readers", state())!.commands);
  expect(menu.find(({ name }) => name === reset)?.disabledReason).toContain("Stop its consumers");
  await run("Stop all consumers of readers");
  await runFor(1);
  await run(reset);
  await runFor(1);
  expect(plainText(world().timeline!.lines[1]!.what)).toBe(
    "Group readers is reset to the earliest offsets of orders.",
  );
  expect(world().groups[0]!.offsets.map(({ committed }) => committed)).toEqual([0, 0, 0]);
});

test("a group's scene plays in real time, unless the user has chosen a speed", async () => {
  const speedAfter = async (selection: { kind: "group"; group: string } | null) => {
    app.dispatch({ kind: "select", selection });
    await runFor(0.1);
    return state().playback.speed;
  };
  expect(state().playback.speed).toBe(1);
  expect(await speedAfter(null)).toBe(1 / 4);
  app.dispatch({ kind: "setSpeed", speed: 2 });
  expect(await speedAfter({ kind: "group", group: "readers" })).toBe(2);
});
