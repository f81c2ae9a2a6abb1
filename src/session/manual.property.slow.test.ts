import * as fc from "fast-check";
import { expect, test } from "vitest";
import { plainText } from "../../core/base/richText.ts";
import { isBrief, KAFKA_WORDS } from "../../core/view/why/wording.contract.ts";
import { World } from "@chronik/core/sim";
import type { ActionBody, WorldEvent } from "@chronik/core/sim";
import { SCENARIOS } from "@chronik/core/sim/scenarios";
import { explain } from "@chronik/core/view";
import { scaled } from "../../core/base/testScale.contract.ts";
import { Branches } from "./branches.ts";
import { createBaseWorld } from "./createWorld.ts";
import { describeMessage } from "./queries/describeMessage.ts";
import { Playhead } from "./playhead.ts";

const raftGroup = "orders-0";
const START = SCENARIOS.find(({ name }) => name === "paper-manual")!;

function finish<Result>(steps: Generator<undefined, Result>): Result {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/** Returns the kinds of the decisions that it previewed. */
function playByHand(seed: number): string[] {
  const draws = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 1_000 });
  const pick = <Item>(items: readonly Item[]) => items[draws.pop()! % items.length]!;
  const events: WorldEvent[] = [];
  const branches = new Branches();
  branches.open(START.run(seed));
  const playhead = new Playhead(
    branches,
    "explained",
    (run, hooks) =>
      new World(run, {
        ...hooks,
        ...(hooks.onEvent && { onEvent: (event) => [events.push(event), hooks.onEvent!(event)] }),
      }),
  );
  playhead.follow(raftGroup);
  const replay = playhead.open();
  finish(playhead.run(replay, START.viewAtUs!));
  const kinds: string[] = [];
  for (let step = 0; step < 60; step++) {
    const before = replay.view();
    const node = pick([1, 2, 3, 4, 5]);
    const leader = pick(Object.values(before.nodes).filter(({ role }) => role === "leader"))?.id;
    const message = pick(
      before.flights.filter(
        (one) =>
          one.group &&
          one.lostAtUs === null &&
          (one.heldAtUs !== null || one.arrivesAtUs > before.nowUs),
      ),
    )?.id;
    const fault = pick<ActionBody>([
      { kind: "kill", node },
      { kind: "powerOn" },
      { kind: "powerOn" },
      { kind: "cut", nodes: [node] },
      { kind: "heal" },
      { kind: pick(["pause", "resume", "resume"] as const), node },
      { kind: "setPreVote", on: !before.raft.preVote },
      { kind: "setCheckQuorum", on: !before.raft.checkQuorum },
      { kind: "dropInbox", raftGroup },
      { kind: "duplicateMessage", message },
      { kind: "delayMessage", message, byUs: 1_000 },
    ]);
    const timeOut = { kind: "timeOut", node, raftGroup } as const;
    const record = {
      kind: "produce",
      topic: "orders",
      partition: 0,
      key: "a",
      value: `${step}`,
      acks: -1,
      node: leader,
    } as const;
    const action = pick<ActionBody>([
      fault,
      leader === undefined
        ? timeOut
        : pick<ActionBody>([
            timeOut,
            record,
            record,
            { kind: "heartbeat", node: leader, raftGroup },
          ]),
      { kind: "deliverInbox", raftGroup },
      { kind: "deliverInbox", raftGroup, node },
      { kind: "deliverMessage", message },
      { kind: "deliverMessage", message },
    ]);
    const preview =
      action.kind === "deliverMessage"
        ? finish(describeMessage(replay, message, true, createBaseWorld))
        : null;
    events.length = 0;
    if (!replay.act(action).ok) continue;
    branches.act(replay.pastActions, replay.nowUs);
    if (preview !== null) {
      const { decision, rules, response, state, headline } = finish(
        describeMessage(replay, message, true, createBaseWorld),
      )!;
      expect(preview, `seed ${seed}`).toMatchObject({ isPreview: true, decision, rules, response });
      const lossOf = (text: typeof headline) =>
        /lost.*/.exec(text.map((one) => one.text).join(""))?.[0];
      expect(lossOf(preview.headline)).toBe(lossOf(headline));
      expect(state).not.toBe("inFlight");
      kinds.push(decision?.kind ?? state);
    }
    // Some steps are cut short, so that the next one finds messages on their way.
    const isCutShort = pick([true, false, false]);
    finish(isCutShort ? playhead.advance(replay.nowUs + 30_000) : playhead.settle());
    const after = replay.view();
    expect(after.safety.violation, `seed ${seed}`).toBeNull();
    for (const { id, name, term, process } of Object.values(after.nodes)) {
      if (process !== "running" || term <= before.nodes[name]!.term) continue;
      const raised = events.filter(
        (one) => one.node === id && one.event.kind === "termRaised" && one.event.group,
      );
      expect(raised.at(-1)?.event, `seed ${seed}`).toMatchObject({ to: term });
      // A candidate's row is that of its campaign, which is the next event.
      for (const one of raised)
        expect(after.events.some((row) => row.id === one.id || row.id === one.id + 1)).toBe(true);
    }
  }
  const { events: rows, nowUs: atUs } = replay.view();
  for (const ref of [
    "leader",
    "node:n1",
    "entry:2",
    "record",
    ...rows.slice(-20).map(({ id }) => `event:${id}`),
  ]) {
    const { title, answer, steps } = explain({ ref, atUs }, replay.explained());
    const texts = [answer, ...steps.flatMap(({ what, why }) => [what, why])].map(plainText);
    expect(plainText(answer), `seed ${seed}, ${ref}`).toSatisfy(isBrief);
    expect([title, ...texts].join(" "), `seed ${seed}, ${ref}`).not.toMatch(KAFKA_WORDS);
    expect(plainText(answer), `seed ${seed}, ${ref}`).not.toMatch(/^$|undefined|NaN/);
  }
  return kinds;
}

test(
  "a preview equals what the delivery then does, and every new term has a row",
  { timeout: 900_000 },
  () => {
    const kinds = Array.from({ length: scaled(200) }, (_, seed) => playByHand(seed + 1)).flat();
    expect(kinds).toEqual(
      expect.arrayContaining(["voteCast", "voteRejected", "entriesMissing", "lost"]),
    );
  },
);
