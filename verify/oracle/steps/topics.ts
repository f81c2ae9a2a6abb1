/** The steps that cases of all kinds use to create, fill and read topics. */
import type { BatchData, RecordData } from "../protocol/batches.ts";
import type { Struct } from "../protocol/codec.ts";
import { send, settle } from "./steps.ts";
import type { SendOptions, Step, Steps } from "./steps.ts";

export const TIMEOUT_MS = 30_000;

export interface TopicOptions {
  /** Default: 1. */
  readonly partitions?: number;
  /** The replicas of every partition. Default: broker 1 leads, 2 follows, and 3 has no replica. */
  readonly replicas?: readonly number[];
  readonly configs?: Readonly<Record<string, string | number>>;
}

/** Creates a topic, and waits until all brokers know it and its leader serves it. */
export function topic(name: string, options: TopicOptions = {}): Steps {
  const { partitions = 1, replicas = [1, 2], configs = {} } = options;
  const indexes = Array.from({ length: partitions }, (_, at) => at);
  const created = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: indexes.map((partitionIndex) => ({ partitionIndex, brokerIds: replicas })),
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: `${value}` })),
  };
  const ends = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  return [
    send("CreateTopics", 7, { topics: [created], timeoutMs: TIMEOUT_MS }, { quiet: true }),
    settle,
    send(
      "ListOffsets",
      7,
      { replicaId: -1, topics: [{ name, partitions: ends }] },
      { to: replicas[0]!, until: { errorCode: "NONE" }, quiet: true },
    ),
  ];
}

/** Like `topic`, with three batches in partition 0: offsets 0-2 at T+0 to T+20, 3-5 from T+100, 6-8 from T+200. */
export function filledTopic(name: string, options: TopicOptions = {}): Steps {
  const to = options.replicas?.[0] ?? 1;
  return [
    topic(name, options),
    [0, 100, 200].map((ms) => produce(name, batchAt([ms, ms + 10, ms + 20]), { to, quiet: true })),
  ];
}

/** A batch of the given records, or of that many default records. */
export function batch(
  records: number | readonly RecordData[],
  fields: Omit<BatchData, "records"> = {},
): BatchData {
  const list = typeof records === "number" ? Array.from({ length: records }, () => ({})) : records;
  return { records: list, ...fields };
}

/** A batch with one record for each time, in milliseconds after T. */
export function batchAt(
  times: readonly number[],
  fields: Omit<BatchData, "records"> = {},
): BatchData {
  return batch(
    times.map((ms) => ({ timestamp: `T${ms < 0 ? "" : "+"}${ms}` })),
    fields,
  );
}

/** The options of a request for one partition. */
export interface PartitionOptions extends SendOptions {
  readonly version?: number;
  /** Default: 0. */
  readonly partition?: number;
  /** Further fields of the request, such as `acks`. */
  readonly request?: Struct;
  /** Further fields of the request's partition, such as `currentLeaderEpoch`. */
  readonly fields?: Struct;
}

export function produce(
  name: string,
  records: BatchData | readonly BatchData[] | Uint8Array | null,
  { version = 11, partition = 0, request, fields, ...options }: PartitionOptions = {},
): Step {
  const topicData = [{ name, partitionData: [{ index: partition, records, ...fields }] }];
  const body = { acks: -1, timeoutMs: TIMEOUT_MS, topicData, ...request };
  return send("Produce", version, body, options);
}

export function fetch(
  topic: string,
  fetchOffset: number,
  { version = 12, partition = 0, request, fields, ...options }: PartitionOptions = {},
): Step {
  const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1 << 20, ...fields }];
  return send("Fetch", version, { topics: [{ topic, partitions }], ...request }, options);
}

/** `timestamp` is a time such as "T+10", or -1 for the latest offset, -2 for the earliest, and so on. */
export function listOffsets(
  name: string,
  timestamp: number | string,
  { version = 10, partition = 0, request, fields, ...options }: PartitionOptions = {},
): Step {
  const topics = [{ name, partitions: [{ partitionIndex: partition, timestamp, ...fields }] }];
  const body = { replicaId: -1, topics, timeoutMs: TIMEOUT_MS, ...request };
  return send("ListOffsets", version, body, options);
}

/** Describes a topic without creating it, and records only the topic. */
export function metadata(name: string, options: SendOptions = {}): Step {
  const body = { topics: [{ name }], allowAutoTopicCreation: false };
  return send("Metadata", 12, body, { show: ({ topics }) => topics[0], ...options });
}
