import type { LeaderEpoch, Offset } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { Response } from "../../wire/index.ts";
import type { Clock } from "../clock.ts";
import { partitionOfKey } from "../coordinator/partitionOfKey.ts";
import type { ShardLog } from "../coordinator/shardLog.ts";
import { Shards } from "../coordinator/shards.ts";
import type { Mismatch } from "../coordinator/shardState.ts";
import type { Origin } from "../outbox.ts";
import type { GroupContext, StepBudget } from "./group.ts";
import type { GroupEvent } from "./groupEvent.ts";
import type { GroupView } from "./groupView.ts";
import { loadGroups } from "./loadGroups.ts";
import { deleteStaleOffsets, OffsetExpiry } from "./offsetExpiry.ts";
import type { OffsetsTopic } from "./offsetsTopic.ts";
import { Shard } from "./shard.ts";
import type { AnyGroup } from "./shard.ts";

/** Enough to test a few hundred topic names against a typical pattern, in a few milliseconds. */
const PATTERN_STEPS_PER_TICK = 200_000;

interface GroupCoordinatorParts {
  readonly clock: Clock;
  readonly topic: OffsetsTopic;
  /** Returns a uniformly random integer in [0, n). */
  readonly random: (n: number) => number;
  /** How long a new group waits for more members (group.initial.rebalance.delay.ms). */
  readonly initialRebalanceDelayMs: number;
  readonly timeouts: GroupContext["timeouts"];
  readonly compilePattern: GroupContext["compilePattern"];
  readonly respond: (origin: Origin, response: Response) => void;
  /** Null if events are disabled. */
  readonly emit: ((event: GroupEvent) => void) | null;
}

/**
 * Coordinates the consumer groups stored in the offsets topic partitions that this broker leads. A new leader
 * loads a partition's groups before serving them. The request handlers are in `../apis`.
 */
export class GroupCoordinator {
  readonly topic: OffsetsTopic;
  readonly timeouts: GroupContext["timeouts"];
  readonly expiry: OffsetExpiry;
  readonly emit: GroupCoordinatorParts["emit"];
  readonly #parts: GroupCoordinatorParts;
  readonly #shards: Shards<Shard>;
  readonly #patternBudget: StepBudget = { steps: PATTERN_STEPS_PER_TICK };
  #memberCount = 0;
  /** The topics as of the last check for stale offsets; null forces another check. */
  #topics: object | null = null;

  constructor(parts: GroupCoordinatorParts) {
    this.#parts = parts;
    this.topic = parts.topic;
    this.timeouts = parts.timeouts;
    this.expiry = new OffsetExpiry(parts.clock, parts.topic.retentionMs);
    this.emit = parts.emit;
    this.#shards = new Shards(parts.topic, parts.clock, (log, batches, isCopy) =>
      this.#load(log, batches, isCopy),
    );
  }

  /** The groups that this broker coordinates. */
  get groups(): readonly GroupView[] {
    return [...this.#shards.loaded].flatMap(({ groups }) => [...groups.values()]);
  }

  /** Returns the group if this broker coordinates it. */
  find(groupId: string): AnyGroup | undefined {
    const shard = this.shardOf(groupId);
    return typeof shard === "number" ? undefined : shard.groups.get(groupId);
  }

  /** The group's partition of the offsets topic; null until that topic exists. */
  partitionOf(groupId: string): number | null {
    const { partitionCount, groupHash } = this.topic;
    return partitionCount === null ? null : partitionOfKey(groupId, partitionCount, groupHash);
  }

  shardOf(groupId: string): Shard | ErrorCode {
    const partition = this.partitionOf(groupId);
    return partition === null ? ErrorCode.NOT_COORDINATOR : this.shard(partition);
  }

  /**
   * Returns a partition's groups. They are loaded when this broker becomes its leader, and dropped when it
   * loses the leadership.
   */
  shard(partition: number): Shard | ErrorCode {
    return this.#shards.get(partition);
  }

  /** See `Shards.audit`. */
  audit(partition: number): Mismatch | null | undefined {
    return this.#shards.audit(partition);
  }

  /** Called when this broker has appended a transaction marker to a partition of the offsets topic. */
  markerAppended(
    partition: number,
    { producerId, isCommit }: { readonly producerId: number; readonly isCommit: boolean },
    { leaderEpoch, lastOffset }: { readonly leaderEpoch: LeaderEpoch; readonly lastOffset: Offset },
  ): void {
    // A shard that is loaded later finds the marker in the log.
    for (const shard of this.#shards.loaded) {
      if (shard.log.partition !== partition || shard.log.leaderEpoch !== leaderEpoch) continue;
      shard.markerAppended(producerId, isCommit, lastOffset);
    }
  }

  /** Handles expired writes, sessions, rebalances and offsets. */
  tick(): void {
    const { topic } = this;
    const budget = this.#patternBudget;
    budget.steps = Math.min(budget.steps, 0) + PATTERN_STEPS_PER_TICK;
    const areTopicsChanged = this.#topics !== topic.topics;
    this.#topics = topic.topics;
    for (let partition = 0; partition < (topic.partitionCount ?? 0); partition++) {
      const shard = this.shard(partition);
      if (typeof shard === "number") continue;
      // If the tombstones cannot be written now, retry on the next tick.
      if (areTopicsChanged && !deleteStaleOffsets(shard, topic)) this.#topics = null;
      shard.log.timeOutWrites();
      for (const group of shard.groups.values()) {
        group.tick();
        this.expiry.apply(shard, group);
      }
    }
  }

  /** Completes the requests whose records have been replicated. */
  completePending(): void {
    this.#shards.completePending();
  }

  #load(log: ShardLog, batches: Iterable<Uint8Array>, isCopy: boolean): Shard {
    const { partition, leaderEpoch } = log;
    const { clock, topic, initialRebalanceDelayMs, compilePattern, respond } = this.#parts;
    const emit = isCopy ? null : this.emit;
    const shard = new Shard(log, {
      clock,
      topic,
      timeouts: this.timeouts,
      compilePattern,
      patternBudget: this.#patternBudget,
      initialRebalanceDelayUs: initialRebalanceDelayMs * 1000,
      emit,
      respond,
      nextMemberId: (name) => this.#nextMemberId(name),
    });
    loadGroups(shard, batches, topic);
    if (!isCopy) this.#topics = null;
    emit?.({ kind: "groupsLoaded", partition, leaderEpoch, groupCount: shard.groups.size });
    return shard;
  }

  /** Member ids are random, because successive coordinators must never issue the same id. */
  #nextMemberId(name: string): string {
    const words = [0, 1].map(() =>
      this.#parts
        .random(2 ** 30)
        .toString(16)
        .padStart(8, "0"),
    );
    return `${name}-${words.join("")}-${++this.#memberCount}`;
  }
}
