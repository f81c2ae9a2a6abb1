import { expect, test } from "vitest";
import { ErrorCode } from "../wire/index.ts";
import { BROKER_OPTIONS, valueIn } from "./apis/configs/brokerConfigs.ts";
import type { BrokerConfig } from "./config.ts";
import { OFFSETS_TOPIC } from "./replicas/internalTopic.ts";
import { produceResult, TestCluster } from "./testing/testCluster.ts";

const SECOND_US = 1_000_000;
const LIMITS = { replicaLagTimeMaxUs: 30 * SECOND_US, brokerSessionTimeoutUs: 9 * SECOND_US };

function clusterWith(config: Partial<BrokerConfig>, nodeCount = 3): TestCluster {
  const cluster = new TestCluster(nodeCount, { ...LIMITS, offsetsTopicPartitions: 1, ...config });
  cluster.boot();
  cluster.createTopic("orders", 1, nodeCount, 1);
  return cluster;
}

const leaderOf = (cluster: TestCluster, topic: string): number =>
  cluster.controller.metadata.partitions.get(`${topic}-0`)!.leader;

test.each([
  [{}, ErrorCode.NONE],
  [{ offsetsCommitTimeoutUs: 5 * SECOND_US }, ErrorCode.COORDINATOR_NOT_AVAILABLE],
])("with %j, a commit that a follower needs 12 s to write gets error %i", (config, errorCode) => {
  const cluster = clusterWith(config);
  cluster.request(1, { api: "findCoordinator", keyType: 0, keys: ["billing"] });
  cluster.run(SECOND_US);
  const coordinator = leaderOf(cluster, OFFSETS_TOPIC);
  const slow = [1, 2, 3].find((id) => id !== coordinator && id !== cluster.controller.id)!;
  cluster.diskUs.set(slow, 12 * SECOND_US);
  const pending = cluster.request(
    coordinator,
    {
      api: "offsetCommit",
      groupId: "billing",
      generationId: -1,
      memberId: "",
      groupInstanceId: null,
      partitions: [
        {
          topic: "orders",
          partition: 0,
          committedOffset: 0,
          committedLeaderEpoch: -1,
          metadata: "",
        },
      ],
    },
    8,
  );
  cluster.runUntil(() => pending.response !== null);
  expect(pending.response).toMatchObject({ partitions: [{ errorCode }] });
});

test("acks=1 waits for a disk that is slower than the request's timeout", () => {
  const cluster = clusterWith({}, 1);
  cluster.diskUs.set(1, 4 * SECOND_US);
  const pending = cluster.produce(1, "orders", 0, "a", 1);
  cluster.runUntil(() => pending.response !== null);
  expect(produceResult(pending).errorCode).toBe(ErrorCode.NONE);
});

test("a follower stops repeating its fetches once it has seen how slow the link is", () => {
  const cluster = clusterWith({ electionTicks: 100 }, 2);
  cluster.latencyUs = SECOND_US;
  cluster.run(6 * SECOND_US);
  let fetchCount = 0;
  cluster.fateOf = (_from, _to, message) => {
    if (message.kind === "request" && message.request.api === "fetch") fetchCount++;
    return "arrives";
  };
  // Four round trips, each with the leader's wait for records.
  cluster.run(10 * SECOND_US);
  expect(fetchCount).toBe(4);
});

test.each([
  [{}, ["5000", "5000"]],
  [LIMITS, ["48000", "48000"]],
  [{ ...LIMITS, requestTimeoutUs: 30 * SECOND_US }, ["48000", "30000"]],
  [{ replicaLagTimeMaxUs: Number.MAX_SAFE_INTEGER }, ["2147483647", "2147483647"]],
])(
  "with %j, offsets.commit.timeout.ms and request.timeout.ms are described as %j",
  (config, values) => {
    const options = BROKER_OPTIONS.filter(({ name }) =>
      /^(offsets\.commit|request)\.timeout/.test(name),
    );
    expect(options.map((option) => valueIn(config, option))).toEqual(values);
  },
);
