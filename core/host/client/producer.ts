import { groupBy } from "../../base/maps.ts";
import { varintSize } from "../../base/varint.ts";
import { INIT_PRODUCER_ID } from "../../clients/networkClient.ts";
import { partitionOfKey } from "../../wire/partitioner.ts";
import {
  BATCH_HEADER_BYTES,
  encodeRecordBatch,
  ErrorCode,
  FRAME_BYTES_MAX,
} from "../../wire/index.ts";
import type { RecordInput } from "../../wire/index.ts";
import { Failure, isRejectedWith, isTransient, Rejected } from "./errors.ts";
import { allDone, ANY_BROKER, except, NO_RETRY, request, withRetries } from "./request.ts";
import type { Acks, DirectTarget, Exchange, RetryOptions, Topic, Transport } from "./request.ts";

/** The size limit of a batch with more than one record. */
const BATCH_BYTES_MAX = 262_144;
/** The largest batch that fits into a request, with room for the other fields. */
export const MESSAGE_BYTES_MAX: number = FRAME_BYTES_MAX - 1_024;
/** Upper bounds on the encoding of a record and of a header, apart from their data. */
const RECORD_OVERHEAD_BYTES = 40;
const HEADER_OVERHEAD_BYTES = 10;
const NO_HEADERS: readonly never[] = [];

/** A record to write. */
export interface Outgoing extends Pick<RecordInput, "key" | "value" | "headers"> {
  /** Default: chosen by the key. */
  readonly partition?: number | undefined;
  /** Default: the transport's time. */
  readonly timestampMs?: number | undefined;
}

/** The id and epoch of an idempotent producer. */
interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A batch that a broker has stored. */
export interface Acknowledged {
  readonly partition: number;
  /** The first record's offset; -1 with acks=0. */
  readonly baseOffset: number;
  readonly records: readonly Outgoing[];
}

export interface WriteOptions {
  readonly partitionCount: number;
  readonly acks: Acks;
  readonly isIdempotent: boolean;
  /** Send each batch once to this broker, instead of following the leader. */
  readonly node?: number | null;
  /** Without idempotence, retry a batch only if the leader has not appended it. */
  readonly avoidsDuplicates?: boolean;
  /** Start a new sequence if the leader has lost earlier batches, for example in an unclean election. */
  readonly outlastsLoss?: boolean;
  /** Whether the records without a key all go to the next partition, instead of to each in turn. */
  readonly isSticky: boolean;
  /** The size limit of a batch, unless it has only one record. */
  readonly batchBytesMax: number;
  readonly onAcknowledged: (batch: Acknowledged) => void;
}

/** The producer's state for one partition. */
interface PartitionState {
  readonly partition: number;
  /** Resolves when all earlier writes have ended, to whether the last one succeeded. */
  tail: Promise<boolean>;
  /** Null at first, and after a failure has left the next sequence number unknown. */
  sequence: (Identity & { baseSequence: number }) | null;
}

/**
 * Writes records to one topic in batches, in the order of the calls within each partition. The batches of an
 * idempotent write are numbered, so that retries create no duplicates (KIP-98).
 */
export class Producer {
  readonly topic: Topic;
  readonly #partitions: PartitionState[] = [];
  /** The id with which a sequence starts. Null once a partition has given it up, since it cannot reuse it. */
  #identity: Identity | null;
  #keylessCount = 0;

  constructor(topic: Topic, identity: Identity | null = null) {
    this.topic = topic;
    this.#identity = identity;
  }

  /** Settles once every partition has stored its records or failed. */
  async write(
    transport: Transport,
    records: readonly Outgoing[],
    options: WriteOptions,
  ): Promise<void> {
    const byPartition = groupBy(
      records,
      (one) => one.partition ?? this.#choosePartition(one, options),
    );
    if (options.isSticky) this.#keylessCount++;
    const writes = Array.from(byPartition, (entry) => this.#enqueue(transport, ...entry, options));
    await allDone(writes);
  }

  #choosePartition({ key }: Outgoing, { partitionCount: count, isSticky }: WriteOptions): number {
    if (key !== null) return partitionOfKey(key, count);
    return (isSticky ? this.#keylessCount : this.#keylessCount++) % count;
  }

  #enqueue(
    transport: Transport,
    partition: number,
    all: readonly Outgoing[],
    options: WriteOptions,
  ): Promise<void> {
    const { isIdempotent, batchBytesMax, onAcknowledged } = options;
    const state = (this.#partitions[partition] ??= {
      partition,
      tail: Promise.resolve(false),
      sequence: null,
    });
    const written = state.tail.then(async (hasWaited) => {
      for (const records of splitIntoBatches(all, Math.min(batchBytesMax, BATCH_BYTES_MAX))) {
        await transport.ready?.(this.#targetOf(partition, options), hasWaited);
        const baseOffset = await (isIdempotent
          ? this.#sendInSequence(transport, state, records, options)
          : this.#send(
              transport,
              partition,
              encodeBatch(records, transport.wallClockMs, null),
              options,
            ));
        onAcknowledged({ partition, baseOffset, records });
      }
    });
    state.tail = written.then(
      () => true,
      () => false,
    );
    return written;
  }

  async #sendInSequence(
    transport: Transport,
    state: PartitionState,
    records: readonly Outgoing[],
    options: WriteOptions,
  ): Promise<number> {
    const sequence = (state.sequence ??= {
      ...(this.#identity ??= await initProducerId(transport)),
      baseSequence: 0,
    });
    try {
      const batch = encodeBatch(records, transport.wallClockMs, sequence);
      const baseOffset = await this.#send(transport, state.partition, batch, options);
      sequence.baseSequence += records.length;
      return baseOffset;
    } catch (error) {
      state.sequence = this.#identity = null;
      const isGap = isRejectedWith(error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
      if (!isGap || sequence.baseSequence === 0 || options.outlastsLoss !== true) throw error;
      return await this.#sendInSequence(transport, state, records, options);
    }
  }

  /** Resolves to the offset of the first record, or to -1 with acks=0. */
  async #send(
    transport: Transport,
    partition: number,
    records: Uint8Array,
    options: WriteOptions,
  ): Promise<number> {
    const { topic } = this.topic;
    const to = this.#targetOf(partition, options);
    const retries = retriesOf(options);
    const exchange: Exchange<"produce"> = {
      to,
      request: {
        api: "produce",
        transactionalId: null,
        acks: options.acks,
        timeoutMs: transport.requestTimeoutMs,
        partitions: [{ topic, partition, records }],
      },
      subject: `the write to ${topic}-${partition}`,
      results: ({ partitions }) => except(partitions, ErrorCode.DUPLICATE_SEQUENCE_NUMBER),
    };
    if (options.acks === 0) {
      await withRetries(transport, () => transport.deliverOneWay(to, exchange.request), retries);
      return -1;
    }
    try {
      return (await request(transport, exchange, retries)).partitions[0]!.baseOffset;
    } catch (error) {
      if (!(error instanceof Failure) || isFinal(error)) throw error;
      throw new Failure(`${error.message} The write may or may not have taken effect.`);
    }
  }

  #targetOf(partition: number, { node = null, acks }: WriteOptions): DirectTarget {
    if (node !== null) return { kind: "broker", node };
    return { kind: "leader", of: this.topic, partition, acks };
  }
}

export async function initProducerId(transport: Transport): Promise<Identity> {
  const { producerId, producerEpoch } = await request<"initProducerId">(transport, {
    to: ANY_BROKER,
    request: INIT_PRODUCER_ID,
    subject: "the request for a producer id",
    results: (response) => [response],
  });
  return { producerId, producerEpoch };
}

function retriesOf({ node = null, isIdempotent, avoidsDuplicates }: WriteOptions): RetryOptions {
  if (node !== null) return NO_RETRY;
  return avoidsDuplicates === true && !isIdempotent ? { mayRetry: wasNotAppended } : {};
}

/** Whether the error proves that the batch is not in the log. */
function isFinal(error: Failure): boolean {
  return wasNotAppended(error) || (!isTransient(error) && error instanceof Rejected);
}

function wasNotAppended(error: Failure): boolean {
  const { LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR } = ErrorCode;
  return isRejectedWith(error, LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR);
}

/** A key or value that may not be encoded yet. */
type Data = string | Uint8Array | null;

/** The size of a batch with only this record, if that exceeds `bytesMax`; otherwise null. Copies nothing. */
export function oversizedBytes(
  record: {
    readonly key: Data;
    readonly value: Data;
    readonly headers?: readonly { readonly key: string; readonly value: Data }[];
  },
  bytesMax: number,
): number | null {
  const { key, value, headers = NO_HEADERS } = record;
  // The attributes and the deltas of timestamp and offset take one byte each.
  let size = 3 + fieldBytes(key) + fieldBytes(value) + varintSize(headers.length);
  for (const header of headers) size += fieldBytes(header.key) + fieldBytes(header.value);
  const batchBytes = BATCH_HEADER_BYTES + varintSize(size) + size;
  return batchBytes > bytesMax ? batchBytes : null;
}

function fieldBytes(data: Data): number {
  if (data === null) return varintSize(-1);
  const length = typeof data === "string" ? Buffer.byteLength(data) : data.length;
  return varintSize(length) + length;
}

function* splitIntoBatches(
  records: readonly Outgoing[],
  bytesMax: number,
): Generator<readonly Outgoing[]> {
  let batch: Outgoing[] = [];
  let bytes = BATCH_HEADER_BYTES;
  for (const record of records) {
    const size = estimateBytes(record);
    if (batch.length > 0 && bytes + size > bytesMax) {
      yield batch;
      batch = [];
      bytes = BATCH_HEADER_BYTES;
    }
    batch.push(record);
    bytes += size;
  }
  yield batch;
}

/** An upper bound on the encoded size. */
function estimateBytes({ key, value, headers = NO_HEADERS }: Outgoing): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) {
    bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  }
  return bytes;
}

function encodeBatch(
  records: readonly Outgoing[],
  nowMs: number,
  sequence: PartitionState["sequence"],
): Uint8Array {
  const firstTimestampMs = records[0]!.timestampMs ?? nowMs;
  return encodeRecordBatch({
    ...sequence,
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs,
    records: records.map(({ key, value, headers = NO_HEADERS, timestampMs = nowMs }) => {
      return { key, value, headers, timestampDeltaMs: timestampMs - firstTimestampMs };
    }),
  });
}
