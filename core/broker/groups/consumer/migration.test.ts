import { expect, test } from "vitest";
import { ErrorCode } from "../../../wire/index.ts";
import { commit, committed, heartbeat, joinAs, subscriptionTo } from "../testing/groupRequests.ts";
import { join, sync } from "../testing/testCoordinators.ts";
import type { TestCoordinators } from "../testing/testCoordinators.ts";
import { ASSIGNMENT } from "./classicFormats.ts";
import { setTopic, settle, TestConsumer, withOrders } from "./testing/testConsumer.ts";

const CLASSIC = { protocols: [{ name: "range", metadata: subscriptionTo("orders") }] };

/** A classic group whose only member owns all partitions, and a consumer that has just joined it. */
function upgraded(): { all: TestCoordinators; id: string; modern: TestConsumer } {
  const all = withOrders();
  const joined = joinAs(all, CLASSIC);
  all.run(3_000);
  const id = joined.response!.memberId;
  const topics = [{ topic: "orders", partitions: [0, 1, 2, 3] }];
  const assignments = [{ memberId: id, assignment: ASSIGNMENT.encode({ topics, userData: null }) }];
  all.ask({ ...sync(1, id), assignments });
  all.replicate();
  all.ask(commit([5], { memberId: id, generationId: 1 }));
  const modern = new TestConsumer(all, "m");
  modern.beat();
  return { all, id, modern };
}

/** A static classic member with these partitions, which has just restarted with the consumer protocol. */
function restarted(partitions: number[]): { all: TestCoordinators; modern: TestConsumer } {
  const all = withOrders();
  const joined = all.ask(join("", { ...CLASSIC, groupInstanceId: "one" }));
  all.run(3_000);
  const { memberId } = joined.response!;
  const assignment = ASSIGNMENT.encode({
    topics: [{ topic: "orders", partitions }],
    userData: null,
  });
  all.ask({ ...sync(1, memberId, {}, "one"), assignments: [{ memberId, assignment }] });
  all.replicate();
  const modern = new TestConsumer(all, "m", { instanceId: "one" });
  modern.beat();
  return { all, modern };
}

function rejoin(all: TestCoordinators, id: string): readonly number[] | undefined {
  const joined = all.ask(join(id, CLASSIC));
  all.replicate();
  const synced = all.ask(sync(joined.response!.generationId, id));
  return ASSIGNMENT.decode(synced.response!.assignment)?.topics[0]?.partitions;
}

test("a classic member keeps its partitions until it rejoins the upgraded group", () => {
  const { all, id, modern } = upgraded();
  all.move(2);
  expect(settle([modern])).toEqual([[]]);
  expect(all.ask(heartbeat(1, id)).response!.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(rejoin(all, id)).toEqual([0, 1]);
  expect([settle([modern]), committed(all)]).toEqual([[[2, 3]], 5]);
});

test("a static member that changes its protocol keeps its partitions, and gets new ones later", () => {
  const { all, modern } = restarted([0, 1, 2, 3]);
  expect([modern.epoch, modern.partitions]).toEqual([1, [0, 1, 2, 3]]);
  expect(all.led.coordinator.find("g")!.isSubscribedTo("orders")).toBe(true);
  setTopic(all, "orders", "1", 6);
  expect(settle([modern])).toEqual([[0, 1, 2, 3, 4, 5]]);
});

test("an upgraded group assigns the partitions that its classic leader had left out", () => {
  expect(restarted([0, 1]).modern.partitions).toEqual([0, 1, 2, 3]);
});

test("a downgraded group rebalances even if the coordinator changes first", () => {
  const { all, id, modern } = upgraded();
  rejoin(all, id);
  settle([modern]);
  modern.beat({ memberEpoch: -1 });
  all.move(2);
  expect(all.ask(heartbeat(2, id)).response!.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(all.ask(join(id, CLASSIC)).response).toMatchObject({ generationId: 3, leader: id });
  expect(committed(all)).toBe(5);
});

test("a downgrade whose write fails is retried", () => {
  const { all } = upgraded();
  const { coordinator } = all.led;
  all.led.appendError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  coordinator.find("g")!.expire("m");
  expect(coordinator.groups[0]!.type).toBe("consumer");
  all.led.appendError = ErrorCode.NONE;
  all.run(100);
  expect(coordinator.groups[0]).toMatchObject({ state: "preparingRebalance" });
});

test("an upgrade fails the pending joins of a group without a generation, whose members then rejoin", () => {
  const all = withOrders();
  const joined = joinAs(all, CLASSIC);
  const modern = new TestConsumer(all, "m");
  modern.beat();
  expect(joined.response!.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(
    [...rejoin(all, joined.response!.memberId)!, ...modern.partitions].sort((a, b) => a - b),
  ).toEqual([0, 1, 2, 3]);
});

test("a downgrade keeps the partitions of a member whose unused protocol is malformed", () => {
  const all = withOrders();
  const malformed = { name: "sticky", metadata: subscriptionTo("orders").with(0, 0xff) };
  const other = joinAs(all, CLASSIC);
  const joined = joinAs(all, { protocols: [malformed, ...CLASSIC.protocols] });
  all.run(7_000);
  const { memberId } = joined.response!;
  const assignment = ASSIGNMENT.encode({
    topics: [{ topic: "orders", partitions: [0] }],
    userData: null,
  });
  all.ask({ ...sync(1, other.response!.memberId), assignments: [{ memberId, assignment }] });
  all.replicate();
  const modern = new TestConsumer(all, "m");
  expect([modern.beat(), modern.beat({ memberEpoch: -1 })]).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
  ]);
  // The next upgrade decodes the assignments that the downgrade has written.
  expect(new TestConsumer(all, "n").beat()).toBe(ErrorCode.NONE);
});

test("rejects a classic member whose id does not fit into a record", () => {
  const { all } = upgraded();
  const { response } = all.ask(join("x".repeat(40_000), CLASSIC));
  expect(response?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test("a classic member whose protocols exceed a batch cannot rejoin the upgraded group", () => {
  const rejoinWith = (sizeBytes: number) => {
    const { all, id } = upgraded();
    const metadata = new Uint8Array(sizeBytes - "range".length);
    metadata.set(subscriptionTo("orders"));
    const joined = all.ask(join(id, { protocols: [{ name: "range", metadata }] }));
    all.replicate();
    return joined.response!.errorCode;
  };
  expect([1_048_588, 1_048_589].map(rejoinWith)).toEqual([
    ErrorCode.NONE,
    ErrorCode.UNKNOWN_SERVER_ERROR,
  ]);
});
