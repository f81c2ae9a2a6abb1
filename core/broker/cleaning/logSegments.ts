import type { Offset } from "../../base/ids.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { ArrivalTimes } from "./arrivalTimes.ts";

/** The committed records in one segment of a log. */
export interface LogSegment {
  readonly baseOffset: Offset;
  /** The offset after its last record. */
  readonly endOffset: Offset;
  readonly sizeBytes: number;
  /** A batch without a timestamp uses its arrival time instead. */
  readonly maxTimestampMs: number;
}

/** The base offset of the active segment. */
export function openSegmentStart(log: ReplicaLog): Offset {
  const { flushedEndOffset, logStartOffset } = log;
  const last = log.flushed.files.at(-1);
  if (last === undefined) return logStartOffset;
  return log.flushed.isSegmentOver ? flushedEndOffset : last.baseOffset;
}

/**
 * A log's segments from its log start offset onward, oldest first. The last one is the active segment, which
 * may be empty and also includes committed records that have not been flushed yet. With
 * `countsFromArrival`, no record counts as older than its arrival.
 */
export function logSegments(
  log: ReplicaLog,
  times: ArrivalTimes,
  nowMs: number,
  countsFromArrival: boolean,
): readonly LogSegment[] {
  const { logStartOffset, highWatermark, flushed, batches } = log;
  const bases = [...flushed.files.map(({ baseOffset }) => baseOffset), openSegmentStart(log)];
  const segments: LogSegment[] = [];
  let from = logStartOffset;
  let at = 0;
  for (const end of [...bases, highWatermark]) {
    if (end <= from && end < highWatermark) continue;
    let maxTimestampMs = -1;
    for (let batch = batches[at]; batch && batch.baseOffset < end; batch = batches[++at]) {
      if (batch.lastOffset < from) continue;
      maxTimestampMs = Math.max(maxTimestampMs, latestMsOf(batch, times, nowMs, countsFromArrival));
    }
    const sizeBytes = log.bytesBetween(from, end);
    segments.push({ baseOffset: from, endOffset: end, sizeBytes, maxTimestampMs });
    from = end;
  }
  return segments;
}

/** A lower bound on the `maxTimestampMs` of the first of `logSegments`, taken from a single batch. */
export function firstSegmentMinMs(
  { logStartOffset, highWatermark, batches }: ReplicaLog,
  times: ArrivalTimes,
  nowMs: number,
  countsFromArrival: boolean,
): number {
  const first = batches.find(({ lastOffset }) => lastOffset >= logStartOffset);
  if (first === undefined || logStartOffset >= highWatermark) return -1;
  // After a gap that compaction left, the batch may belong to a later segment.
  return first.baseOffset > logStartOffset
    ? -1
    : latestMsOf(first, times, nowMs, countsFromArrival);
}

function latestMsOf(
  { lastOffset, maxTimestampMs: ms }: ReplicaLog["batches"][number],
  times: ArrivalTimes,
  nowMs: number,
  countsFromArrival: boolean,
): number {
  if (ms < 0) return times.writtenAtMs(lastOffset, ms, nowMs);
  const stampedMs = times.onBrokerClock(lastOffset, ms, nowMs);
  return countsFromArrival ? times.notBeforeArrival(lastOffset, stampedMs, nowMs) : stampedMs;
}
