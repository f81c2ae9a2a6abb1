import { leaderEpoch, offset } from "../../base/ids.ts";
import type { LeaderEpoch, NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode, NO_TOPIC_ID } from "../../wire/index.ts";
import type { ClientRequest, ClientResponse, FetchPartitionResponse } from "../../wire/index.ts";
import type { AssignmentChange, ReadRecord, Reply, RequestFacts, Seek } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost, ConsumerSettings, Program } from "../clientSide.ts";
import type { ConsumerProbe } from "../clientProbe.ts";
import { GroupMember } from "./groupMember.ts";
import type { Member, MemberListener } from "./groupMember.ts";
import { IncrementalMember } from "./incrementalMember.ts";
import { ISOLATION_LEVELS } from "../isolation.ts";
import { isInvalidMetadata, MetadataCache } from "../metadataCache.ts";
import { readBatches, valueName } from "../records.ts";
import { UNRECORDED } from "../networkClient.ts";
import type { NetworkClient } from "../networkClient.ts";

/** The consumer's state for one assigned partition. */
interface Position {
  readonly partition: number;
  /** The next offset to read, or -1 if it is not yet known. */
  offset: number;
  /** The ID of the topic that the offset belongs to. A recreated topic has a new ID. */
  topicId: string;
  /** The leader epoch of the last record read (KIP-320). */
  lastEpoch: LeaderEpoch | -1;
  /** The last committed offset, or -1 if there is none. */
  committed: number;
  /** Whether a request for this partition is in flight. */
  isInFlight: boolean;
  notBeforeUs: number;
  /** The preferred read replica and its expiry time, or null to read from the leader (KIP-392). */
  readReplica: { readonly node: NodeId; readonly untilUs: number } | null;
}

/** Takes a group member's records, and commits their offsets in its place. */
export interface RecordSink {
  received(partition: number, records: readonly ReadRecord[]): void;
  /** Called before the member gives up its partitions. The sink ends its work on them and calls `then`. */
  revoked(then: () => void): void;
}

const FETCH_MAX_WAIT_MS = 500;
const FETCH_BYTES_MAX = 52_428_800;
const PARTITION_BYTES_MAX = 1_048_576;
const EARLIEST = -2;

/**
 * A consumer that behaves like Kafka's, with one long-polling fetch at a time per broker. Without a group, it
 * reads all partitions from the beginning. In a group, it reads its assigned partitions from the committed
 * offsets and commits its progress.
 */
export class Consumer implements Program {
  onOver: (isPoisoned?: boolean) => void = () => {};
  readonly #settings: ConsumerSettings;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;
  readonly #metadata: MetadataCache;
  readonly #member: Member | null;
  readonly #sink: RecordSink | null;
  /** Replaced on every assignment, so that responses to earlier requests are ignored. */
  #positions = new Map<number, Position>();
  readonly #fetching = new Set<NodeId>();
  #state: "running" | "failed" | "stopping" | "over" = "running";
  #errorCode: ErrorCode | null = null;
  /** True during the final commit before a revocation, when fetched records are discarded. */
  #isPaused = false;
  #isCommitting = false;
  /** Called when the in-flight commit completes. */
  #afterCommit: (() => void) | null = null;
  #readCount = 0;

  constructor(
    settings: ConsumerSettings,
    options: RunOptions,
    host: ClientHost,
    history: HistoryLog,
    network: NetworkClient,
    sink: RecordSink | null = null,
  ) {
    const { group, topic } = settings;
    this.#settings = settings;
    this.#options = options;
    this.#host = host;
    this.#history = history;
    this.#network = network;
    this.#sink = sink;
    this.#metadata = new MetadataCache(options, host, network);
    this.#metadata.want([topic]);
    const listener: MemberListener = {
      assigned: (partitions) => this.#assigned(partitions),
      revoked: (then, isKept) => this.#revoked(then, isKept),
      failed: (errorCode) => this.#failed(errorCode),
    };
    const Membership = settings.groupProtocol === "consumer" ? IncrementalMember : GroupMember;
    this.#member =
      group === null
        ? null
        : new Membership({
            group,
            topic,
            options,
            host,
            network,
            metadata: this.#metadata,
            listener,
          });
    if (group === null) this.#assignAll();
    else if (sink === null) this.#scheduleAutoCommit();
    this.#scheduleRefresh();
    this.#recordAssignment("started");
  }

  get isOver(): boolean {
    return this.#state === "over";
  }

  get probe(): ConsumerProbe {
    const { client, topic, group, groupProtocol, isolationLevel } = this.#settings;
    const state = this.#state === "running" ? (this.#member?.state ?? "stable") : this.#state;
    return {
      kind: "consumer",
      client,
      topic,
      group,
      state: state === "over" ? "stopping" : state,
      ...(this.#errorCode !== null && { errorCode: this.#errorCode }),
      memberId: this.#member?.memberId ?? "",
      generation: this.#member?.generation ?? -1,
      ...(this.#member?.heartbeat && { heartbeat: this.#member.heartbeat }),
      assigned: [...this.#positions.values()].map(({ partition, offset: position }) => ({
        partition,
        position,
      })),
      readCount: this.#readCount,
      ...(groupProtocol && { groupProtocol }),
      ...(isolationLevel && { isolationLevel }),
    };
  }

  /** A crashed member sends no LeaveGroup, so its group waits for the session timeout. */
  stop(isCrash: boolean): void {
    const member = this.#member;
    if (isCrash || member === null) return this.#end(isCrash);
    this.#state = "stopping";
    this.#isPaused = true;
    this.#commit(() => member.leave(() => this.#end()));
  }

  /** The consumer stays listed with its error until it is stopped. */
  #failed(errorCode: ErrorCode): void {
    if (this.#state === "running") this.#state = "failed";
    this.#errorCode = errorCode;
    this.#positions = new Map();
    this.#sink?.revoked(() => {});
    this.#recordAssignment("stopped");
  }

  #end(isCrash = false): void {
    this.#state = "over";
    this.#member?.end();
    this.#positions = new Map();
    this.#network.closeAll();
    this.#recordAssignment(isCrash ? "crashed" : "stopped");
    this.onOver();
  }

  #recordAssignment(cause: AssignmentChange["cause"]): void {
    const { client, group, topic } = this.#settings;
    if (group === null) return;
    const change = { partitions: [...this.#positions.keys()], cause, atUs: this.#host.nowUs };
    this.#history.assignments.push({ client, group, topic, ...change });
  }

  /** Assigns all partitions of the topic. */
  #assignAll(): void {
    this.#metadata.refresh(this.#settings.topic, () => {
      if (this.#state !== "running") return;
      const count = this.#metadata.partitionCount(this.#settings.topic);
      for (let partition = this.#positions.size; partition < count; partition++) {
        this.#positions.set(partition, newPosition(partition));
      }
      if (count === 0) return this.#retryLater(() => this.#assignAll());
      this.#poll();
    });
  }

  /**
   * Adding partitions causes no error that would trigger a refresh, so metadata is also refreshed
   * periodically.
   */
  #scheduleRefresh(): void {
    this.#host.startTimer(this.#options.metadataMaxAgeUs, () => {
      if (this.#state !== "running") return false;
      const member = this.#member;
      if (member === null) this.#assignAll();
      else this.#metadata.refresh(this.#settings.topic, () => member.metadataRefreshed());
      this.#scheduleRefresh();
      return true;
    });
  }

  #assigned(partitions: readonly number[]): void {
    const kept = [...this.#positions].filter(([, { offset: next }]) => next >= 0);
    this.#positions = new Map([
      ...partitions.map((each) => [each, newPosition(each)] as const),
      ...kept,
    ]);
    this.#recordAssignment("rebalanced");
    this.#isPaused = false;
    if (partitions.length > kept.length) this.#fetchCommittedOffsets();
    if (kept.length > 0) this.#poll();
  }

  #revoked(then: () => void, isKept: (partition: number) => boolean = () => false): void {
    this.#isPaused = true;
    this.#commit(() => {
      // A sink has dropped the records that it had not committed, so they must be read again.
      const kept = [...this.#positions].filter(([each]) => this.#sink === null && isKept(each));
      this.#positions = new Map(kept);
      this.#recordAssignment("rebalanced");
      then();
    });
  }

  /** Fetches from each partition whose position is known, and looks up the others. */
  #poll(): void {
    if (this.#state !== "running" || this.#isPaused) return;
    const toFind = new Map<NodeId, Position[]>();
    const toFetch = new Map<NodeId, Position[]>();
    let isLost = false;
    const topicId = this.#metadata.topicId(this.#settings.topic);
    for (const position of this.#positions.values()) {
      if (position.isInFlight || position.notBeforeUs > this.#host.nowUs) continue;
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
    for (const [node, positions] of toFind) this.#resetOffsets(node, positions);
    for (const [node, positions] of toFetch) this.#fetch(node, positions);
    if (isLost) this.#metadata.refresh(this.#settings.topic, () => this.#pollLater(0));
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

  #pollLater(afterUs: number): void {
    this.#host.startTimer(Math.max(afterUs, this.#options.clientRetryBackoffUs), () => {
      if (this.#state !== "running") return false;
      this.#poll();
      return true;
    });
  }

  #fetch(node: NodeId, positions: readonly Position[]): void {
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
        if (this.#positions.get(position.partition) !== position || this.#isPaused) continue;
        if (response === null || position.offset !== at.offset) continue;
        const of = (each: FetchPartitionResponse): boolean => each.partition === position.partition;
        const result = response.partitions.find(of);
        if (result === undefined) this.#handleFetchError(position, response.errorCode);
        else this.#fetched(position, result, acknowledgedEnd);
      }
      this.#poll();
    });
  }

  #fetched(position: Position, result: FetchPartitionResponse, acknowledgedEnd: number): void {
    const { client, topic, group } = this.#settings;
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
    const { records, nextOffset } = read;
    for (let from = 0, at = 1; at <= records.length; at++) {
      // Compaction, markers and aborted records leave gaps.
      if (records[at]?.offset === records[at - 1]!.offset + 1) continue;
      const consecutive = records.slice(from, at);
      const keys = consecutive.map(({ key }) => key);
      const values = consecutive.map(({ value }) => valueName(value));
      const run = { firstOffset: records[from]!.offset, keys, values, atUs };
      this.#history.reads.push({ client, group, topic, partition, ...run });
      from = at;
    }
    this.#readCount += records.length;
    position.offset = nextOffset;
    position.lastEpoch = read.leaderEpoch;
    this.#sink?.received(partition, records);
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
    this.#pollLater(clientRetryBackoffUs);
  }

  /** Looks up the log start offsets with ListOffsets (auto.offset.reset=earliest). */
  #resetOffsets(node: NodeId, positions: readonly Position[]): void {
    const { topic } = this.#settings;
    const { nowUs: askedAtUs } = this.#host;
    for (const position of positions) position.isInFlight = true;
    const request: ClientRequest = {
      api: "listOffsets",
      replicaId: -1,
      partitions: positions.map(({ partition }) => ({
        topic,
        partition,
        currentLeaderEpoch: this.#metadata.leaderOf(topic, partition)?.leaderEpoch ?? -1,
        timestampMs: EARLIEST,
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
        else {
          const isFirst = position.committed === -1 && position.notBeforeUs === 0;
          this.#seek(position, result.offset, isFirst ? "start" : "outOfRange", askedAtUs);
        }
      }
      this.#poll();
    });
  }

  #seek(position: Position, to: number, cause: Seek["cause"], askedAtUs: number): void {
    const { client, topic, group } = this.#settings;
    const { partition } = position;
    position.offset = to;
    const seek = { offset: to, cause, askedAtUs, atUs: this.#host.nowUs };
    this.#history.seeks.push({ client, group, topic, partition, ...seek });
  }

  /** Sends OffsetFetch for the newly assigned partitions. */
  #fetchCommittedOffsets(): void {
    const { topic, group: groupId } = this.#settings;
    const { nowUs: askedAtUs } = this.#host;
    const positions = this.#positions;
    if (groupId === null) return;
    // The committed offset takes precedence over auto.offset.reset.
    const unknown = [...positions.values()].filter(({ offset: next }) => next < 0);
    for (const position of unknown) position.isInFlight = true;
    const partitions = unknown.map(({ partition }) => ({ topic, partition }));
    // KIP-447: an open transaction may be about to commit later offsets.
    const requireStable = this.#settings.isolationLevel === "read_committed";
    const request: ClientRequest = {
      api: "offsetFetch",
      groups: [{ groupId, partitions }],
      requireStable,
    };
    const facts: RequestFacts = { kind: "group", api: "offsetFetch", group: groupId };
    this.#sendToCoordinator(request, facts, (reply) => {
      if (this.#state !== "running" || this.#positions !== positions) return;
      const group =
        reply?.kind === "answered" && reply.response.api === "offsetFetch"
          ? reply.response.groups[0]
          : undefined;
      const failed = group?.partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
      const errorCode = group?.errorCode || failed?.errorCode;
      if (group === undefined || errorCode !== undefined) {
        if (errorCode !== undefined && errorCode !== ErrorCode.UNSTABLE_OFFSET_COMMIT)
          this.#member?.handleCoordinatorError(errorCode);
        return this.#retryLater(() => {
          if (this.#positions === positions) this.#fetchCommittedOffsets();
        });
      }
      for (const position of unknown) position.isInFlight = false;
      for (const { partition, committedOffset, committedLeaderEpoch } of group.partitions) {
        const position = positions.get(partition);
        if (position === undefined || committedOffset < 0) continue;
        position.committed = committedOffset;
        position.lastEpoch = committedLeaderEpoch < 0 ? -1 : leaderEpoch(committedLeaderEpoch);
        this.#seek(position, committedOffset, "committed", askedAtUs);
      }
      this.#poll();
    });
  }

  #scheduleAutoCommit(): void {
    this.#host.startTimer(this.#options.consumerCommitIntervalUs, () => {
      if (this.#state !== "running") return false;
      if (!this.#isCommitting) this.#commit(() => {});
      this.#scheduleAutoCommit();
      return true;
    });
  }

  /** Commits all changed positions, and calls `then` whether or not that succeeds. */
  #commit(then: () => void): void {
    if (this.#sink !== null) return this.#sink.revoked(then);
    const { topic, group: groupId } = this.#settings;
    const member = this.#member;
    const changed = [...this.#positions.values()]
      .filter(({ offset: next, committed }) => next >= 0 && next !== committed)
      .map((position) => ({ position, committedOffset: position.offset }));
    if (this.#isCommitting) {
      this.#afterCommit = () => this.#commit(then);
      return;
    }
    const isOutsideGroup = member === null || member.generation < 0 || groupId === null;
    if (isOutsideGroup || changed.length === 0) return then();
    const request: ClientRequest = {
      api: "offsetCommit",
      groupId,
      generationId: member.generation,
      memberId: member.memberId,
      groupInstanceId: null,
      partitions: changed.map(({ position, committedOffset }) => ({
        topic,
        partition: position.partition,
        committedOffset,
        committedLeaderEpoch: position.lastEpoch,
        metadata: "",
      })),
    };
    const facts: RequestFacts = { kind: "group", api: "offsetCommit", group: groupId };
    this.#isCommitting = true;
    this.#sendToCoordinator(request, facts, (reply) => {
      this.#isCommitting = false;
      const results =
        reply?.kind === "answered" && reply.response.api === "offsetCommit"
          ? reply.response.partitions
          : [];
      let failure: ErrorCode = ErrorCode.NONE;
      for (const { position, committedOffset } of changed) {
        const result = results.find(({ partition }) => partition === position.partition);
        if (result === undefined) continue;
        if (result.errorCode !== ErrorCode.NONE) failure = result.errorCode;
        else this.#committed(position, committedOffset, groupId);
      }
      if (failure !== ErrorCode.NONE) member.handleCoordinatorError(failure);
      const after = this.#afterCommit;
      this.#afterCommit = null;
      then();
      after?.();
    });
  }

  #committed(position: Position, committedOffset: number, group: string): void {
    const { client, topic } = this.#settings;
    const { partition } = position;
    position.committed = committedOffset;
    const commit = { offset: committedOffset, atUs: this.#host.nowUs };
    this.#history.commits.push({ client, group, topic, partition, ...commit });
  }

  /** The reply is null when the coordinator is unknown. */
  #sendToCoordinator(
    request: ClientRequest,
    facts: RequestFacts,
    onReply: (reply: Reply<ClientResponse> | null) => void,
  ): void {
    const coordinator = this.#member?.coordinator ?? null;
    if (coordinator === null) return onReply(null);
    this.#network.send(coordinator, request, facts, (reply) => {
      if (reply.kind === "unanswered") this.#member?.markCoordinatorUnknown();
      onReply(reply);
    });
  }

  #retryLater(then: () => void): void {
    this.#host.startTimer(this.#options.clientRetryBackoffUs, () => {
      if (this.#state !== "running") return false;
      then();
      return true;
    });
  }
}

/** The position in a partition that has not been read and has no committed offset. */
const NO_POSITION = { offset: -1, lastEpoch: -1, committed: -1 } as const;

function newPosition(partition: number): Position {
  const idle = { isInFlight: false, notBeforeUs: 0, readReplica: null };
  return { partition, topicId: NO_TOPIC_ID, ...NO_POSITION, ...idle };
}
