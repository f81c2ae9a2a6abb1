/** A client must be able to find the address of every broker that a response sends it to. */
import { describe, expect, test } from "vitest";
import { nodeId, offset } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { isAlive } from "../../../metadata/index.ts";
import { CoordinatorType, ErrorCode } from "../../../wire/index.ts";
import { booted, otherThan, responseTo } from "../../testing/clusterRequests.ts";
import { batchOf, fetchRequest } from "../../testing/testCluster.ts";
import type { TestCluster } from "../../testing/testCluster.ts";

const METADATA = { api: "metadata", topics: null, allowAutoTopicCreation: false } as const;
const LEADERLESS = { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, leaderId: -1 };

/** Stops all messages as soon as a broker is fenced, so that its partitions get no new leaders. */
function fenceBroker(cluster: TestCluster): NodeId {
  const id = nodeId(otherThan(cluster));
  cluster.kill(id);
  cluster.runUntil(() => !isAlive(cluster.controller.metadata, id));
  cluster.fateOf = () => "lost";
  return id;
}

describe.each(["isr", "raft"])("a fenced leader with replication.mode=%s", (mode) => {
  function withFencedLeader(replicas: number): {
    cluster: TestCluster;
    fenced: NodeId;
    partition: number;
  } {
    const cluster = booted({ brokerSessionTimeoutUs: 500_000, brokerHeartbeatIntervalUs: 100_000 });
    cluster.createTopic("orders", 3, replicas, 1, { "replication.mode": mode });
    cluster.run(3_000_000);
    const { partitions } = responseTo(cluster, METADATA).topics[0]!;
    const fenced = fenceBroker(cluster);
    return { cluster, fenced, partition: partitions.findIndex((one) => one.leaderId === fenced) };
  }

  test("is not named by Metadata or DescribeTopicPartitions", () => {
    const { cluster, fenced, partition } = withFencedLeader(3);
    const { brokers, topics } = responseTo(cluster, METADATA);
    expect(brokers.map((broker) => broker.nodeId)).not.toContain(fenced);
    expect(topics[0]!.partitions[partition]).toMatchObject(LEADERLESS);
    const described = responseTo(cluster, {
      api: "describeTopicPartitions",
      topics: [{ topic: "orders" }],
      responsePartitionLimit: 10,
      cursor: null,
    });
    expect(described.topics[0]!.partitions[partition]).toMatchObject({ leaderId: -1 });
  });

  test("has an address in the leader hints of Produce and Fetch", () => {
    const { cluster, fenced, partition } = withFencedLeader(1);
    const { topic, topicId } = cluster.controller.metadata.topics.get("orders")!;
    const hint = {
      partitions: [{ currentLeader: { leaderId: fenced } }],
      nodeEndpoints: [{ nodeId: fenced }],
    };
    const partitions = [{ topic, topicId, partition, records: batchOf(["a"]) }];
    expect(
      responseTo(cluster, {
        api: "produce",
        transactionalId: null,
        acks: 1,
        timeoutMs: 100,
        partitions,
      }),
    ).toMatchObject(hint);
    const fetch = fetchRequest({ topic, topicId, partition, fetchOffset: offset(0) });
    expect(responseTo(cluster, fetch)).toMatchObject(hint);
  });
});

test.each(["GROUP", "TRANSACTION"] as const)("a fenced %s coordinator is not available", (type) => {
  const cluster = booted();
  const keys = ["a", "b", "c", "d", "e", "f"];
  const request = { api: "findCoordinator", keyType: CoordinatorType[type], keys } as const;
  responseTo(cluster, request);
  cluster.run(1_000_000);
  const { coordinators } = responseTo(cluster, request);
  const fenced = fenceBroker(cluster);
  const at = coordinators.findIndex((one) => one.nodeId === fenced);
  expect(responseTo(cluster, request).coordinators[at]).toMatchObject({
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    nodeId: -1,
  });
});

test("a fenced broker that has become the controller is not named", () => {
  const cluster = booted();
  const id = nodeId(otherThan(cluster));
  // Its broker heartbeats are lost, and so are the campaigns of the others.
  cluster.fateOf = (from, _, sent) => {
    const isLost =
      sent.kind === "raft" ? from !== id && sent.message.type.endsWith("Vote") : from === id;
    return isLost ? "lost" : "arrives";
  };
  cluster.runUntil(() => !isAlive(cluster.broker(id).metadata, id));
  cluster.kill(cluster.controller.id);
  cluster.runUntil(() => cluster.broker(id).raft?.role === "leader");
  const unlisted = { controllerId: -1 };
  expect(responseTo(cluster, METADATA)).toMatchObject(unlisted);
  expect(
    responseTo(cluster, {
      api: "describeCluster",
      endpointType: 1,
      includeClusterAuthorizedOperations: false,
      includeFencedBrokers: false,
    }),
  ).toMatchObject(unlisted);
});
