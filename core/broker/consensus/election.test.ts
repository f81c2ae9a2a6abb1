import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { PartitionMetadata } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { AdminCommand, AdminResult } from "../../wire/index.ts";
import {
  adminResult,
  fetchResult,
  produceResult,
  TestCluster,
  topicResult,
  topicRequest,
} from "../testing/testCluster.ts";

/** A cluster with one partition whose leader is not the controller. */
function createCluster(nodeCount = 3, config = {}, configs = {}): TestCluster {
  const cluster = new TestCluster(nodeCount, config);
  cluster.boot();
  const others = cluster.alive.filter(({ id }) => id !== cluster.controller.id).map(({ id }) => id);
  const brokerIds = [others[0]!, cluster.controller.id, others[1]!];
  const request = topicRequest("t", -1, -1, { "min.insync.replicas": "1", ...configs });
  const [pending] = request.topics;
  const topics = [{ ...pending!, assignments: [{ partition: 0, brokerIds }] }];
  const response = cluster.request(cluster.controller.id, { ...request, topics });
  cluster.runUntil(() => response.response !== null);
  expect(topicResult(response).errorCode).toBe(ErrorCode.NONE);
  cluster.run(1_000_000);
  return cluster;
}

function partition(cluster: TestCluster): PartitionMetadata {
  return cluster.controller.metadata.partitions.get("t-0")!;
}

function administer(cluster: TestCluster, command: AdminCommand): AdminResult {
  const pending = cluster.administer(cluster.controller.id, command);
  cluster.runUntil(() => pending.response !== null);
  return adminResult(pending).result!;
}

function produce(cluster: TestCluster, value: string, acks: -1 | 1 = -1): void {
  const pending = cluster.produce(partition(cluster).leader, "t", 0, value, acks);
  cluster.runUntil(() => pending.response !== null);
  expect(produceResult(pending).errorCode).toBe(ErrorCode.NONE);
}

/** Drops a broker's heartbeats but none of its other messages. */
function silence(cluster: TestCluster, id: number): void {
  cluster.fateOf = (from, _, message) =>
    from === id && message.kind === "request" && message.request.api === "brokerHeartbeat"
      ? "lost"
      : "arrives";
}

describe("a broker whose session has expired", () => {
  test("is removed from the ISR even though it is still fetching, and rejoins after its next heartbeat", () => {
    const cluster = createCluster();
    const follower = partition(cluster).replicas[2]!;
    silence(cluster, follower);
    cluster.runUntil(() => !partition(cluster).isr.includes(follower));
    cluster.run(1_000_000);
    produce(cluster, "a");
    cluster.run(1_000_000);
    const replica = cluster.broker(follower).replicas.get("t-0")!;
    expect(replica.logEndOffset).toBe(1);
    expect(partition(cluster).isr).not.toContain(follower);
    expect(cluster.controller.metadata.nodes.get(follower)!.isFenced).toBe(true);
    cluster.fateOf = () => "arrives";
    cluster.runUntil(() => partition(cluster).isr.includes(follower));
    expect(cluster.controller.metadata.nodes.get(follower)!.isFenced).toBe(false);
  });

  test("loses leadership, and its appends are not acknowledged", () => {
    const cluster = createCluster();
    const [leader] = partition(cluster).replicas;
    produce(cluster, "a");
    silence(cluster, leader!);
    cluster.runUntil(() => partition(cluster).leader !== leader);
    cluster.runUntil(
      () => cluster.broker(leader!).metadata.partitions.get("t-0")!.leader !== leader,
    );
    cluster.runUntil(() => !partition(cluster).isr.includes(leader!));
    const late = cluster.produce(leader!, "t", 0, "b", -1);
    cluster.runUntil(() => late.response !== null);
    expect(produceResult(late).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });
});

describe("a partition without a live ISR member", () => {
  /** Shrinks the ISR to the first replica, which then dies with a record that no other replica has. */
  function alone(cluster: TestCluster): void {
    const [leader, second, third] = partition(cluster).replicas;
    produce(cluster, "both");
    cluster.run(700_000);
    const others = new Set<number>([second!, third!]);
    // Drops all fetches, including those in flight.
    cluster.fateOf = (from, to, message) => {
      const isFetch =
        (message.kind === "request" && message.request.api === "fetch" && to === leader) ||
        (message.kind === "response" && message.response.api === "fetch" && from === leader);
      return isFetch && (others.has(from) || others.has(to)) ? "lost" : "arrives";
    };
    const pending = cluster.produce(leader!, "t", 0, "one", 1);
    cluster.runUntil(() => pending.response !== null);
    cluster.runUntil(() => partition(cluster).isr.join() === `${leader}`);
    cluster.fateOf = () => "arrives";
    cluster.kill(leader!);
  }

  test("is offline until a member of its ISR returns", () => {
    const cluster = createCluster();
    const [leader] = partition(cluster).replicas;
    alone(cluster);
    cluster.runUntil(() => partition(cluster).leader === 0);
    cluster.run(3_000_000);
    expect(partition(cluster)).toMatchObject({ leader: 0, isr: [leader] });
    expect(administer(cluster, { kind: "health" }).rows).toContainEqual(["offline", "t-0"]);
    expect(administer(cluster, { kind: "isrStatus", topic: "t" }).rows[0]!.at(-1)).toBe("offline");
    const pending = cluster.produce(cluster.controller.id, "t", 0, "x", 1);
    cluster.run(100_000);
    expect(produceResult(pending).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const removed = cluster.removeNode(leader!);
    cluster.runUntil(() => removed.response !== null);
    expect(adminResult(removed).errorMessage).toContain("has the only in-sync copy of t-0");
    cluster.restart(leader!);
    cluster.runUntil(() => partition(cluster).isr.length === 3);
    const read = cluster.consume(leader!, "t", 0, 1);
    cluster.run(100_000);
    expect(fetchResult(read).records.length).toBeGreaterThan(0);
  });

  test("gets a leader from outside the ISR if the topic allows unclean elections", () => {
    const cluster = createCluster(3, {}, { "unclean.leader.election.enable": "true" });
    const [leader, heir] = partition(cluster).replicas;
    alone(cluster);
    cluster.runUntil(() => partition(cluster).leader === heir);
    expect(partition(cluster).isr).toEqual([heir]);
    expect(
      cluster.events.some(({ event }) => event.kind === "leaderProposed" && event.unclean),
    ).toBe(true);
    cluster.restart(leader!);
    cluster.runUntil(() => partition(cluster).isr.length === 3);
    cluster.run(500_000);
    expect(cluster.broker(leader!).replicas.get("t-0")!.logEndOffset).toBe(1);
  });
});

describe("leadership", () => {
  test("returns to the preferred replica at the next check or on request", () => {
    for (const preferredLeaderCheckUs of [2_000_000, 0]) {
      const cluster = createCluster(3, { preferredLeaderCheckUs });
      const [preferred] = partition(cluster).replicas;
      cluster.kill(preferred!);
      cluster.runUntil(() => partition(cluster).leader !== preferred);
      cluster.restart(preferred!);
      cluster.runUntil(() => partition(cluster).isr.length === 3);
      if (preferredLeaderCheckUs === 0) {
        cluster.run(6_000_000);
        expect(partition(cluster).leader).not.toBe(preferred);
        const { rows } = administer(cluster, { kind: "electPreferredLeaders", topic: "t" });
        expect(rows).toEqual([["t", 0, `n${preferred}`, "elected"]]);
      } else {
        cluster.runUntil(() => partition(cluster).leader === preferred, 2_100_000);
      }
      cluster.run(500_000);
      produce(cluster, "a");
    }
  });

  test("is not resumed in the old epoch by a leader that restarts quickly", () => {
    const cluster = createCluster();
    const { leader, leaderEpoch } = partition(cluster);
    cluster.kill(leader);
    cluster.restart(leader);
    cluster.runUntil(() => partition(cluster).leaderEpoch > leaderEpoch);
    // The same broker is the leader again, but in a new epoch.
    expect(partition(cluster)).toMatchObject({ leader, leaderEpoch: leaderEpoch + 1 });
    expect(cluster.controller.metadata.nodes.get(leader)!.brokerEpoch).toBe(2);
    cluster.run(100_000);
    produce(cluster, "a");
  });
});

describe("a topic whose controller dies during its creation", () => {
  test("is completed by the next controller, and the client gets TOPIC_ALREADY_EXISTS", () => {
    const cluster = new TestCluster(3);
    cluster.boot();
    cluster.run(500_000);
    const old = cluster.controller;
    const pending = cluster.request(old.id, topicRequest("t", 3, 3));
    cluster.runUntil(() => old.metadata.topics.has("t"));
    expect(old.metadata.partitions.size).toBe(0);
    cluster.kill(old.id);
    cluster.runUntil(() => cluster.alive.some(({ raft }) => raft!.role === "leader"));
    const next = cluster.controller;
    const again = cluster.request(next.id, { ...topicRequest("t", 3, 3), timeoutMs: 10_000 });
    cluster.runUntil(() => again.response !== null);
    expect(topicResult(again).errorCode).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
    expect(pending.response).toBe(null);
    cluster.runUntil(() =>
      [0, 1, 2].every((at) => {
        const partition = next.metadata.partitions.get(`t-${at}`);
        return partition !== undefined && partition.leader !== 0 && !partition.isr.includes(old.id);
      }),
    );
  });
});

describe("a member of a Raft group", () => {
  test("cannot be removed while another member is down", () => {
    const cluster = new TestCluster(5);
    cluster.boot();
    cluster.createTopic("r", 1, 3, 1, { "replication.mode": "raft" });
    const { replicas } = cluster.controller.metadata.partitions.get("r-0")!;
    const [first, second] = replicas.filter((id) => id !== cluster.controller.id);
    cluster.kill(first!);
    cluster.runUntil(() => cluster.controller.metadata.partitions.get("r-0")!.leader !== first);
    const removed = cluster.removeNode(first!, cluster.controller.id, 10_000);
    cluster.runUntil(() => removed.response !== null);
    expect(adminResult(removed).errorMessage).toBe(null);
    cluster.kill(second!);
    const refused = cluster.removeNode(second!, cluster.controller.id, 4_000);
    cluster.runUntil(() => refused.response !== null);
    expect(adminResult(refused)).toMatchObject({
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: `Removing node ${second} would leave the Raft group of r-0 without a majority: it needs 2 of its voters (nodes 1, 2 and 3), and only node 1 would be available. Run node ${second} on its latest disk, or delete the topic with "delete-topic r".`,
    });
    expect(cluster.controller.metadata.nodes.get(nodeId(second!))!.state).toBe("member");
  });
});
