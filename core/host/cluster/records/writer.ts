import { recordRules } from "../../../broker/apis/partitions/producedBatch.ts";
import { otherOptionOf } from "../../../broker/topicDefaults.ts";
import { partitionKey } from "../../../metadata/index.ts";
import type { TopicMetadata } from "../../../metadata/index.ts";
import { INIT_PRODUCER_ID } from "../../../sim/client/networkClient.ts";
import type { World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../sim/node/mostUpToDateBroker.ts";
import { ErrorCode, isRetriable } from "../../../wire/index.ts";
import { MESSAGE_BYTES_MAX, oversizedBytes, Producer } from "../../client/producer.ts";
import type { Outgoing, Transport } from "../../client/producer.ts";
import { Failure } from "./call.ts";
import type { Call } from "./call.ts";
import { isRejectedWith, Rejected, REQUEST_TIMEOUT_MS } from "./client.ts";
import type { Client, NoResponse } from "./client.ts";
import { checkPartition, findTopic, toBroker, toController, toLeader, topicOf } from "./routes.ts";
import type { Route } from "./routes.ts";
import { createTopic, readyTopic } from "./topics.ts";

/** Where a record was written. */
export interface RecordPosition {
  readonly partition: number;
  /** -1 with `acks: 0`. */
  readonly offset: number;
}

interface Delivery {
  readonly acks: 0 | 1 | -1;
  readonly isIdempotent: boolean;
  /** Send one request to this broker, instead of following the leader. */
  readonly node: number | null;
}

/** The errors with which a leader rejects a batch before it appends anything. */
const NOT_APPENDED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** Connects a producer for each topic to the cluster's own client. */
export class Writer {
  readonly #client: Client;
  /** By topic name. A topic that was created again gets a new producer. */
  readonly #producers = new Map<
    string,
    { readonly topicId: string; readonly producer: Producer }
  >();
  /** The topics that are being created on first use. */
  readonly #creations = new Map<string, Promise<TopicMetadata>>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Resolves to the position of each record. Nothing is sent unless the topic can accept all of them. */
  async write(
    call: Call,
    name: string,
    records: readonly Outgoing[],
    delivery: Delivery,
  ): Promise<RecordPosition[]> {
    const topic = await this.#topic(call, name);
    const batchBytesMax = checkRecords(call.context.world, topic, records);
    if (this.#producers.get(name)?.topicId !== topic.topicId) {
      this.#producers.set(name, { topicId: topic.topicId, producer: new Producer() });
    }
    const { producer } = this.#producers.get(name)!;
    const transport = inProcessTransport(this.#client, call, topic, delivery);
    const positions = new Map<Outgoing, RecordPosition>();
    await producer.write(transport, topic.partitionCount, records, {
      isIdempotent: delivery.isIdempotent,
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
      return await createTopic(this.#client, call, { topic, ...defaults });
    } catch (error) {
      if (!isRejectedWith(error, ErrorCode.TOPIC_ALREADY_EXISTS)) throw error;
      return await call.until((world) => readyTopic(world, topic));
    }
  }
}

/** Writes a batch exactly once: it is retried only if it is idempotent or was not appended. */
function inProcessTransport(
  client: Client,
  call: Call,
  metadata: TopicMetadata,
  { acks, isIdempotent, node }: Delivery,
): Transport {
  const { topic } = metadata;
  const routeTo = (partition: number): Route =>
    node === null ? toLeader(metadata, partition, acks === -1) : toBroker(node);
  return {
    nowMs: () => call.context.world.wallClockMs,
    async initProducerId() {
      const { producerId, producerEpoch } = await client.request<"initProducerId">(call, {
        route: toController,
        request: INIT_PRODUCER_ID,
        subject: "the request for a producer id",
        results: (response) => [response],
      });
      return { producerId, producerEpoch };
    },
    ready(partition, hasWaited) {
      if (hasWaited) call.madeProgress();
      return call.until(routeTo(partition));
    },
    async produce(partition, records) {
      const route = routeTo(partition);
      const partitions = [{ topic, partition, records }];
      const request = {
        api: "produce",
        transactionalId: null,
        acks,
        timeoutMs: REQUEST_TIMEOUT_MS,
        partitions,
      } as const;
      if (acks === 0) return await client.sendOneWay(call, route, request).then(() => -1);
      try {
        const response = await client.request<"produce">(call, {
          route,
          request,
          subject: `the write to ${partitionKey(topic, partition)}`,
          results: (produced) => produced.partitions,
          ...(!isIdempotent && { mayRetry: wasNotAppended }),
          ...(node !== null && { mayRetry: () => false }),
        });
        return response.partitions[0]!.baseOffset;
      } catch (error) {
        if (!(error instanceof Failure) || isFinal(error)) throw error;
        throw new Failure(`${error.message} The write may or may not have taken effect.`);
      }
    },
    // The leader has lost earlier batches, for example in an unclean election, and does not have this one.
    isSequenceGap: (error) => isRejectedWith(error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER),
  };
}

/** Throws if the broker would reject a record for its partition, size or key. Returns the batch size to use. */
function checkRecords(world: World, topic: TopicMetadata, records: readonly Outgoing[]): number {
  const config = mostUpToDateBroker(world.processes)?.config;
  const option = (name: string): string | undefined => otherOptionOf(topic, config ?? {}, name);
  const limit = Number(option("max.message.bytes") ?? config?.messageBytesMax ?? Infinity);
  const bytesMax = Math.min(limit, MESSAGE_BYTES_MAX);
  const { needsKeys } = recordRules(option);
  const name = (at: number): string => (records.length === 1 ? "The record" : `Record ${at}`);
  for (const [at, record] of records.entries()) {
    checkPartition(topic, record.partition ?? 0);
    if (needsKeys && record.key === null) {
      throw new Failure(
        `${name(at)} has no key, which the compacted topic "${topic.topic}" requires.`,
      );
    }
    const length = oversizedBytes(record, bytesMax);
    if (length === null) continue;
    throw new Failure(
      `${name(at)} is too large: it takes ${length} bytes, but max.message.bytes of topic "${topic.topic}" allows ${bytesMax}.`,
    );
  }
  // A batch never spans segments, and retention deletes only whole segments.
  return Math.min(bytesMax, Number(option("segment.bytes") ?? Infinity));
}

/** Whether the error proves that the batch is not in the log. */
function isFinal(error: Failure): boolean {
  return error instanceof Rejected && (!isRetriable(error.errorCode) || wasNotAppended(error));
}

function wasNotAppended(error: Rejected | NoResponse): boolean {
  return error instanceof Rejected && NOT_APPENDED.has(error.errorCode);
}
