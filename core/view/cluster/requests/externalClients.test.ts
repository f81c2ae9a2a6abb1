import { expect, test } from "vitest";
import { decodeOwnedPartitions, encodeSubscription } from "../../../clients/consumerProtocol.ts";
import { createWorld } from "../../../world/world.ts";
import { ScriptedRun } from "../../../report/testing/scriptedRun.ts";
import type { WorldView } from "../../model/world.ts";
import { Projector } from "../../project.ts";

function viewOf({ world: { run, nowUs } }: ScriptedRun): WorldView {
  const projector = new Projector();
  const world = createWorld(run, { onEvent: projector.onEvent });
  world.runUntil(nowUs);
  return projector.project(world);
}

test("follows members with one client id through a rebalance, a departure and an expiry", () => {
  const run = new ScriptedRun();
  run.client("billing").join("invoicing").join("invoicing").leave();
  run.client("billing").join("invoicing", 6_000);
  run.wait(7_000);
  const histories = viewOf(run).external!.members.map(({ name, changes }) => [
    name,
    ...changes.map(({ cause, topics }) =>
      `${cause} ${topics.map(({ topic }) => topic).join()}`.trim(),
    ),
  ]);
  expect(histories).toEqual([
    ["billing", "started", "rebalanced orders", "rebalanced", "rebalanced orders", "stopped"],
    ["billing #2", "started", "rebalanced orders", "removed"],
  ]);
});

test("a real program's group has owners and lines, but no counts of its work", () => {
  const run = new ScriptedRun();
  run.client("shop").send("orders", "a", "b", "c");
  const member = run.client("billing").join("invoicing");
  member.commit(2);
  member.leave();
  const { consumption, acknowledgmentTimes } = viewOf(run);
  expect(consumption).toMatchObject([{ group: "invoicing", isWorkKnown: false, lag: 1 }]);
  const { owners, commits, strokes } = consumption![0]!.lanes[0]!;
  expect(owners.map(({ owner }) => owner)).toEqual(["billing", null]);
  expect([commits.at(-1)![1], strokes]).toEqual([2, []]);
  expect(acknowledgmentTimes!["orders-0"]![0]![1]).toBeGreaterThan(0);
});

test("lists only the offsets that a consumer has fetched, even if it fetches some again", () => {
  const run = new ScriptedRun();
  run.client("shop").send("orders", "a", "b", "c");
  run.client("billing").fetch(1);
  run.client("billing").fetch(2);
  expect(viewOf(run).external!.consumers).toEqual([
    {
      clientId: "billing",
      isolationLevel: "read_uncommitted",
      fetched: [{ topic: "orders", partition: 0, firstOffset: 1, lastOffset: 2 }],
    },
  ]);
});

test("reads the partitions that a cooperative member keeps from its subscription", () => {
  const topic = [0, 1, "t".charCodeAt(0)];
  const [one, noUserData] = [
    [0, 0, 0, 1],
    [255, 255, 255, 255],
  ];
  const owned = [...one, ...topic, ...one, 0, 0, 0, 2];
  const subscription = Uint8Array.of(0, 1, ...one, ...topic, ...noUserData, ...owned);
  expect(decodeOwnedPartitions(subscription)).toEqual(new Map([["t", [2]]]));
  expect(decodeOwnedPartitions(subscription.subarray(0, -2))).toBeNull();
  expect(decodeOwnedPartitions(encodeSubscription({ topics: ["t"] }))).toEqual(new Map());
});
