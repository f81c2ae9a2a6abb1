import { describe, expect, test } from "vitest";
import type { BrokerConfig } from "../config.ts";
import { BATCH_BYTES, MovingTopics } from "../testing/movingTopics.ts";

const LEADER_RATE = "leader.replication.throttled.rate";
const FOLLOWER_RATE = "follower.replication.throttled.rate";
const LEADERS = "leader.replication.throttled.replicas";
const FOLLOWERS = "follower.replication.throttled.replicas";
const ALL_BROKERS = -1;
const BATCHES = 100;
/** Moves one topic in ten seconds. */
const RATE = (BATCHES * BATCH_BYTES) / 10;

const SNAPSHOTS = { snapshotEntries: 20, snapshotTrailingEntries: 2 };
const PIECES = { ...SNAPSHOTS, partitionFlushBytes: 1, fetchMaxBytes: 5_000 };
/** Every way in which records reach a new replica. */
const PATHS: [path: string, mode: string, config: Partial<BrokerConfig>][] = [
  ["fetches from memory", "isr", {}],
  ["fetches from segments", "isr", { partitionFlushBytes: 1 }],
  ["one append", "raft", {}],
  ["many appends", "raft", { fetchMaxBytes: 2_500 }],
  ["a snapshot of unflushed records", "raft", { snapshotEntries: 1, snapshotTrailingEntries: 0 }],
  ["a snapshot of flushed records", "raft", { ...SNAPSHOTS, partitionFlushBytes: 1 }],
  ["pieces", "raft", PIECES],
];

/** Sets the configs that `kafka-reassign-partitions --throttle` sets for a move from n1 and n2 to n4. */
function throttled(mode: string, config: Partial<BrokerConfig>, rate = RATE): MovingTopics {
  const cluster = new MovingTopics(4, config);
  cluster.place("a", mode, [1, 2], BATCHES);
  cluster.alter("a", { [LEADERS]: "0:1,0:2", [FOLLOWERS]: "0:4" });
  for (const node of [1, 2, 4]) cluster.alter(node, { [LEADER_RATE]: rate, [FOLLOWER_RATE]: rate });
  return cluster;
}

function expectAbout(seconds: number, expected: number): void {
  expect(seconds).toBeGreaterThanOrEqual(expected * 0.95);
  expect(seconds).toBeLessThanOrEqual(expected * 1.25);
}

describe.each(PATHS)("with %s in %s mode", (_, mode, config) => {
  test("a move takes as long as its rate requires", () => {
    const cluster = throttled(mode, config);
    cluster.reassign("a", [1, 4]);
    expectAbout(cluster.secondsToMove(["a"]), 10);
  });

  test("a move overtakes a slower producer, and delays none of its writes", () => {
    const cluster = throttled(mode, config, 2 * RATE);
    cluster.reassign("a", [1, 4]);
    let slowestUs = 0;
    const seconds = cluster.secondsToMove(["a"], () => {
      const sentAtUs = cluster.nowUs;
      expect(cluster.write("a")).toBe(0);
      slowestUs = Math.max(slowestUs, cluster.nowUs - sentAtUs);
    });
    expect(seconds).toBeGreaterThan(5);
    expect(seconds).toBeLessThan(15);
    expect(slowestUs).toBeLessThan(50_000);
  });

  test.each([null, 100 * RATE])("a move speeds up as soon as its rate becomes %s", (rate) => {
    const cluster = throttled(mode, config, 1);
    cluster.reassign("a", [1, 4]);
    expect(cluster.secondsToMove(["a"])).toBe(Infinity);
    for (const node of [1, 4]) cluster.alter(node, { [LEADER_RATE]: rate, [FOLLOWER_RATE]: rate });
    expect(cluster.secondsToMove(["a"])).toBeLessThan(2);
  });
});

describe.each(["isr", "raft"])("in %s mode", (mode) => {
  test("a move slows down as soon as its rate is lowered, and can be canceled", () => {
    const cluster = throttled(mode, PIECES);
    const copied = (): number => {
      const log = cluster.broker(4).replicas.get("a-0")!;
      return (log.incoming ?? log).logEndOffset;
    };
    cluster.reassign("a", [1, 4]);
    cluster.run(3_000_000);
    cluster.alter(4, { [FOLLOWER_RATE]: 0 });
    cluster.run(100_000);
    const before = copied();
    cluster.run(40_000_000);
    expect([before > 10, copied()]).toEqual([true, before]);
    cluster.reassign("a", null);
    expect(cluster.secondsToMove(["a"])).toBeLessThan(1);
  });

  test("partition-info names the lower rate and its broker", () => {
    const cluster = throttled(mode, PIECES);
    cluster.reassign("a", [1, 4]);
    cluster.run(1_000_000);
    expect(cluster.awaited("a")).toBe(`n4 to catch up (throttled: ${LEADER_RATE}=${RATE} on n1)`);
    cluster.alter(4, { [FOLLOWER_RATE]: 0 });
    expect(cluster.awaited("a")).toBe(`n4 to catch up (throttled: ${FOLLOWER_RATE}=0 on n4)`);
  });

  test("replicas that the topic does not list are not throttled", () => {
    const cluster = throttled(mode, PIECES);
    cluster.alter("a", { [LEADERS]: "0:2,1:1", [FOLLOWERS]: "0:3" });
    cluster.reassign("a", [1, 4]);
    expect(cluster.secondsToMove(["a"])).toBeLessThan(2);
  });

  test("replicas that are in sync are not throttled", () => {
    const cluster = throttled(mode, PIECES, 0);
    cluster.alter("a", { [LEADERS]: "*", [FOLLOWERS]: "*" });
    const fromUs = cluster.nowUs;
    for (let left = 20; left > 0; left--) expect(cluster.write("a")).toBe(0);
    expect(cluster.nowUs - fromUs).toBeLessThan(1_000_000);
  });

  test("a follower's rate covers all of its leaders", () => {
    const cluster = new MovingTopics(4, PIECES);
    for (const [topic, leader] of Object.entries({ a: 1, b: 2, c: 2 })) {
      cluster.place(topic, mode, [leader], BATCHES / 2);
      cluster.alter(topic, { [FOLLOWERS]: "*" });
    }
    cluster.alter(ALL_BROKERS, { [FOLLOWER_RATE]: RATE });
    for (const topic of ["a", "b", "c"]) cluster.reassign(topic, [4]);
    expectAbout(cluster.secondsToMove(["a", "b", "c"]), 15);
  });
});

test("a leader's rate is shared evenly by its partitions, in whichever mode", () => {
  const cluster = new MovingTopics(4, PIECES);
  cluster.place("a", "raft", [1], 1.5 * BATCHES);
  cluster.place("b", "isr", [1], BATCHES / 2);
  cluster.alter(1, { [LEADER_RATE]: RATE });
  for (const [topic, to] of Object.entries({ a: 3, b: 4 })) {
    cluster.alter(topic, { [LEADERS]: "0:1" });
    cluster.reassign(topic, [1, to]);
  }
  expectAbout(cluster.secondsToMove(["b"]), 10);
  expectAbout(cluster.secondsToMove(["a"]), 10);
});

test("a lagging voter is not throttled, because a commit may need it", () => {
  const cluster = new MovingTopics(5, PIECES);
  cluster.place("a", "raft", [1, 2, 3], 1);
  cluster.alter("a", { [LEADERS]: "*", [FOLLOWERS]: "*" });
  cluster.alter(ALL_BROKERS, { [LEADER_RATE]: 0, [FOLLOWER_RATE]: 0 });
  cluster.kill(3);
  cluster.run(5_000_000);
  for (let left = BATCHES; left > 0; left--) cluster.write("a");
  cluster.restart(3);
  cluster.kill(2);
  cluster.run(8_000_000);
  expect(cluster.write("a")).toBe(0);
});
