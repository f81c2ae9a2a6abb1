import type { Offset } from "../../base/ids.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";

/** A moment at which a simulator moved the brokers' wall clocks forward, but not the clocks of their clients. */
export interface TimeSkip {
  /** The brokers' wall-clock time just before. */
  readonly fromMs: number;
  /** How far the brokers are ahead of their clients afterwards, including earlier skips. */
  readonly leadMs: number;
  /** The end of each log at that moment, by `logId`. */
  readonly endOffsets: ReadonlyMap<string, Offset>;
}

/** The part of `BrokerConfig` that lists the skips, oldest first. */
export interface SkipSource {
  readonly controls?: { readonly timeSkips?: readonly TimeSkip[] };
}

/** The time between two skips. */
export interface Period {
  /** How far the brokers' clocks were ahead of their clients' clocks. */
  readonly leadMs: number;
  /** The brokers' wall-clock time at which the period ended; Infinity for the current one. */
  readonly endMs: number;
}

const ALL_TIME: Period = { leadMs: 0, endMs: Infinity };

/** Identifies a log, even if its topic is deleted and created again. */
export function logId({ topicId, key }: ReplicaLog): string {
  return `${key}.${topicId}`;
}

/** How far the broker's clock is now ahead of its clients' clocks. */
export function clockLeadMs({ controls }: SkipSource): number {
  return controls?.timeSkips?.at(-1)?.leadMs ?? 0;
}

/** The period in which the record at this offset was written. */
export function periodOf({ controls }: SkipSource, log: ReplicaLog, at: Offset): Period {
  const skips = controls?.timeSkips;
  if (skips === undefined) return ALL_TIME;
  const id = logId(log);
  const last = skips.findLastIndex(({ endOffsets }) => (endOffsets.get(id) ?? 0) <= at);
  return { leadMs: skips[last]?.leadMs ?? 0, endMs: skips[last + 1]?.fromMs ?? Infinity };
}
