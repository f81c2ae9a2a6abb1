import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ActionBody, Run } from "@chronik/core/sim";
import { threeBrokers } from "@chronik/core/sim";
import { SCENARIOS } from "@chronik/core/sim/scenarios";
import { scaled } from "../../core/base/testScale.contract.ts";
import type { ScriptedAction } from "../share/script.ts";
import { createBaseWorld } from "./createWorld.ts";
import type { Command, Frame, StepUnit } from "./protocol.ts";
import { Replay } from "./replay.ts";
import { SessionPage } from "./sessionPage.ts";

const SETUP = threeBrokers(7);
const SCRIPT = SETUP.actions.map((action): ScriptedAction => ({ action, role: "setup" }));
const UNDO: Command = { kind: "undo" };
const REDO: Command = { kind: "redo" };
const act = (action: ActionBody): Command => ({ kind: "act", action });
const runFor = (spanUs: number): Command => ({ kind: "runFor", spanUs });
const step = (direction: 1 | -1, by: StepUnit): Command => ({
  kind: "step",
  direction,
  by,
  node: 3,
});
const lookAt = (disk: string | null): Command => ({ kind: "lookAt", what: { disk } });

function open(run: Run = SETUP, viewAtUs = 4_000_000): SessionPage {
  const page = new SessionPage();
  page.ask({ kind: "open", run, viewAtUs, script: SCRIPT });
  return page;
}

function pageAfter(...commands: Command[]): SessionPage {
  const page = open();
  for (const command of commands) page.ask(command);
  return page;
}

/** Sends a command, and allows it too little work to simulate anything. */
function press(page: SessionPage, command: Command): Frame | null {
  const before = page.frame;
  page.send(command);
  page.slice();
  return page.frame === before ? null : page.frame;
}

function freshPicture(run: Run, atUs: number, disk: string | null = null) {
  const roles = new WeakMap();
  for (const action of run.actions) if (action.kind === "createTopic") roles.set(action, "setup");
  const replay = new Replay(run, null, "explained", createBaseWorld, null, roles);
  replay.lookAt({ disk, partition: null });
  while (replay.runChunk(run.actions, atUs).kind === "unfinished");
  return replay.picture();
}

function expectFresh(page: SessionPage, disk: string | null = null): void {
  const { view, traceHash } = freshPicture(page.branch.run, page.frame.nowUs, disk);
  expect(page.frame).toMatchObject({ exact: true, traceHash });
  expect(page.world).toEqual(view);
}

const KILL = act({ kind: "kill", node: 1 });

describe("going back shows its result before any world is simulated", () => {
  test("Undo and Redo", () => {
    const page = pageAfter(KILL, runFor(3_000_000));
    expect(press(page, UNDO)).toMatchObject({ nowUs: 4_000_000, notice: { kind: "undone" } });
    expectFresh(page);
    expect(press(page, REDO)).toMatchObject({ nowUs: 7_000_000, notice: { kind: "redone" } });
    expect(page.branch).toMatchObject({ name: "A", others: [] });
    expectFresh(page);
  });

  test("ten undos after a reload, which leave the setup alone", () => {
    const own = Array.from({ length: 10 }, (_, at) => ({
      kind: at % 2 === 0 ? ("kill" as const) : ("restart" as const),
      node: 2,
      atUs: 3_000_000 + Math.floor(at / 2) * 100_000,
    }));
    const page = open({ ...SETUP, actions: [...SETUP.actions, ...own] });
    for (const { atUs } of own.toReversed()) expect(press(page, UNDO)?.nowUs).toBe(atUs);
    expect(page.branch.run).toEqual(SETUP);
    expectFresh(page);
    expect(press(page, UNDO)?.notice).toMatchObject({ message: "There is nothing to undo." });
  });

  test("undos in Manual mode, which add no branch", () => {
    const { run, seed, viewAtUs } = SCENARIOS.find(({ name }) => name === "paper-manual")!;
    const page = new SessionPage();
    page.ask({ kind: "open", run: run(seed), viewAtUs, followed: "orders-0" });
    const views = [1, 2, 3].map((node) => {
      const before = page.world;
      page.ask({ kind: "act", action: { kind: "kill", node }, settles: true });
      return before;
    });
    for (const view of views.toReversed()) {
      expect(press(page, UNDO)?.notice).toMatchObject({ name: "A", from: "A" });
      expect(page.world).toEqual(view);
    }
  });

  test("steps back to the events that followed an action long ago", () => {
    const page = pageAfter(KILL, runFor(40_000_000));
    const times = [...new Set(page.world.events.map(({ atUs }) => atUs))].slice(-5);
    for (const atUs of times.toReversed()) expect(press(page, step(-1, "event"))?.nowUs).toBe(atUs);
    expectFresh(page);
  });

  test.each(["tick", "moment"] as const)(
    "steps back by %s after steps in either direction",
    (by) => {
      const page = open();
      const times = [1, 2, 3].map(() => (page.ask(step(1, by)), page.frame.nowUs));
      expect(press(page, step(-1, by))?.nowUs).toBe(times[1]);
      expect(press(page, step(-1, by))?.nowUs).toBe(times[0]);
      const other = open(SETUP, times[2]! + 1);
      other.ask(step(-1, by));
      expect(other.frame.nowUs).toBe(times[2]);
      expect(press(other, step(-1, by))?.nowUs).toBe(times[1]);
      expectFresh(other);
    },
  );

  test("a second undo while playback waits for the world", () => {
    const page = pageAfter(KILL, runFor(1_000_000), act({ kind: "restart", node: 1 }));
    press(page, UNDO);
    expect(press(page, { kind: "advance", toUs: 5_050_000 })).toBeNull();
    press(page, UNDO);
    page.slice();
    expect(page.frame).toMatchObject({ nowUs: 4_000_000, notice: { kind: "undone" } });
  });

  test("a disk that was selected after the action follows in a second frame", () => {
    const page = pageAfter(KILL, runFor(1_000_000), lookAt("n2"));
    const { commandId } = page.frame;
    expect(press(page, UNDO)).toMatchObject({ nowUs: 4_000_000, exact: false, commandId });
    page.work();
    expect(page.frame.commandId).toBe(commandId + 1);
    expectFresh(page, "n2");
  });
});

test("the catch-up reports progress only once a command waits for it", () => {
  const page = pageAfter(KILL, runFor(1_000_000));
  press(page, UNDO);
  const count = page.messages.length;
  page.slice();
  expect(page.messages).toHaveLength(count);
  press(page, KILL);
  expect(page.messages.at(-1)).toMatchObject({ kind: "progress", toUs: 4_000_000 });
});

test("Undo never shows the keyframe of another branch at the same time", () => {
  const rest = [runFor(1_000_000), act({ kind: "kill", node: 3 }), UNDO];
  expectFresh(pageAfter(KILL, ...rest, UNDO, act({ kind: "kill", node: 2 }), ...rest));
});

test("an action ends the chance to redo", () => {
  const page = pageAfter(KILL, UNDO, act({ kind: "kill", node: 2 }), REDO);
  expect(page.frame.notice).toEqual({ kind: "refused", message: "There is nothing to redo." });
});

test("after a reload, Undo takes back an action that came before the initial topics", () => {
  const topics = SETUP.actions.map((action) => ({ ...action, atUs: action.atUs + 10 }));
  const page = new SessionPage();
  page.ask({
    kind: "open",
    run: { ...SETUP, actions: [{ kind: "kill", node: 1, atUs: 0 }, ...topics] },
    viewAtUs: 3_000_000,
    script: topics.map((action) => ({ action, role: "setup" })),
  });
  page.ask(UNDO);
  expect(page.branch.run.actions).toEqual(topics);
});

const node = fc.integer({ min: 1, max: 3 });
const record = {
  kind: "produce",
  node: null,
  topic: "orders",
  key: "k",
  value: "v",
  acks: -1,
} as const;
const PRODUCER: ActionBody = {
  kind: "startProducer",
  client: 2,
  topic: "orders",
  recordsPerSecond: 20,
  acks: -1,
  idempotent: true,
  keyCount: 4,
  valueBytes: 16,
};
const action: fc.Arbitrary<ActionBody> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constantFrom("kill", "restart", "timeOut"), node }),
  },
  fc.record({ kind: fc.constant("cut" as const), nodes: fc.tuple(node) }),
  fc.constant({ kind: "heal" as const }),
  fc.constantFrom<ActionBody>({ kind: "addNode" }, { kind: "deleteTopic", topic: "orders" }),
  fc.constant(PRODUCER),
  fc.nat({ max: 2 }).map((partition) => ({ ...record, partition })),
);
const unit = fc.constantFrom<StepUnit>("event", "event", "ready", "tick", "moment");
const command: fc.Arbitrary<Command> = fc.oneof(
  { weight: 5, arbitrary: action.map(act) },
  { weight: 4, arbitrary: fc.constant(UNDO) },
  { weight: 2, arbitrary: fc.constant(REDO) },
  { weight: 3, arbitrary: fc.nat({ max: 2_000_000 }).map(runFor) },
  { weight: 3, arbitrary: unit.map((by) => step(-1, by)) },
  unit.map((by) => step(1, by)),
  fc.integer({ min: 2_000_000, max: 7_000_000 }).map((toUs): Command => ({ kind: "seek", toUs })),
);

test("without waiting between commands, every view equals a fresh replay, and the run is the same", () => {
  const presses = fc.array(fc.tuple(command, fc.constantFrom(0, 1, 2, 30, 500)), {
    minLength: 6,
    maxLength: 14,
  });
  fc.assert(
    fc.property(presses, (pressed) => {
      const page = open();
      let checked = page.frame;
      const slice = (): boolean => {
        const hasWork = page.slice();
        if (page.frame !== checked) expectFresh(page);
        checked = page.frame;
        return hasWork;
      };
      for (const [one, slices] of pressed) {
        page.send(one);
        for (let count = 0; count < slices; count++) slice();
      }
      while (slice());
      const slow = pageAfter(...pressed.map(([one]) => one));
      expect(page.branch).toEqual(slow.branch);
      expect(page.world).toEqual(slow.world);
    }),
    { numRuns: scaled(40) },
  );
});
