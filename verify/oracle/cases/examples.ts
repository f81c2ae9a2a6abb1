/** One case for each feature of the format. */
import { isrOnly, receive, restart, send, sleep, stop } from "../steps/steps.ts";
import type { Cases } from "../steps/steps.ts";
import {
  batch,
  fetch,
  filledTopic,
  listOffsets,
  metadata,
  produce,
  topic,
} from "../steps/topics.ts";

const SUBSCRIPTION = { message: "ConsumerProtocolSubscription", version: 0, topics: ["$t"] };
const JOIN = {
  groupId: "$g",
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 30_000,
  protocolType: "consumer",
  protocols: [{ name: "range", metadata: SUBSCRIPTION }],
};

export default {
  "produce-and-fetch": [topic("$t"), produce("$t", batch(2)), fetch("$t", 0)],
  "codecs-and-topic-ids": [
    topic("$t"),
    (["gzip", "snappy", "xerial", "lz4", "zstd"] as const).map((codec) =>
      produce("$t", batch(1, { codec }), { quiet: true }),
    ),
    fetch("$t", 0, { version: 13 }),
  ],
  "malformed-batch": [topic("$t"), produce("$t", batch(2, { crc: 0 }))],
  times: [filledTopic("$t"), listOffsets("$t", "T+105")],
  references: [
    topic("$t"),
    send("InitProducerId", 4, { transactionalId: null }, { as: "p", until: { errorCode: "NONE" } }),
    produce("$t", batch(1, { producerId: "@p.producerId", sizeBytes: 200 })),
    fetch("$t", 0),
  ],
  "later-response": [
    topic("$t"),
    fetch("$t", 0, { request: { minBytes: 1, maxWaitMs: 30_000 }, on: "a", as: "f", later: true }),
    sleep(500),
    produce("$t", batch(1), { quiet: true }),
    receive("f", { slowerThanMs: 500 }),
  ],
  group: [
    send("JoinGroup", 9, JOIN, { on: "a", as: "id", quiet: true }),
    send("JoinGroup", 9, { ...JOIN, memberId: "@id.memberId" }, { on: "a", as: "join" }),
    send("Heartbeat", 4, {
      groupId: "$g",
      memberId: "@join.memberId",
      generationId: "@join.generationId+1",
    }),
  ],
  failover: [
    // A Raft group of two cannot lose a member.
    isrOnly,
    filledTopic("$t"),
    stop("leader:$t"),
    listOffsets("$t", -1, { to: "leader:$t", until: { errorCode: "NONE" } }),
    restart,
    metadata("$t", { until: { isrNodes: 2 } }),
  ],
} satisfies Cases;
