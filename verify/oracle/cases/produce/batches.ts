import type { BatchData } from "../../protocol/batches.ts";
import { send } from "../../steps/steps.ts";
import type { Cases, Steps } from "../../steps/steps.ts";
import { batch, batchAt, fetch, listOffsets, produce, topic } from "../../steps/topics.ts";
import type { PartitionOptions, TopicOptions } from "../../steps/topics.ts";

type Configs = NonNullable<TopicOptions["configs"]>;
const HOUR = 3_600_000;
const COMPACT = { "cleanup.policy": "compact" };
const APPEND_TIME = { "message.timestamp.type": "LogAppendTime" };
const KEYLESS = [{}, { key: null }, { key: null }];
const LARGE = [{ value: "a".repeat(50_000) }];

function sent(
  records: BatchData | BatchData[],
  configs: Configs = {},
  options: PartitionOptions = {},
): Steps {
  return [topic("$t", { configs }), produce("$t", records, options)];
}

function stored(records: BatchData, configs: Configs = {}): Steps {
  return [sent(records, configs), fetch("$t", 0)];
}

/** Each batch is given as its epoch, first sequence number and record count. */
function sequenced(...batches: (readonly [number, number, number])[]): Steps {
  return [
    topic("$t"),
    send("InitProducerId", 4, { transactionalId: null }, { as: "p", until: { errorCode: "NONE" } }),
    batches.map(([producerEpoch, baseSequence, count]) =>
      produce("$t", batch(count, { producerId: "@p.producerId", producerEpoch, baseSequence })),
    ),
  ];
}

export default {
  "null-and-empty-fields": stored(batch([{ key: null }, { value: null }, { key: "", value: "" }])),
  headers: stored(
    batch([
      {
        headers: [
          ["a", "1"],
          ["a", null],
          ["", ""],
        ],
      },
    ]),
  ),
  "base-offset-not-zero": sent(batch(3, { baseOffset: 100 })),
  "count-too-high-gzip": sent(batch(2, { codec: "gzip", recordCount: 3, lastOffsetDelta: 2 })),
  "last-offset-delta-wrong": sent(batch(3, { lastOffsetDelta: 3 })),
  "offset-deltas-wrong-gzip": stored(batch([{}, { offsetDelta: 7 }], { codec: "gzip" })),
  "not-gzip": sent(batch(3, { codec: "gzip", payload: "not compressed" })),
  "marked-log-append-time": sent(batch(3, { attributes: 8 })),
  control: sent(batch(1, { attributes: 32 })),
  "transactional-without-id": sent(batch(1, { attributes: 16, producerId: 1 })),
  "two-batches": sent([batch(1), batch(1)]),
  truncated: sent(batch(2, { truncateBytes: 1 })),
  "old-format": sent(batch(1, { magic: 1 })),
  "compacted-without-key": sent(batch(KEYLESS), COMPACT),
  v3: sent(batch(2), {}, { version: 3 }),
  v12: sent(batch(2), {}, { version: 12 }),
  "v6-zstd": sent(batch(2, { codec: "zstd" }), {}, { version: 6 }),
  "acks-2": sent(batch(1), {}, { request: { acks: 2 } }),
  "acks-1-timeout-zero": sent(batch(1), {}, { request: { acks: 1, timeoutMs: 0 } }),
  "to-follower": sent(batch(1), {}, { to: 2 }),
  "unknown-partition": sent(batch(1), {}, { partition: 1 }),
  "over-size-limit": sent(batch(1, { sizeBytes: 1_001 }), { "max.message.bytes": 1_000 }),
  "size-counts-compressed": sent(batch(LARGE, { codec: "gzip" }), { "max.message.bytes": 1_000 }),
  "over-segment": sent(batch(1, { sizeBytes: 1_100_000 }), {
    "max.message.bytes": 2_000_000,
    "segment.bytes": 1_048_576,
  }),
  "over-decompressed-limit": sent(batch(LARGE, { codec: "gzip" }), {
    "max.decompressed.message.bytes": 10_000,
  }),
  "too-large-uncompressed": sent(batch(LARGE, { codec: "gzip" }), {
    "max.message.bytes": 1_000,
    "compression.type": "uncompressed",
  }),
  ...Object.fromEntries(
    ["uncompressed", "gzip", "snappy", "lz4", "zstd"].map((type) => [
      `stored-as-${type}`,
      stored(batch(3, { codec: type === "lz4" ? "none" : "lz4" }), { "compression.type": type }),
    ]),
  ),
  "two-hours-ahead": sent(batchAt([0, 2 * HOUR])),
  "over-after-max": sent(batchAt([HOUR / 2]), { "message.timestamp.after.max.ms": 60_000 }),
  "over-before-max": sent(batchAt([0, -2 * HOUR]), { "message.timestamp.before.max.ms": HOUR }),
  "log-append-time": stored(batch(2), APPEND_TIME),
  "max-timestamp-unset": [stored(batch(3, { maxTimestamp: -1 })), listOffsets("$t", "T+5")],
  duplicate: sequenced([0, 0, 2], [0, 0, 2], [0, 2, 1]),
  "sequence-gap": sequenced([0, 0, 2], [0, 3, 1], [0, 2, 1]),
  "same-sequence-other-count": sequenced([0, 0, 3], [0, 0, 2]),
  "old-epoch": sequenced([0, 0, 1], [1, 0, 1], [0, 1, 1]),
  "without-sequence": sequenced([0, -1, 1]),
  "first-batch-overtaken": sequenced([0, 2, 2]),
  "empty-transactional-id": [send("InitProducerId", 4, { transactionalId: "" })],
  "id-without-epoch": [send("InitProducerId", 4, { transactionalId: null, producerId: 5 })],
} satisfies Cases;
