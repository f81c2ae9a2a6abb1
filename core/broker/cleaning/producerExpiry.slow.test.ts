import { describe, expect, test } from "vitest";
import { encodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { BrokerConfig } from "../config.ts";
import { CleanedTopic, DAY_MS } from "../testing/cleanedTopic.ts";
import { produceResult } from "../testing/testCluster.ts";
import { testProducer, TransactionalTopic } from "../testing/transactionalTopic.ts";

const HOUR_MS = 3_600_000;
const CONFIG = { producerIdExpirationCheckIntervalMs: 300, snapshotEntries: 2 };

class Topic extends CleanedTopic {
  constructor(mode: string, config: Partial<BrokerConfig> = {}, options = {}) {
    const all = { "replication.mode": mode, "retention.ms": "-1", ...options };
    super(all, { ...CONFIG, partitionFlushBytes: 1, ...config });
    this.runMs(1_000);
  }

  /** The producer ids that each broker knows. */
  get known(): number[][] {
    return this.ids.map((id) => [...this.logOf(id).producers.states.keys()]);
  }

  /** Sends a producer's first batch. */
  send(producerId: number, firstTimestampMs = this.nowMs): ReturnType<typeof produceResult> {
    const producer = { producerId, producerEpoch: 0, baseSequence: 0 };
    const records = [{ key: new Uint8Array(1), value: new Uint8Array(1) }];
    const batch = { baseOffset: 0, leaderEpoch: -1, firstTimestampMs, ...producer, records };
    const pending = this.produceBatch(this.leader, "orders", 0, encodeRecordBatch(batch), -1);
    this.runUntil(() => pending.response !== null);
    return produceResult(pending);
  }

  skip(ms: number): void {
    this.runMs(700);
    this.wall.startMs += ms;
    this.runMs(1_000);
  }
}

const everywhere = (...ids: number[]): number[][] => [ids, ids, ids];

describe.each(["isr", "raft"])("in %s mode", (mode) => {
  test.each([
    ["a current", 0],
    ["an old", -30 * DAY_MS],
    ["a future", 30 * DAY_MS],
    ["no", null],
  ])("a producer with %s timestamp is kept for a day, across a restart", (_, leadMs) => {
    const topic = new Topic(mode);
    const timestampMs = leadMs === null ? -1 : topic.nowMs + leadMs;
    topic.send(1, timestampMs);
    topic.skip(HOUR_MS);
    topic.restartAll();
    topic.skip(22 * HOUR_MS);
    expect(topic.send(1, timestampMs).baseOffset).toBe(0);
    topic.send(2);
    topic.skip(3 * HOUR_MS);
    expect(topic.known).toEqual(everywhere(2));
  });

  test("a restart does not bring expired producers back", () => {
    const topic = new Topic(mode);
    topic.send(1);
    topic.skip(DAY_MS);
    topic.send(2);
    topic.restartAll();
    expect(topic.known).toEqual(everywhere(2));
  });

  test("a new leader knows a producer whose batch was compacted or deleted, until it expires", () => {
    const options = {
      "cleanup.policy": "compact,delete",
      "retention.ms": `${HOUR_MS}`,
      "segment.bytes": "100",
    };
    const topic = new Topic(mode, {}, options);
    for (const producerId of [1, 2, 3]) topic.send(producerId);
    topic.skip(2 * HOUR_MS);
    topic.pad(6);
    topic.runMs(1_000);
    expect(topic.logOf().firstOffset).toBeGreaterThan(0);
    topic.kill(topic.leader);
    topic.runMs(5_000);
    expect(topic.send(1).baseOffset).toBe(0);
    topic.skip(DAY_MS);
    expect(topic.logOf().producers.states.size).toBe(0);
  });

  test("at the limit, only new producers are rejected, until others expire", () => {
    const topic = new Topic(mode, { producersMax: 2 });
    const results = [1, 2, 3, 1].map((producerId) => topic.send(producerId));
    expect(results.map(({ baseOffset }) => baseOffset)).toEqual([0, 1, -1, 0]);
    expect(results[2]).toMatchObject({
      errorCode: ErrorCode.POLICY_VIOLATION,
      errorMessage: expect.stringContaining("producer.id.expiration.ms"),
    });
    expect(topic.write("key", "no producer id")).toBe(ErrorCode.NONE);
    topic.skip(DAY_MS);
    expect(topic.send(3).baseOffset).toBe(3);
  });

  test("a producer with an open transaction does not expire, but a rejected one does", () => {
    const topic = new TransactionalTopic({ "replication.mode": mode }, CONFIG);
    topic.runMs(1_000);
    topic.add(testProducer(1), "a=1");
    topic.send(testProducer(2), "b=1");
    topic.answer(ErrorCode.INVALID_TXN_STATE);
    const { states, firstBatches } = topic.logOf().producers;
    topic.runMs(1_000);
    expect([...firstBatches.keys()]).toEqual([2]);
    topic.wall.startMs += 2 * DAY_MS;
    topic.runMs(1_000);
    expect([...states.keys(), ...firstBatches.keys()]).toEqual([1]);
  });
});

test("a member of a Raft group that was down forgets the same producers as the others", () => {
  const topic = new Topic("raft");
  topic.send(1);
  const away = topic.ids.find((id) => id !== topic.leader)!;
  topic.kill(away);
  topic.runMs(3_000);
  topic.send(2);
  topic.skip(DAY_MS);
  expect(topic.send(2).baseOffset).toBe(2);
  topic.restart(away);
  topic.runMs(4_000);
  expect(topic.known).toEqual(everywhere(2));
  expect(topic.ids.map((id) => topic.logOf(id).logEndOffset)).toEqual([3, 3, 3]);
});
