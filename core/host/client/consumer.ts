import {
  BATCH_HEADER_BYTES,
  ErrorCode,
  NO_TOPIC_ID,
  offset,
  readBatchHeader,
} from "../../wire/index.ts";
import type { BatchRecord, FetchPartitionResponse, MetadataTopic } from "../../wire/index.ts";
import { decodeCompressedBatch } from "../../wire/codecs.ts";
import { CommandError } from "../terminal/commandError.ts";
import { leaderOf, withRetries, pause, brokerError, Retriable } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";

const WAIT_MS = 500;
const BYTES_MAX = 8_388_608;
const PARTITION_BYTES_MAX = 1_048_576;
/** Kafka, and release 0.2.0 of this broker, store batches of any uncompressed size. */
const UNCOMPRESSED_BYTES_MAX = 268_435_456;

/** Kafka's special ListOffsets timestamps for the start and the end of a log. */
export const EARLIEST = -2;
export const LATEST = -1;
export type Start =
  | { readonly kind: "time"; readonly timestampMs: number }
  | { readonly kind: "offset"; readonly offset: number };

export interface Read {
  readonly partition: number;
  readonly records: readonly BatchRecord[];
  /** The offset after the last record. */
  readonly next: number;
}

/** The consumer's position is before the log start offset or after the log end offset. */
export class OffsetOutOfRange extends CommandError {
  readonly partition: number;
  readonly offset: number;

  constructor(topic: string, partition: number, position: number) {
    super(
      `Offset ${position} of ${topic}-${partition} is out of range: it was deleted or does not exist yet.`,
    );
    this.partition = partition;
    this.offset = position;
  }
}

/** Reads partitions of one topic from their leaders. */
export class Consumer {
  readonly topic: string;
  readonly #cluster: Cluster;
  /** The next offset to fetch, by partition. */
  readonly positions = new Map<number, number>();
  /** Each partition's high watermark in the latest fetch response. */
  readonly #ends = new Map<number, number>();
  #metadata: MetadataTopic | null = null;

  constructor(cluster: Cluster, topic: string) {
    this.#cluster = cluster;
    this.topic = topic;
  }

  async partitions(): Promise<readonly number[]> {
    const { partitions } = await withRetries(() => this.#refreshed());
    return partitions.map(({ partition }) => partition);
  }

  /** Starts reading a partition, and returns the first offset. */
  async begin(partition: number, start: Start): Promise<number> {
    const position =
      start.kind === "offset" ? start.offset : await this.offsetAt(partition, start.timestampMs);
    this.positions.set(partition, position);
    this.#ends.delete(partition);
    return position;
  }

  /**
   * The offset of the first record at or after `timestampMs`, or the end offset if there is none. Also
   * accepts `EARLIEST` and `LATEST`.
   */
  async offsetAt(partition: number, timestampMs: number): Promise<number> {
    return await withRetries(async () => {
      const leader = await this.#findLeader(partition);
      const of = { topic: this.topic, partition, currentLeaderEpoch: -1 as const };
      const { partitions } = await this.#cluster.send(leader, {
        api: "listOffsets",
        replicaId: -1,
        partitions: [{ ...of, timestampMs }],
      });
      const [
        { errorCode, offset: found } = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, offset: -1 },
      ] = partitions;
      if (errorCode !== ErrorCode.NONE) this.#fail(errorCode, partition);
      return found === -1 ? await this.offsetAt(partition, LATEST) : found;
    });
  }

  /** Whether every partition has been read up to its high watermark. */
  get isAtEnd(): boolean {
    for (const [partition, position] of this.positions) {
      const end = this.#ends.get(partition);
      if (end === undefined || position < end) return false;
    }
    return true;
  }

  /** Fetches the available records, waiting briefly if there are none. */
  async poll(): Promise<readonly Read[]> {
    if (this.positions.size === 0) {
      // This happens in a group with more members than partitions.
      await pause(WAIT_MS);
      return [];
    }
    return await withRetries(async () => {
      const byLeader = new Map<number, number[]>();
      for (const partition of this.positions.keys()) {
        const leader = await this.#findLeader(partition);
        byLeader.set(leader, [...(byLeader.get(leader) ?? []), partition]);
      }
      const fetched = await Promise.all(
        Array.from(byLeader, ([leader, partitions]) => this.#fetch(leader, partitions)),
      );
      // Advance only after every fetch succeeds; otherwise a failure of one leader would drop the records
      // fetched from the others.
      const reads = fetched.flat();
      for (const { partition, next } of reads) this.positions.set(partition, next);
      return reads;
    });
  }

  async #fetch(leader: number, partitions: readonly number[]): Promise<readonly Read[]> {
    const topicId = this.#metadata?.topicId ?? NO_TOPIC_ID;
    const epochs = new Map(
      this.#metadata?.partitions.map((one) => [one.partition, one.leaderEpoch]),
    );
    try {
      const response = await this.#cluster.send(leader, {
        api: "fetch",
        replicaId: -1,
        replicaEpoch: -1,
        maxWaitMs: WAIT_MS,
        minBytes: 1,
        maxBytes: BYTES_MAX,
        partitions: partitions.map((partition) => ({
          topic: this.topic,
          topicId,
          partition,
          fetchOffset: offset(this.positions.get(partition) ?? 0),
          // Without the epoch, a former leader would keep serving this consumer as a follower.
          currentLeaderEpoch: epochs.get(partition) ?? -1,
          lastFetchedEpoch: -1 as const,
          maxBytes: PARTITION_BYTES_MAX,
        })),
      });
      if (response.errorCode !== ErrorCode.NONE) throw brokerError(response.errorCode, this.topic);
      return response.partitions.map((result) => this.#read(result));
    } catch (error) {
      this.#metadata = null;
      throw error;
    }
  }

  #read({ partition, errorCode, records: bytes, highWatermark }: FetchPartitionResponse): Read {
    if (errorCode !== ErrorCode.NONE) this.#fail(errorCode, partition);
    const position = this.positions.get(partition) ?? 0;
    this.#ends.set(partition, highWatermark);
    return { partition, ...decodeRecords(bytes, position, `${this.topic}-${partition}`) };
  }

  #fail(errorCode: ErrorCode, partition: number): never {
    this.#metadata = null;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      throw new OffsetOutOfRange(this.topic, partition, this.positions.get(partition) ?? 0);
    }
    throw brokerError(errorCode, `${this.topic}-${partition}`);
  }

  async #refreshed(): Promise<MetadataTopic> {
    this.#metadata ??= await this.#cluster.topic(this.topic);
    return this.#metadata;
  }

  async #findLeader(partition: number): Promise<number> {
    const metadata = await this.#refreshed();
    const found = metadata.partitions.find((one) => one.partition === partition);
    if (found === undefined) {
      throw new CommandError(`${this.topic} has no partition ${partition}.`, 2);
    }
    try {
      return leaderOf(metadata, found);
    } catch (error) {
      if (error instanceof Retriable) this.#metadata = null;
      throw error;
    }
  }
}

/** Marks a control batch, which ends a transaction and holds no user records. */
const CONTROL_BIT = 0x20;

/**
 * Returns the records starting at offset `from`, and the next offset to fetch. The last batch may be
 * incomplete.
 */
export function decodeRecords(
  bytes: Uint8Array,
  from: number,
  partition: string,
): Omit<Read, "partition"> {
  const records: BatchRecord[] = [];
  let next = from;
  for (let at = 0; ;) {
    const header = readBatchHeader(bytes, at);
    if (header === null && next === from && bytes.length - at >= BATCH_HEADER_BYTES) {
      // Apache Kafka stores such a batch, and fetching it again would never make progress.
      const reason = "its header has a number beyond 2^53, such as a timestamp in nanoseconds";
      throw new CommandError(
        `Cannot decode the batch at offset ${from} of ${partition}: ${reason}.`,
      );
    }
    const end = at + (header?.sizeBytes ?? Number.POSITIVE_INFINITY);
    if (header === null || end <= at || end > bytes.length) return { records, next };
    if ((header.attributes & CONTROL_BIT) === 0) {
      const decoded = decodeCompressedBatch(bytes.subarray(at, end), UNCOMPRESSED_BYTES_MAX);
      if (!decoded.ok) {
        // Deliver the earlier records first. The next fetch starts at this batch and throws.
        if (next > from) return { records, next };
        const batch = `offsets ${header.baseOffset} to ${header.lastOffset} of ${partition}`;
        const skip = `To skip the batch, read this partition with --from ${header.lastOffset + 1}.`;
        throw new CommandError(`Cannot decode ${batch}: ${decoded.message}. ${skip}`);
      }
      for (const record of decoded.batch.records) if (record.offset >= from) records.push(record);
    }
    next = header.lastOffset + 1;
    at = end;
  }
}
