import type { ActionBody } from "@chronik/core/sim";
import { plainText } from "@chronik/core/view/parts";
import { expect, test } from "vitest";
import { app, frame, frames, openTabForEachTest, start } from "../testing/runningApp.ts";

openTabForEachTest();

const FRAME_SECONDS = 0.016;
const state = () => app.store.getState();
const leader = () => state().world!.nodes[state().world!.summary.leader!]!.id;

/** Takes an action, and returns the headlines of the next seconds of the page's clock. */
function watch(action: ActionBody, seconds: number) {
  app.dispatch({ kind: "act", action });
  const shown: { text: string; at: number; seconds: number; isResult: boolean }[] = [];
  for (let at = 0; at < seconds; at += FRAME_SECONDS) {
    frame();
    const { sentence, world } = state();
    const text = plainText(sentence!.what);
    const isResult =
      world!.timeline?.lines.slice(1).some(({ id }) => id === sentence!.eventId) ?? false;
    if (text !== shown.at(-1)?.text) shown.push({ text, at, seconds: 0, isResult });
    shown.at(-1)!.seconds += FRAME_SECONDS;
  }
  return shown;
}

function expectReadable(shown: ReturnType<typeof watch>) {
  const lastResult = shown.findLastIndex(({ isResult }) => isResult);
  expect(lastResult).toBeGreaterThan(0);
  const results = shown.filter(({ isResult }) => isResult).map(({ text }) => text);
  expect(results).toEqual([...new Set(results)]);
  for (const [at, { text, seconds }] of shown.entries()) {
    expect(seconds, text).toBeGreaterThanOrEqual(1);
    if (at < lastResult) expect(seconds, text).toBeLessThanOrEqual(4);
  }
}

async function open(scenario: string) {
  await start(`?scenario=${scenario}`);
  do frames(200);
  while (state().world!.summary.leader === null);
}

test.each(["failover", "five-brokers", "nine-brokers", "paper"])(
  "in %s, every headline of a kill, a restart and an isolation can be read, and none outstays",
  async (scenario) => {
    await open(scenario);
    const node = leader();
    expectReadable(watch({ kind: "kill", node }, 20));
    expectReadable(watch({ kind: "restart", node }, 20));
    expectReadable(watch({ kind: "cut", nodes: [leader()] }, 20));
  },
);

test("a record is appended, copied and acknowledged, and its partition has a new leader 12 s after the kill", async () => {
  await open("failover");
  const record = {
    topic: "orders",
    partition: 1,
    key: "d",
    value: "4",
    acks: -1,
    node: null,
  } as const;
  const sent = watch({ kind: "produce", ...record }, 10);
  expectReadable(sent);
  expect(sent.filter(({ isResult }) => isResult)).toHaveLength(3);
  const shown = watch({ kind: "kill", node: leader() }, 20);
  expect(shown.find(({ text }) => text.startsWith("orders-1 has a new leader"))?.at).toBeLessThan(
    12,
  );
  expect(shown.at(-1)?.text).toMatch(/^orders-1 has a new leader/);
});
