import type { EntryEffectView, RecentEntriesView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { changesOf, linkedIndex, linkPath, nearestCopy } from "./changes.ts";

const effect = (
  index: number,
  part: EntryEffectView["part"],
  before: string[],
  partition = "orders-0",
): EntryEffectView => ({
  index,
  atUs: 0,
  partition,
  part,
  before,
});
const ALL = ["n1", "n2", "n3"];
const HEALTHY = { leader: "n2", isr: ALL, replicas: ALL, removingReplicas: [] };

test("a failover is an arrow from the former leader", () => {
  const effects = [effect(13, "leader", ["n1"]), effect(14, "isr", ALL)];
  expect(changesOf({ ...HEALTHY, isr: ["n2", "n3"] }, effects)).toMatchObject({
    formerLeader: "n1",
    leftIsr: ["n1"],
    shifts: [{ index: 13, part: "leader", from: "n1", to: "n2" }],
  });
});

test("an offline partition keeps its former leader, and has no arrow to another", () => {
  expect(changesOf({ ...HEALTHY, leader: null }, [effect(13, "leader", ["n1"])])).toMatchObject({
    formerLeader: "n1",
    hasNewLeader: false,
    shifts: [{ from: "n1", to: "n1" }],
  });
});

test("a leader that returns is not its own past", () => {
  const changes = changesOf(HEALTHY, [effect(20, "leader", ["n2"])]);
  expect(changes).toMatchObject({ formerLeader: null, hasNewLeader: true });
});

test("a move has the same arrow while it runs and after its end, and none once it is canceled", () => {
  const effects = [effect(14, "replicas", ALL)];
  const shifts = [{ index: 14, part: "replicas", from: "n1", to: "n4" }];
  const running = { ...HEALTHY, replicas: [...ALL, "n4"], removingReplicas: ["n1"] };
  expect(changesOf(running, effects).shifts).toEqual(shifts);
  expect(changesOf({ ...HEALTHY, replicas: ["n2", "n3", "n4"] }, effects).shifts).toEqual(shifts);
  expect(changesOf(HEALTHY, effects).shifts).toEqual([]);
});

test("the first election of a new partition is not a failover", () => {
  const effects = [effect(13, "replicas", []), effect(15, "leader", ["n1"])];
  expect(changesOf(HEALTHY, effects)).toMatchObject({
    createdBy: 13,
    formerLeader: null,
    shifts: [],
  });
});

test("the link shows the user's first new leader, unless the hovered entry has changed a partition", () => {
  const effects = [
    effect(13, "leader", ["n1"], "__consumer_offsets-0"),
    effect(14, "isr", ALL),
    effect(15, "leader", ["n1"]),
  ];
  const recent = { effects } as unknown as RecentEntriesView;
  expect([0, 12, 14].map((brushed) => linkedIndex(recent, brushed))).toEqual([15, 15, 14]);
  expect(linkedIndex(undefined, 0)).toBe(0);
});

test("the link leaves the nearest cell upward, away from its Ready", () => {
  const copies = [0, 100].map((top) => ({
    cell: { left: 40, right: 60, top: top + 20, bottom: top + 60 },
    row: { left: 0, right: 200, top, bottom: top + 100 },
  }));
  const target = { left: 400, right: 420, top: 190, bottom: 210 };
  expect(linkPath(nearestCopy(copies, target)!, 210, target)).toBe("M50 120V100H210V200H400");
});
