/** The facts that follow from a replica's batches alone, without the indexes that the broker derives from them. */
import type { Broker, ReplicaLog } from "../../broker/index.ts";
import type { StoredBatch } from "../../broker/replicas/storedBatch.ts";
import type { PartitionKey } from "../../metadata/index.ts";
import { ErrorCode, errorName, readBatchHeader, splitBatches } from "../../wire/index.ts";
import type { BatchHeader, FetchPartition } from "../../wire/index.ts";
import type { Rule } from "../checker.ts";
import { positionIn } from "../partition/committedBatches.ts";
import { EPOCHS_FENCED } from "../rules.ts";

/** Reports a violation on one broker. The text continues a sentence that starts with the broker's name. */
export type Fail = (
  rule: Rule,
  partition: PartitionKey | undefined,
  text: string,
  position?: number,
) => void;

export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The entry that contains this offset, or the next one. */
export function entryAt({ batches }: ReplicaLog, offset: number): StoredBatch | undefined {
  return batches[positionIn(batches, offset)];
}

export function headersOf(records: Uint8Array): readonly BatchHeader[] {
  const split = splitBatches(records);
  return split.ok ? split.batches.flatMap((bytes) => readBatchHeader(bytes) ?? []) : [];
}

/** The latest epoch in the log that does not exceed `epoch`, and where it ends (KIP-101). */
export function epochEndIn({ batches }: ReplicaLog, epoch: number): EpochEnd {
  let [low, high] = [0, batches.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (batches[middle]!.leaderEpoch <= epoch) low = middle + 1;
    else high = middle;
  }
  const last = batches[low - 1];
  return { epoch: last?.leaderEpoch ?? -1, endOffset: (last?.lastOffset ?? -1) + 1 };
}

/** The same for a client, to which deleted records are invisible (KIP-320). Null if the epoch is unknown. */
export function visibleEpochEnd(log: ReplicaLog, epoch: number, latest: number): EpochEnd | null {
  if (epoch === -1 || epoch > latest) return null;
  if (epoch === latest) return { epoch, endOffset: log.logEndOffset };
  const end = epochEndIn(log, epoch);
  return end.endOffset > log.logStartOffset ? end : { epoch, endOffset: log.logStartOffset };
}

/** Whether a fetcher's last record is missing from a log in which its epoch has this end (KIP-595). */
export function diverges(
  { lastFetchedEpoch, fetchOffset }: FetchPartition,
  end: EpochEnd,
): boolean {
  return end.epoch !== lastFetchedEpoch || end.endOffset < fetchOffset;
}

export const epochEndText = (end: EpochEnd | null): string =>
  end === null ? "no epoch end" : `the end of epoch ${end.epoch} at offset ${end.endOffset}`;

/** Checks a result against the broker's role in "isr" mode, and against the leader epoch in the request. */
export function checkRole(
  { id, metadata, led }: Broker,
  key: PartitionKey,
  request: { readonly currentLeaderEpoch: number; readonly acceptsFollower?: boolean },
  errorCode: ErrorCode,
  fail: Fail,
): void {
  const known = metadata.partitions.get(key);
  if (known?.group !== 0) return;
  const { leader, leaderEpoch } = known;
  const { currentLeaderEpoch: sent, acceptsFollower = false } = request;
  const isWrong =
    errorCode === ErrorCode.NONE
      ? (sent >= 0 && sent !== leaderEpoch) || (leader !== id && !acceptsFollower)
      : (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && leader === id && led.has(key)) ||
        (errorCode === ErrorCode.FENCED_LEADER_EPOCH && (sent === -1 || sent >= leaderEpoch)) ||
        (errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH && sent <= leaderEpoch);
  if (!isWrong) return;
  const role = `${leader === id ? "leads" : "does not lead"} it in epoch ${leaderEpoch}`;
  const text = `returned ${errorName(errorCode)} for ${key} with leader epoch ${sent}, but ${role}`;
  fail(EPOCHS_FENCED, key, text);
}
