import { describe, expect, test } from "vitest";
import { sizeOfParts } from "../../base/bytes.ts";
import { nodeId } from "../../base/ids.ts";
import { isReassigning } from "../../metadata/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { PeerMessage } from "../io.ts";
import { decodePartitionSnapshot } from "../storage/partitionSnapshot.ts";
import { responseTo } from "../testing/clusterRequests.ts";
import { BATCH_BYTES, MovingTopics } from "../testing/movingTopics.ts";

const TARGET = 4;
const BATCHES = 600;
/** Moves the topic in ten seconds. */
const RATE = (BATCHES * BATCH_BYTES) / 10;
const FLUSHED = { snapshotEntries: 2, snapshotTrailingEntries: 0, partitionFlushBytes: 1 };

/** Moves all partitions of one topic to n4, and records the bytes that their leaders send there. */
class Move extends MovingTopics {
  readonly sent: { atUs: number; partition: number; sizeBytes: number }[] = [];
  readonly #numbers: readonly number[];

  /** `leaders` has the only replica of each partition. */
  constructor(mode: string, leaders: number[], config: Partial<BrokerConfig>, batches = BATCHES) {
    super(TARGET, config);
    this.#numbers = [...leaders.keys()];
    const assignments = leaders.map((id, partition) => ({ partition, brokerIds: [nodeId(id)] }));
    const configs = [{ name: "replication.mode", value: mode }];
    const topics = [
      { topic: "a", partitionCount: -1, replicationFactor: -1, assignments, configs },
    ];
    responseTo(this, { api: "createTopics", topics, timeoutMs: 5_000, validateOnly: false });
    this.run(1_000_000);
    for (let left = batches / leaders.length; left > 0; left--) {
      for (const [at, id] of leaders.entries()) this.produce(id, "a", at, "x".repeat(930), -1);
      this.run(10_000);
    }
    this.run(1_000_000);
    this.onOutput = (_, output) => {
      if (output.kind !== "send" || output.to !== TARGET) return;
      for (const [partition, sizeBytes] of this.#recordsIn(output.message))
        if (sizeBytes > 0) this.sent.push({ atUs: this.nowUs, partition, sizeBytes });
    };
  }

  #recordsIn(message: PeerMessage): (readonly [partition: number, sizeBytes: number])[] {
    const numberOf = (group: number): number => group - this.partition("a").group;
    if (message.kind === "response") {
      const partitions = message.response.api === "fetch" ? message.response.partitions : [];
      return partitions.map(({ partition, records }) => [partition, records.length]);
    }
    if (message.kind === "request") {
      const { request } = message;
      return request.api === "copyRecords"
        ? [[numberOf(request.group), request.records.length]]
        : [];
    }
    if (message.group === 0) return [];
    const { entries, snapshot } = message.message;
    const parts = entries.filter(({ type }) => type === "EntryNormal").map(({ data }) => data);
    if (snapshot !== null) parts.push(decodePartitionSnapshot(snapshot.data).batches);
    return [[numberOf(message.group), sizeOfParts(parts)]];
  }

  limit(side: string, rate: number): void {
    this.alter("a", { [`${side}.replication.throttled.replicas`]: "*" });
    this.alter(-1, { [`${side}.replication.throttled.rate`]: rate });
  }

  begin(to = [TARGET]): void {
    const replicas = to.map(nodeId);
    const partitions = this.#numbers.map((partition) => ({ topic: "a", partition, replicas }));
    responseTo(this, { api: "alterPartitionReassignments", timeoutMs: 5_000, partitions });
  }

  override isMoving(): boolean {
    return [...this.controller.metadata.partitions.values()].some(isReassigning);
  }

  /** The most bytes that were sent within one second, wherever it starts. */
  get worstSecond(): number {
    const sums = this.sent.map(({ atUs: fromUs }) =>
      this.sent
        .filter(({ atUs }) => atUs >= fromUs && atUs <= fromUs + 1_000_000)
        .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    );
    return Math.max(0, ...sums);
  }

  /** Expects the move to end close to the time that its rate requires, without a burst. */
  expectSteady(rate: number, seconds: number, messageBytes = BATCH_BYTES): void {
    const tookSeconds = this.secondsToMove(["a"]);
    expect(this.worstSecond).toBeLessThanOrEqual(rate + messageBytes);
    expect(tookSeconds).toBeGreaterThanOrEqual(0.95 * seconds);
    // A held append waits for a heartbeat, a fifth of a second, and a Raft group needs a second to change its voters.
    expect(tookSeconds).toBeLessThanOrEqual(1.2 * seconds + 1);
  }
}

const ledBy = (count: number, leaderCount = 1): number[] =>
  Array.from({ length: count }, (_, at) => 1 + (at % leaderCount));

describe.each<[path: string, mode: string, config: Partial<BrokerConfig>]>([
  ["fetches from memory", "isr", {}],
  ["fetches from segments", "isr", FLUSHED],
  ["appends", "raft", {}],
  ["pieces", "raft", { ...FLUSHED, fetchMaxBytes: 4_000 }],
])("with %s", (_, mode, config) => {
  test.each([
    ["leader", 1],
    ["leader", 100],
    ["follower", 1],
    ["follower", 100],
  ])("no second exceeds the %s's rate by more than a batch (%i partitions)", (side, count) => {
    const move = new Move(mode, ledBy(count), config);
    move.limit(side, RATE);
    move.begin();
    move.expectSteady(RATE, 10);
  });

  test("three leaders together exceed a follower's rate by no more than a batch", () => {
    const move = new Move(mode, ledBy(30, 3), config);
    move.limit("follower", RATE);
    move.begin();
    move.expectSteady(RATE, 10);
  });

  test("batches that are larger than the rate are sent one at a time", () => {
    const move = new Move(mode, ledBy(5), { ...config, fetchMaxBytes: BATCH_BYTES }, 10);
    move.limit("leader", BATCH_BYTES / 2);
    move.begin();
    move.expectSteady(BATCH_BYTES / 2, 20);
  });

  test("every partition gets a turn before any gets its third", () => {
    const move = new Move(mode, ledBy(10), config);
    move.limit("leader", RATE / 2);
    move.begin();
    move.run(2_500_000);
    expect(new Set(move.sent.map(({ partition }) => partition)).size).toBe(10);
  });

  test("neither a pause nor a higher rate leaves credit for a burst", () => {
    const move = new Move(mode, ledBy(20), config);
    move.limit("follower", 0);
    move.begin();
    move.run(5_000_000);
    expect(move.sent).toEqual([]);
    move.limit("follower", 2 * RATE);
    move.run(2_000_000);
    move.limit("follower", RATE / 2);
    move.run(10_000);
    expect(move.worstSecond).toBeLessThanOrEqual(2 * RATE + BATCH_BYTES);
    const sentBytes = move.sent.splice(0).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    // The move pauses until the last second is within the lower rate.
    move.expectSteady(RATE / 2, 1 + (BATCHES * BATCH_BYTES - sentBytes) / (RATE / 2));
  });
});

test("a transfer that a slow disk holds back does not save up credit", () => {
  const move = new Move("isr", ledBy(1), { fetchMaxBytes: RATE / 10 });
  move.limit("leader", RATE);
  move.diskUs.set(TARGET, 500_000);
  move.begin();
  move.run(10_000_000);
  move.diskUs.delete(TARGET);
  move.run(4_000_000);
  move.sent.length = 0;
  move.run(2_000_000);
  const gapsUs = move.sent.slice(1).map(({ atUs }, at) => atUs - move.sent[at]!.atUs);
  expect(move.sent.length).toBeGreaterThan(10);
  expect(Math.max(...gapsUs)).toBeLessThan(300_000);
});

test("the fetches that a follower has replaced get no records", () => {
  const move = new Move("isr", ledBy(50), {}, 200);
  move.limit("leader", RATE / 4);
  move.begin([1, TARGET]);
  move.secondsToMove(["a"]);
  expect(move.sent.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)).toBe(200 * BATCH_BYTES);
});

test("snapshots, which cannot be split, take turns", () => {
  const move = new Move("raft", ledBy(20), FLUSHED);
  move.limit("leader", RATE);
  move.begin();
  move.expectSteady(RATE, 10, (BATCHES / 20) * BATCH_BYTES);
});
