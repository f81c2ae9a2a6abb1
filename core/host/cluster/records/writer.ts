import { recordRules } from "../../../broker/apis/partitions/producedBatch.ts";
import { otherOptionOf } from "../../../broker/topicDefaults.ts";
import type { TopicMetadata } from "../../../metadata/index.ts";
import type { World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { Failure, isRejectedWith } from "../../client/errors.ts";
import { MESSAGE_BYTES_MAX, oversizedBytes, Producer } from "../../client/producer.ts";
import type { Outgoing, WriteOptions } from "../../client/producer.ts";
import type { Call } from "./call.ts";
import { copyRecord } from "./newRecord.ts";
import type { GivenRecord } from "./newRecord.ts";
import { checkPartition, findTopic, topicOf } from "./routes.ts";
import { createTopic, readyTopic } from "./topics.ts";

/** Where a record was written. */
export interface RecordPosition {
  readonly partition: number;
  /** -1 with `acks: 0`. */
  readonly offset: number;
}

type Delivery = Pick<WriteOptions, "acks" | "isIdempotent" | "node">;

/** Keeps a producer for each topic. */
export class Writer {
  /** By topic name. A topic that was created again gets a new producer. */
  readonly #producers = new Map<string, Producer>();
  /** The topics that are being created on first use. */
  readonly #creations = new Map<string, Promise<TopicMetadata>>();

  /** Resolves to the position of each record. Nothing is sent unless the topic can accept all of them. */
  async write(
    call: Call,
    name: string,
    given: readonly GivenRecord[],
    delivery: Delivery,
  ): Promise<RecordPosition[]> {
    const { world } = call.context;
    // The copy cannot wait for the topic, and must not be spent on a record that is too large.
    checkSizes(name, given, messageBytesMaxOf(world, name));
    const records = given.map(copyRecord);
    const topic = await this.#topic(call, name);
    const batchBytesMax = checkRecords(world, topic, records);
    if (this.#producers.get(name)?.topic.topicId !== topic.topicId)
      this.#producers.set(name, new Producer(topic));
    const positions = new Map<Outgoing, RecordPosition>();
    await this.#producers.get(name)!.write(call, records, {
      ...delivery,
      partitionCount: topic.partitionCount,
      avoidsDuplicates: true,
      outlastsLoss: true,
      isSticky: false,
      batchBytesMax,
      onAcknowledged: ({ partition, baseOffset, records: stored }) =>
        stored.forEach((record, at) =>
          positions.set(record, { partition, offset: baseOffset === -1 ? -1 : baseOffset + at }),
        ),
    });
    return records.map((record) => positions.get(record)!);
  }

  /** Forgets all topics, so that records without a key start at partition 0 again. */
  reset(): void {
    this.#producers.clear();
  }

  /** Looks up the topic, or creates it if the cluster creates topics on first use. */
  async #topic(call: Call, name: string): Promise<TopicMetadata> {
    const { autoCreateTopics } = call.context.world.options;
    const found = await call.until((world) =>
      (autoCreateTopics ? findTopic : topicOf)(world, name),
    );
    if (found !== undefined && !this.#creations.has(name)) return found;
    const creation =
      this.#creations.get(name) ??
      this.#create(call, name).finally(() => this.#creations.delete(name));
    this.#creations.set(name, creation);
    return await creation;
  }

  async #create(call: Call, topic: string): Promise<TopicMetadata> {
    try {
      const defaults = { partitionCount: -1, replicationFactor: -1, configs: [] };
      return await createTopic(call, { topic, ...defaults });
    } catch (error) {
      if (!isRejectedWith(error, ErrorCode.TOPIC_ALREADY_EXISTS)) throw error;
      return await call.until((world) => readyTopic(world, topic));
    }
  }
}

/** A topic that no running broker knows may yet be created with any limit. */
function messageBytesMaxOf(world: World, name: string): number {
  const broker = mostUpToDateBroker(world.processes);
  const topic = broker?.metadata.topics.get(name);
  if (broker === null || topic === undefined) return MESSAGE_BYTES_MAX;
  const { config } = broker;
  const limit = otherOptionOf(topic, config, "max.message.bytes") ?? config.messageBytesMax;
  return Math.min(Number(limit ?? Infinity), MESSAGE_BYTES_MAX);
}

const nameOf = (records: readonly unknown[], at: number): string =>
  records.length === 1 ? "The record" : `Record ${at}`;

function checkSizes(
  topic: string,
  records: readonly (GivenRecord | Outgoing)[],
  bytesMax: number,
): void {
  for (const [at, record] of records.entries()) {
    const length = oversizedBytes(record, bytesMax);
    if (length === null) continue;
    throw new Failure(
      `${nameOf(records, at)} is too large: it takes ${length} bytes, but max.message.bytes of topic "${topic}" allows ${bytesMax}.`,
    );
  }
}

/** Throws if the broker would reject a record for its partition, size or key. Returns the batch size to use. */
function checkRecords(world: World, topic: TopicMetadata, records: readonly Outgoing[]): number {
  const config = mostUpToDateBroker(world.processes)?.config;
  const option = (name: string): string | undefined => otherOptionOf(topic, config ?? {}, name);
  const { needsKeys } = recordRules(option);
  for (const [at, record] of records.entries()) {
    checkPartition(topic, record.partition ?? 0);
    if (needsKeys && record.key === null) {
      throw new Failure(
        `${nameOf(records, at)} has no key, which the compacted topic "${topic.topic}" requires.`,
      );
    }
  }
  const bytesMax = messageBytesMaxOf(world, topic.topic);
  checkSizes(topic.topic, records, bytesMax);
  // A batch never spans segments, and retention deletes only whole segments.
  const segmentBytes = option("internal.segment.bytes") ?? option("segment.bytes");
  return Math.min(bytesMax, Number(segmentBytes ?? Infinity));
}
