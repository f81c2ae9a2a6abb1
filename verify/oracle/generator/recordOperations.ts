import type { BatchData, Codec, RecordData } from "../protocol/batches.ts";
import type { Struct } from "../protocol/codec.ts";
import { send, sleep } from "../steps/steps.ts";
import type { SendOptions } from "../steps/steps.ts";
import { TIMEOUT_MS } from "../steps/topics.ts";
import type { Draw, Model, Operation, ProducerModel } from "./model.ts";

const CODECS: readonly Codec[] = ["gzip", "snappy", "xerial", "lz4", "zstd"];
const MAX_TIMESTAMP = -3;
const HALF_HOUR_MS = 1_800_000;

function timestamp(draw: Draw): string {
  return `T+${10 * draw.between(0, 20)}`;
}

function record(draw: Draw): RecordData {
  const unusual = draw.pick<number | string>(-1, `T-${HALF_HOUR_MS}`, `T+${HALF_HOUR_MS}`);
  return {
    timestamp: draw.oneIn(20) ? unusual : timestamp(draw),
    ...draw.sometimes(10, { key: draw.pick(null, "") }),
    ...draw.sometimes(8, { value: draw.pick(null, "") }),
    ...draw.sometimes(8, { headers: [["h", draw.pick("x", "", null)] as const] }),
  };
}

/** Usually the producer's next batch, and otherwise a duplicate, a gap or another epoch. */
function sequenced(
  producer: ProducerModel,
  key: string,
  records: RecordData[],
  draw: Draw,
): BatchData {
  if (draw.oneIn(12)) {
    producer.epoch++;
    if (!draw.oneIn(4)) producer.sent.clear();
  }
  const sent = producer.sent.get(key) ?? [];
  const [lastSequence, lastCount] = sent.at(-1) ?? [0, 0];
  const next = lastSequence + lastCount;
  const batch = {
    records,
    producerId: `@${producer.name}.producerId`,
    producerEpoch: producer.epoch,
  };
  // The response to a duplicate with invalid records differs deliberately.
  const mayRepeat = (baseSequence: number, length: number): BatchData => {
    const valid = Array.from({ length }, () => ({ timestamp: timestamp(draw) }));
    return { ...batch, baseSequence, records: valid };
  };
  if (sent.length > 0 && draw.oneIn(4)) return mayRepeat(...draw.pick(...sent));
  if (draw.oneIn(8)) return mayRepeat(draw.between(0, next + 2), records.length);
  if (producer.epoch > 0 && draw.oneIn(6)) {
    return { ...batch, baseSequence: next, producerEpoch: producer.epoch - 1 };
  }
  producer.sent.set(key, [...sent, [next, records.length]]);
  return { ...batch, baseSequence: next };
}

/** Sometimes a broker that has no replica. */
function destination({ setting }: Model, draw: Draw): SendOptions {
  return setting.brokers >= 3 && draw.oneIn(12) ? { to: 3 } : {};
}

/** In Raft mode, a leader epoch is a term, so the same number means something else. */
function epochField(name: string, { setting }: Model, draw: Draw): Struct {
  return setting.isRaft ? {} : draw.sometimes(4, { [name]: draw.pick(0, 0, 0, 1) });
}

function offsetIn({ topics }: Model, topic: string, partition: number, draw: Draw): number {
  const end = topics.get(topic)?.ends[partition] ?? 0;
  return draw.pick(0, end, draw.between(0, end), draw.between(0, end + 1));
}

export const initProducer: Operation = (model) => {
  const name = model.name("producer");
  model.producers.push({ name, epoch: 0, sent: new Map() });
  const options = { as: name, until: { errorCode: "NONE" } };
  return send("InitProducerId", 5, { transactionalId: null }, options);
};

export const produce: Operation = (model, draw) => {
  const isIdempotent = model.producers.length > 0 && !draw.oneIn(4);
  const producer = isIdempotent ? draw.pick(...model.producers) : null;
  const topicData = draw.topics().map((name) => ({
    name,
    partitionData: draw.partitions(model, name).map((index) => {
      const list = Array.from({ length: draw.pick(1, 1, 2, 3, 5) }, () => record(draw));
      const records: BatchData = {
        ...(producer ? sequenced(producer, `${name} ${index}`, list, draw) : { records: list }),
        ...draw.sometimes(3, { codec: draw.pick(...CODECS) }),
        ...draw.sometimes(12, { sizeBytes: 2_000 }),
      };
      const ends = model.topics.get(name)?.ends ?? [];
      ends[index] = (ends[index] ?? 0) + records.records.length;
      return { index, records };
    }),
  }));
  // With acks=1, the high watermark would depend on the follower's speed.
  const acks = model.setting.brokers === 1 ? draw.pick(-1, 1) : -1;
  const body = { acks, timeoutMs: TIMEOUT_MS, topicData };
  // The time in the response to a duplicate differs deliberately.
  const options = { ...destination(model, draw), ...(producer && { omit: ["logAppendTimeMs"] }) };
  // With LogAppendTime, the result of a search would depend on whether two batches share a millisecond.
  return [sleep(2), send("Produce", draw.version("Produce"), body, options)];
};

function fetchedTopics(model: Model, draw: Draw): Struct[] {
  return draw.topics().map((topic) => ({
    topic,
    partitions: draw.partitions(model, topic).map((partition) => ({
      partition,
      fetchOffset: offsetIn(model, topic, partition, draw),
      // Other limits would depend on the size to which a broker compresses a batch.
      partitionMaxBytes: draw.pick(1 << 20, 1 << 20, 1 << 20, 1, 0),
      ...epochField("currentLeaderEpoch", model, draw),
      ...epochField("lastFetchedEpoch", model, draw),
    })),
  }));
}

export const fetch: Operation = (model, draw) => {
  const body = {
    topics: fetchedTopics(model, draw),
    ...draw.sometimes(3, { isolationLevel: 1 }),
    ...draw.sometimes(6, { maxBytes: draw.pick(0, 1) }),
    ...draw.sometimes(6, { minBytes: 1, maxWaitMs: 10 }),
  };
  return send("Fetch", draw.version("Fetch"), body, destination(model, draw));
};

export const fetchInSession: Operation = (model, draw) => {
  const { session } = model;
  if (session === null || draw.oneIn(8)) {
    const [name, version] = [model.name("session"), draw.version("Fetch", 7)];
    model.session = { name, version, epoch: 0 };
    const body = { sessionEpoch: 0, topics: fetchedTopics(model, draw) };
    return send("Fetch", version, body, { as: name });
  }
  return send("Fetch", session.version, {
    sessionId: `@${session.name}.sessionId`,
    sessionEpoch: draw.oneIn(10) ? draw.pick(-1, session.epoch + 2) : ++session.epoch,
    topics: draw.oneIn(2) ? fetchedTopics(model, draw) : [],
    ...draw.sometimes(5, { forgottenTopicsData: [{ topic: "$t", partitions: [draw.pick(0, 1)] }] }),
  });
};

function specialTimestamp({ topics }: Model, topic: string, draw: Draw): number {
  const special = draw.pick(-1, -1, -2, -2, MAX_TIMESTAMP, MAX_TIMESTAMP, -4, -5, -6, 0);
  // Kafka may find the maximum in a deleted record, which is a deliberate difference.
  return special === MAX_TIMESTAMP && topics.get(topic)?.hasDeletedRecords ? -1 : special;
}

export const listOffsets: Operation = (model, draw) => {
  const topics = draw.topics().map((name) => ({
    name,
    partitions: draw.partitions(model, name).map((partitionIndex) => ({
      partitionIndex,
      timestamp: draw.oneIn(2) ? timestamp(draw) : specialTimestamp(model, name, draw),
      ...epochField("currentLeaderEpoch", model, draw),
    })),
  }));
  const body = { replicaId: -1, isolationLevel: draw.pick(0, 1), topics, timeoutMs: TIMEOUT_MS };
  return send("ListOffsets", draw.version("ListOffsets"), body, destination(model, draw));
};

export const endOfEpoch: Operation = (model, draw) => {
  if (model.setting.isRaft) return [];
  const topics = draw.topics().map((topic) => ({
    topic,
    partitions: draw.partitions(model, topic).map((partition) => ({
      partition,
      leaderEpoch: draw.pick(0, 0, 1, -1),
      ...epochField("currentLeaderEpoch", model, draw),
    })),
  }));
  const api = "OffsetForLeaderEpoch";
  return send(api, draw.version(api), { replicaId: -1, topics }, destination(model, draw));
};

export const deleteRecords: Operation = (model, draw) => {
  const topics = draw.topics().map((name) => ({
    name,
    partitions: draw.partitions(model, name).map((partitionIndex) => ({
      partitionIndex,
      offset: draw.oneIn(6) ? -1 : offsetIn(model, name, partitionIndex, draw),
    })),
  }));
  for (const { name } of topics) {
    const topic = model.topics.get(name);
    if (topic !== undefined) topic.hasDeletedRecords = true;
  }
  const body = { topics, timeoutMs: TIMEOUT_MS };
  return send("DeleteRecords", draw.version("DeleteRecords"), body, destination(model, draw));
};

export const describeProducers: Operation = (model, draw) => {
  const topics = draw
    .topics()
    .map((name) => ({ name, partitionIndexes: draw.partitions(model, name) }));
  return send("DescribeProducers", 0, { topics }, destination(model, draw));
};
