import { assert } from "../../base/assert.ts";
import type { Offset } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import { wallClockMs } from "../clock.ts";
import { Proposer } from "../consensus/proposer.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { CleaningContext } from "./cleaningContext.ts";
import type { ArrivalTimes } from "./arrivalTimes.ts";
import { firstSegmentMinMs, logSegments } from "./logSegments.ts";
import { expired } from "./retention.ts";
import type { Expired } from "./retention.ts";
import type { TopicCleaning } from "./topicCleaning.ts";

/**
 * Enforces retention by advancing the log start offsets of the partitions that this broker leads. As with
 * DeleteRecords, replicas learn the new offset through the metadata. A broker with a full disk may be unable
 * to write metadata, so it also advances its own replicas' log start offsets directly, as Kafka always does.
 */
export class RetentionKeeper {
  readonly #context: CleaningContext;
  readonly #proposer: Proposer;

  constructor(context: CleaningContext) {
    const { metadataLog, clock, config } = context;
    this.#context = context;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
  }

  /** Enforces the partition's time and size limits. Returns true if the log still holds expired records. */
  check(
    current: PartitionMetadata,
    log: ReplicaLog,
    cleaning: TopicCleaning,
    times: ArrivalTimes,
  ): boolean {
    const { clock, config, out, wal } = this.#context;
    const isLeader = current.leader === config.id;
    const isDiskFull = wal.isFull || wal.isOnReserve;
    if (!isLeader && !isDiskFull) return false;
    const found = findExpired(log, cleaning, times, wallClockMs(clock));
    const isNew = found !== null && found.toOffset > log.logStartOffset;
    const start = isNew ? found.toOffset : log.logStartOffset;
    assert(!isNew || start <= log.highWatermark, "only committed records may expire");
    const isProposed =
      isLeader && cleaning.isDeleted && !wal.isFull && this.#propose(current, start);
    if (!isNew || !(isProposed || isDiskFull)) return isNew;
    if (isDiskFull) log.expireTo(start);
    const { topic, partition } = current;
    if (out.wantsEvents) out.event({ kind: "recordsExpired", topic, partition, ...found });
    return !isDiskFull;
  }

  #propose(current: PartitionMetadata, logStartOffset: Offset): boolean {
    if (logStartOffset <= (current.logStartOffset ?? 0)) return false;
    const { topic, partition, leaderEpoch } = current;
    const place = { topic, partition, leaderEpoch, logStartOffset };
    const purpose = `start ${partitionKey(topic, partition)}`;
    return this.#proposer.propose(purpose, { kind: "deleteRecords", ...place }, current);
  }
}

/** Listing the segments visits every batch, so it is skipped when nothing can have expired. */
function findExpired(
  log: ReplicaLog,
  cleaning: TopicCleaning,
  times: ArrivalTimes,
  nowMs: number,
): Expired | null {
  const { isDeleted, retentionMs, retentionBytes, countsFromArrival } = cleaning;
  if (!isDeleted) return null;
  const isRecent = nowMs - firstSegmentMinMs(log, times, nowMs, countsFromArrival) <= retentionMs;
  if (isRecent && retentionBytes === Infinity) return null;
  return expired(logSegments(log, times, nowMs, countsFromArrival), cleaning, nowMs);
}
