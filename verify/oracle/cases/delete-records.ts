import { deleteRecords } from "../steps/offsets.ts";
import { send } from "../steps/steps.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import {
  batch,
  fetch,
  filledTopic,
  listOffsets,
  produce,
  TIMEOUT_MS,
  topic,
} from "../steps/topics.ts";

const earliest = listOffsets("$t", -2);

function before(offset: number): Steps {
  return [filledTopic("$t"), deleteRecords("$t", offset), earliest];
}

function withPolicy(policy: string): Steps {
  return [topic("$t", { configs: { "cleanup.policy": policy } }), deleteRecords("$t", 0)];
}

export default {
  "inside-batch": [before(4), fetch("$t", 3), fetch("$t", 4)],
  all: [before(-1), produce("$t", batch(1)), fetch("$t", 9)],
  "past-end": before(10),
  "negative-offset": before(-2),
  "below-start": [before(4), deleteRecords("$t", 2)],
  "compacted-topic": withPolicy("compact"),
  "compacted-and-deleted-topic": withPolicy("compact,delete"),
  "partition-named-twice": [
    filledTopic("$t"),
    send("DeleteRecords", 2, {
      topics: [{ name: "$t", partitions: [6, 3].map((offset) => ({ partitionIndex: 0, offset })) }],
      timeoutMs: TIMEOUT_MS,
    }),
  ],
  "no-timeout-without-followers": [
    filledTopic("$t", { replicas: [1] }),
    deleteRecords("$t", 3, { request: { timeoutMs: 0 } }),
  ],
  "then-move": [
    before(4),
    send(
      "AlterPartitionReassignments",
      0,
      {
        timeoutMs: TIMEOUT_MS,
        topics: [{ name: "$t", partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }],
      },
      { quiet: true },
    ),
    listOffsets("$t", -2, { to: 2, until: { errorCode: "NONE" } }),
  ],
  follower: [filledTopic("$t"), deleteRecords("$t", 3, { to: 2 })],
  "unknown-partition": [topic("$t"), deleteRecords("$t", 0, { partition: 1 })],
} satisfies Cases;
