import type { BatchData, RecordData } from "../../protocol/batches.ts";
import type { Struct } from "../../protocol/codec.ts";
import { sleep } from "../../steps/steps.ts";
import type { Cases, Step, Steps } from "../../steps/steps.ts";
import { batch, batchAt, fetch, filledTopic, listOffsets } from "../../steps/topics.ts";
import { produce, topic } from "../../steps/topics.ts";
import type { TopicOptions } from "../../steps/topics.ts";
import { Producer } from "../../steps/transactions.ts";
import type { Outcome } from "../../steps/transactions.ts";

const DAY = 86_400_000;
const MIB = 1 << 20;
const COMPACT = {
  "cleanup.policy": "compact",
  "segment.ms": 1_000,
  "min.cleanable.dirty.ratio": 0,
};

const written = (records: BatchData): Step => produce("$t", records, { quiet: true });
const startsAt = (offset: number): Step => listOffsets("$t", -2, { until: { offset } });

/** The expiry of a second topic shows that retention has run. */
function spared(records: BatchData, options: TopicOptions = {}): Steps {
  return [
    topic("$t", options),
    written(records),
    filledTopic("$u", { configs: { "retention.ms": 1_000 } }),
    listOffsets("$u", -2, { until: { offset: 9 }, quiet: true }),
    listOffsets("$t", -2),
  ];
}

/** Kafka closes the active segment when it gets a record that is segment.ms newer than its first. */
const roll = (timestamp: string): Step => written(batch([{ key: timestamp, timestamp }]));

function recordsOf({ responses }: Struct): Struct[] {
  return responses[0].partitions[0].records.flatMap(({ records }: Struct) => records);
}

/**
 * The records before `end` that are left once the one at `offset` is gone. Later records are not compared,
 * because Kafka returns one segment per fetch.
 */
function without(offset: number, end: number, show?: () => string): Step {
  return fetch("$t", 0, {
    until: (response) => {
      const records = recordsOf(response);
      return records.length > 0 && records.every((record) => Number(record["offset"]) !== offset);
    },
    show: show ?? ((response) => recordsOf(response).filter((one) => Number(one["offset"]) < end)),
  });
}

function deleted(timestamp: string, configs: TopicOptions["configs"] = {}): Steps {
  const records: RecordData[] = [{}, {}, { key: "k0", value: null }];
  return [
    topic("$t", { configs: { ...COMPACT, ...configs } }),
    written(batch(records.map((record) => ({ ...record, timestamp })))),
    roll("T+5000"),
  ];
}

/** Offsets 0 and 1 are committed, and 3 and 4 have the same keys. Markers have the current time. */
function overwritten(outcome: Outcome): Steps {
  const producer = new Producer(2);
  return [
    topic("$t", { configs: COMPACT }),
    producer.init(),
    producer.transact("commit"),
    producer.transact(outcome),
    roll("T+600000"),
  ];
}

/** Waits until this many records are left of the two that start at `offset`. */
function left(count: number, offset: number): Step {
  const countIn = (response: Struct): number =>
    recordsOf(response).filter((record) => Number(record["offset"]) < offset + 2).length;
  return fetch("$t", offset, { until: (response) => countIn(response) === count, show: countIn });
}

export default {
  "retention-ms": [filledTopic("$t", { configs: { "retention.ms": 1_000 } }), startsAt(9)],
  "retention-bytes": [
    topic("$t", { configs: { "retention.bytes": MIB, "segment.bytes": MIB } }),
    Array.from({ length: 5 }, () => written(batch(1, { sizeBytes: 600_000 }))),
    startsAt(3),
  ],
  "record-without-timestamp-stays": spared(batch([{ timestamp: -1 }])),
  "batch-without-max-timestamp-stays": spared(batch(3, { maxTimestamp: -1 })),
  "log-append-time-counts": spared(batchAt([-30 * DAY]), {
    configs: { "message.timestamp.type": "LogAppendTime" },
  }),
  compaction: [
    topic("$t", { configs: COMPACT }),
    written(batch(3)),
    written(batch(2)),
    roll("T+5000"),
    without(0, 5),
  ],
  "committed-records-supersede": [overwritten("commit"), left(0, 0), left(2, 3)],
  "aborted-records-supersede-nothing": [overwritten("abort"), left(0, 3), left(2, 0)],
  "recent-tombstone-stays": [deleted("T+0"), without(0, 3)],
  "tombstone-with-old-timestamp-stays": [deleted(`T-${2 * DAY}`), without(0, 3)],
  "tombstone-expires": [
    deleted("T+0", { "delete.retention.ms": 100 }),
    without(0, 3, () => "compacted"),
    sleep(500),
    roll("T+10000"),
    without(2, 3),
    // The next record may be in another segment, which takes a fetch of its own.
    fetch("$t", 3, { show: (response) => recordsOf(response).slice(0, 1) }),
  ],
} satisfies Cases;
