import type { Struct } from "../protocol/codec.ts";
import { CURRENT_EPOCH, deleteRecords, movedTopic } from "../steps/offsets.ts";
import { isrOnly, receive, send, sleep } from "../steps/steps.ts";
import type { Cases, SendOptions, Step, Steps } from "../steps/steps.ts";
import { batch, fetch, filledTopic, produce, topic } from "../steps/topics.ts";
import type { PartitionOptions } from "../steps/topics.ts";

const MIB = 1 << 20;
const quiet = { quiet: true };
/** A follower learns the high watermark with its next fetch. */
const CAUGHT_UP = { to: 2, until: { highWatermark: 9 } };
const EPOCHS = ["leaderEpoch", "partitionLeaderEpoch"];

function filled(offset: number, options?: PartitionOptions): Steps {
  return [filledTopic("$t"), fetch("$t", offset, options)];
}

/** Fetches the given [partition, offset] pairs of one topic. */
function fetchMany(
  positions: readonly (readonly [number, number])[],
  { partitionMaxBytes = MIB, ...request }: Struct = {},
  options: SendOptions = {},
): Step {
  const partitions = positions.map(([partition, fetchOffset]) => ({
    partition,
    fetchOffset,
    partitionMaxBytes,
  }));
  const topics = partitions.length === 0 ? [] : [{ topic: "$t", partitions }];
  return send("Fetch", 12, { topics, ...request }, options);
}

/** Two partitions with three batches of 1,000 bytes each. */
const SIZED: Steps = [
  topic("$t", { partitions: 2 }),
  [0, 0, 0, 1, 1, 1].map((partition) =>
    produce("$t", batch(1, { sizeBytes: 1_000 }), { partition, ...quiet }),
  ),
];
const BOTH = [
  [0, 0],
  [1, 0],
] as const;

function limited(maxBytes: number, partitionMaxBytes: number): Steps {
  return [SIZED, fetchMany(BOTH, { maxBytes, partitionMaxBytes })];
}

const OPENED: Steps = [
  filledTopic("$t", { partitions: 2 }),
  fetchMany(
    [
      [0, 9],
      [1, 0],
    ],
    { sessionEpoch: 0 },
    { as: "s" },
  ),
];
const inSession = (sessionEpoch: number, more: Struct = {}): Struct => ({
  sessionId: "@s.sessionId",
  sessionEpoch,
  ...more,
});
const waiting = (maxWaitMs: number, minBytes = 1) => ({
  request: { minBytes, maxWaitMs },
  slowerThanMs: 0.9 * maxWaitMs,
});

export default {
  "from-start": filled(0),
  "inside-batch": filled(4),
  "at-end": filled(9),
  "past-end": filled(10),
  "negative-offset": filled(-1),
  "unknown-topic": [fetch("$t", 0)],
  "empty-name": [fetch("", 0)],
  "unknown-topic-id": [
    send("Fetch", 13, { topics: [{ topicId: "$t", partitions: [{ partition: 0 }] }] }),
  ],
  "unknown-partition-comes-last": [
    filledTopic("$t"),
    fetchMany(
      [
        [1, 0],
        [0, 6],
      ],
      {},
      { ordered: true },
    ),
  ],
  "partition-named-twice": [
    filledTopic("$t"),
    fetchMany([
      [0, 0],
      [0, 6],
    ]),
  ],
  "debugging-replica-id": [
    filled(0, { request: { replicaId: -2 } }),
    fetch("$t", 6, { version: 18, request: { replicaState: { replicaId: -2 } }, ...CAUGHT_UP }),
  ],
  "client-poses-as-replica": filled(9, { request: { replicaId: 2 } }),
  "read-committed": [
    filled(0, { request: { isolationLevel: 1 } }),
    [9, 10].map((at) => fetch("$t", at, { request: { isolationLevel: 1 } })),
  ],
  "after-deleting": [filledTopic("$t"), deleteRecords("$t", 4, quiet), fetch("$t", 6)],
  versions: [
    topic("$t"),
    produce("$t", batch(3, { codec: "gzip" }), quiet),
    [4, 5, 7, 11, 13, 15, 17, 18].map((version) => fetch("$t", 0, { version })),
  ],
  "v9-zstd-topic": [
    topic("$t", { configs: { "compression.type": "zstd" } }),
    produce("$t", batch(3, { codec: "zstd" }), quiet),
    fetch("$t", 0, { version: 9 }),
  ],

  "limit-partition-exact": limited(MIB, 2_000),
  "limit-partition-inside-batch": limited(MIB, 1_999),
  "limit-partition-below-first-batch": limited(MIB, 100),
  "limit-partition-zero": limited(MIB, 0),
  "limit-request-below-first-batch": limited(100, MIB),
  "limit-request-zero": limited(0, MIB),
  "limit-used-by-incomplete-batch": limited(2_400, 1_500),
  "batch-above-all-limits": [
    topic("$t", { configs: { "max.message.bytes": 4 * MIB } }),
    [batch(1, { sizeBytes: 2 * MIB }), batch(1)].map((one) => produce("$t", one, quiet)),
    fetch("$t", 0, {
      request: { maxBytes: MIB },
      show: ({ responses }) => responses[0].partitions[0].records.length,
    }),
  ],

  "wait-at-end": filled(9, waiting(1_000)),
  "wait-for-min-bytes": filled(6, waiting(1_000, 10_000)),
  "wait-counts-partition-limit": [
    SIZED,
    fetch("$t", 0, { fields: { partitionMaxBytes: 1_000 }, ...waiting(1_000, 2_000) }),
  ],
  "wait-despite-unknown-partition": [
    filledTopic("$t"),
    fetchMany(
      [
        [0, 9],
        [1, 0],
      ],
      waiting(1_000).request,
      { slowerThanMs: 900 },
    ),
  ],
  "no-wait-on-error": filled(100, waiting(10_000)),
  "no-wait-without-partitions": [fetchMany([], waiting(10_000).request, { slowerThanMs: 9_000 })],
  "wait-ends-with-produce": [
    topic("$t"),
    fetch("$t", 0, { request: waiting(20_000).request, on: "a", as: "f", later: true }),
    sleep(300),
    produce("$t", batch(2), quiet),
    receive("f", { slowerThanMs: 15_000 }),
  ],

  "follower-v10": filled(0, { version: 10, to: 2 }),
  "follower-v11": filled(0, { version: 11, ...CAUGHT_UP }),
  "follower-past-end": [isrOnly, filled(10, { to: 2 })],
  "broker-without-replica": [
    topic("$t"),
    [12, 16].map((version) =>
      fetch("$t", 0, { version, to: 3, fields: { currentLeaderEpoch: 5 } }),
    ),
  ],

  "session-sends-changes": [
    OPENED,
    fetchMany([], inSession(1)),
    produce("$t", batch(1), quiet),
    fetchMany([], inSession(2)),
    fetchMany([[0, 10]], inSession(3)),
    deleteRecords("$t", 3, quiet),
    fetchMany([], inSession(4)),
  ],
  "session-repeats-errors": [
    OPENED,
    fetchMany([[0, 99]], inSession(1)),
    fetchMany([], inSession(2)),
    fetchMany([[0, 9]], inSession(3)),
  ],
  "session-forgets": [
    OPENED,
    produce("$t", batch(1), quiet),
    [0, 1].map((at) =>
      fetchMany(
        [],
        inSession(at + 1, { forgottenTopicsData: [{ topic: "$t", partitions: [at] }] }),
      ),
    ),
    fetchMany([], inSession(3)),
  ],
  "session-wrong-epoch": [OPENED, fetchMany([], inSession(2)), fetchMany([], inSession(1))],
  "session-closed": [OPENED, fetchMany([[0, 9]], inSession(-1)), fetchMany([], inSession(1))],
  "session-unknown": [fetchMany([], { sessionId: 0, sessionEpoch: 1 })],
  "session-switches-to-ids": [OPENED, send("Fetch", 13, inSession(1))],
  "session-without-partitions": [fetchMany([], { sessionEpoch: 0 })],
  "session-takes-turns": [
    SIZED,
    fetchMany(BOTH, { sessionEpoch: 0, maxBytes: 1_000 }, { as: "s" }),
    [1, 2, 3].map((epoch) => fetchMany([], inSession(epoch, { maxBytes: 1_000 }))),
  ],

  "epoch-current": [
    movedTopic("$t"),
    fetch("$t", 0, { fields: { currentLeaderEpoch: CURRENT_EPOCH }, mask: EPOCHS }),
  ],
  "epoch-old": [
    movedTopic("$t"),
    [12, 16].map((version) =>
      fetch("$t", 0, { version, fields: { currentLeaderEpoch: 0 }, mask: EPOCHS }),
    ),
  ],
  "epoch-ahead": filled(0, { version: 16, fields: { currentLeaderEpoch: 50 } }),
  "last-epoch-diverges": [movedTopic("$t"), fetch("$t", 5, { fields: { lastFetchedEpoch: 0 } })],
  "last-epoch-past-end": [isrOnly, filled(20, { fields: { lastFetchedEpoch: 0 } })],
  "last-epoch-ahead": filled(3, { fields: { lastFetchedEpoch: 70 } }),
  "last-epoch-of-empty-log": [
    isrOnly,
    topic("$t"),
    fetch("$t", 0, { fields: { lastFetchedEpoch: 0 } }),
  ],
} satisfies Cases;
