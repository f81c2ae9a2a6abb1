import { describe, expect, test } from "vitest";
import { leaderEpoch, nodeId, offset, partitionEpoch } from "../../base/ids.ts";
import { EMPTY_METADATA } from "../../metadata/index.ts";
import type { MetadataCommand, NodeMetadata } from "../../metadata/index.ts";
import { ErrorCode, readBatchHeader, rewriteBatchOffsets } from "../../wire/index.ts";
import type { PartitionsContext } from "../context.ts";
import { DEFAULT_BROKER_CONFIG } from "../index.ts";
import { Outbox } from "../outbox.ts";
import { nodeFixture, partitionFixture, topicFixture } from "../testing/fixtures.ts";
import { batchOf, produceResult, TestCluster } from "../testing/testCluster.ts";
import { IsrKeeper } from "./isr.ts";
import { LedPartition } from "./ledPartition.ts";
import { PartitionChanges } from "./partitionChanges.ts";
import { ReplicaLog } from "./replicaLog.ts";
import { storedBatch } from "./storedBatch.ts";

function createCluster(config = {}): TestCluster {
  const cluster = new TestCluster(3, config);
  cluster.boot();
  cluster.createTopic("orders", 1, 3, 2);
  return cluster;
}

function led(cluster: TestCluster): LedPartition {
  return cluster.broker(1).led.get("orders-0")!;
}

function proposals(
  cluster: TestCluster,
): { readonly isr: readonly number[]; readonly reason: string }[] {
  return cluster.events.flatMap(({ event }) => (event.kind === "isrProposed" ? [event] : []));
}

/** Sessions do not expire, so only the leader removes followers from the ISR. */
const LONG_SESSIONS = { brokerSessionTimeoutUs: 60_000_000 };

describe("a follower that falls behind", () => {
  test("leaves the ISR when it lags for too long, and rejoins once it has caught up", () => {
    const cluster = createCluster(LONG_SESSIONS);
    cluster.run(1_000_000);
    cluster.kill(3);
    const request = cluster.produce(1, "orders", 0, "a", -1);
    cluster.run(1_000_000);
    expect(led(cluster).metadata.isr).toEqual([1, 2, 3]);
    expect(request.response).toBe(null);
    cluster.run(1_500_000);
    expect(led(cluster).metadata.isr).toEqual([1, 2]);
    expect(produceResult(request).errorCode).toBe(ErrorCode.NONE);

    cluster.restart(3);
    cluster.runUntil(() => led(cluster).metadata.isr.length === 3);
    cluster.run(100_000);
    expect(cluster.broker(3).replicas.get("orders-0")!.durableEndOffset).toBe(1);
    expect(proposals(cluster)).toMatchObject([
      { isr: [1, 2], reason: "n3 fell behind for too long" },
      { isr: [1, 2, 3], reason: "n3 has caught up" },
    ]);
    for (const { metadata } of cluster.alive) {
      expect(metadata.partitions.get("orders-0")).toMatchObject({
        isr: [1, 2, 3],
        leaderEpoch: 0,
        partitionEpoch: 2,
      });
    }
  });

  test("does not rejoin by reaching a high watermark that is held back by min.insync.replicas", () => {
    const cluster = new TestCluster(3, LONG_SESSIONS);
    cluster.boot();
    cluster.createTopic("orders", 1, 2, 2);
    cluster.fateOf = (from, to, { kind }) =>
      from === 1 && to === 2 && kind === "response" ? "lost" : "arrives";
    cluster.produce(1, "orders", 0, "a", 1);
    cluster.run(20_000_000);
    expect(proposals(cluster)).toMatchObject([{ isr: [1] }]);
    cluster.fateOf = () => "arrives";
    cluster.run(5_000_000);
    expect(proposals(cluster)).toMatchObject([{ isr: [1] }, { isr: [1, 2] }]);
  });

  test("stays in the ISR while its log end offset equals the leader's", () => {
    const cluster = createCluster(LONG_SESSIONS);
    cluster.run(1_000_000);
    cluster.kill(3);
    cluster.run(5_000_000);
    expect(led(cluster).metadata.isr).toEqual([1, 2, 3]);
    expect(proposals(cluster)).toEqual([]);
  });

  test("is removed by the controller when its session expires", () => {
    const cluster = createCluster({ replicaLagTimeMaxUs: 60_000_000 });
    const dead = [2, 3].find((id) => id !== cluster.controller.id)!;
    cluster.kill(dead);
    cluster.run(4_000_000);
    expect(led(cluster).metadata.isr).toEqual([1, 2, 3].filter((id) => id !== dead));
    expect(proposals(cluster)).toMatchObject([
      { reason: `the broker session expired for n${dead}` },
    ]);
  });
});

describe("a follower rejoins the ISR only when it has", () => {
  function returning(of: Partial<NodeMetadata> = {}): {
    fetchedAt: (at: number) => void;
    proposed: MetadataCommand[];
  } {
    const proposed: MetadataCommand[] = [];
    const log = new ReplicaLog("orders", 0);
    for (const at of [0, 1, 2, 3]) {
      const bytes = rewriteBatchOffsets(batchOf(["a"]), offset(at), leaderEpoch(0));
      log.append(storedBatch(readBatchHeader(bytes)!, bytes, at + 1));
    }
    log.makeDurable(9);
    log.raiseHighWatermark(offset(2));
    const metadata = partitionFixture({
      leaderEpoch: leaderEpoch(1),
      isr: [nodeId(1)],
      partitionEpoch: partitionEpoch(5),
    });
    const led = new LedPartition(metadata, topicFixture({}, { minInsyncReplicas: 2 }), log, 0);
    const follower = nodeFixture(2, { brokerEpoch: 7, ...of });
    const isr = new IsrKeeper({
      config: { ...DEFAULT_BROKER_CONFIG, id: nodeId(1), peers: [], random: () => 0 },
      clock: { nowUs: 0 },
      out: new Outbox(false, 0),
      metadataLog: { propose: (command: MetadataCommand) => proposed.push(command) > 0 },
      state: { metadata: { ...EMPTY_METADATA, nodes: new Map([[nodeId(2), follower]]) } },
      partitions: { led: new Map(), lastFetchAtUs: new Map(), changes: new PartitionChanges() },
    } as unknown as PartitionsContext);
    return { fetchedAt: (at) => isr.followerFetched(led, nodeId(2), offset(at), 7), proposed };
  }

  test("all committed records and all records from earlier leader epochs", () => {
    const { fetchedAt, proposed } = returning();
    // The high watermark is 2, and the epoch starts at 4.
    for (const at of [0, 1, 2, 3]) fetchedAt(at);
    expect(proposed).toEqual([]);
    fetchedAt(4);
    const brokerEpochs = [0, 7];
    expect(proposed).toMatchObject([
      { kind: "updateIsr", isr: [1, 2], brokerEpochs, partitionEpoch: 5 },
    ]);
    fetchedAt(4);
    expect(proposed).toHaveLength(1);
  });

  test.each([
    ["a current disk (not while removed)", { state: "removed" }],
    ["a current disk (not while joining)", { state: "joining" }],
    ["a live session (not while fenced, KIP-841)", { isFenced: true }],
    ["fetched in its current incarnation (KIP-903)", { brokerEpoch: 8 }],
  ] as const)("%s", (_name, of) => {
    const { fetchedAt, proposed } = returning(of);
    fetchedAt(4);
    expect(proposed).toEqual([]);
  });
});

test("a single-replica ISR grows again under steady load", () => {
  const cluster = new TestCluster(5);
  cluster.latencyUs = 20_000;
  cluster.boot();
  cluster.createTopic("orders", 1, 3, 1);
  for (const id of [2, 3]) cluster.kill(id);
  const produceFor = (isOver: () => boolean): void => {
    for (let at = 0; at < 1_000 && !isOver(); at++) {
      cluster.produce(1, "orders", 0, `${at}`, 1);
      cluster.run(10_000);
    }
  };
  produceFor(() => led(cluster).metadata.isr.length === 1);
  for (const id of [2, 3]) cluster.restart(id);
  produceFor(() => led(cluster).metadata.isr.length === 3);
  expect(led(cluster).metadata.isr).toEqual([1, 2, 3]);
});

describe("the maximal ISR (KIP-497)", () => {
  test("that has a lagging follower is canceled once per retry interval", () => {
    const log = { logEndOffset: 4, durableEndOffset: 4, noteChange: () => {} };
    const partition = new LedPartition(
      partitionFixture({ isr: [nodeId(1)] }),
      topicFixture({}, { minInsyncReplicas: 2 }),
      log as never,
      0,
    );
    partition.proposed([1, 2].map(nodeId), 0);
    const proposedAtUs: number[] = [];
    const clock = { nowUs: 0 };
    const isr = new IsrKeeper({
      config: { replicaLagTimeMaxUs: 20, proposalRetryUs: 30 },
      out: { event: () => {} },
      clock,
      metadataLog: { propose: () => proposedAtUs.push(clock.nowUs) > 0 },
      partitions: { led: new Map([["orders-0", partition]]), changes: new PartitionChanges() },
    } as unknown as PartitionsContext);
    for (; clock.nowUs <= 100; clock.nowUs += 10) isr.tick();
    expect(proposedAtUs).toEqual([30, 60, 90]);
  });

  test("holds back the high watermark until the proposal is committed or obsolete", () => {
    const cluster = createCluster(LONG_SESSIONS);
    cluster.kill(3);
    cluster.produce(1, "orders", 0, "a", -1);
    cluster.run(3_000_000);
    expect(led(cluster).metadata.isr).toEqual([1, 2]);
    led(cluster).proposed([1, 2, 3].map(nodeId), cluster.nowUs);
    const request = cluster.produce(1, "orders", 0, "b", -1);
    cluster.run(500_000);
    expect(led(cluster).log.highWatermark).toBe(1);
    expect(request.response).toBe(null);
    led(cluster).committed(led(cluster).metadata, cluster.nowUs);
    cluster.step(1, { kind: "tick" });
    cluster.produce(1, "orders", 0, "c", 1);
    cluster.run(500_000);
    expect(led(cluster).log.highWatermark).toBe(3);
  });

  test("does not keep a failed follower whose proposal was lost", () => {
    const cluster = createCluster(LONG_SESSIONS);
    cluster.kill(3);
    cluster.produce(1, "orders", 0, "a", -1);
    cluster.run(3_000_000);
    led(cluster).proposed([1, 2, 3].map(nodeId), cluster.nowUs);
    const request = cluster.produce(1, "orders", 0, "b", -1);
    cluster.run(3_000_000);
    expect(led(cluster).metadata).toMatchObject({ leader: 1, leaderEpoch: 1, isr: [1, 2] });
    expect(produceResult(request).errorCode).toBe(ErrorCode.NONE);
  });

  test("has at most one pending proposal, which is retried after a timeout", () => {
    const cluster = createCluster({ ...LONG_SESSIONS, checkQuorum: false });
    const controller = cluster.controller.id;
    cluster.kill(3);
    cluster.produce(1, "orders", 0, "a", -1);
    // The leader is isolated, so its proposals are lost.
    cluster.cut(controller === 1 ? 2 : 1);
    cluster.cut(1);
    cluster.run(4_600_000);
    const count = proposals(cluster).length;
    expect(count).toBeGreaterThanOrEqual(2);
    expect(count).toBeLessThanOrEqual(4);
    expect(led(cluster).proposals).toHaveLength(count);
    expect(led(cluster).log.highWatermark).toBe(0);
  });
});
