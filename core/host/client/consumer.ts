import { cached } from "../../base/maps.ts";
import type { IsolationLevel } from "../../clients/isolation.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { FetchPartitionResponse } from "../../wire/index.ts";
import { leaderOf, partitionOf, pause } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { Failure } from "./errors.ts";
import { decodeRecords, fetchFrom } from "./fetch.ts";
import type { Position, Read } from "./fetch.ts";
import { listOffset } from "./offsets.ts";
import { NO_RETRY, request, withRetries } from "./request.ts";

export type { IsolationLevel };

const WAIT_MS = 500;

export type Start =
  | { readonly kind: "time"; readonly timestampMs: number }
  | { readonly kind: "offset"; readonly offset: number };

/** The consumer's position is before the log start offset or after the log end offset. */
export class OffsetOutOfRange extends Failure {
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
  readonly #isolationLevel: IsolationLevel;
  /** The next offset to fetch, by partition. */
  readonly positions = new Map<number, number>();
  /** Each partition's latest fetch response. `end` is where this consumer's isolation level stops. */
  readonly #ends = new Map<number, { readonly end: number; readonly highWatermark: number }>();
  /** The id of the topic that the positions belong to. */
  #topicId: string | undefined;
  /** Whether the last poll found nothing new. */
  #isIdle = false;

  constructor(cluster: Cluster, topic: string, isolationLevel: IsolationLevel = "read_committed") {
    this.#cluster = cluster;
    this.topic = topic;
    this.#isolationLevel = isolationLevel;
  }

  /** The topic's current partitions. */
  async partitions(): Promise<readonly number[]> {
    const topic = await withRetries(this.#cluster, () => this.#cluster.topic(this.topic));
    this.#topicId ??= topic.topicId;
    return topic.partitions.map(({ partition }) => partition);
  }

  /** Starts reading a partition, and returns the first offset. */
  async begin(partition: number, start: Start): Promise<number> {
    const position =
      start.kind === "offset" ? start.offset : await this.#offsetAt(partition, start.timestampMs);
    this.positions.set(partition, position);
    this.#ends.delete(partition);
    return position;
  }

  /** Whether every partition has been read to its end. An open transaction ends a read of committed records. */
  get isAtEnd(): boolean {
    for (const [partition, position] of this.positions) {
      if (position < (this.#ends.get(partition)?.end ?? Infinity)) return false;
    }
    return true;
  }

  /** The positions at which an open transaction keeps this consumer from the records that follow. */
  get blocked(): readonly (readonly [partition: number, position: number])[] {
    return [...this.positions].filter(([partition, position]) => {
      const { end = Infinity, highWatermark = 0 } = this.#ends.get(partition) ?? {};
      return position >= end && position < highWatermark;
    });
  }

  /** Fetches the available records, waiting briefly if there are none. */
  async poll(): Promise<readonly Read[]> {
    if (this.positions.size === 0) {
      // This happens in a group with more members than partitions.
      await pause(WAIT_MS);
      return [];
    }
    const fetched = await withRetries(this.#cluster, () => this.#fetchFromLeaders());
    // Advance only after every fetch succeeds, or a failure of one would drop the records of the others.
    const reads = fetched.map((one) => this.#read(one));
    this.#isIdle = reads.every(({ partition, next }) => next === this.positions.get(partition));
    for (const { partition, next } of reads) this.positions.set(partition, next);
    return reads;
  }

  async #fetchFromLeaders(): Promise<FetchPartitionResponse[]> {
    const topic = await this.#cluster.cachedTopic(this.topic);
    if (topic.topicId !== (this.#topicId ??= topic.topicId)) {
      throw new Failure(
        `Topic ${this.topic} was deleted and created again. Restart the consumer to read the new topic.`,
      );
    }
    const byLeader = new Map<number, Position[]>();
    for (const [partition, from] of this.positions) {
      const known = partitionOf(topic, partition);
      const leader = leaderOf(topic, known);
      // Without the epoch, a former leader would keep serving this consumer as a follower.
      const position = { partition, from, leaderEpoch: known.leaderEpoch };
      cached(byLeader, leader, () => []).push(position);
    }
    // A leader that waits for records would delay the backlog of the others.
    const maxWaitMs = this.#isIdle || this.isAtEnd ? WAIT_MS : 0;
    const options = { maxWaitMs, isolationLevel: this.#isolationLevel };
    const fetches = Array.from(byLeader, ([node, positions]) => {
      const fetch = fetchFrom({ kind: "broker", node }, topic, positions, options);
      return request(this.#cluster, fetch, NO_RETRY);
    });
    return (await Promise.all(fetches)).flatMap(({ partitions }) => partitions);
  }

  #read(fetched: FetchPartitionResponse): Read {
    const { partition, errorCode, highWatermark, lastStableOffset } = fetched;
    const position = this.positions.get(partition) ?? 0;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
      throw new OffsetOutOfRange(this.topic, partition, position);
    const end = this.#isolationLevel === "read_committed" ? lastStableOffset : highWatermark;
    this.#ends.set(partition, { end, highWatermark });
    return decodeRecords(this.topic, fetched, position);
  }

  async #offsetAt(partition: number, timestampMs: number): Promise<number> {
    const topic = await withRetries(this.#cluster, () => this.#cluster.cachedTopic(this.topic));
    return await listOffset(this.#cluster, topic, partition, timestampMs, this.#isolationLevel);
  }
}
