import { describe, expect, test } from "vitest";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { ErrorCode } from "../wire/index.ts";
import { World } from "../world/world.ts";

/** Takes the steps after group g has read two partitions for five seconds. */
function play(...steps: string[]) {
  const { run, endsAtUs } = scriptedRun(`
    cluster
    run 1s
    createTopic orders partitionCount=2
    run 1s
    startProducer c2 orders
    startConsumer c3 orders group=g
    run 5s
    ${steps.join("\n")}`);
  const events: unknown[] = [];
  const world = new World(run, { onEvent: ({ event }) => void events.push(event) });
  world.runUntil(endsAtUs);
  expect(world.violation).toBeNull();
  const resets = world.history.commits.filter(({ isReset }) => isReset);
  return { world, events, resets };
}

const STOP = "stopClient c3\nrun 1s\nstopClient c2\nrun 1s";
const RESUME = "run 1s\nstartConsumer c4 orders group=g\nrun 6s";

describe("resetOffsets", () => {
  test.each(["earliest", "latest"])("to %s makes the next consumer start there", (to) => {
    const { world, resets } = play(STOP, `resetOffsets g orders ${to}`, RESUME);
    const { acknowledged, seeks, reads } = world.history;
    const ends = [0, 1].map((at) => acknowledged.filter((one) => one.partition === at).length);
    const expected = to === "earliest" ? [0, 0] : ends;
    expect(resets.map(({ offset }) => offset)).toEqual(expected);
    expect(seeks.filter(({ client }) => client === 4).map(({ offset }) => offset)).toEqual(
      expected,
    );
    expect(reads.filter(({ client }) => client === 4).flatMap(({ values }) => values)).toHaveLength(
      to === "earliest" ? acknowledged.length : 0,
    );
  });

  test("is refused while the group has members", () => {
    const { world } = play();
    expect(world.act({ kind: "resetOffsets", group: "g", topic: "orders", to: "latest" })).toEqual({
      ok: false,
      message: expect.stringContaining("can be reset only while it is empty, but it has c3. Stop"),
    });
  });

  test("fails if a consumer joins first", () => {
    const { events, resets } = play(
      STOP,
      "injectFault delay api=ListOffsets delayMs=1000",
      "resetOffsets g orders earliest",
      "startConsumer c4 orders group=g\nrun 5s",
    );
    expect(resets).toEqual([]);
    expect(events).toContainEqual(
      expect.objectContaining({
        kind: "offsetResetFailed",
        errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
      }),
    );
  });

  test("waits for a new leader, and gives up without one", () => {
    const reset = "resetOffsets g orders latest\nrun 20s";
    expect(play(STOP, "kill n1", reset).resets).toHaveLength(2);
    const { events, resets } = play(STOP, "kill n1\nkill n2\nkill n3", reset);
    expect(resets).toEqual([]);
    expect(events).toContainEqual(
      expect.objectContaining({ kind: "offsetResetFailed", errorCode: null }),
    );
  });
});

test.each([
  [{ kind: "setWork", client: 3, others: [3], workMs: 5 }, "c3 is named twice."],
  [{ kind: "stopClient", client: 3, others: [2], crash: true }, "c2 is not a consumer"],
  [{ kind: "setRetention", topic: "orders", retentionMs: 3_000 }, "Retention is disabled"],
] as const)("%j is refused as a whole", (action, message) => {
  const { world } = play();
  expect(world.act(action)).toEqual({ ok: false, message: expect.stringContaining(message) });
  expect(world.clients).toHaveLength(3);
});

test("an action on several consumers has the trace of one action for each", () => {
  const hashAfter = (step: string) =>
    play("startConsumer c4 orders group=g\nrun 3s", step, "run 3s").world.traceHash();
  expect(hashAfter("restartClient c3 others=c4 instanceId=i")).toBe(
    hashAfter("restartClient c3 instanceId=i-c3\nrestartClient c4 instanceId=i-c4"),
  );
});
