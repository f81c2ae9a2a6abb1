import { deleteRecords, movedTopic } from "../steps/offsets.ts";
import { isrOnly, send } from "../steps/steps.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import { batch, batchAt, filledTopic, listOffsets, produce, topic } from "../steps/topics.ts";
import type { PartitionOptions } from "../steps/topics.ts";

const [LATEST, EARLIEST, MAX_TIMESTAMP] = [-1, -2, -3];
const quiet = { quiet: true };

function lookUp(timestamps: readonly (number | string)[], options?: PartitionOptions): Steps {
  return timestamps.map((timestamp) => listOffsets("$t", timestamp, options));
}

function withTimes(...batches: readonly (readonly number[])[]): Steps {
  return [topic("$t"), batches.map((times) => produce("$t", batchAt(times), quiet))];
}

function inCompressed(codec: "gzip" | "zstd"): Steps {
  return [
    topic("$t"),
    produce("$t", batchAt([0, 10, 20, 30], { codec }), quiet),
    lookUp(["T+15", MAX_TIMESTAMP]),
  ];
}

export default {
  "special-timestamps": [
    filledTopic("$t"),
    [1, 6, 7, 8, 9, 10, 11].map((version) => lookUp([-1, -2, -3, -4, -5, -6, -7], { version })),
  ],
  times: [filledTopic("$t"), lookUp([0, "T+110", "T+111", "T+221"])],
  "time-in-gzip-batch": inCompressed("gzip"),
  "time-in-zstd-batch": inCompressed("zstd"),
  "time-out-of-order": [
    withTimes([50, 10], [20, 300, 100], [200]),
    lookUp(["T+15", "T+90", MAX_TIMESTAMP]),
  ],
  "empty-log": [topic("$t"), lookUp([EARLIEST, LATEST, MAX_TIMESTAMP, 0])],
  "read-committed": [filledTopic("$t"), lookUp([LATEST], { request: { isolationLevel: 1 } })],
  "unknown-topic": lookUp([LATEST, -7]),
  follower: [filledTopic("$t"), lookUp([LATEST], { to: 2 })],
  "debugging-a-follower": [
    isrOnly,
    filledTopic("$t"),
    lookUp([LATEST, EARLIEST], { to: 2, request: { replicaId: -2 } }),
  ],
  "broker-without-replica": [
    topic("$t"),
    lookUp([LATEST], { to: 3, fields: { currentLeaderEpoch: 50 } }),
  ],
  "partition-named-twice": [
    topic("$t", { partitions: 2 }),
    produce("$t", batch(1), quiet),
    send("ListOffsets", 10, {
      replicaId: -1,
      topics: [0, 1, 0].map((partitionIndex) => ({
        name: "$t",
        partitions: [{ partitionIndex, timestamp: LATEST }],
      })),
    }),
  ],
  "known-epoch-old": [movedTopic("$t"), lookUp([LATEST], { fields: { currentLeaderEpoch: 0 } })],
  "epoch-of-earliest": [movedTopic("$t"), lookUp([EARLIEST, 0])],
  "time-of-deleted-record": [filledTopic("$t"), deleteRecords("$t", 4, quiet), lookUp(["T+0"])],
  "time-matches-only-deleted-record": [
    withTimes([500, 10, 20], [30, 600]),
    deleteRecords("$t", 1, quiet),
    lookUp(["T+400"]),
  ],
} satisfies Cases;
