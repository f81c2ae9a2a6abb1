/** Differences that `npm run oracle:random` has found. */
import { send, settle } from "../steps/steps.ts";
import type { Cases } from "../steps/steps.ts";
import { batch, fetch, listOffsets, produce, TIMEOUT_MS, topic } from "../steps/topics.ts";

const FROM_START = { fetchOffset: 0, partitionMaxBytes: 1_000 };
const NEW_SESSION = { request: { sessionEpoch: 0 }, version: 17, as: "first", quiet: true };
const SAME_SESSION = { sessionId: "@first.sessionId", sessionEpoch: 1 };
const DELETE = send("DeleteTopics", 5, { topicNames: ["$t"], timeoutMs: TIMEOUT_MS });

export default {
  "session-of-deleted-topic": [
    topic("$t"),
    fetch("$t", 0, NEW_SESSION),
    DELETE,
    settle,
    fetch("$t", 0, { request: SAME_SESSION, version: 17 }),
  ],
  "session-of-recreated-topic": [
    topic("$t"),
    fetch("$t", 0, NEW_SESSION),
    DELETE,
    settle,
    topic("$t"),
    send("Fetch", 17, SAME_SESSION, { mask: ["topicId"] }),
  ],
  "duplicate-with-invalid-record": [
    topic("$t", { configs: { "cleanup.policy": "compact" } }),
    send("InitProducerId", 5, { transactionalId: null }, { as: "p", until: { errorCode: "NONE" } }),
    ["k", null].map((key) =>
      produce("$t", batch([{ key }], { producerId: "@p.producerId", baseSequence: 0 })),
    ),
  ],
  "delete-records-without-cleanup-policy": [
    topic("$t", { configs: { "cleanup.policy": "" } }),
    produce("$t", batch(2), { quiet: true }),
    send("DeleteRecords", 2, {
      topics: [{ name: "$t", partitions: [{ offset: 2 }] }],
      timeoutMs: TIMEOUT_MS,
    }),
  ],
  "fetch-and-forget-last-partition": [
    topic("$t"),
    fetch("$t", 0, { request: { sessionEpoch: 0 }, as: "first", quiet: true }),
    fetch("$t", 0, {
      request: {
        sessionId: "@first.sessionId",
        sessionEpoch: 1,
        forgottenTopicsData: [{ topic: "$t", partitions: [0] }],
      },
    }),
  ],
  "fetch-unknown-partition-before-unknown-id": [
    topic("$t"),
    send("Fetch", 17, {
      topics: [
        { topic: "$t", partitions: [0, 1].map((partition) => ({ partition, ...FROM_START })) },
        { topic: "$u", partitions: [{ partition: 0, ...FROM_START }] },
      ],
    }),
  ],
  "committed-fetch-of-too-large-batch": [
    topic("$t", { partitions: 2 }),
    [0, 1].map((partition) => produce("$t", batch(1), { partition, quiet: true })),
    send("Fetch", 12, {
      isolationLevel: 1,
      topics: [
        {
          topic: "$t",
          partitions: [0, 1].map((partition) => ({ partition, partitionMaxBytes: 1 })),
        },
      ],
    }),
  ],
  "max-timestamp-without-timestamps": [
    topic("$t"),
    [1, 2].map(() => produce("$t", batch([{ timestamp: -1 }, { timestamp: -1 }]), { quiet: true })),
    listOffsets("$t", -3),
  ],
  "deleted-topic-has-id": [
    topic("$t"),
    send("DeleteTopics", 6, { topics: [{ name: "$t" }], timeoutMs: TIMEOUT_MS }),
  ],
  "rejected-commit-creates-group": [
    topic("$t"),
    send("OffsetCommit", 7, {
      groupId: "$g",
      topics: [{ name: "$t", partitions: [{ committedMetadata: "x".repeat(4_097) }] }],
    }),
    send("DeleteGroups", 1, { groupsNames: ["$g"] }, { to: "coordinator:$g" }),
  ],
  "max-timestamp-of-deleted-record": [
    topic("$t"),
    produce("$t", batch([{ timestamp: "T+20" }, { timestamp: "T+10" }]), { quiet: true }),
    send(
      "DeleteRecords",
      2,
      { topics: [{ name: "$t", partitions: [{ offset: 1 }] }], timeoutMs: TIMEOUT_MS },
      { quiet: true },
    ),
    listOffsets("$t", -3),
  ],
} satisfies Cases;
