import { nodeName } from "../../../core/base/format.ts";
import type { Broker, ReplicaLog } from "../../../core/broker/index.ts";
import { partitionKey, withTopicNames } from "../../../core/metadata/clusterMetadata.ts";
import { blockingDisks } from "../../../core/metadata/diskShortage.ts";
import type { ClusterMetadata, PartitionKey } from "../../../core/metadata/index.ts";
import { minIsrOf } from "../../../core/metadata/minIsr.ts";
import {
  decodeRecordBatch,
  ErrorCode,
  errorName,
  readBatchHeader,
} from "../../../core/wire/index.ts";
import type { BatchHeader, ProducePartition, ProduceRequest } from "../../../core/wire/index.ts";
import type {
  ListOffsetsPartitionResponse,
  ProducePartitionResponse,
} from "../../../core/wire/index.ts";
import { isTransactional } from "../../../core/wire/recordBatch.ts";
import type { Breach } from "../../../core/invariants/checker.ts";
import { isCompacted } from "../../../core/invariants/partition/committedBatches.ts";
import { RetentionObeyed } from "../../../core/invariants/partition/retentionObeyed.ts";
import { SequencesOnce } from "../../../core/invariants/partition/sequencesOnce.ts";
import type { Answered, RequestChecker, Served, ServedStep } from "./servedRequests.ts";
import {
  ATOMIC,
  FENCED,
  READS_COMMITTED,
  WRITES_ACKNOWLEDGED,
} from "../../../core/invariants/rules.ts";
import {
  checkFetchResponse,
  fetchArrived,
} from "../../../core/invariants/replication/fetchResponses.ts";
import {
  checkRole,
  entryAt,
  epochEndText,
  visibleEpochEnd,
} from "../../../core/invariants/replication/logFacts.ts";
import type { Fail } from "../../../core/invariants/replication/logFacts.ts";
import { isStaleMarker, outcomeOf } from "../../../core/invariants/replication/producerSpec.ts";

/** Checks a response against the state in which its request arrived. */
type Judge = (answered: Answered, step: ServedStep, fail: Fail) => void;
type BatchJudge = (result: ProducePartitionResponse, waitedUs: number, fail: Fail) => void;

const READS_FROM_FOLLOWERS_SINCE = 11;
const [LATEST, EARLIEST, MAX_TIMESTAMP] = [-1, -2, -3];
const SEQUENCE_ERRORS: readonly ErrorCode[] = [
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_TXN_STATE,
];

/** Checks the responses to clients that write or read a partition against the broker's log. */
export class PartitionClaims implements RequestChecker {
  readonly #judges = new WeakMap<Served, Judge>();

  arriving(broker: Broker, served: Served): void {
    const judge = judgeOf(broker, served);
    if (judge !== null) this.#judges.set(served, judge);
  }

  stepped(step: ServedStep): Breach | null {
    const { broker, answered, begun } = step;
    // A queued request may have changed a log after the response.
    if (answered.length === 0 || begun.some(({ isQueued }) => isQueued)) return null;
    let breach: Breach | null = null;
    const fail: Fail = (rule, partition, text, position) => {
      breach ??= {
        rule,
        text: `${nodeName(broker.id)} ${text}.`,
        nodes: [broker.id],
        partition,
        position,
      };
    };
    for (const one of answered) this.#judges.get(one)?.(one, step, fail);
    return breach;
  }
}

function judgeOf(broker: Broker, served: Served): Judge | null {
  switch (served.api) {
    case "produce":
      return judgeProduce(broker, served.request);
    case "fetch": {
      const { request, apiVersion } = served;
      if (request.sessionId || request.replicaId !== -1) return null;
      const fetch = fetchArrived(broker, request, apiVersion >= READS_FROM_FOLLOWERS_SINCE);
      return ({ response }, { begun }, fail) => {
        const facts = { isImmediate: begun.includes(served), wasCompacted: () => true };
        if (response.api === "fetch") checkFetchResponse(broker, fetch, response, facts, fail);
      };
    }
    case "listOffsets":
      return judgeListOffsets(broker, served);
    case "offsetForLeaderEpoch":
      return judgeEpochEnds(broker, served);
    case "writeTxnMarkers":
      return judgeMarkers(broker, served);
    case "deleteRecords":
      return judgeDeletion(broker, served);
    default:
      return null;
  }
}

const keyOf = (one: { readonly topic: string; readonly partition: number }): PartitionKey =>
  one.partition < 0 ? partitionKey("", 0) : partitionKey(one.topic, one.partition);

function judgeProduce(broker: Broker, request: ProduceRequest): Judge {
  const { metadata } = broker;
  const named = withTopicNames(metadata.topics, request.partitions);
  const judges = new Map(named.map((one) => [keyOf(one), judgeBatch(broker, request, one)]));
  return ({ response, beganAtUs }, { nowUs }, fail) => {
    if (response.api !== "produce") return;
    for (const result of withTopicNames(metadata.topics, response.partitions))
      judges.get(keyOf(result))?.(result, nowUs - beganAtUs, fail);
  };
}

/** Returns null if the log is about to change before the batch reaches it. */
function judgeBatch(
  broker: Broker,
  { acks, timeoutMs }: ProduceRequest,
  one: ProducePartition,
): BatchJudge | null {
  const { metadata, config, isDiskFull } = broker;
  const key = keyOf(one);
  const log = broker.replicas.get(key);
  const header = one.records && readBatchHeader(one.records);
  if (log === undefined || header === null) return null;
  const led = broker.led.get(key);
  const isBlocked = (state: ClusterMetadata): boolean => {
    const partition = state.partitions.get(key);
    return partition !== undefined && blockingDisks(state, partition).length > 0;
  };
  if (isTransactional(header)) return led ? judgeTransactional(broker, log, header) : null;
  const group = broker.raftPartitions?.groups.get(key);
  const isLeader = group?.isReadable
    ? group.raft.lastIndex === group.state.appliedIndex
    : led !== undefined;
  if (!isLeader && (log.group > 0 || config.forwardProduce)) return null;
  if (log.producers.transactions.open.has(header.producerId)) {
    const { logEndOffset } = log;
    return ({ errorCode, baseOffset }, _, fail) => {
      const text = `appended a batch without a transaction to ${key}, although producer ${header.producerId} has one open`;
      if (led && errorCode === ErrorCode.NONE && baseOffset === logEndOffset)
        fail(ATOMIC, key, text, baseOffset);
    };
  }
  if (log.producers.states.get(header.producerId)?.marker) return null;
  const expected = isLeader ? outcomeOf(broker, log, header) : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { isr = [] } = led?.metadata ?? {};
  const known = metadata.topics.get(log.topic);
  const isUnderMinIsr =
    acks === -1 && isr.length < (known && led ? minIsrOf(known, led.metadata) : 0);
  const uncommittedBytes = log.bytesBetween(log.highWatermark, log.logEndOffset);
  const mayBeAhead =
    config.uncommittedBytesMax !== undefined &&
    uncommittedBytes > config.uncommittedBytesMax / broker.led.size;
  return ({ errorCode, baseOffset, errorMessage }, waitedUs, fail) => {
    const got = errorCode === ErrorCode.NONE ? `offset ${baseOffset}` : errorName(errorCode);
    const returned = `returned ${got} for a batch of ${key}`;
    // Roles and options may change while a batch waits for its replicas.
    if (broker.metadata === metadata)
      checkRole(broker, key, { currentLeaderEpoch: -1 }, errorCode, fail);
    if (errorCode === ErrorCode.NONE || SEQUENCE_ERRORS.includes(errorCode)) {
      const due =
        typeof expected === "number" ? errorName(expected) : `offset ${expected.baseOffset}`;
      const sequence = `sequence ${header.baseSequence} of producer ${header.producerId} in epoch ${header.producerEpoch}`;
      if (got !== due && isLeader)
        fail(SequencesOnce.rule, key, `${returned} with ${sequence}, but its log calls for ${due}`);
    }
    const isGroundless =
      (errorCode === ErrorCode.NOT_ENOUGH_REPLICAS && !isUnderMinIsr && !mayBeAhead) ||
      (errorCode === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND &&
        (acks === 1 || broker.metadata === metadata)) ||
      (errorCode === ErrorCode.KAFKA_STORAGE_ERROR &&
        !isDiskFull &&
        !isBlocked(metadata) &&
        !isBlocked(broker.metadata)) ||
      (errorCode === ErrorCode.LEADER_NOT_AVAILABLE && led !== undefined) ||
      (errorCode === ErrorCode.REQUEST_TIMED_OUT &&
        waitedUs < timeoutMs * 1_000 &&
        errorMessage === null);
    if (isGroundless) fail(WRITES_ACKNOWLEDGED, key, `${returned} without a cause`);
  };
}

/** The batch may wait for its coordinator, so only a result that no later batch or marker can explain is wrong. */
function judgeTransactional(broker: Broker, log: ReplicaLog, header: BatchHeader): BatchJudge {
  const { key, logEndOffset, producers } = log;
  const { producerId, producerEpoch, baseSequence } = header;
  const state = producers.states.get(producerId);
  const isValid = typeof outcomeOf(broker, log, header) !== "number";
  const isOpen = producers.transactions.isOpen(producerId, producerEpoch);
  // An unknown producer's batch may have overtaken its first one.
  const isInOrder = state !== undefined || baseSequence === 0;
  const excluded = isOpen
    ? SEQUENCE_ERRORS
    : isInOrder
      ? [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]
      : [];
  return ({ errorCode, baseOffset }, _, fail) => {
    const isWrong = isValid
      ? excluded.includes(errorCode) && producers.states.get(producerId) === state
      : errorCode === ErrorCode.NONE && isOpen && baseOffset === logEndOffset;
    const text = `wrongly returned ${errorName(errorCode)} for sequence ${baseSequence} of producer ${producerId} in epoch ${producerEpoch} of ${key}`;
    if (isWrong) fail(SequencesOnce.rule, key, text);
  };
}

function judgeMarkers(broker: Broker, { request }: Served<"writeTxnMarkers">): Judge {
  const areStale = request.markers.map((marker) =>
    marker.partitions.map((one) => {
      const log = broker.led.get(keyOf(one))?.log;
      return log !== undefined && isStaleMarker(log, marker, marker.transactionVersion >= 2);
    }),
  );
  return ({ response }, _, fail) => {
    if (response.api !== "writeTxnMarkers") return;
    for (const [row, { producerId, partitions }] of response.markers.entries()) {
      const one = partitions.find(
        ({ errorCode }, at) => errorCode === ErrorCode.NONE && areStale[row]?.[at],
      );
      if (one === undefined) continue;
      fail(
        FENCED,
        keyOf(one),
        `accepted a stale marker of producer ${producerId} in ${keyOf(one)}`,
      );
    }
  };
}

function judgeListOffsets(broker: Broker, { request }: Served<"listOffsets">): Judge | null {
  const [one, ...others] = request.partitions;
  const log = one && broker.replicas.get(keyOf(one));
  if (one === undefined || log === undefined || others.length > 0 || request.replicaId !== -1)
    return null;
  const { metadata } = broker;
  const { key, logStartOffset, highWatermark } = log;
  return ({ response }, _, fail) => {
    const result = response.api === "listOffsets" ? response.partitions[0] : undefined;
    // A search by time may have waited for the disk.
    const isSame = log.logStartOffset === logStartOffset && log.highWatermark === highWatermark;
    if (result === undefined || !isSame || broker.metadata !== metadata) return;
    checkRole(broker, key, one, result.errorCode, fail);
    if (result.errorCode !== ErrorCode.NONE) return;
    const end = request.isolationLevel === 1 ? log.lastStableOffset : highWatermark;
    const { timestampMs } = one;
    const isRight =
      timestampMs === LATEST
        ? result.offset === end && broker.led.get(key)?.isHighWatermarkKnown !== false
        : timestampMs === EARLIEST
          ? result.offset === logStartOffset
          : timestampMs < MAX_TIMESTAMP || isFirstSince(log, timestampMs, end, result);
    const text = `returned offset ${result.offset} of ${key} for timestamp ${timestampMs}, which does not fit its records from ${logStartOffset} to ${end}`;
    if (!isRight) fail(READS_COMMITTED, key, text, result.offset);
  };
}

/** Whether no readable record matches a timestamp better than the result. Batches on disk show only their maximum. */
function isFirstSince(
  log: ReplicaLog,
  wantedMs: number,
  end: number,
  { offset, timestampMs }: ListOffsetsPartitionResponse,
): boolean {
  const isMax = wantedMs === MAX_TIMESTAMP;
  // The record with the highest timestamp may be part of an open transaction.
  if (offset === -1 && isMax && end < log.highWatermark) return true;
  const found = offset === -1 ? undefined : entryAt(log, offset);
  if (offset !== -1) {
    const isReadable = offset >= log.logStartOffset && offset < end;
    if (!isReadable || timestampMs < wantedMs || timestampMs > found!.maxTimestampMs) return false;
  }
  const isBetter = (at: number, ms: number): boolean => {
    if (at < log.logStartOffset || at >= end) return false;
    const isEarlier = offset === -1 || at < offset;
    if (!isMax) return isEarlier && ms >= wantedMs;
    return ms > timestampMs || (isEarlier && ms === timestampMs);
  };
  const decoded = found?.bytes ? decodeRecordBatch(found.bytes) : null;
  const records = decoded?.ok ? decoded.batch.records : [];
  if (
    records.length > 0 &&
    !records.some((one) => one.offset === offset && one.timestampMs === timestampMs)
  )
    return false;
  return (
    !records.some((one) => isBetter(one.offset, one.timestampMs)) &&
    !log.batches.some(
      (one) =>
        !isCompacted(one) &&
        one.baseOffset >= log.logStartOffset &&
        isBetter(one.lastOffset, one.maxTimestampMs),
    )
  );
}

function judgeEpochEnds(broker: Broker, { request }: Served<"offsetForLeaderEpoch">): Judge {
  const ends = request.partitions.map((one) => {
    const led = broker.led.get(keyOf(one));
    return led && visibleEpochEnd(led.log, one.leaderEpoch, led.leaderEpoch);
  });
  return ({ response, apiVersion }, _, fail) => {
    if (response.api !== "offsetForLeaderEpoch") return;
    for (const [at, one] of request.partitions.entries()) {
      const key = keyOf(one);
      const [result, end] = [response.partitions[at], ends[at]];
      if (result === undefined || keyOf(result) !== key) return;
      checkRole(broker, key, one, result.errorCode, fail);
      if (result.errorCode !== ErrorCode.NONE || end === undefined) continue;
      const { leaderEpoch: epoch, endOffset } = result;
      // Version 0 returns no epoch.
      if (
        endOffset === (end?.endOffset ?? -1) &&
        (apiVersion === 0 || epoch === (end?.epoch ?? -1))
      )
        continue;
      const text = `returned ${epochEndText({ epoch, endOffset })} for epoch ${one.leaderEpoch} of ${key} instead of ${epochEndText(end)}`;
      fail(READS_COMMITTED, key, text, endOffset);
    }
  };
}

/** `RetentionObeyed` checks that no more is deleted than was requested. */
function judgeDeletion(broker: Broker, { request }: Served<"deleteRecords">): Judge | null {
  const [one, ...others] = request.partitions;
  const led = one && broker.led.get(keyOf(one));
  if (one === undefined || led === undefined || others.length > 0) return null;
  const { key, log } = led;
  const to = one.offset === LATEST ? log.highWatermark : one.offset;
  const isInLog = to >= 0 && to <= log.highWatermark;
  return ({ response }, _, fail) => {
    const result = response.api === "deleteRecords" ? response.partitions[0] : undefined;
    if (result === undefined || broker.led.get(key) !== led) return;
    const { errorCode, lowWatermark } = result;
    const isWrong =
      errorCode === ErrorCode.NONE
        ? !isInLog || lowWatermark < to || lowWatermark > log.logStartOffset
        : errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && isInLog;
    const text = `returned ${errorName(errorCode)} with log start offset ${lowWatermark} for a deletion of ${key} up to offset ${to}`;
    if (isWrong) fail(RetentionObeyed.rule, key, text, to);
  };
}
