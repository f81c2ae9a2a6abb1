import type { BatchData } from "../../protocol/batches.ts";
import { send, settle } from "../../steps/steps.ts";
import type { Cases, Step } from "../../steps/steps.ts";
import { batch, fetch, listOffsets, produce, TIMEOUT_MS, topic } from "../../steps/topics.ts";

const BY_ID = { version: 13 };
const NO_ACKS = { request: { acks: 0 } };

/** One request with the given batches for partitions 0, 1 and so on of each topic. */
function several(version: number, topics: Readonly<Record<string, readonly BatchData[]>>): Step {
  const topicData = Object.entries(topics).map(([name, batches]) => ({
    name,
    partitionData: batches.map((records, index) => ({ index, records })),
  }));
  return send("Produce", version, { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
}

function toId(topicId: string): Step {
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batch(1) }] }];
  return send("Produce", 13, { acks: -1, timeoutMs: TIMEOUT_MS, topicData });
}

export default {
  "acks-0": [topic("$t"), produce("$t", batch(2), NO_ACKS), produce("$t", batch(1))],
  "acks-0-to-follower": [
    topic("$t"),
    produce("$t", batch(1), { ...NO_ACKS, to: 2 }),
    listOffsets("$t", -1, { to: 2 }),
  ],
  "unknown-topic": produce("$t", batch(1)),
  "known-and-unknown-partitions": [
    topic("$t", { partitions: 2 }),
    several(11, { $t: [batch(1), batch(2), batch(3)] }),
  ],
  "one-corrupt-partition": [
    topic("$t", { partitions: 2 }),
    several(11, { $t: [batch(1, { crc: 0 }), batch(2)] }),
  ],
  "two-topics": [topic("$t"), topic("$u"), several(11, { $t: [batch(1)], $u: [batch(2)] })],
  "by-id": [topic("$t"), produce("$t", batch(2), BY_ID), fetch("$t", 0)],
  "by-id-acks-0": [
    topic("$t"),
    produce("$t", batch(2), { ...BY_ID, ...NO_ACKS }),
    produce("$t", batch(1), BY_ID),
  ],
  "by-id-to-follower": [topic("$t"), produce("$t", batch(1), { ...BY_ID, to: 2 })],
  "by-id-several": [
    topic("$t"),
    topic("$u"),
    several(13, { $t: [batch(1), batch(1)], $unknown: [batch(1)], $u: [batch(2)] }),
  ],
  "zero-id": toId("00000000-0000-0000-0000-000000000000"),
  "unknown-id-acks-2": produce("$t", batch(1), { ...BY_ID, request: { acks: 2 } }),
  "id-of-deleted-topic": [
    topic("$t"),
    send("Metadata", 12, { topics: [{ name: "$t" }] }, { as: "old", quiet: true }),
    send("DeleteTopics", 5, { topicNames: ["$t"], timeoutMs: TIMEOUT_MS }, { quiet: true }),
    settle,
    topic("$t"),
    toId("@old.topics.0.topicId"),
  ],
} satisfies Cases;
