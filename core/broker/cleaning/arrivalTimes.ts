import { assert } from "../../base/assert.ts";
import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { NO_TIMESTAMP } from "../../wire/recordBatch.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { periodOf } from "./timeSkips.ts";
import type { SkipSource } from "./timeSkips.ts";

/** The records between the previous span's end and `endOffset` reached this broker between two wall-clock times. */
export interface ArrivalSpan {
  readonly endOffset: Offset;
  /** The leader epoch of the span's last record, used to check that the log still has these records. */
  readonly leaderEpoch: LeaderEpoch;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The `fromMs` of records that were already stored when the broker started. */
export const UNKNOWN_MS = 0;
const SPANS_MAX = 64;
/** An upper bound on normal latency and clock skew. */
const SKEW_MS_MAX = 10_000;

/**
 * Tracks when a log's records arrived, sampled at each retention check. Record timestamps are not enough,
 * because producers choose them and they may be missing, old or in the future. Kafka falls back to the
 * segment file's modification time for missing timestamps.
 */
export class ArrivalTimes {
  readonly #log: ReplicaLog;
  readonly #config: SkipSource;
  #spans: ArrivalSpan[];
  /** True if some timestamps do not reflect the arrival time, so that every span must be persisted. */
  isNeeded = false;
  /** False until the stored spans have been compared with the timestamps. */
  #isCompared = false;

  constructor(log: ReplicaLog, stored: readonly ArrivalSpan[] = [], config: SkipSource = {}) {
    this.#config = config;
    this.#log = log;
    this.#spans = [...stored];
  }

  get spans(): readonly ArrivalSpan[] {
    return this.#spans;
  }

  /** The spans to persist. Reliable timestamps tell when records arrived, so one span suffices for them. */
  get spansToStore(): readonly ArrivalSpan[] {
    if (this.isNeeded) return this.#spans;
    const merged: ArrivalSpan[] = [];
    for (const span of this.#spans) {
      const last = merged.at(-1);
      const continues =
        last !== undefined &&
        last.fromMs !== UNKNOWN_MS &&
        last.fromMs <= span.fromMs &&
        last.toMs <= span.toMs;
      if (continues) merged[merged.length - 1] = { ...span, fromMs: last.fromMs };
      else merged.push(span);
    }
    return merged;
  }

  /** Records that all new records arrived between these times. Returns true if there were any. */
  sample(fromMs: number, toMs: number): boolean {
    const { firstOffset, logEndOffset: endOffset, lastEpoch: leaderEpoch } = this.#log;
    this.#spans = this.#spans.filter((span) => this.#isInLog(span));
    const from = this.#spans.at(-1)?.endOffset ?? firstOffset;
    const hasGrown = leaderEpoch !== -1 && from !== endOffset;
    if (hasGrown) this.#spans.push({ endOffset, leaderEpoch, fromMs, toMs });
    this.isNeeded ||= this.#hasUnreliableTimestamp(this.#isCompared ? from : 0);
    this.#isCompared = true;
    if (this.#spans.length > SPANS_MAX) this.#mergeTwo(toMs);
    return hasGrown;
  }

  /** Returns the timestamp, or the latest time at which the record may have arrived if it may be older than that. */
  notBeforeArrival(at: Offset, timestampMs: number, nowMs: number): number {
    const { fromMs = UNKNOWN_MS } = this.#spans.find(({ endOffset }) => at < endOffset) ?? {};
    if (fromMs !== UNKNOWN_MS && timestampMs >= fromMs - SKEW_MS_MAX) return timestampMs;
    return Math.max(timestampMs, this.writtenAtMs(at, NO_TIMESTAMP, nowMs));
  }

  /**
   * Estimates when the record at this offset was written: its timestamp, clamped to its arrival span. A
   * record without a timestamp gets the end of that span, so it never appears older than it is.
   */
  writtenAtMs(at: Offset, timestampMs: number, nowMs: number): number {
    const { leadMs, endMs } = periodOf(this.#config, this.#log, at);
    const span = this.#spans.find(({ endOffset }) => at < endOffset);
    if (span === undefined) return Math.min(nowMs, endMs);
    // A span in the future was sampled before the clock was set back.
    const { fromMs, toMs } = span.toMs > nowMs ? { fromMs: UNKNOWN_MS, toMs: nowMs } : span;
    return Math.min(timestampMs < 0 ? toMs : Math.max(timestampMs + leadMs, fromMs), toMs, endMs);
  }

  /**
   * Converts the timestamp of a client whose clock has missed a `TimeSkip`, so that its record does not count
   * as old on arrival. The arrival time caps the shift, because the timestamp may need none.
   */
  onBrokerClock(at: Offset, timestampMs: number, nowMs: number): number {
    const { leadMs } = periodOf(this.#config, this.#log, at);
    if (leadMs === 0) return timestampMs;
    const arrivedByMs = this.writtenAtMs(at, NO_TIMESTAMP, nowMs);
    return Math.max(timestampMs, Math.min(timestampMs + leadMs, arrivedByMs));
  }

  #hasUnreliableTimestamp(from: number): boolean {
    const { batches } = this.#log;
    let spanAt = this.#spans.length - 1;
    for (let at = batches.length - 1; at >= 0; at--) {
      const batch = batches[at];
      if (batch === undefined || batch.lastOffset < from) break;
      while (batch.lastOffset < (this.#spans[spanAt - 1]?.endOffset ?? 0)) spanAt--;
      const { fromMs = UNKNOWN_MS, toMs = Infinity } = this.#spans[spanAt] ?? {};
      const ms = batch.maxTimestampMs;
      if (ms < 0 || ms < fromMs - SKEW_MS_MAX || ms > toMs + SKEW_MS_MAX) return true;
    }
    return false;
  }

  #isInLog({ endOffset, leaderEpoch }: ArrivalSpan): boolean {
    const end = this.#log.endOfEpoch(leaderEpoch);
    const isSameRecord = end.epoch === leaderEpoch && endOffset <= end.endOffset;
    return isSameRecord && endOffset > this.#log.firstOffset;
  }

  /** Merges the two adjacent spans that lose the least precision relative to their age. */
  #mergeTwo(nowMs: number): void {
    const spans = this.#spans;
    const losses = spans.slice(1).map(({ toMs }, at) => {
      const earlierMs = spans[at - 1]?.toMs ?? spans[0]?.fromMs ?? UNKNOWN_MS;
      return Math.abs(toMs - earlierMs) / (Math.abs(nowMs - earlierMs) + 1);
    });
    const at = losses.indexOf(Math.min(...losses));
    const [earlier, later] = spans.slice(at);
    assert(earlier !== undefined && later !== undefined, "there must be two spans to merge");
    spans.splice(at, 2, { ...later, fromMs: earlier.fromMs });
  }
}
