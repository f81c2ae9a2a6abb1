import type { Group } from "../../../broker/groups/group.ts";
import type { OffsetValue } from "../../../broker/groups/offsetsRecord.ts";
import { partitionKey } from "../../../metadata/index.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { OffsetFetchGroupResponse } from "../../../wire/index.ts";
import type { SpecifiedGroup } from "../../checkers/classicGroups/specifiedGroup.ts";
import { isSubscribed } from "../../checkers/classicGroups/specifiedRequests.ts";
import {
  CHECK_INTERVAL_MS,
  retentionMs,
  YEAR_2000_MS,
} from "../../checkers/offsets/expiryRules.ts";
import { keptOf, unstableIn } from "../../checkers/offsets/offsetFutures.ts";
import type { Logged } from "../../checkers/offsets/offsetFutures.ts";
import type { ScratchTopic } from "../coordinator/scratchTopic.ts";

export const GROUP_ID = "billing";
export const TOPIC = "orders";
export const PARTITIONS: readonly { topic: string; partition: number }[] = [0, 1].map(
  (partition) => ({ topic: TOPIC, partition }),
);

/** A group's offsets as a list of their records, and the times at which they expire (KIP-211). Each text continues "the coordinator". */
export class SpecifiedOffsets {
  /** When the group was created, or one of its offset records was replicated. */
  changedAtMs = -1;
  /** When the wall clock first showed a real time. */
  realSinceMs = Infinity;
  /** The topic was recreated or the coordinator has changed, and stale offsets have not been deleted since. */
  isSweepDue = false;
  readonly #topic: ScratchTopic;
  readonly #log: Logged[] = [];
  #subscribedAtMs = -Infinity;

  constructor(topic: ScratchTopic) {
    this.#topic = topic;
  }

  /** Returns the function that applies the record once it is replicated. */
  append(partition: number, value: OffsetValue | null, producerId?: number): () => void {
    const record = { kind: "offset", groupId: GROUP_ID, topic: TOPIC, partition, value } as const;
    const logged: Logged = { record, producerId, state: "unreplicated" };
    this.#log.push(logged);
    return () => void (logged.state = producerId === undefined ? "committed" : "open");
  }

  endTransaction(producerId: number, isCommit: boolean): void {
    for (const one of this.#log.filter((one) => one.producerId === producerId))
      if (one.state === "open") one.state = isCommit ? "committed" : "aborted";
  }

  latest(partition: number): OffsetValue | null {
    return keptOf(this.#log, partition).at(-1)?.record.value ?? null;
  }

  get hasRecords(): boolean {
    return this.#log.length > 0;
  }

  get isEmpty(): boolean {
    return PARTITIONS.every(({ partition }) => this.latest(partition) === null);
  }

  /** The partitions whose last offset belongs to a deleted topic. */
  get stale(): number[] {
    const { topicId } = this.#topic;
    return [0, 1].filter((one) => (this.latest(one)?.topicId ?? topicId) !== topicId);
  }

  fetchProblem({ partitions }: OffsetFetchGroupResponse, requireStable: boolean): string | null {
    for (const { partition, committedOffset, errorCode } of partitions) {
      const kept = keptOf(this.#log, partition);
      const value = kept.findLast(({ state }) => state === "committed")?.record.value;
      const current = value?.topicId === this.#topic.topicId ? value.committedOffset : -1;
      const due = requireStable && unstableIn(kept) ? "unstable" : current;
      const found = errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT ? "unstable" : committedOffset;
      if (found !== due) return `returned ${found} instead of ${due} for partition ${partition}`;
    }
    return null;
  }

  /** Judges a tick that has deleted the `expired` partitions. One that `isIdle` could have written, but did not. */
  expiryProblem(
    group: SpecifiedGroup,
    actual: Group,
    { nowMs, expired, isIdle }: { nowMs: number; expired: readonly number[]; isIdle: boolean },
  ): string | null {
    const { emptySinceMs } = actual;
    const isUnused = group.state === "empty" && group.issued.size === 0;
    const isConsuming = group.state === "stable" && group.protocolType === "consumer";
    const isKept = isSubscribed(group, TOPIC) ?? actual.isSubscribedTo(TOPIC);
    if (isKept) this.#subscribedAtMs = nowMs;
    // A timestamp from an unset clock ages from some time after the clock is set.
    const isUnset = (ms: number): boolean => ms < YEAR_2000_MS && nowMs >= YEAR_2000_MS;
    const ageMs = (ms: number): number => nowMs - (isUnset(ms) ? this.realSinceMs : ms);
    const isOverdue = (ms: number, keptMs: number): boolean =>
      isIdle && !isUnset(ms) && nowMs > Math.max(ms, emptySinceMs) + keptMs;
    for (const { partition } of PARTITIONS) {
      const offset = this.latest(partition);
      if (offset === null) continue;
      const name = `the offset of ${partitionKey(TOPIC, partition)}`;
      const isSettled = keptOf(this.#log, partition).every(({ state }) => state === "committed");
      const mayExpire = isSettled && (isUnused || (isConsuming && !isKept));
      const { commitTimestampMs, expireTimestampMs } = offset;
      const keptMs = retentionMs(offset, this.#topic.retentionMs);
      if (expired.includes(partition)) {
        const unusedSinceMs = isUnused && expireTimestampMs === undefined ? emptySinceMs : -1;
        const leftMs = keptMs - ageMs(Math.max(commitTimestampMs, unusedSinceMs));
        if (!mayExpire) return `deleted ${name} while it was in use`;
        if (leftMs > 0) return `deleted ${name} ${leftMs} ms before its expiry`;
        this.append(partition, null)();
      } else if (mayExpire && isOverdue(commitTimestampMs, keptMs)) {
        // An offset that was in use at its expiry waits for the next check.
        if (nowMs > this.#subscribedAtMs + CHECK_INTERVAL_MS)
          return `kept ${name} after its expiry`;
      }
    }
    const isAbandoned = isUnused && this.isEmpty;
    const sinceMs = Math.max(this.changedAtMs, emptySinceMs);
    if (group.step.actual !== undefined)
      return isAbandoned && isOverdue(sinceMs, CHECK_INTERVAL_MS) ? "kept an expired group" : null;
    const isDue = expired.length > 0 || ageMs(sinceMs) >= CHECK_INTERVAL_MS;
    return isAbandoned && isDue ? null : "deleted a group that had not expired";
  }
}
