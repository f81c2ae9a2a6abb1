import { expect, test } from "vitest";
import { NO_NODE } from "../../../base/ids.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { booted, otherThan, responseTo } from "../../testing/clusterRequests.ts";
import { produceResult } from "../../testing/testCluster.ts";
import type { TestCluster } from "../../testing/testCluster.ts";

const PREFERRED = 0;
const UNCLEAN = 1;

/** Sends the request to a broker that has to forward it. */
function elect(cluster: TestCluster, electionType: number): ErrorCode {
  const partitions = [{ topic: "orders", partition: 0 }];
  const request = { api: "electLeaders", electionType, partitions, timeoutMs: 3_000 } as const;
  return responseTo(cluster, request, otherThan(cluster)).partitions[0]!.errorCode;
}

const partitionOf = ({ controller }: TestCluster) => controller.metadata.partitions.get("orders-0");

test("an unclean election on request does not need the topic's permission", () => {
  const cluster = booted();
  cluster.createTopic("orders", 1, 2, 1);
  expect(elect(cluster, UNCLEAN)).toBe(ErrorCode.ELECTION_NOT_NEEDED);
  cluster.kill(2);
  cluster.run(5_000_000);
  cluster.produce(1, "orders", 0, "lost", -1);
  cluster.run(100_000);
  cluster.kill(1);
  cluster.restart(2);
  cluster.run(8_000_000);
  expect(partitionOf(cluster)).toMatchObject({ leader: NO_NODE, isr: [1] });
  expect(elect(cluster, PREFERRED)).toBe(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);

  expect(elect(cluster, UNCLEAN)).toBe(ErrorCode.NONE);
  const elected = partitionOf(cluster)!;
  expect(elected).toMatchObject({ leader: 2, isr: [2], forcedEpoch: elected.leaderEpoch });
  cluster.run(500_000);
  const next = cluster.produce(2, "orders", 0, "b", -1);
  cluster.run(500_000);
  expect(produceResult(next)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });

  cluster.step(2, { kind: "takeSnapshot" });
  cluster.run(100_000);
  expect(cluster.restart(2).metadata.partitions.get("orders-0")).toEqual(elected);
});

test("a Raft group transfers its leadership once the preferred replica is back", () => {
  const cluster = booted();
  cluster.createTopic("orders", 1, 3, 2, { "replication.mode": "raft" });
  expect(elect(cluster, PREFERRED)).toBe(ErrorCode.ELECTION_NOT_NEEDED);
  cluster.kill(1);
  cluster.run(5_000_000);
  expect(elect(cluster, PREFERRED)).toBe(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
  const preferred = cluster.restart(1);
  cluster.run(2_000_000);
  expect(elect(cluster, PREFERRED)).toBe(ErrorCode.NONE);
  expect(preferred.raftPartitions?.isReadable("orders-0")).toBe(true);
  expect(elect(cluster, UNCLEAN)).toBe(ErrorCode.ELECTION_NOT_NEEDED);
});
