import { leaderEpoch, offset } from "../../base/ids.ts";
import type { LeaderEpoch, NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode, NO_TOPIC_ID } from "../../wire/index.ts";
import type { ClientRequest, FetchPartitionResponse } from "../../wire/index.ts";
import type { ClientHost, ConsumerSettings } from "../clientSide.ts";
import type { ReadRecord, Seek } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import { ISOLATION_LEVELS } from "../isolation.ts";
import { isInvalidMetadata } from "../metadataCache.ts";
import type { MetadataCache } from "../metadataCache.ts";
import { UNRECORDED } from "../networkClient.ts";
import type { ClientParts, NetworkClient } from "../networkClient.ts";
import { consecutiveRuns, readBatches, readRun } from "../records.ts";
import type { ConsumerFact } from "./consumerEvent.ts";

/** The consumer's state for one assigned partition. */
export interface Position {
  readonly partition: number;
  /** The next offset that a poll returns, or -1 if it is not yet known. */
  offset: number;
  /** The ID of the topic that the offset belongs to. A recreated topic has a new ID. */
  topicId: string;
  /** The leader epoch of the last record read (KIP-320). */
  lastEpoch: LeaderEpoch | -1;
  /** The last committed offset, or -1 if there is none. */
  committed: number;
  /** The offset that the leader has found to be out of range, until it is reset. Otherwise -1. */
  outOfRange: number;
  /** Whether a request for this partition is in flight. */
  isInFlight: boolean;
  notBeforeUs: number;
  /** The preferred read replica and its expiry time, or null to read from the leader (KIP-392). */
  readReplica: { readonly node: NodeId; readonly untilUs: number } | null;
}

/** A partition's records from `fromOffset` to `nextOffset`, which may also have gaps at either end. */
export interface Fetched {
  readonly position: Position;
  readonly topicId: string;
  readonly fromOffset: number;
  readonly records: readonly ReadRecord[];
  readonly nextOffset: number;
  readonly leaderEpoch: LeaderEpoch | -1;
}

/** Called by a fetcher. */
export interface FetchListener {
  /** False while the application works on its records. */
  isPolling(): boolean;
  /** A poll would now return something. */
  fetched(): void;
  report(fact: ConsumerFact): void;
  /** A partition has no valid offset, and `auto.offset.reset` is "none". */
  failed(errorCode: ErrorCode): void;
}

const FETCH_MAX_WAIT_MS = 500;
const FETCH_BYTES_MAX = 52_428_800;
const PARTITION_BYTES_MAX = 1_048_576;
/** The timestamps with which ListOffsets asks for either end of a log. */
const TIMESTAMPS = { earliest: -2, latest: -1 };
type ResetPolicy = keyof typeof TIMESTAMPS;

/**
 * Keeps a consumer's positions, and fetches ahead of its polls with one long-polling fetch at a time per broker. As in
 * Kafka, a partition is fetched again once polls have returned all that its last fetch brought, and only inside a poll.
 */
export class Fetcher {
  /** While paused, fetched records are discarded and a poll returns nothing. */
  isPaused = false;
  /** The number of records that polls have returned. */
  readCount = 0;
  readonly #settings: ConsumerSettings;
  readonly #metadata: MetadataCache;
  readonly #listener: FetchListener;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;
  /** Replaced on every assignment, so that responses to earlier requests are ignored. */
  #positions = new Map<number, Position>();
  /** The records that no poll has returned yet, in the order of their arrival. `at` is the index of the next record. */
  readonly #buffered = new Map<Position, { readonly all: Fetched; at: number }>();
  readonly #fetching = new Set<NodeId>();
  #isOver = false;

  constructor(
    settings: ConsumerSettings,
    metadata: MetadataCache,
    listener: FetchListener,
    ...parts: ClientParts
  ) {
    this.#settings = settings;
    this.#metadata = metadata;
    this.#listener = listener;
    [this.#options, this.#host, this.#history, this.#network] = parts;
  }

  get positions(): ReadonlyMap<number, Position> {
    return this.#positions;
  }

  /** Keeps the given positions with their buffered records, and starts the other partitions without an offset. */
  assign(partitions: readonly number[], kept: readonly Position[] = []): void {
    this.#positions = new Map([
      ...partitions.map((each) => [each, newPosition(each)] as const),
      ...kept.map((each) => [each.partition, each] as const),
    ]);
    for (const position of this.#buffered.keys())
      if (this.#positions.get(position.partition) !== position) this.#buffered.delete(position);
  }

  end(): void {
    this.#isOver = true;
    this.assign([]);
  }

  resumeAtCommit(position: Position, committed: number, epoch: number, askedAtUs: number): void {
    position.committed = committed;
    position.lastEpoch = epoch < 0 ? -1 : leaderEpoch(epoch);
    this.#seek(position, committed, "committed", askedAtUs);
  }

  /** The records of the next poll. The positions move only when they are passed to `take`. */
  peek(recordsMax: number): readonly Fetched[] {
    const poll: Fetched[] = [];
    let room = this.isPaused ? 0 : recordsMax;
    for (const [position, { all, at }] of this.#buffered) {
      if (room === 0) break;
      const records = all.records.slice(at, at + room);
      const last = at + records.length < all.records.length ? records.at(-1)! : null;
      const end = last && {
        nextOffset: last.offset + 1,
        leaderEpoch: leaderEpoch(last.leaderEpoch),
      };
      poll.push({ ...all, fromOffset: position.offset, records, ...end });
      room -= records.length;
    }
    return poll;
  }

  take(poll: readonly Fetched[]): void {
    for (const { position, records, nextOffset, leaderEpoch } of poll) {
      const buffered = this.#buffered.get(position);
      if (buffered === undefined) continue;
      buffered.at += records.length;
      if (buffered.at === buffered.all.records.length) this.#buffered.delete(position);
      position.offset = nextOffset;
      position.lastEpoch = leaderEpoch;
      this.readCount += records.length;
      for (const run of consecutiveRuns(records))
        this.#history.reads.push(
          readRun(this.#settings, position.partition, run, this.#host.nowUs),
        );
    }
  }

  fetch(): void {
    if (this.#listener.isPolling()) this.prefetch();
  }

  /** Fetches from each partition whose position is known, and looks up the others, even as a poll returns. */
  prefetch(): void {
    if (this.#isOver || this.isPaused) return;
    const toFind = new Map<NodeId, Position[]>();
    const toFetch = new Map<NodeId, Position[]>();
    let isLost = false;
    const topicId = this.#metadata.topicId(this.#settings.topic);
    for (const position of this.#positions.values()) {
      if (position.isInFlight || position.notBeforeUs > this.#host.nowUs) continue;
      if (this.#buffered.has(position)) continue;
      if (topicId !== NO_TOPIC_ID && position.topicId !== topicId) {
        if (position.topicId !== NO_TOPIC_ID) Object.assign(position, NO_POSITION);
        position.topicId = topicId;
      }
      const leader = this.#metadata.leaderOf(this.#settings.topic, position.partition);
      if (leader === undefined) {
        isLost = true;
        continue;
      }
      const isFound = position.offset >= 0;
      const node = (isFound ? this.#readReplicaOf(position) : null) ?? leader.node;
      if (isFound && this.#fetching.has(node)) continue;
      cached(isFound ? toFetch : toFind, node, () => []).push(position);
    }
    const { autoOffsetReset = "earliest" } = this.#settings;
    for (const [node, positions] of toFind) {
      if (autoOffsetReset === "none") return this.#listener.failed(ErrorCode.OFFSET_OUT_OF_RANGE);
      this.#resetOffsets(node, positions, autoOffsetReset);
    }
    for (const [node, positions] of toFetch) this.#fetchFrom(node, positions);
    if (isLost) this.#metadata.refresh(this.#settings.topic, () => this.#fetchLater(0));
  }

  /**
   * The preferred read replica expires after `metadataMaxAgeUs`, and the consumer then returns to the leader.
   */
  #readReplicaOf(position: Position): NodeId | null {
    const { readReplica } = position;
    if (readReplica !== null && readReplica.untilUs <= this.#host.nowUs)
      position.readReplica = null;
    return position.readReplica?.node ?? null;
  }

  #fetchLater(afterUs: number): void {
    this.#host.startTimer(Math.max(afterUs, this.#options.clientRetryBackoffUs), () => {
      if (this.#isOver) return false;
      this.fetch();
      return true;
    });
  }

  #fetchFrom(node: NodeId, positions: readonly Position[]): void {
    const { topic, rack, isolationLevel = "read_uncommitted" } = this.#settings;
    const topicId = this.#metadata.topicId(topic);
    const fetched = positions.map((position) => {
      position.isInFlight = true;
      const end = this.#history.acknowledgedEnd(partitionKey(topic, position.partition));
      return { position, offset: position.offset, acknowledgedEnd: end };
    });
    const request: ClientRequest = {
      api: "fetch",
      replicaId: -1,
      replicaEpoch: -1,
      maxWaitMs: FETCH_MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: FETCH_BYTES_MAX,
      isolationLevel: ISOLATION_LEVELS[isolationLevel],
      partitions: positions.map(({ partition, offset: next, lastEpoch }) => ({
        topic,
        topicId,
        partition,
        fetchOffset: offset(next),
        currentLeaderEpoch: this.#metadata.leaderOf(topic, partition)?.leaderEpoch ?? -1,
        // Kafka's consumer sends OffsetForLeaderEpoch. This one reads the diverging epoch from the fetch
        // response.
        lastFetchedEpoch: lastEpoch,
        maxBytes: PARTITION_BYTES_MAX,
      })),
      ...(rack === undefined ? {} : { rackId: rack }),
    };
    this.#fetching.add(node);
    this.#network.send(node, request, UNRECORDED, (reply) => {
      this.#fetching.delete(node);
      const response =
        reply.kind === "answered" && reply.response.api === "fetch" ? reply.response : null;
      if (response === null) this.#metadata.forgetNode(node);
      for (const { position, acknowledgedEnd, ...at } of fetched) {
        position.isInFlight = false;
        if (response === null && position.readReplica !== null) {
          position.readReplica = null;
          this.#backOff(position);
        }
        if (this.#positions.get(position.partition) !== position || this.isPaused) continue;
        if (response === null || position.offset !== at.offset) continue;
        const of = (each: FetchPartitionResponse): boolean => each.partition === position.partition;
        const result = response.partitions.find(of);
        if (result === undefined) this.#handleFetchError(position, response.errorCode);
        else this.#fetched(position, result, acknowledgedEnd);
      }
      this.#listener.fetched();
      this.fetch();
    });
  }

  #fetched(position: Position, result: FetchPartitionResponse, acknowledgedEnd: number): void {
    const { client, topic } = this.#settings;
    const { partition } = position;
    const { errorCode, divergingEpoch, highWatermark, preferredReadReplica = -1 } = result;
    if (errorCode !== ErrorCode.NONE) return this.#handleFetchError(position, errorCode, result);
    const { nowUs: atUs } = this.#host;
    if (preferredReadReplica !== -1) {
      const untilUs = atUs + this.#options.metadataMaxAgeUs;
      position.readReplica = { node: preferredReadReplica, untilUs };
      return;
    }
    if (divergingEpoch !== null) {
      this.#seek(position, divergingEpoch.endOffset, "truncated", atUs);
      position.lastEpoch = divergingEpoch.epoch;
      return;
    }
    // A follower's high watermark always lags, so only reads from the leader count as stale.
    if (highWatermark < acknowledgedEnd && position.readReplica === null) {
      const stale = { highWatermark, acknowledgedEnd, atUs };
      this.#history.staleReads.push({ client, topic, partition, ...stale });
    }
    const read = readBatches(result, offset(position.offset));
    if (read.nextOffset <= position.offset) return;
    const all = { ...read, position, topicId: position.topicId, fromOffset: position.offset };
    this.#buffered.set(position, { all, at: 0 });
  }

  #handleFetchError(
    position: Position,
    errorCode: ErrorCode,
    result: FetchPartitionResponse | null = null,
  ): void {
    const { topic } = this.#settings;
    const { partition, readReplica } = position;
    position.readReplica = null;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // The follower may just be lagging, so retry on the leader.
      if (readReplica !== null) return this.#backOff(position);
      position.outOfRange = position.offset;
      position.offset = -1;
      position.lastEpoch = -1;
      return;
    }
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_ID) this.#metadata.forgetTopic(topic);
    const isHinted = this.#metadata.learnLeader(topic, partition, result?.currentLeader ?? null);
    if (isHinted) return;
    if (isInvalidMetadata(errorCode)) this.#metadata.forgetLeader(topic, partition);
    this.#backOff(position);
  }

  #backOff(position: Position): void {
    const { clientRetryBackoffUs } = this.#options;
    position.notBeforeUs = this.#host.nowUs + clientRetryBackoffUs;
    this.#fetchLater(clientRetryBackoffUs);
  }

  /** Applies `auto.offset.reset`, with ListOffsets. */
  #resetOffsets(node: NodeId, positions: readonly Position[], policy: ResetPolicy): void {
    const { topic, isolationLevel } = this.#settings;
    const { nowUs: askedAtUs } = this.#host;
    for (const position of positions) position.isInFlight = true;
    const request: ClientRequest = {
      api: "listOffsets",
      replicaId: -1,
      ...(isolationLevel && { isolationLevel: ISOLATION_LEVELS[isolationLevel] }),
      partitions: positions.map(({ partition }) => ({
        topic,
        partition,
        currentLeaderEpoch: this.#metadata.leaderOf(topic, partition)?.leaderEpoch ?? -1,
        timestampMs: TIMESTAMPS[policy],
      })),
    };
    this.#network.send(node, request, { kind: "listOffsets" }, (reply) => {
      const results =
        reply.kind === "answered" && reply.response.api === "listOffsets"
          ? reply.response.partitions
          : null;
      if (results === null) this.#metadata.forgetNode(node);
      for (const position of positions) {
        position.isInFlight = false;
        if (this.#positions.get(position.partition) !== position) continue;
        const result = results?.find(({ partition }) => partition === position.partition);
        if (result === undefined) this.#backOff(position);
        else if (result.errorCode !== ErrorCode.NONE)
          this.#handleFetchError(position, result.errorCode);
        else this.#reset(position, result.offset, policy, askedAtUs);
      }
      this.fetch();
    });
  }

  #reset(position: Position, toOffset: number, policy: ResetPolicy, askedAtUs: number): void {
    const { partition, outOfRange: fromOffset } = position;
    const isFirst = fromOffset === -1 && position.committed === -1 && position.notBeforeUs === 0;
    position.outOfRange = -1;
    this.#seek(position, toOffset, isFirst ? "start" : "outOfRange", askedAtUs);
    if (fromOffset !== -1 || policy === "latest")
      this.#listener.report({ kind: "positionReset", partition, fromOffset, toOffset, policy });
  }

  #seek(position: Position, to: number, cause: Seek["cause"], askedAtUs: number): void {
    const { client, topic, group } = this.#settings;
    const { partition } = position;
    position.offset = to;
    const seek = { offset: to, cause, askedAtUs, atUs: this.#host.nowUs };
    this.#history.seek({ client, group, topic, partition, ...seek });
  }
}

/** The position in a partition that has not been read and has no committed offset. */
const NO_POSITION = { offset: -1, lastEpoch: -1, committed: -1, outOfRange: -1 } as const;

function newPosition(partition: number): Position {
  const idle = { isInFlight: false, notBeforeUs: 0, readReplica: null };
  return { partition, topicId: NO_TOPIC_ID, ...NO_POSITION, ...idle };
}
