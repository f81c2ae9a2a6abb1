import { afterEach, expect, test, vi } from "vitest";
import { encodeBase64 } from "../../../core/base/base64.ts";
import { ASSIGNORS } from "../../../core/broker/groups/consumer/assignors.ts";
import { ConsumerGroup } from "../../../core/broker/groups/consumer/consumerGroup.ts";
import { GroupRecords } from "../../../core/broker/groups/consumer/groupRecords.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { encodeRequest, ErrorCode } from "../../../core/wire/index.ts";
import type { ClientRequest, RequestOf } from "../../../core/wire/index.ts";
import { encodeSubscription } from "../../../core/clients/consumerProtocol.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import { AuditedWorld } from "../auditedWorld.ts";

afterEach(() => void vi.restoreAllMocks());

function heartbeat(memberId: string, memberEpoch: number): RequestOf<"consumerGroupHeartbeat"> {
  return {
    api: "consumerGroupHeartbeat",
    groupId: "billing",
    memberId,
    memberEpoch,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 10_000,
    subscribedTopicNames: ["orders"],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  };
}

const CLASSIC_JOIN: RequestOf<"joinGroup"> = {
  api: "joinGroup",
  groupId: "billing",
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  memberId: "old",
  groupInstanceId: null,
  protocolType: "consumer",
  protocols: [{ name: "range", metadata: encodeSubscription({ topics: ["orders"] }) }],
  reason: null,
};

function cluster(): AuditedWorld {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    checkSpecifications: true,
    nodeCount: 1,
    standalone: true,
    advertisedAddresses: ["n1:9092"],
    groupConsumerSessionTimeoutMs: 1_000,
    skippedInvariants: ["coordinators-match-logs"],
  };
  const world = new AuditedWorld({ seed: 1, options, actions: [] }, { keepRecent: false });
  for (const [topic, partitionCount] of [
    ["orders", 2],
    [OFFSETS_TOPIC, 1],
    [TRANSACTIONS_TOPIC, 1],
  ] as const) {
    world.act({
      kind: "createTopic",
      topic,
      partitionCount,
      replicationFactor: 1,
      minInsyncReplicas: 1,
    });
    wait(world, 500_000);
  }
  for (const socket of [1, 2]) world.act({ kind: "connect", socket, node: 1, clientId: "c" });
  return world;
}

const wait = (world: AuditedWorld, us: number): void => world.runUntil(world.nowUs + us);

function send(world: AuditedWorld, request: ClientRequest, apiVersion = 1, socket = 1): void {
  const frame = encodeRequest(request, { apiVersion, correlationId: 1, clientId: "c" });
  world.act({ kind: "send", socket, frame: encodeBase64(frame) });
}

/** Two members join, a classic one follows, and the first two expire. Returns the text of the violation. */
function play(): string | undefined {
  const world = cluster();
  for (const request of [heartbeat("a", 0), heartbeat("b", 0), heartbeat("c", 2), CLASSIC_JOIN]) {
    send(world, request);
    wait(world, 100_000);
  }
  wait(world, 1_200_000);
  return world.violation?.text;
}

test("a member may change its protocol while its transactional commit is verified", () => {
  const world = cluster();
  const producer = { transactionalId: "x", producerId: 0, producerEpoch: 0 };
  const { topicId } = world.processes[0]!.broker!.metadata.topics.get("orders")!;
  const offset = { partition: 0, committedOffset: 1, committedLeaderEpoch: -1, metadata: null };
  const member = { memberId: "b", groupInstanceId: "b" };
  const subscription = { subscribedTopicNames: ["unknown"] };
  for (const request of [
    {
      api: "initProducerId",
      transactionalId: "x",
      transactionTimeoutMs: 5_000,
      producerId: -1,
      producerEpoch: -1,
    } as const,
    heartbeat("a", 0),
    { ...heartbeat("b", 0), ...subscription, instanceId: "b" },
  ]) {
    send(world, request);
    wait(world, 200_000);
  }
  const partitions = [{ topic: "", topicId, ...offset }];
  send(
    world,
    {
      api: "txnOffsetCommit",
      groupId: "billing",
      generationId: 9,
      ...producer,
      ...member,
      partitions,
    },
    6,
  );
  wait(world, 2_000);
  const protocols = [{ name: "range", metadata: encodeSubscription({ topics: ["unknown"] }) }];
  send(world, { ...CLASSIC_JOIN, ...member, protocols }, 9, 2);
  wait(world, 200_000);
  expect(world.violation).toBeNull();
});

test("the shipped coordinator passes", () => {
  expect(play()).toBeUndefined();
});

test("an unknown member must be rejected", () => {
  vi.spyOn(ConsumerGroup.prototype, "find").mockReturnValue(ErrorCode.FENCED_INSTANCE_ID);
  expect(play()).toBe(
    "After ConsumerGroupHeartbeat was handled in group billing on n1, the result was FENCED_INSTANCE_ID instead of UNKNOWN_MEMBER_ID.",
  );
});

test("the uniform assignor must balance the members", () => {
  const uniform = ASSIGNORS.get("uniform")!;
  vi.spyOn(ASSIGNORS, "get").mockReturnValue((subscribers, topics) => {
    const all = uniform(subscribers, topics).flat();
    return subscribers.map((_, at) => (at === 0 ? all : []));
  });
  expect(play()).toMatch(/gave a 2 partitions, although b has 0 and could take one/);
});

test("a member must be removed when its session expires", () => {
  vi.spyOn(ConsumerGroup.prototype, "tick").mockReturnValue();
  expect(play()).toMatch(/timeouts were checked in group billing on n1, a is a member/);
});

test("a classic member learns its epoch only once that is committed", () => {
  const { whenReplicated } = Object.getOwnPropertyDescriptors(GroupRecords.prototype);
  let count = 0;
  vi.spyOn(GroupRecords.prototype, "whenReplicated").mockImplementation(function (
    this: GroupRecords,
    complete,
  ) {
    if (++count < 4) return whenReplicated.value!.call(this, complete);
    this.save();
    complete(ErrorCode.NONE);
  });
  expect(play()).toMatch(/^After JoinGroup .* before the group's records were committed/);
});
