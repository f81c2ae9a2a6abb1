import { recordRules } from "../../../broker/apis/partitions/recordRules.ts";
import { otherOptionOf } from "../../../broker/topicDefaults.ts";
import { partitionKey } from "../../../metadata/index.ts";
import type { TopicMetadata } from "../../../metadata/index.ts";
import { partitionOfKey } from "../../../sim/client/partitioner.ts";
import { INIT_PRODUCER_ID } from "../../../sim/client/networkClient.ts";
import type { World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../sim/mostUpToDateBroker.ts";
import { BATCH_HEADER_BYTES, encodeRecordBatch, ErrorCode } from "../../../wire/index.ts";
import { FRAME_BYTES_MAX, isRetriable } from "../../../wire/index.ts";
import type { RequestOf } from "../../../wire/index.ts";
import { allDone, Failure } from "./call.ts";
import type { Call } from "./call.ts";
import { isRejectedWith, Rejected, REQUEST_TIMEOUT_MS } from "./client.ts";
import type { Client, Unanswered } from "./client.ts";
import type { Outgoing } from "./newRecord.ts";
import { checkPartition, findTopic, toBroker, toController, toLeader, topicOf } from "./routes.ts";
import { createTopic, readyTopic } from "./topics.ts";

/** Where a record was written. */
export interface RecordPosition {
  readonly partition: number;
  /** -1 with `acks: 0`. */
  readonly offset: number;
}

export interface Delivery {
  readonly acks: 0 | 1 | -1;
  readonly isIdempotent: boolean;
  /** Send one request to this broker, instead of following the leader. */
  readonly node: number | null;
}

/** The size limit of a batch with more than one record. */
const BATCH_BYTES_MAX = 262_144;
/** Upper bounds on the encoding of a record and of a header, apart from their data. */
const RECORD_OVERHEAD_BYTES = 40;
const HEADER_OVERHEAD_BYTES = 10;
/** Leaves room for the other fields of a request. */
const REQUEST_RECORDS_BYTES_MAX = FRAME_BYTES_MAX - 1_024;

/** The errors with which a leader rejects a batch before it appends anything. */
const NOT_APPENDED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** The producer's state for one partition. */
interface Lane {
  readonly topic: TopicMetadata;
  readonly partition: number;
  /** Settles when all earlier writes have ended, which keeps records in the order of their calls. */
  tail: Promise<unknown>;
  /** Null at first, and after a failure has left the next sequence number unknown. */
  stamp: { readonly producerId: number; readonly producerEpoch: 0; baseSequence: number } | null;
}

interface TopicState {
  readonly topicId: string;
  readonly lanes: Map<number, Lane>;
  keylessCount: number;
}

/** Writes records exactly once: a batch is retried only if it is idempotent or was not appended. */
export class Producer {
  readonly #client: Client;
  readonly #topics = new Map<string, TopicState>();
  /** The topics that are being created on first use. */
  readonly #creations = new Map<string, Promise<TopicMetadata>>();
  /** The id with which a lane starts. Null once a lane has given it up, since that lane cannot reuse it. */
  #producerId: number | null = null;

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
    const state = this.#stateOf(topic);
    const byPartition = new Map<number, number[]>();
    for (const [at, { key, partition: chosen }] of records.entries()) {
      const count = topic.partitionCount;
      const partition =
        chosen ?? (key === null ? state.keylessCount++ % count : partitionOfKey(key, count));
      if (!byPartition.has(partition)) byPartition.set(partition, []);
      byPartition.get(partition)!.push(at);
    }
    const positions = Array.from<RecordPosition>({ length: records.length });
    const writes = Array.from(byPartition, ([partition, indexes]) => {
      const lane = state.lanes.get(partition) ?? newLane(topic, partition);
      state.lanes.set(partition, lane);
      const written = lane.tail.then(async (wasWritten) => {
        if (wasWritten === true) call.madeProgress();
        for (const batch of splitIntoBatches(records, indexes, batchBytesMax)) {
          const batchRecords = batch.map((at) => records[at]!);
          const base = await this.#send(call, lane, batchRecords, delivery);
          for (const [delta, at] of batch.entries()) {
            positions[at] = { partition, offset: base === -1 ? -1 : base + delta };
          }
        }
        return true;
      });
      lane.tail = written.catch(() => false);
      return written;
    });
    await allDone(writes);
    return positions;
  }

  /** Forgets all topics, so that records without a key start at partition 0 again. */
  reset(): void {
    this.#topics.clear();
    this.#producerId = null;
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

  #stateOf({ topic, topicId }: TopicMetadata): TopicState {
    let state = this.#topics.get(topic);
    if (state?.topicId !== topicId) {
      state = { topicId, lanes: new Map(), keylessCount: 0 };
      this.#topics.set(topic, state);
    }
    return state;
  }

  /** Resolves to the offset of the first record. */
  async #send(
    call: Call,
    lane: Lane,
    records: readonly Outgoing[],
    delivery: Delivery,
  ): Promise<number> {
    const { acks, isIdempotent, node } = delivery;
    const { partition } = lane;
    const { topic } = lane.topic;
    const route = node === null ? toLeader(lane.topic, partition, acks === -1) : toBroker(node);
    await call.until(route);
    const stamp = isIdempotent ? (lane.stamp ??= await this.#newStamp(call)) : null;
    const batch = encodeBatch(records, call.context.world.wallClockMs, stamp);
    const request: RequestOf<"produce"> = {
      api: "produce",
      transactionalId: null,
      acks,
      timeoutMs: REQUEST_TIMEOUT_MS,
      partitions: [{ topic, partition, records: batch }],
    };
    if (acks === 0) {
      await this.#client.sendOneWay(call, route, request);
      return -1;
    }
    try {
      const { partitions } = await this.#client.request(call, {
        route,
        request,
        subject: `the write to ${partitionKey(topic, partition)}`,
        results: (response) => response.partitions,
        ...(!isIdempotent && { mayRetry: wasNotAppended }),
        ...(node !== null && { mayRetry: () => false }),
      });
      if (stamp !== null) stamp.baseSequence += records.length;
      return partitions[0]!.baseOffset;
    } catch (error) {
      if (stamp !== null) lane.stamp = this.#producerId = null;
      // The leader has lost earlier batches, for example in an unclean election, and does not have this one.
      const hasGap = isRejectedWith(error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
      if (hasGap && stamp?.baseSequence !== 0)
        return await this.#send(call, lane, records, delivery);
      if (!(error instanceof Failure) || isFinal(error)) throw error;
      throw new Failure(`${error.message} The write may or may not have taken effect.`);
    }
  }

  async #newStamp(call: Call): Promise<NonNullable<Lane["stamp"]>> {
    if (this.#producerId === null) {
      const { producerId } = await this.#client.request<"initProducerId">(call, {
        route: toController,
        request: INIT_PRODUCER_ID as RequestOf<"initProducerId">,
        subject: "the request for a producer id",
        results: (response) => [response],
      });
      this.#producerId = producerId;
    }
    return { producerId: this.#producerId, producerEpoch: 0, baseSequence: 0 };
  }
}

function newLane(topic: TopicMetadata, partition: number): Lane {
  return { topic, partition, tail: Promise.resolve(), stamp: null };
}

/** Throws if the broker would reject a record for its partition, size or key. Returns the batch size to use. */
function checkRecords(world: World, topic: TopicMetadata, records: readonly Outgoing[]): number {
  const config = mostUpToDateBroker(world.processes)?.config;
  const option = (name: string): string | undefined => otherOptionOf(topic, config ?? {}, name);
  const limit = Number(option("max.message.bytes") ?? config?.messageBytesMax ?? Infinity);
  const bytesMax = Math.min(limit, REQUEST_RECORDS_BYTES_MAX);
  const { needsKeys } = recordRules(option);
  const name = (at: number): string => (records.length === 1 ? "The record" : `Record ${at}`);
  for (const [at, record] of records.entries()) {
    checkPartition(topic, record.partition ?? 0);
    if (needsKeys && record.key === null) {
      throw new Failure(
        `${name(at)} has no key, which the compacted topic "${topic.topic}" requires.`,
      );
    }
    if (BATCH_HEADER_BYTES + sizeOf(record) <= bytesMax) continue;
    const { length } = encodeBatch([record], 0, null);
    if (length <= bytesMax) continue;
    throw new Failure(
      `${name(at)} is too large: it takes ${length} bytes, but max.message.bytes of topic "${topic.topic}" allows ${bytesMax}.`,
    );
  }
  // A batch never spans segments, and retention deletes only whole segments.
  return Math.min(bytesMax, BATCH_BYTES_MAX, Number(option("segment.bytes") ?? Infinity));
}

/** Splits the indexes of a partition's records. */
function* splitIntoBatches(
  records: readonly Outgoing[],
  indexes: readonly number[],
  bytesMax: number,
): Generator<readonly number[]> {
  let batch: number[] = [];
  let bytes = BATCH_HEADER_BYTES;
  for (const at of indexes) {
    const size = sizeOf(records[at]!);
    if (batch.length > 0 && bytes + size > bytesMax) {
      yield batch;
      batch = [];
      bytes = BATCH_HEADER_BYTES;
    }
    batch.push(at);
    bytes += size;
  }
  yield batch;
}

/** An upper bound on the encoded size. */
function sizeOf({ key, value, headers }: Outgoing): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) {
    bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  }
  return bytes;
}

function encodeBatch(
  records: readonly Outgoing[],
  nowMs: number,
  stamp: Lane["stamp"],
): Uint8Array {
  const firstTimestampMs = records[0]!.timestampMs ?? nowMs;
  return encodeRecordBatch({
    ...stamp,
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs,
    records: records.map(({ key, value, headers, timestampMs = nowMs }) => {
      return { key, value, headers, timestampDeltaMs: timestampMs - firstTimestampMs };
    }),
  });
}

/** Whether the error proves that the batch is not in the log. */
function isFinal(error: Failure): boolean {
  return error instanceof Rejected && (!isRetriable(error.errorCode) || wasNotAppended(error));
}

function wasNotAppended(error: Rejected | Unanswered): boolean {
  return error instanceof Rejected && NOT_APPENDED.has(error.errorCode);
}
