import { afterEach, expect, test } from "vitest";
import { paletteOptions } from "../../ui/controls/palette/paletteOptions.ts";
import { clientLine, recordOf, shownRequest } from "../../ui/scenes/board/clientLine.ts";
import { app, frame, frames, openTabForEachTest, start } from "../testing/runningApp.ts";

openTabForEachTest();

// Each action builds a link, which needs the tab.
afterEach(() => expect.poll(() => (frame(), state().scenario.link)).not.toBe(""));

const state = () => app.store.pending();

async function open(scenario: string): Promise<void> {
  await start(`?scenario=${scenario}&paused=1`);
  app.dispatch({ kind: "lookAt", what: { disk: null, partition: null, overview: true } });
}

/** Types each command in the palette, and returns the client's line after the last. */
function lineAfter(...texts: string[]): string | null {
  for (const text of texts) {
    const [command] = paletteOptions(text, state(), [], []);
    for (const effect of command!.does) if (effect.kind === "intent") app.dispatch(effect.intent);
    frames(3);
  }
  const { world } = state();
  const request = shownRequest(world, world!.requests.toReversed());
  if (request === undefined) return null;
  return [recordOf(world, request)?.key ?? [], clientLine(state(), request)].flat().join(" ");
}

test.each(["three-brokers", "failover"])("%s shows no line for its setup", async (name) => {
  await open(name);
  expect(lineAfter("run for 1")).toBeNull();
  expect(lineAfter("Create topic users", "run for 2")).toBeNull();
});

test("counts the running nodes that have a record, through its leader's failure", async () => {
  await open("failover");
  expect(lineAfter("Send a record to orders-1", "run for 1")).toBe("d is on 3 running nodes");
  const survived = "d acknowledged by n2, and\nnow on";
  expect(lineAfter("Power off n2", "run for 5")).toBe(`${survived} 2 running nodes`);
  expect(lineAfter("Power off n1")).toBe(`${survived} 1 running node`);
  expect(lineAfter("Power off n3")).toBe(`${survived} no running node`);
});

test("shows the setup's record whose leader has failed", async () => {
  await open("failover");
  expect(lineAfter("Power off n2", "run for 5")).toBe(
    "b acknowledged by n2, and\nnow on 2 running nodes",
  );
});

test("does not count another record at the same offset", async () => {
  await open("failover");
  lineAfter("Isolate n2", "send x=9 to orders-1 via n2 acks=1", "run for 5");
  expect(lineAfter("send y=8 to orders-1 via n3", "run for 1")).toBe("y is on 2 running nodes");
});

test("does not call a record overwritten while its old leader's log has it", async () => {
  await open("paper");
  lineAfter("run for 3");
  const { leader } = state().world!.summary;
  const line = lineAfter(`Isolate ${leader}`, `Send a record to ${leader}`, "run for 5");
  expect(state().world!.logs[leader!]!.cells.at(-1)).toMatchObject({ subject: "a" });
  expect(line).toBe("a can no longer be committed");
});
