import { wallClockMs } from "../clock.ts";
import type { Clock } from "../clock.ts";
import type { CommittedOffset } from "./groupView.ts";
import type { OffsetsTopic } from "./offsetsTopic.ts";
import { tombstones } from "./shard.ts";
import type { AnyGroup, Shard } from "./shard.ts";
import { CONSUMER_PROTOCOL } from "./subscriptions.ts";

/** Kafka's default for offsets.retention.minutes: 7 days. */
export const OFFSETS_RETENTION_MS = 604_800_000;
/** Kafka's offsets.retention.check.interval.ms. Fixed because it only delays the deletion of expired offsets. */
const CHECK_INTERVAL_MS = 600_000;
/** January 1, 2000. An earlier timestamp comes from a simulated or unset clock. */
const REAL_TIME_MIN_MS = 946_684_800_000;

/**
 * Deletes the offsets that no member uses (KIP-211, KIP-496), and then their group. An offset's expiry depends
 * only on timestamps in the offsets topic, so a restart or a new coordinator does not change it.
 */
export class OffsetExpiry {
  readonly #clock: Clock;
  readonly #retentionMs: number;
  /** When this coordinator first compared a timestamp before `REAL_TIME_MIN_MS` with a real clock. */
  #realSinceMs: number | null = null;

  constructor(clock: Clock, retentionMs: number = OFFSETS_RETENTION_MS) {
    this.#clock = clock;
    this.#retentionMs = retentionMs;
  }

  /** Schedules the check of an offset that is being committed. */
  schedule(group: AnyGroup, offset: CommittedOffset): void {
    const { offsetStore: store } = group;
    store.nextExpiryMs = Math.min(store.nextExpiryMs, this.#expiryOf(group, offset));
  }

  /** Deletes whatever has expired in a group. */
  apply(shard: Shard, group: AnyGroup): void {
    const { state, isUnused, offsetStore: store } = group;
    const { nowMs } = shard;
    const isConsuming = state === "stable" && group.protocolType === CONSUMER_PROTOCOL;
    if (isUnused && store.isEmpty) return this.#deleteUnused(shard, group);
    if (!(isUnused || isConsuming) || nowMs < store.nextExpiryMs || store.isWriting) return;
    const expired: CommittedOffset[] = [];
    let nextExpiryMs = Number.POSITIVE_INFINITY;
    for (const [key, offset] of store.committed) {
      const expiryMs = this.#expiryOf(group, offset);
      const isDue = nowMs >= expiryMs;
      if (isDue && !group.isSubscribedTo(offset.topic) && !store.isUnstable(key))
        expired.push(offset);
      else nextExpiryMs = Math.min(nextExpiryMs, isDue ? nowMs + CHECK_INTERVAL_MS : expiryMs);
    }
    if (expired.length > 0 && !deleteOffsets(shard, group, expired)) return;
    store.nextExpiryMs = nextExpiryMs;
    if (isUnused && store.isEmpty) deleteGroup(shard, group);
  }

  #deleteUnused(shard: Shard, group: AnyGroup): void {
    const sinceMs = this.#comparable(Math.max(group.emptySinceMs, group.offsetStore.changedAtMs));
    if (shard.nowMs < sinceMs + CHECK_INTERVAL_MS || group.offsetStore.isWriting) return;
    if (group.type === "consumer" || group.hasRecord) deleteGroup(shard, group);
    else shard.groups.delete(group.groupId);
  }

  /** Retention starts at the commit or when the last member left, whichever is later. */
  #expiryOf(group: AnyGroup, offset: CommittedOffset): number {
    const { commitTimestampMs, expireTimestampMs, retentionMs = this.#retentionMs } = offset;
    if (expireTimestampMs !== undefined) {
      // Some clients request a retention of 0 by accident, which Kafka notices only at its next check.
      const requestedMs = Math.max(expireTimestampMs - commitTimestampMs, CHECK_INTERVAL_MS);
      return this.#comparable(commitTimestampMs) + requestedMs;
    }
    const isEmpty = group.type === "consumer" ? group.isUnused : group.state === "empty";
    const sinceMs = Math.max(isEmpty ? group.emptySinceMs : -1, commitTimestampMs);
    return this.#comparable(sinceMs) + retentionMs;
  }

  /** A timestamp from a simulated or unset clock has no real age, so its retention starts now. */
  #comparable(timestampMs: number): number {
    const nowMs = wallClockMs(this.#clock);
    if (timestampMs >= REAL_TIME_MIN_MS || nowMs < REAL_TIME_MIN_MS) return timestampMs;
    return (this.#realSinceMs ??= nowMs);
  }
}

/** Whether the offset belongs to a deleted topic, even if its name has been reused. */
export function isStale(offset: CommittedOffset, topics: OffsetsTopic): boolean {
  return topics.topicIdOf(offset.topic, offset.partition) !== offset.topicId;
}

/** Deletes the offsets of deleted topics. Returns false if some tombstones could not be written. */
export function deleteStaleOffsets(shard: Shard, topics: OffsetsTopic): boolean {
  let isDone = true;
  for (const group of shard.groups.values()) {
    const stale = [...group.offsetStore.latest().values()].filter((one) => isStale(one, topics));
    if (stale.length > 0 && !shard.write(group, tombstones(group.groupId, stale), () => {})) {
      isDone = false;
    }
  }
  return isDone;
}

function deleteOffsets(
  shard: Shard,
  group: AnyGroup,
  offsets: readonly CommittedOffset[],
): boolean {
  const records = tombstones(group.groupId, offsets);
  if (!shard.append(records)) return false;
  group.offsetStore.apply({ records });
  return true;
}

function deleteGroup(shard: Shard, group: AnyGroup): void {
  if (shard.log.append(group.tombstones()).ok) shard.groups.delete(group.groupId);
}
