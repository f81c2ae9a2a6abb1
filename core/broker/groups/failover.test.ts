/** A new coordinator must continue with the state that the previous one had. */
import { expect, test } from "vitest";
import { ErrorCode } from "../../wire/index.ts";
import { setTopic, TestConsumer, withOrders } from "./consumer/testing/testConsumer.ts";
import { commit, committed, stable, subscriptionTo } from "./testing/groupRequests.ts";
import { join, sync, TestCoordinators } from "./testing/testCoordinators.ts";

const DAY_US = 86_400_000_000;

test("offsets keep their retention when a classic member starts to join an empty consumer group", () => {
  const all = withOrders();
  const consumer = new TestConsumer(all, "m");
  consumer.beat();
  all.ask(commit([5], { memberId: "m", generationId: consumer.epoch }));
  all.clock.wallOffsetUs += 8 * DAY_US;
  consumer.beat({ memberEpoch: -1 });
  expect(all.ask(join()).response?.errorCode).toBe(ErrorCode.MEMBER_ID_REQUIRED);
  all.replicate();
  all.move(2);
  all.run(200);
  expect(committed(all)).toBe(5);
  all.clock.wallOffsetUs += 8 * DAY_US;
  all.run(200);
  all.move(3);
  all.run(200);
  expect(all.led.coordinator.groups).toEqual([]);
});

test("the record of a group that has become empty is written again if the log rejects it", () => {
  const { coordinators: all, ids } = stable(1);
  all.led.appendError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const members = [{ memberId: ids[0]!, groupInstanceId: null, reason: null }];
  all.ask({ api: "leaveGroup", groupId: "g", members });
  all.run(500);
  all.led.appendError = ErrorCode.NONE;
  all.run(100);
  expect(all.led.coordinator.audit(0)).toBeNull();
  all.move(2);
  expect(all.led.coordinator.find("g")?.state).toBe("empty");
});

test("a static member that restarts with another topic protects the offsets of that topic", () => {
  const all = new TestCoordinators();
  const restart = (topic: string) => {
    const protocols = [{ name: "range", metadata: subscriptionTo(topic) }];
    const joined = all.ask(join("", { groupInstanceId: "one", protocols }));
    all.run(3_000);
    return joined.response!;
  };
  all.ask(sync(1, restart("orders").memberId, {}, "one"));
  all.replicate();
  expect(restart("invoices").generationId).toBe(1);
  expect(all.led.coordinator.find("g")!.isSubscribedTo("invoices")).toBe(true);
});

test("an offset with its own retention time does not apply to a topic that was recreated during a failover", () => {
  const all = withOrders();
  all.ask(commit([5], { retentionTimeMs: 3_600_000 }), { apiVersion: 4 });
  all.replicate();
  all.move(2);
  expect(committed(all)).toBe(5);
  all.move(3);
  setTopic(all, "orders", "2", 4);
  expect(committed(all)).toBe(-1);
});
