import { expect, test } from "vitest";
import { commit, subscriptionTo } from "../../broker/groups/testing/groupRequests.ts";
import { join, sync } from "../../broker/groups/testing/testCoordinators.ts";
import { CleanedTopic, DAY_MS } from "../../broker/testing/cleanedTopic.ts";
import { fetchRequest, topicRequest } from "../../broker/testing/testCluster.ts";
import { encodeRecordBatch, NO_TOPIC_ID } from "../../wire/index.ts";
import type { ClientRequest, ResponseOf } from "../../wire/index.ts";
import { tableSizes } from "./testing/tableSizes.ts";

const CLIENTS = 16;
const SEGMENT_BYTES = 4_096;
/** These follow a log's stored batches, which are removed a segment at a time, or have a fixed capacity. */
const BOUNDED =
  /^(ReplicaLog\.#(batches|positions)|TransactionIndex\.#aborted|Inflights\.#ring|ReadyLoop\.#last(Synced)?)$/;
/** The size of the fetch session cache, which only new sessions make room in. */
const SESSIONS_MAX = 1_000;
const SESSION_TIMEOUT_MS = 6_000;
const GROUPS = "__consumer_offsets";
const TRANSACTIONS = "__transaction_state";

/** Brokers whose clients each use a connection, group, producer, transactional id and topic only once. */
class ChurnedCluster extends CleanedTopic {
  #connectionCount = 0;
  #closedCount = 0;

  constructor() {
    super(
      {},
      {
        events: false,
        offsetsTopicPartitions: 1,
        transactionTopicPartitions: 1,
        groupInitialRebalanceDelayMs: 0,
        groupConsumerSessionTimeoutMs: SESSION_TIMEOUT_MS,
        transactionAbortIntervalMs: 500,
        producerIdExpirationCheckIntervalMs: 500,
        segmentBytesMax: SEGMENT_BYTES,
        // By default, as in Kafka, a few tombstones do not start a compaction.
        topicDefaults: { "min.cleanable.dirty.ratio": "0" },
        snapshotEntries: 4,
        snapshotTrailingEntries: 0,
      },
    );
    this.createTopic("ledger", 1, 3, 1, { "replication.mode": "raft" });
    for (const keyType of [0, 1]) this.request(1, { api: "findCoordinator", keyType, keys: ["a"] });
    this.runMs(3_000);
    for (let at = 0; at < SESSIONS_MAX; at++) this.#openSession();
  }

  /** Runs a client that abandons everything it has started. */
  visit(name: string): void {
    const groupId = `classic-${name}`;
    const protocols = [{ name: "range", metadata: subscriptionTo("orders") }];
    const member = { groupId, protocols, sessionTimeoutMs: SESSION_TIMEOUT_MS };
    const { generationId, memberId } = this.#send(GROUPS, join("", member), 3);
    this.#send(GROUPS, { ...sync(generationId, memberId), groupId });
    this.#send(GROUPS, commit([0], { groupId, generationId, memberId }), 8);
    this.request(this.#leaderOf(GROUPS), join("", { ...member, groupId: `pending-${name}` }));
    this.#send(GROUPS, {
      api: "consumerGroupHeartbeat",
      groupId: `consumer-${name}`,
      memberId: name,
      memberEpoch: 0,
      instanceId: name,
      rackId: null,
      rebalanceTimeoutMs: SESSION_TIMEOUT_MS,
      subscribedTopicNames: ["orders"],
      subscribedTopicRegex: `${name}.*`,
      serverAssignor: null,
      topicPartitions: [],
    });
    this.#openSession();
    const { producerId } = this.#init(null);
    const transactional = { transactionalId: name, producerId: this.#init(name).producerId };
    const mode = { "replication.mode": producerId % 2 === 0 ? "isr" : "raft" };
    this.#send("orders", topicRequest(name, 1, 3, mode));
    this.runMs(200);
    for (const topic of ["orders", "ledger", name]) {
      this.#produce(topic, { transactionalId: null, producerId });
      this.#produce(topic, transactional);
    }
    const producer = { ...transactional, producerEpoch: 0 };
    this.#send(
      GROUPS,
      { ...commit([0], { groupId: name }), api: "txnOffsetCommit", ...producer },
      5,
    );
    const topics = [{ topic: name, topicId: NO_TOPIC_ID }];
    this.#send("orders", { api: "deleteTopics", topics, timeoutMs: 5_000 });
  }

  /** Closes all connections and lets every expiry pass. Returns the sizes of the tables that remain. */
  settle(): ReadonlyMap<string, number> {
    for (; this.#closedCount < this.#connectionCount; this.#closedCount++) {
      for (const id of this.ids) {
        this.step(id, { kind: "clientDisconnected", connection: this.#closedCount });
      }
    }
    // Offsets expire after their members, and tombstones after the state that they delete.
    for (let round = 0; round < 5; round++) {
      this.wall.startMs += 8 * DAY_MS;
      this.runMs(SESSION_TIMEOUT_MS / 2);
    }
    return tableSizes(this.alive);
  }

  override request(
    ...args: Parameters<CleanedTopic["request"]>
  ): ReturnType<CleanedTopic["request"]> {
    // The base class sends requests before this class has its fields.
    if (#connectionCount in this) this.#connectionCount++;
    return super.request(...args);
  }

  #leaderOf(topic: string): number {
    return this.controller.metadata.partitions.get(`${topic}-0`)!.leader;
  }

  /** Sends a request to the leader of a topic, and expects it to succeed. */
  #send<Request extends ClientRequest>(
    topic: string,
    request: Request,
    version?: number,
  ): ResponseOf<Request["api"]> {
    const pending = this.request(this.#leaderOf(topic), request, version);
    this.runUntil(() => pending.response !== null);
    expect(JSON.stringify(pending.response)).not.toMatch(/"errorCode":[^0]/);
    return pending.response as ResponseOf<Request["api"]>;
  }

  #openSession(): void {
    const partition = { fetchOffset: this.logOf().highWatermark };
    this.request(this.leader, fetchRequest(partition, { sessionEpoch: 0 }), 12);
  }

  #init(transactionalId: string | null): ResponseOf<"initProducerId"> {
    const request = {
      transactionalId,
      transactionTimeoutMs: 2_000,
      producerId: -1,
      producerEpoch: -1,
    };
    return this.#send(TRANSACTIONS, { api: "initProducerId", ...request });
  }

  #produce(
    topic: string,
    { transactionalId, producerId }: { transactionalId: string | null; producerId: number },
  ): void {
    const records = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: -1,
      firstTimestampMs: this.nowMs,
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      isTransactional: transactionalId !== null,
      records: [{ key: null, value: null }],
    });
    const partitions = [{ topic, partition: 0, records }];
    this.#send(
      topic,
      { api: "produce", transactionalId, acks: -1, timeoutMs: 5_000, partitions },
      12,
    );
  }
}

test("no table of a broker depends on the number of past clients, once everything has expired", () => {
  const cluster = new ChurnedCluster();
  for (const name of ["a", "b", "c", "d"]) cluster.visit(name);
  const before = cluster.settle();
  for (let at = 0; at < CLIENTS; at++) cluster.visit(`client-${at}`);
  const grown = (sizes: ReadonlyMap<string, number>): string[] =>
    [...sizes].flatMap(([table, size]) => {
      const growth = size - (before.get(table) ?? 0);
      return growth < CLIENTS || BOUNDED.test(table) ? [] : [`${table} +${growth}`];
    });
  expect(grown(tableSizes(cluster.alive)).join()).toContain("TransactionShard.#entries");
  expect(grown(cluster.settle())).toEqual([]);
  for (const log of cluster.alive.flatMap(({ replicas }) => [...replicas.values()])) {
    const sizeBytes = log.bytesBetween(log.firstOffset, log.logEndOffset);
    expect(sizeBytes, log.key).toBeLessThan(2 * SEGMENT_BYTES);
  }
});
