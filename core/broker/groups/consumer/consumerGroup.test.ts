import { expect, test } from "vitest";
import { decodeRecordBatch, ErrorCode } from "../../../wire/index.ts";
import type { DescribedConsumerGroup } from "../../../wire/index.ts";
import { codes, commit, committed } from "../testing/groupRequests.ts";
import type { TestCoordinators } from "../testing/testCoordinators.ts";
import { toTopics } from "./member.ts";
import { setTopic, settle, TestConsumer, withOrders } from "./testing/testConsumer.ts";

function pair(fieldsOfB = {}): { all: TestCoordinators; a: TestConsumer; b: TestConsumer } {
  const all = withOrders();
  const a = new TestConsumer(all, "a");
  a.beat();
  return { all, a, b: new TestConsumer(all, "b", fieldsOfB) };
}

function described(all: TestCoordinators): DescribedConsumerGroup {
  const request = { groups: ["g"], includeAuthorizedOperations: false };
  return all.ask({ api: "consumerGroupDescribe", ...request }).response!.groups[0]!;
}

function failOver(all: TestCoordinators): void {
  const before = described(all);
  all.move((all.leader % 3) + 1);
  expect(described(all)).toEqual(before);
}

test("a partition moves only after its owner has revoked it, even if the coordinator changes", () => {
  const { all, a, b } = pair();
  const steps = [b, a, b, a, b].map((consumer) => {
    consumer.beat();
    failOver(all);
    return `${consumer.memberId} ${consumer.epoch} [${consumer.partitions.join()}] ${described(all).groupState}`;
  });
  expect(steps).toEqual([
    "b 3 [] Reconciling",
    "a 2 [0,1] Reconciling",
    "b 3 [] Reconciling",
    "a 3 [0,1] Reconciling",
    "b 3 [2,3] Stable",
  ]);
});

test("responds only once the assignment is replicated, and writes nothing while the group is stable", () => {
  const all = withOrders();
  const a = new TestConsumer(all, "a");
  const [first, retry] = [a.send(), a.send()];
  expect([first.response, retry.response]).toEqual([null, null]);
  all.replicate();
  a.receive(retry.response!);
  const { endOffset } = all.led;
  expect(settle([a])).toEqual([[0, 1, 2, 3]]);
  expect(all.led.endOffset).toBe(endOffset);
});

test("keeps its changes and its members while the log rejects writes", () => {
  const { all, a, b } = pair();
  all.led.appendError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  expect([b.beat(), a.beat()]).toEqual([all.led.appendError, all.led.appendError]);
  all.run(60_000);
  all.led.appendError = ErrorCode.NONE;
  all.run(100);
  expect(a.beat()).toBe(ErrorCode.NONE);
  expect(settle([a, b])).toEqual([
    [0, 1],
    [2, 3],
  ]);
  failOver(all);
});

test("fences a member that does not revoke within its rebalance timeout, also after a failover", () => {
  const { all, a, b } = pair();
  b.beat();
  a.send();
  all.replicate();
  failOver(all);
  all.run(19_900);
  expect(described(all).members).toHaveLength(2);
  all.run(100);
  expect(settle([b])).toEqual([[0, 1, 2, 3]]);
  expect(a.beat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test("a group's own session timeout overrides the broker's", () => {
  const { all, a } = pair();
  all.groupConfigs = { "consumer.session.timeout.ms": "50000" };
  a.beat();
  all.run(49_900);
  expect(described(all).groupState).toBe("Stable");
  all.run(100);
  expect(described(all)).toMatchObject({ groupState: "Empty", groupEpoch: 3, assignmentEpoch: 3 });
  expect(all.events).toContainEqual(expect.objectContaining({ reason: "sessionEnded" }));
});

test("a static member gets its partitions back without a rebalance", () => {
  const { all, a, b } = pair({ instanceId: "i" });
  settle([a, b]);
  const next = new TestConsumer(all, "b2", b.fields);
  expect(next.beat()).toBe(ErrorCode.UNRELEASED_INSTANCE_ID);
  b.beat({ memberEpoch: -2 });
  failOver(all);
  expect(settle([a, next])).toEqual([
    [0, 1],
    [2, 3],
  ]);
  expect([a.epoch, next.epoch]).toEqual([3, 3]);
  expect(b.beat({ memberEpoch: 3 })).toBe(ErrorCode.FENCED_INSTANCE_ID);
  failOver(all);
});

test("follows the topics that match a pattern as they appear, grow and are deleted", () => {
  const all = withOrders(1);
  const a = new TestConsumer(all, "a", { subscribedTopicNames: [], subscribedTopicRegex: "pay.*" });
  const after = (name: string, id: string, partitionCount: number): number[] => {
    setTopic(all, name, id, partitionCount);
    return settle([a])[0]!;
  };
  expect(after("payments", "2", 2)).toEqual([0, 1]);
  expect(after("payments", "2", 3)).toEqual([0, 1, 2]);
  const { epoch } = a;
  failOver(all);
  expect([after("repay", "3", 1), a.epoch]).toEqual([[0, 1, 2], epoch]);
  expect(after("payments", "4", 1)).toEqual([0]);
  expect(after("payments", "4", 0)).toEqual([]);
});

test("spreads the matching of a large pattern over several ticks", () => {
  const all = withOrders(1);
  for (let at = 2; at < 22; at++) setTopic(all, `${"t".repeat(40)}${at}`, `${at}`, 1);
  const a = new TestConsumer(all, "a", {
    subscribedTopicNames: [],
    subscribedTopicRegex: "t.{1,900}",
  });
  expect(settle([a])).toEqual([[]]);
  all.run(2_000);
  expect(settle([a])[0]).toHaveLength(20);
});

test("accepts a commit with an older epoch only for partitions that the member has owned since", () => {
  const { all, a, b } = pair();
  settle([a, b]);
  b.beat({ memberEpoch: -1 });
  settle([a]);
  failOver(all);
  const codeOf = (offsets: number[], generationId: number): unknown => {
    const asked = all.ask(commit(offsets, { memberId: "a", generationId }));
    all.replicate();
    return codes(asked)![0];
  };
  expect(a.epoch).toBe(4);
  expect([codeOf([1, 1], 2), codeOf([1, 1, 1], 4)]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  expect([codeOf([1, 1, 1], 3), codeOf([1], 5)]).toEqual([
    ErrorCode.STALE_MEMBER_EPOCH,
    ErrorCode.STALE_MEMBER_EPOCH,
  ]);
});

test("keeps offsets for 7 days after the last member left, and then deletes every record", () => {
  const { all, a } = pair();
  const pass = (days: number): void => {
    all.clock.wallOffsetUs += days * 86_400_000_000;
    all.run(100);
  };
  all.ask(commit([5], { memberId: "a", generationId: a.epoch }));
  a.beat({ subscribedTopicRegex: "x" });
  pass(30);
  a.beat({ memberEpoch: -1 });
  failOver(all);
  pass(6);
  expect(committed(all)).toBe(5);
  pass(1);
  const values = new Map<string, Uint8Array | null>();
  for (const decoded of all.led.log.map(({ batch }) => decodeRecordBatch(batch))) {
    for (const { key, value } of decoded.ok ? decoded.batch.records : [])
      values.set(key!.join(), value);
  }
  expect([...values.values()]).toEqual(Array.from({ length: 7 }, () => null));
});

test("recovers from a log that gives a partition two owners", () => {
  const { all, a, b } = pair();
  b.beat();
  const { endOffset } = all.led;
  settle([a, b]);
  // Only the last batch remains of the rebalance, in which b gets the partitions that a has revoked.
  const { log } = all.led;
  all.led.log = log.filter((one) => one.lastOffset < endOffset || one === log.at(-1));
  all.move(2);
  expect(b.beat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(settle([a, b])).toEqual([
    [0, 1],
    [2, 3],
  ]);
});

test("a member that drops a topic during a revocation is no longer assigned its partitions", () => {
  const all = withOrders(2);
  setTopic(all, "invoices", "2", 3);
  const first = new TestConsumer(all, "a", {
    subscribedTopicNames: ["orders", "invoices"],
    serverAssignor: "range",
  });
  settle([first]);
  const topicPartitions = toTopics(first.owned);
  new TestConsumer(all, "b").beat();
  first.beat();
  expect(first.partitions).toHaveLength(4);
  first.beat({ subscribedTopicNames: ["orders"], topicPartitions });
  expect(first.partitions).toEqual([0]);
  // The member owns the others until it has confirmed their revocation.
  expect(all.led.coordinator.groups[0]!.members.get("a")!.owned).toHaveLength(5);
});

test("a fetch of offsets that names a member needs that member's epoch", () => {
  const { all, a } = pair();
  const codeOf = (memberId: string | null, memberEpoch: number): unknown => {
    const groups = [{ groupId: "g", memberId, memberEpoch, partitions: null }];
    return all.ask({ api: "offsetFetch", groups }).response!.groups[0]!.errorCode;
  };
  expect([codeOf(null, -1), codeOf("a", a.epoch), codeOf("a", -1), codeOf("x", -1)]).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
    ErrorCode.STALE_MEMBER_EPOCH,
    ErrorCode.UNKNOWN_MEMBER_ID,
  ]);
});

test("only a static member can leave for a while", () => {
  expect(pair().a.send({ memberEpoch: -2 }).response).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: "Only a member with an instance id can leave with epoch -2.",
  });
});

test("reports a new subscription in a member's first epoch as a change, not as a join", () => {
  const { all, a } = pair();
  a.beat({ subscribedTopicNames: ["payments"] });
  const reasons = all.events.flatMap((event) =>
    event.kind === "groupEpochBumped" ? event.reason : [],
  );
  expect(reasons).toEqual(["memberJoined", "subscriptionChanged"]);
});

test("rejects a heartbeat that is waiting for replication when the coordinator moves", () => {
  const all = withOrders();
  const pending = new TestConsumer(all, "a").send();
  all.move((all.leader % 3) + 1);
  all.run(100);
  expect(pending.response?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
});
