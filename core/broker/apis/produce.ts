/**
 * The write path. Every produce request takes the same steps, regardless of `acks`:
 *
 * 1. `#appendPartition` looks up the leader and validates the batch.
 * 2. `#append` adds it to the leader's log, or `#propose` hands it to the partition's Raft group.
 * 3. The request waits in `pending`, because a broker never blocks.
 * 4. `completePending` responds once the records are on the leader's disk or replicated (`acknowledgement`).
 *
 * Two detours follow these steps in the file: a transaction's records wait for their coordinator before step 1
 * (`#handlePartition`), and a broker that is not the leader may relay the records instead of step 2 (`#forward`).
 */

import { assert, required } from "../../base/assert.ts";
import { NO_BYTES } from "../../base/bytes.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { LeaderEpoch, NodeId, Offset } from "../../base/ids.ts";
import { partitionKey, withTopicNames } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode, rewriteBatchOffsets } from "../../wire/index.ts";
import type {
  ProducePartition,
  ProducePartitionResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../wire/index.ts";
import type { Forwarded } from "../../wire/interBroker.ts";
import {
  codecOf,
  DECOMPRESSED_BYTES_MAX,
  LOG_APPEND_TIME,
  NO_TIMESTAMP,
} from "../../wire/recordBatch.ts";
import { clockLeadMs } from "../cleaning/timeSkips.ts";
import { wallClockMs } from "../clock.ts";
import type { BrokerConfig } from "../config.ts";
import type { RaftProposal } from "../multiraft/raftPartitions.ts";
import { clientOf, connectionOf, listenerOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import { isInternalTopic } from "../replicas/internalTopic.ts";
import type { LedPartition } from "../replicas/ledPartition.ts";
import type { Guard } from "../replicas/producerStates.ts";
import { appendAsLeader } from "../replicas/replica.ts";
import { diskTimeoutUs } from "../timeouts.ts";
import { otherOptionOf } from "../topicDefaults.ts";
import { endpointsOf } from "./cluster/endpoints.ts";
import { currentLeaderOf, explainLeadership, lookUpLeadership } from "./partitions/leadership.ts";
import type { Leadership } from "./partitions/leadership.ts";
import { distinctPartitions } from "./partitions/distinctPartitions.ts";
import { applyRecordRules, checkProducedBatch, onlyBatchOf } from "./partitions/producedBatch.ts";
import { recordRules, requestErrorOf, transactionalHeaderOf } from "./partitions/producedBatch.ts";
import type { Batch, Rejection } from "./partitions/producedBatch.ts";
import { ledLogFor } from "./partitions/ledLog.ts";
import { producerLimitRejection } from "./partitions/producerLimit.ts";
import { Verifications } from "./partitions/verifications.ts";
import { isForOtherTopic, withSeenTopics } from "./forwarding/seenTopics.ts";
import type { ServingContext } from "./servingContext.ts";
import { WaitingRequests } from "./waitingRequests.ts";

/**
 * Returns the result for appended records, or null while it is unknown. With acks=1 the leader must have
 * persisted them. With acks=all the high watermark must have passed them; if too few replicas are in sync by
 * then, the records stay in the log but the client gets an error.
 */
export function acknowledgement(
  led: LedPartition | undefined,
  acks: 1 | -1,
  { leaderEpoch, lastOffset }: { readonly leaderEpoch: LeaderEpoch; readonly lastOffset: Offset },
): ErrorCode | null {
  // If another broker was the leader in between, the records may have been truncated.
  const isHeld = led !== undefined && led.leadsSinceEpoch <= leaderEpoch;
  if (!isHeld || leaderEpoch > led.leaderEpoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  // lesson failover-and-acks, 2 lines
  const end = acks === 1 ? led.log.durableEndOffset : led.log.highWatermark;
  if (end <= lastOffset) return null;
  assert(end <= led.log.logEndOffset, "An acknowledged record is in the leader's log.");
  const isTooFew = acks === -1 && led.isUnderMinIsr;
  return isTooFew ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : ErrorCode.NONE;
}

/** Handles Produce requests, with the steps above in order. */
export class Produce {
  readonly #context: ServingContext;
  readonly #waiting: WaitingRequests<PendingProduce>;
  /** Null until the first transactional batch. */
  #verifications: Verifications | null = null;
  /** The number of bytes that were decompressed for each request. */
  readonly #decompressedBytes = new WeakMap<Origin, number>();

  constructor(context: ServingContext) {
    this.#context = context;
    this.#waiting = new WaitingRequests(context.clock, context.partitions.changes);
  }

  /** Appends the records, and leaves the request pending until the condition for `acks` is met. */
  handle(origin: Origin, request: ProduceRequest): void {
    const partitions = this.#handlePartitions(origin, request);
    const acks = request.acks === -1 ? -1 : 1;
    const deadlineUs = this.#deadlineUs(acks, request.timeoutMs);
    const pending = { origin, acks, deadlineUs, partitions } as const;
    if (request.acks === 0) return this.#respond(pending, 0);
    const keys = partitions.map(({ key }) => key);
    this.#waiting.add(pending, keys);
    this.#waiting.wake(pending);
    this.#context.partitions.mayCompleteRequests = true;
  }

  /** Each partition succeeds or fails on its own, unless the whole request is invalid. */
  #handlePartitions(origin: Origin, request: ProduceRequest): PendingProducePartition[] {
    const requestError = requestErrorOf(request);
    const isById = hasTopicIds(origin);
    const { topics } = this.#context.state.metadata;
    const named = isById ? withTopicNames(topics, request.partitions) : request.partitions;
    const distinct = named.length === 1 ? named : distinctPartitions(named).map(({ item }) => item);
    const partitions = distinct.map((requested) => {
      const one =
        requestError === null
          ? this.#handlePartition(origin, request, requested)
          : this.#decided(origin, request, requested, requestError);
      const { topicId } = requested;
      return isById && topicId !== undefined ? Object.assign(one, { topicId }) : one;
    });
    this.#verifications?.send();
    return partitions;
  }

  /**
   * Validates one partition of a request, with the same checks in the same order as Kafka, and appends its
   * records.
   */
  #appendPartition(
    origin: Origin,
    request: Forwarded<ProduceRequest>,
    requested: ProducePartition,
    guard?: Guard,
  ): PartitionResult {
    const { topic, partition, records } = requested;
    const { acks } = request;
    const { metadata } = this.#context.state;
    if (hasTopicIds(origin) && metadata.topics.get(topic)?.topicId !== requested.topicId) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    const leadership = this.#leadershipOf(topic, partition);
    if (leadership === null || isForOtherTopic(metadata, request, topic)) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    const bytes = onlyBatchOf(records ?? NO_BYTES, versionOf(origin, request));
    if (typeof bytes === "number") return bytes;
    if (acks !== 0 && acks !== 1 && acks !== -1) return ErrorCode.INVALID_REQUIRED_ACKS;
    if (isInternalTopic(topic)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    if (!leadership.isLeader) return this.#forward(origin, request, requested, leadership);
    const key = partitionKey(topic, partition);
    const valid = this.#batchToStore(origin, topic, key, bytes);
    if ("errorCode" in valid) {
      return valid.errorCode === ErrorCode.INVALID_RECORD ? { ...valid, isValidated: true } : valid;
    }
    const batch = guard === undefined ? valid : { ...valid, header: { ...valid.header, guard } };
    // A full disk cannot persist anything. The client can retry with another leader.
    const { isFull, isOnReserve } = this.#context.wal;
    if (isFull || isOnReserve) return ErrorCode.KAFKA_STORAGE_ERROR;
    const overLimit = producerLimitRejection(this.#context, key, batch.header.producerId);
    if (overLimit !== null) return overLimit;
    if (leadership.source === "raftGroup") return this.#propose(key, raftEntryOf(batch));
    const led = this.#context.partitions.led.get(key);
    // The broker led the partition before it restarted, and is still waiting for a new leader
    // epoch.
    if (led === undefined) return ErrorCode.LEADER_NOT_AVAILABLE;
    // lesson too-few-copies
    if (acks === -1 && led.isUnderMinIsr) return ErrorCode.NOT_ENOUGH_REPLICAS;
    if (this.#isTooFarAhead(led)) return ErrorCode.NOT_ENOUGH_REPLICAS;
    return this.#append(led, batch);
  }

  /**
   * Appends a batch with the next offsets and the leader's epoch. A retry of a batch that is
   * already in the log is not appended again; it waits for the same acknowledgement.
   */
  #append(led: LedPartition, { header, bytes }: ValidBatch): PartitionResult {
    const { leaderEpoch, log } = led;
    const logAppendTimeMs = logAppendTimeOf(header);
    const check = log.producers.check(header);
    if (check.kind === "refused") return check.errorCode;
    // lesson the-idempotent-producer
    if (check.kind === "duplicate") {
      const { baseOffset, lastOffset } = check;
      const { topic, partition } = log;
      const { producerId } = header;
      this.#context.out.event({ kind: "duplicateFound", topic, partition, producerId, baseOffset });
      return {
        waits: { kind: "replicas", topicId: log.topicId, leaderEpoch, lastOffset },
        baseOffset,
        logAppendTimeMs,
      };
    }
    const { baseOffset, lastOffset } = appendAsLeader(this.#context, led, header, bytes);
    return {
      waits: { kind: "replicas", topicId: log.topicId, leaderEpoch, lastOffset },
      baseOffset,
      logAppendTimeMs,
    };
  }

  #propose(key: PartitionKey, { header, bytes }: Batch): PartitionResult {
    const proposal = this.#context.raftPartitions.propose(key, bytes);
    if (typeof proposal === "number") return proposal;
    return {
      waits: { kind: "group", proposal },
      baseOffset: -1,
      logAppendTimeMs: logAppendTimeOf(header),
    };
  }

  /** Responds to all requests whose result is now known. */
  completePending(): void {
    this.#waiting.complete((pending) => {
      if (!this.#isComplete(pending)) return false;
      this.#respond(pending, pending.acks);
      return true;
    });
  }

  #isComplete({ partitions, acks, deadlineUs }: PendingProduce): boolean {
    const isOverdue = this.#context.clock.nowUs >= deadlineUs;
    let isComplete = true;
    for (const one of partitions) {
      one.errorCode ??= this.#resultOf(acks, one);
      if (isOverdue) one.errorCode ??= ErrorCode.REQUEST_TIMED_OUT;
      if (one.errorCode === null) isComplete = false;
    }
    return isComplete;
  }

  /** Returns null while the result is unknown. */
  #resultOf(acks: 1 | -1, one: PendingProducePartition): ErrorCode | null {
    const { waits } = one;
    switch (waits.kind) {
      case "nothing":
      case "coordinator":
      case "leader":
        return one.errorCode;
      case "replicas": {
        const led = this.#context.partitions.led.get(one.key);
        return acknowledgement(led?.log.topicId === waits.topicId ? led : undefined, acks, waits);
      }
      case "group":
        one.baseOffset = waits.proposal.baseOffset;
        return waits.proposal.errorCode;
    }
  }

  #respond(pending: PendingProduce, acks: 0 | 1 | -1): void {
    const { out, state } = this.#context;
    const partitions = pending.partitions.map((one) => {
      const { errorCode, waits } = one;
      assert(
        acks === 0 || errorCode !== null,
        "A response waits for the result of every partition.",
      );
      const isStored = waits.kind !== "nothing" && waits.kind !== "coordinator";
      assert(isStored || errorCode !== ErrorCode.NONE, "Only stored records are acknowledged.");
      return this.#response(one);
    });
    const nodeEndpoints = endpointsOf(state.metadata, partitions, listenerOf(pending.origin));
    out.respond(pending.origin, { api: "produce", partitions, nodeEndpoints });
    if (!out.wantsEvents) return;
    partitions.forEach(({ topic, partition, errorCode, baseOffset }, at) => {
      const { waits } = required(
        pending.partitions[at],
        "Every response has a requested partition.",
      );
      const lastOffset = waits.kind === "replicas" ? waits.lastOffset : baseOffset;
      const result = { errorCode, baseOffset, lastOffset, acks, waitedFor: waits.kind };
      out.event({ kind: "produceAnswered", topic, partition, ...result });
    });
  }

  #response(one: PendingProducePartition): ProducePartitionResponse {
    const { topic, partition } = one;
    const errorCode = one.errorCode ?? ErrorCode.NONE;
    const hasLogStart = one.isValidated ?? WITH_LOG_START.has(errorCode);
    const log = hasLogStart ? this.#context.partitions.logs.get(one.key) : undefined;
    const isLeaderWanted = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return {
      topic,
      ...(one.topicId !== undefined && { topicId: one.topicId }),
      partition,
      errorCode,
      baseOffset: errorCode === ErrorCode.NONE ? one.baseOffset : -1,
      ...(errorCode === ErrorCode.NONE && this.#logAppendTime(one)),
      logStartOffset: log?.logStartOffset ?? -1,
      ...(one.recordErrors && { recordErrors: one.recordErrors }),
      errorMessage: one.errorMessage ?? null,
      currentLeader: isLeaderWanted ? currentLeaderOf(this.#leadershipOf(topic, partition)) : null,
    };
  }

  /**
   * A retry gets the timestamp of the stored batch, or an approximation if its index entry covers several
   * batches.
   */
  #logAppendTime({
    key,
    baseOffset,
    logAppendTimeMs = NO_TIMESTAMP,
  }: PendingProducePartition): Pick<ProducePartitionResponse, "logAppendTimeMs"> | null {
    if (logAppendTimeMs === NO_TIMESTAMP) return null;
    const batches = this.#context.partitions.logs.get(key)?.batches;
    const stored = batches?.findLast((batch) => batch.baseOffset <= baseOffset);
    if (stored === undefined || stored.lastOffset < baseOffset) return { logAppendTimeMs };
    return { logAppendTimeMs: Math.min(logAppendTimeMs, stored.maxTimestampMs) };
  }

  /** Validates a producer's batch and sets its timestamps before it is replicated. */
  #batchToStore(
    origin: Origin,
    topic: string,
    key: PartitionKey,
    bytes: Uint8Array,
  ): Batch | Rejection {
    const { config, state, clock, partitions } = this.#context;
    const metadata = state.metadata.topics.get(topic);
    const option = (name: string): string | undefined => otherOptionOf(metadata, config, name);
    const rules = recordRules(option, config.messageBytesMax, clockLeadMs(config));
    const header = checkProducedBatch(bytes, rules.batchBytesMax);
    if (typeof header === "number") return { errorCode: header, errorMessage: null };
    const sent = { header, bytes };
    const codecs = codecOf(header) === 0 ? config : this.#meteredCodecs(origin);
    if (codecs === null) return TOO_MUCH_TO_DECOMPRESS;
    const result = applyRecordRules(sent, rules, wallClockMs(clock), codecs);
    if (!("errorCode" in result)) {
      if (result.bytes.length <= rules.segmentBytes) return result;
      const errorMessage = `The batch has ${result.bytes.length} bytes, but segment.bytes is ${rules.segmentBytes}.`;
      return { errorCode: ErrorCode.RECORD_LIST_TOO_LARGE, errorMessage };
    }
    // A retry of a stored batch succeeds, even if the time or the topic's options have changed since.
    return partitions.logs.get(key)?.producers.check(header).kind === "duplicate" ? sent : result;
  }

  /** Codecs that count what they decompress for a request; null once the request has reached its limit. */
  #meteredCodecs(origin: Origin): Pick<BrokerConfig, "compress" | "decompress"> | null {
    const { config } = this.#context;
    const { decompress } = config;
    if (decompress === undefined) return config;
    const usedBytes = this.#decompressedBytes.get(origin) ?? 0;
    if (usedBytes >= REQUEST_DECOMPRESSED_BYTES_MAX) return null;
    return {
      ...(config.compress && { compress: config.compress }),
      decompress: (codec, bytes, bytesMax = DECOMPRESSED_BYTES_MAX) => {
        const result = decompress(codec, bytes, bytesMax);
        // The damage in a batch may be at its very end.
        this.#decompressedBytes.set(
          origin,
          usedBytes + (result.ok ? result.bytes.length : bytesMax),
        );
        return result;
      },
    };
  }

  /** Whether the leader is too far ahead of its followers: see `BrokerConfig.uncommittedBytesMax`. */
  #isTooFarAhead(led: LedPartition): boolean {
    const { uncommittedBytesMax: bytesMax } = this.#context.config;
    const { led: all, uncommitted } = this.#context.partitions;
    if (bytesMax === undefined || led.uncommittedBytes <= bytesMax / all.size) return false;
    return uncommitted().reduce((sum, one) => sum + one.uncommittedBytes, 0) > bytesMax;
  }

  /** Calls `#appendPartition`, but for a transaction's records only after its coordinator has verified them. */
  #handlePartition(
    origin: Origin,
    request: ProduceRequest,
    requested: ProducePartition,
  ): PendingProducePartition {
    const { topic, partition, records } = requested;
    const header = transactionalHeaderOf(records);
    const isVerified = header !== null && header.producerId >= 0 && !isInternalTopic(topic);
    const led = isVerified ? ledLogFor(this.#context, topic, partition, -1) : null;
    if (header === null || led === null || typeof led === "number") {
      const result = this.#appendPartition(origin, request, requested);
      return this.#decided(origin, request, requested, result);
    }
    const { log, leaderEpoch } = led;
    const waits = { kind: "coordinator" } as const;
    const one = { topic, partition, key: log.key, waits, baseOffset: -1, errorCode: null };
    const finish = (verified: Guard | Rejection): boolean => {
      const result =
        typeof verified === "number"
          ? this.#appendPartition(origin, request, requested, verified)
          : { ...verified, isValidated: false };
      const decided = this.#decided(origin, request, requested, result);
      Object.assign(one, decided);
      log.noteChange();
      this.#context.partitions.mayCompleteRequests = true;
      return decided.errorCode === null;
    };
    const sender = {
      transactionalId: required(
        request.transactionalId,
        "A transactional batch without a transactional id has been rejected.",
      ),
      apiVersion: versionOf(origin, request),
    };
    this.#verifications ??= new Verifications(this.#context);
    this.#verifications.admit({ log, leaderEpoch, header, ...sender, finish });
    return one;
  }

  /**
   * Rejects records for a partition that this broker does not lead, or forwards them if `forwardProduce` is
   * set.
   */
  #forward(
    origin: Origin,
    { acks, timeoutMs, transactionalId }: ProduceRequest,
    requested: ProducePartition,
    { leader }: Leadership,
  ): PartitionResult {
    const { config, out, state } = this.#context;
    // Never forward a request twice, which could cause a loop.
    if (!config.forwardProduce || leader === NO_NODE || origin.kind === "peer") {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    const partitions = [requested];
    // The version determines the transaction protocol.
    const version = transactionalId !== null && { apiVersion: clientOf(origin).apiVersion };
    const request = {
      api: "produce",
      transactionalId,
      acks,
      timeoutMs,
      partitions,
      ...version,
    } as const;
    const correlationId = out.sendRequest(
      leader,
      withSeenTopics(state.metadata, request, partitions),
    );
    const { topic, partition } = requested;
    out.event({ kind: "produceForwarded", topic, partition, to: leader });
    return { waits: { kind: "leader", leader, correlationId }, baseOffset: -1 };
  }

  /** Handles the leader's response to a forwarded request. */
  handleForwardedResponse(from: NodeId, correlationId: number, response: ProduceResponse): void {
    const [result] = response.partitions;
    if (result === undefined) return;
    for (const pending of this.pending) {
      for (const one of pending.partitions) {
        const { waits } = one;
        if (waits.kind !== "leader" || waits.correlationId !== correlationId) continue;
        if (waits.leader !== from || one.errorCode !== null) continue;
        one.errorCode = result.errorCode;
        one.errorMessage = result.errorMessage;
        one.recordErrors = result.recordErrors;
        one.baseOffset = result.baseOffset;
        one.logAppendTimeMs = result.logAppendTimeMs ?? NO_TIMESTAMP;
        this.#waiting.wake(pending);
        this.#context.partitions.mayCompleteRequests = true;
      }
    }
  }

  #decided(
    origin: Origin,
    request: ProduceRequest,
    requested: ProducePartition,
    result: PartitionResult,
  ): PendingProducePartition {
    const { topic, partition } = requested;
    const outcome = typeof result === "number" ? { errorCode: result, errorMessage: null } : result;
    const isRejected = "errorCode" in outcome;
    this.#emitDecision(origin, requested, outcome);
    const key = partitionKey(topic, partition);
    if (isRejected) return { topic, partition, key, waits: NOTHING, baseOffset: -1, ...outcome };
    const { waits, baseOffset, logAppendTimeMs = NO_TIMESTAMP } = outcome;
    const { out } = this.#context;
    if (request.acks !== 0 && waits.kind === "replicas" && out.wantsEvents) {
      const { lastOffset } = waits;
      const acks = request.acks === -1 ? -1 : 1;
      out.event({ kind: "produceWaiting", topic, partition, lastOffset, acks });
    }
    return { topic, partition, key, waits, baseOffset, errorCode: null, logAppendTimeMs };
  }

  #emitDecision(
    origin: Origin,
    { topic, partition, records }: ProducePartition,
    outcome: Exclude<PartitionResult, ErrorCode>,
  ): void {
    const { out, leadershipSources } = this.#context;
    if (!out.wantsEvents) return;
    const steps = explainLeadership(leadershipSources, topic, partition);
    const connection = connectionOf(origin);
    const { errorCode, baseOffset, waits } =
      "errorCode" in outcome
        ? { errorCode: outcome.errorCode, baseOffset: -1, waits: NOTHING }
        : { errorCode: ErrorCode.NONE, baseOffset: outcome.baseOffset, waits: outcome.waits };
    const entry = waits.kind === "group" && {
      entry: { index: waits.proposal.index, term: waits.proposal.term },
    };
    out.event({
      kind: "produceDecided",
      connection,
      topic,
      partition,
      errorCode,
      records,
      baseOffset,
      steps,
      ...entry,
    });
  }

  #deadlineUs(acks: 1 | -1, timeoutMs: number): number {
    const { clock, config } = this.#context;
    const timeoutUs = timeoutMs * 1_000;
    // Kafka's timeout covers only replication, so a short one must not cut off the write to the leader's disk.
    return clock.nowUs + (acks === 1 ? Math.max(timeoutUs, diskTimeoutUs(config)) : timeoutUs);
  }

  #leadershipOf(topic: string, partition: number): Leadership | null {
    return lookUpLeadership(this.#context.leadershipSources, topic, partition);
  }

  get pending(): readonly PendingProduce[] {
    return this.#waiting.all;
  }

  isAnyOverdue(): boolean {
    return this.#waiting.isAnyOverdue;
  }

  /** Drops the pending requests of a closed connection. Their records stay in the log. */
  disconnected(connection: number): void {
    this.#waiting.disconnected(connection);
  }
}

/** A produce request that is waiting to be acknowledged. */
export interface PendingProduce {
  readonly origin: Origin;
  readonly acks: 1 | -1;
  readonly deadlineUs: number;
  readonly partitions: readonly PendingProducePartition[];
}

/** One partition of a pending produce request. */
export interface PendingProducePartition {
  readonly topic: string;
  /** The id in the request, which its response repeats. */
  readonly topicId?: string;
  readonly partition: number;
  readonly key: PartitionKey;
  readonly waits: ProduceWait;
  /** The offset of the first record; -1 until it is known, and after an error. */
  baseOffset: number;
  /** Null until the result is known. */
  errorCode: ErrorCode | null;
  errorMessage?: string | null;
  recordErrors?: ProducePartitionResponse["recordErrors"];
  /** Whether the leader got as far as validating the batch; absent if the error code implies that. */
  isValidated?: boolean;
  /** The timestamp assigned by the leader, if the topic uses LogAppendTime. */
  logAppendTimeMs?: number;
}

/** The condition that one partition's records are waiting for. */
export type ProduceWait =
  /** The records were rejected. */
  | { readonly kind: "nothing" }
  /** Waiting for the coordinator to confirm that the partition is part of the producer's transaction. */
  | { readonly kind: "coordinator" }
  /**
   * The records are in the leader's log. They wait for its disk (acks=1) or for the high watermark
   * (acks=all).
   */
  | {
      readonly kind: "replicas";
      readonly topicId: string;
      readonly leaderEpoch: LeaderEpoch;
      readonly lastOffset: Offset;
    }
  /** Waiting for the partition's Raft group to commit and apply the records. */
  | { readonly kind: "group"; readonly proposal: RaftProposal }
  /** The records were forwarded to the leader; waiting for its response. */
  | { readonly kind: "leader"; readonly leader: NodeId; readonly correlationId: number };

const NOTHING: ProduceWait = { kind: "nothing" };

/** From this version on, a request has topic ids instead of names. */
const TOPIC_ID_VERSION = 13;
/** A request's batches are decompressed until they reach this size, so that one request cannot stall the broker. */
const REQUEST_DECOMPRESSED_BYTES_MAX = 268_435_456;
/** Kafka reports the log start offset with these errors, but not with those that it detects earlier. */
const WITH_LOG_START: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

/** Retriable, because a retry omits the partitions that have succeeded. */
const TOO_MUCH_TO_DECOMPRESS: Rejection = {
  errorCode: ErrorCode.REQUEST_TIMED_OUT,
  errorMessage: `The request's earlier batches expand to more than ${REQUEST_DECOMPRESSED_BYTES_MAX} bytes. Send this batch again.`,
};

/** The result of handling one partition's records: an error, or the condition to wait for. */
type PartitionResult = ErrorCode | Rejected | Accepted;
type Rejected = Rejection & Pick<PendingProducePartition, "isValidated">;
type Accepted = Pick<PendingProducePartition, "waits" | "baseOffset" | "logAppendTimeMs">;
/** A batch that passed validation. It has a guard if it is part of a transaction. */
type ValidBatch = Batch & { readonly header: { readonly guard?: Guard } };

function hasTopicIds(origin: Origin): boolean {
  return origin.kind === "client" && origin.apiVersion >= TOPIC_ID_VERSION;
}

/** A Raft entry carries its guard in the base offset (`PartitionState`). */
function raftEntryOf(batch: ValidBatch): Batch {
  const { header, bytes } = batch;
  if (header.guard === undefined) return batch;
  return { header, bytes: rewriteBatchOffsets(bytes, header.guard, header.leaderEpoch) };
}

function logAppendTimeOf({ attributes, maxTimestampMs }: Batch["header"]): number {
  return (attributes & LOG_APPEND_TIME) === 0 ? NO_TIMESTAMP : maxTimestampMs;
}

/** A forwarded request without a version is treated as the latest. */
function versionOf(origin: Origin, { apiVersion = Infinity }: Forwarded<ProduceRequest>): number {
  return origin.kind === "client" ? origin.apiVersion : apiVersion;
}
