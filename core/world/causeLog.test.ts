import { expect, test } from "vitest";
import { scaled } from "../base/testScale.contract.ts";
import { CauseLog } from "./causeLog.ts";
import type { Turn } from "./causeLog.ts";
import { randomRun } from "../../verify/truth/visitor.ts";
import { threeBrokers } from "../run/scenario.ts";
import { World } from "./world.ts";
import type { WorldEvent } from "./worldEvent.ts";

const SMALL = { routine: 40_000, records: 40_000, control: 40_000 };

test("recording causes changes neither the trace hash nor the events", () => {
  for (let seed = 1; seed <= scaled(10); seed++) {
    const { actions, ...start } = randomRun(seed, 8_000_000);
    // A pause queues inputs, which the log then has to link later.
    const pause = [
      { kind: "pause", node: 1, atUs: 4e6 },
      { kind: "resume", node: 1, atUs: 5e6 },
    ] as const;
    const run = { ...start, actions: [...actions, ...pause].sort((a, b) => a.atUs - b.atUs) };
    const play = (causes?: CauseLog): readonly string[] => {
      const seen: string[] = [];
      const onEvent = ({ id, atUs, event }: WorldEvent) =>
        void seen.push(`${id} ${atUs} ${event.kind}`);
      const world = new World(run, { onEvent, ...(causes && { causes }) });
      world.runUntil(9_000_000);
      return [world.traceHash(), seen.join()];
    };
    expect(play(new CauseLog(SMALL))).toEqual(play());
  }
});

test("links a commit to its ack, and the ack to the write that it waited for", () => {
  const causes = new CauseLog();
  new World(threeBrokers(1), { causes }).runUntil(3_000_000);
  const ack = causes.events.find(({ event }) => event.kind === "committed")?.turn.message;
  expect(ack?.flight.payload).toMatchObject({ message: { type: "MsgAppResp", index: 1 } });
  expect(ack?.sentIn.write).toMatchObject({ sync: true, endsAtUs: ack?.flight.sentAtUs });
});

test("a paused node handles its messages when it resumes", () => {
  const causes = new CauseLog();
  const world = new World(threeBrokers(1), { causes });
  world.runUntil(4_000_000);
  world.act({ kind: "pause", node: 1 });
  world.runUntil(4_500_000);
  const queued = causes.messages.filter(
    ({ flight }) =>
      flight.to.name === "n1" && flight.arrivesAtUs > 4e6 && flight.arrivesAtUs < 4.5e6,
  );
  expect(new Set(queued.map(({ handledIn }) => handledIn))).toEqual(new Set([null]));
  world.act({ kind: "resume", node: 1 });
  for (const one of queued) expect(one.handledIn).toMatchObject({ atUs: 4_500_000, message: one });
});

test("keeps a bounded number of messages alive, however long the run is", () => {
  const causes = new CauseLog(SMALL);
  const world = new World(threeBrokers(1), { causes });
  world.runUntil(4_000_000);
  world.act({
    kind: "produce",
    topic: "orders",
    partition: 0,
    key: "k",
    value: "v",
    acks: -1,
    node: null,
  });
  world.runUntil(60_000_000);
  const alive = new Set<Turn>();
  for (const { sentIn } of causes.messages) {
    for (let turn: Turn | undefined = sentIn; turn !== undefined; turn = turn.message?.sentIn)
      alive.add(turn);
  }
  expect(causes.messages.length).toBeLessThan(400);
  expect(alive.size).toBeLessThan(500);
  expect(causes.keptFromUs.routine).toBeGreaterThan(50_000_000);
});
