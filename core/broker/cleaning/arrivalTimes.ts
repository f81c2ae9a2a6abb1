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
  /** True if some timestamps do not reflect the arrival time, so that the spans must be persisted. */
  isNeeded: boolean;

  constructor(log: ReplicaLog, stored: readonly ArrivalSpan[] = [], config: SkipSource = {}) {
    this.#config = config;
    this.#log = log;
    this.#spans = [...stored];
    this.isNeeded = stored.length > 0;
  }

  get spans(): readonly ArrivalSpan[] {
    return this.#spans;
  }

  /** Records that all new records arrived between these times. Returns true if there were any. */
  sample(fromMs: number, toMs: number): boolean {
    const { batches, firstOffset, logEndOffset: endOffset, lastEpoch: leaderEpoch } = this.#log;
    this.#spans = this.#spans.filter((span) => this.#isInLog(span));
    const from = this.#spans.at(-1)?.endOffset ?? firstOffset;
    if (leaderEpoch === -1 || from === endOffset) return false;
    for (let at = batches.length - 1; !this.isNeeded && at >= 0; at--) {
      const batch = batches[at];
      if (batch === undefined || batch.lastOffset < from) break;
      const ms = batch.maxTimestampMs;
      this.isNeeded = ms < 0 || ms < fromMs - SKEW_MS_MAX || ms > toMs + SKEW_MS_MAX;
    }
    this.#spans.push({ endOffset, leaderEpoch, fromMs, toMs });
    if (this.#spans.length > SPANS_MAX) this.#mergeTwo(toMs);
    return true;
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
