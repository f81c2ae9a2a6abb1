import { expect, test } from "vitest";
import { ErrorCode } from "../../wire/index.ts";
import {
  codes,
  commit,
  committed,
  joinAs,
  stable,
  subscriptionTo,
} from "./testing/groupRequests.ts";
import { sync, TestCoordinators } from "./testing/testCoordinators.ts";

const DAY_US = 86_400_000_000;
const TODAY_US = 1_800_000_000_000_000;

function today(): TestCoordinators {
  const coordinators = new TestCoordinators();
  coordinators.clock.wallOffsetUs = TODAY_US;
  return coordinators;
}

/** Only the wall clock moves, as it does while brokers are down. */
function pass(coordinators: TestCoordinators, days: number): void {
  coordinators.clock.wallOffsetUs += days * DAY_US;
  coordinators.run(100);
}

function commitNow(coordinators: TestCoordinators, ...request: Parameters<typeof commit>): void {
  const asked = coordinators.ask(commit(...request));
  coordinators.replicate();
  expect(codes(asked)).toEqual(request[0].map(() => 0));
}

test("a new coordinator does not reset the expiry of committed offsets", () => {
  const coordinators = today();
  commitNow(coordinators, [5]);
  pass(coordinators, 5);
  coordinators.move(2);
  pass(coordinators, 1);
  expect(committed(coordinators)).toBe(5);
  pass(coordinators, 1);
  expect(committed(coordinators)).toBe(-1);
});

test("a commit at the first instant of the year 2000 has a real age", () => {
  const coordinators = new TestCoordinators();
  coordinators.clock.wallOffsetUs = Date.UTC(2000, 0) * 1_000 - coordinators.clock.nowUs;
  commitNow(coordinators, [5]);
  pass(coordinators, 5);
  coordinators.move(2);
  pass(coordinators, 2);
  expect(committed(coordinators)).toBe(-1);
});

test("offsets are kept while the group has members, and for 7 days after the last member leaves", () => {
  const { coordinators, ids } = stable(1, today());
  commitNow(coordinators, [5], { memberId: ids[0]!, generationId: 1 });
  pass(coordinators, 30);
  coordinators.run(10_000);
  expect(coordinators.led.coordinator.groups[0]!.state).toBe("empty");
  pass(coordinators, 6);
  coordinators.move(2);
  coordinators.run(100);
  expect(committed(coordinators)).toBe(5);
  pass(coordinators, 1);
  expect(committed(coordinators)).toBe(-1);
});

test("each offset of a standalone consumer expires based on its own commit time", () => {
  const coordinators = today();
  commitNow(coordinators, [5, 6]);
  pass(coordinators, 5);
  commitNow(coordinators, [7]);
  pass(coordinators, 2);
  expect([committed(coordinators, 0), committed(coordinators, 1)]).toEqual([7, -1]);
  coordinators.move(2);
  expect([committed(coordinators, 0), committed(coordinators, 1)]).toEqual([7, -1]);
  pass(coordinators, 5);
  expect(coordinators.led.coordinator.groups).toEqual([]);
});

test.each([
  ["orders", 5],
  ["events", -1],
])("after 7 days, a group that subscribes to %s has the offset %i for orders", (topic, offset) => {
  const coordinators = today();
  const metadata = subscriptionTo(topic);
  const joined = joinAs(coordinators, { protocols: [{ name: "range", metadata }] });
  coordinators.run(3_000);
  const { memberId } = joined.response!;
  coordinators.ask(sync(1, memberId));
  coordinators.replicate();
  commitNow(coordinators, [5], { memberId, generationId: 1 });
  pass(coordinators, 6.9);
  expect(committed(coordinators)).toBe(5);
  pass(coordinators, 0.1);
  expect(committed(coordinators)).toBe(offset);
});

test.each([1, 30])("a commit can request %i days of retention", (days) => {
  const coordinators = today();
  commitNow(coordinators, [5], { retentionTimeMs: (days * DAY_US) / 1_000 });
  coordinators.move(2);
  pass(coordinators, days - 0.5);
  expect(committed(coordinators)).toBe(5);
  pass(coordinators, 0.5);
  expect(committed(coordinators)).toBe(-1);
});

test("offsets committed before the clock was set are kept for the full retention time", () => {
  const { coordinators, ids } = stable(1);
  commitNow(coordinators, [5], { memberId: ids[0]!, generationId: 1 });
  coordinators.run(11_000);
  coordinators.clock.wallOffsetUs = TODAY_US;
  coordinators.move(2);
  coordinators.run(100);
  pass(coordinators, 6);
  expect(committed(coordinators)).toBe(5);
  pass(coordinators, 1);
  expect(committed(coordinators)).toBe(-1);
});

test("a coordinator keeps its offsets when its clock is set after startup", () => {
  const coordinators = today();
  commitNow(coordinators, [5]);
  coordinators.clock.wallOffsetUs = 0;
  coordinators.move(2);
  coordinators.run(100);
  coordinators.clock.wallOffsetUs = TODAY_US;
  pass(coordinators, 1);
  expect(committed(coordinators)).toBe(5);
});

test("a deleted topic's offsets are removed once they can be, and their group ten minutes later", () => {
  const coordinators = today();
  commitNow(coordinators, [5]);
  pass(coordinators, 1);
  coordinators.led.appendError = ErrorCode.NOT_ENOUGH_REPLICAS;
  coordinators.topics = new Map();
  coordinators.missingTopics.add("orders");
  coordinators.run(200);
  coordinators.led.appendError = ErrorCode.NONE;
  coordinators.run(500);
  expect(coordinators.led.coordinator.groups).toHaveLength(1);
  pass(coordinators, 1);
  expect(coordinators.led.coordinator.groups).toEqual([]);
});
