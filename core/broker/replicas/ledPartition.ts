import { assert, required } from "../../base/assert.ts";
import { offset } from "../../base/ids.ts";
import type { LeaderEpoch, NodeId, Offset } from "../../base/ids.ts";
import type {
  PartitionKey,
  PartitionMetadata,
  TopicMetadata,
} from "../../metadata/clusterMetadata.ts";
import { minIsrOf } from "../../metadata/minIsr.ts";
import type { ReplicaLog, TombstoneRemoval } from "./replicaLog.ts";

/** The leader's view of a follower, based on its fetch requests. */
export interface FollowerProgress {
  /** The follower has everything below this offset on disk; 0 before its first fetch. */
  logEndOffset: Offset;
  /** The last time the follower was fully caught up with the leader. */
  caughtUpAtUs: number;
  /** The time of the last fetch. */
  fetchedAtUs: number;
  /** The leader's log end offset at that time; infinite if reaching it would not count as catching up. */
  leaderEndOffsetAtFetch: Offset;
  /** The broker epoch in the last fetch (KIP-903); 0 before the first fetch. */
  brokerEpoch: number;
  /** The leader's latest tombstone removal that the follower's log is known not to depend on. */
  copiesSince?: TombstoneRemoval;
  /** See `FetchPartitionResponse.compactedTo`. The leader keeps it for a follower that restarts. */
  compactedTo?: Offset;
}

/**
 * The progress of a follower outside the ISR whose lag is unknown. The high watermark waits for a follower that has
 * recently caught up, so this one must first show that with its next fetches.
 */
export const NOT_CAUGHT_UP: Pick<FollowerProgress, "caughtUpAtUs" | "leaderEndOffsetAtFetch"> = {
  caughtUpAtUs: Number.NEGATIVE_INFINITY,
  leaderEndOffsetAtFetch: Number.POSITIVE_INFINITY as Offset,
};

/** An ISR change that this leader has proposed and that may still be committed. */
export interface ProposedIsr {
  readonly isr: readonly NodeId[];
  readonly proposedAtUs: number;
}

/**
 * The leader state of a partition for one leader epoch; each epoch gets a new object. After a restart the
 * broker needs a new epoch, because it no longer knows which ISR changes it proposed.
 */
export class LedPartition {
  /** The partition's name, such as "orders-0". */
  readonly key: PartitionKey;
  /** The leader's own replica. */
  readonly log: ReplicaLog;
  /** The epoch in which this broker leads. A new epoch gets a new `LedPartition`. */
  readonly leaderEpoch: LeaderEpoch;
  /** The first epoch of this broker's uninterrupted leadership. Its log has not been truncated since. */
  readonly leadsSinceEpoch: LeaderEpoch;
  /**
   * The log end offset at the start of `leadsSinceEpoch`. Until the high watermark reaches it, records above
   * the high watermark may already have been committed by an earlier leader.
   */
  readonly epochStartOffset: Offset;
  /** The partition's place in the order of those that the broker leads. */
  rank = 0;
  /** Replaced when the topic is altered. */
  topic: Pick<TopicMetadata, "config" | "otherOptions">;
  readonly #followers = new Map<NodeId, FollowerProgress>();
  #metadata: PartitionMetadata;
  #proposals: ProposedIsr[] = [];

  /** `before` is the previous epoch's state, if this broker was the leader then too. */
  constructor(
    metadata: PartitionMetadata,
    topic: LedPartition["topic"],
    log: ReplicaLog,
    nowUs: number,
    before: LedPartition | null = null,
  ) {
    this.key = log.key;
    this.log = log;
    this.leaderEpoch = metadata.leaderEpoch;
    this.leadsSinceEpoch = before?.leadsSinceEpoch ?? metadata.leaderEpoch;
    this.epochStartOffset = before?.epochStartOffset ?? log.logEndOffset;
    this.#metadata = metadata;
    this.topic = topic;
    this.#updateFollowers(nowUs);
  }

  /** The progress of the other replicas, according to their fetches in this epoch. */
  get followers(): ReadonlyMap<NodeId, FollowerProgress> {
    return this.#followers;
  }

  /** The partition's committed metadata. */
  get metadata(): PartitionMetadata {
    return this.#metadata;
  }

  /** ISR changes that may still be committed, oldest first. */
  get proposals(): readonly ProposedIsr[] {
    return this.#proposals;
  }

  /**
   * Called when a change is committed. This invalidates older proposals, which expect an earlier partition
   * epoch.
   */
  committed(metadata: PartitionMetadata, nowUs: number): void {
    assert(
      metadata.leaderEpoch === this.leaderEpoch,
      "a new leader epoch needs a new leader state",
    );
    const isInOrder = metadata.partitionEpoch >= this.#metadata.partitionEpoch;
    assert(isInOrder, "a partition epoch must never decrease");
    const isSameReplicas = this.#metadata.replicas === metadata.replicas;
    for (const [replica, progress] of this.#followers) {
      const hasLeft = this.#metadata.isr.includes(replica) && !metadata.isr.includes(replica);
      // The controller removes a fenced follower long before its last fetch is too old to count.
      const wasLagging = this.#proposals.some(({ isr }) => !isr.includes(replica));
      if (hasLeft && !wasLagging) Object.assign(progress, NOT_CAUGHT_UP);
    }
    this.#metadata = metadata;
    this.#proposals = [];
    if (!isSameReplicas) this.#updateFollowers(nowUs);
  }

  /** Records that an ISR change was sent to the controller. Only the broker calls this. */
  proposed(isr: readonly NodeId[], nowUs: number): void {
    this.#proposals.push({ isr, proposedAtUs: nowUs });
    this.log.noteChange();
  }

  /**
   * True if `replica` is in the committed ISR or in a proposed one. The high watermark waits for
   * this maximal ISR, because a proposal may already be committed (KIP-497).
   */
  isInMaximalIsr(replica: NodeId): boolean {
    if (this.#metadata.isr.includes(replica)) return true;
    return this.#proposals.some(({ isr }) => isr.includes(replica));
  }

  /**
   * Produce requests with acks=all are rejected if the ISR is smaller than this. Capped at the number of
   * replicas.
   */
  get minInsyncReplicas(): number {
    return minIsrOf(this.topic, this.#metadata);
  }

  /** Whether the ISR is smaller than min.insync.replicas, so that writes with acks=all are rejected. */
  get isUnderMinIsr(): boolean {
    return this.#metadata.isr.length < this.minInsyncReplicas;
  }

  /** The size of the batches above the high watermark. */
  get uncommittedBytes(): number {
    return this.log.bytesBetween(this.log.highWatermark, this.log.logEndOffset);
  }

  /** False while earlier leaders may have committed records beyond this leader's high watermark. */
  get isHighWatermarkKnown(): boolean {
    return this.log.highWatermark >= this.epochStartOffset;
  }

  /** Whether a follower fetching from this offset may hold a value whose tombstone it will never receive. */
  missesTombstones(
    replica: NodeId,
    fetchOffset: Offset,
    compactedTo: Offset | null = null,
  ): boolean {
    const { firstOffset, tombstoneRemoval } = this.log;
    if (fetchOffset <= firstOffset || fetchOffset >= tombstoneRemoval.endOffset) return false;
    const progress = this.#followers.get(replica);
    if (progress?.copiesSince === tombstoneRemoval) return false;
    if (compactedTo === null) return true;
    return (compactedTo || (progress?.compactedTo ?? 0)) < tombstoneRemoval.endOffset;
  }

  /** Records the origin of a follower's records. Called for an accepted fetch, before its progress changes. */
  fetchAccepted(replica: NodeId, fetchOffset: Offset, compactedTo: Offset | null = null): void {
    const { firstOffset, tombstoneRemoval, flushed } = this.log;
    const progress = required(this.#followers.get(replica), "only a follower's fetch is accepted");
    const isAtStart = fetchOffset === firstOffset;
    if (isAtStart || fetchOffset < tombstoneRemoval.endOffset)
      progress.copiesSince = tombstoneRemoval;
    // The response to an earlier fetch from the start may still arrive.
    const earlier = progress.logEndOffset === fetchOffset ? progress.compactedTo : undefined;
    const known = isAtStart ? (earlier ?? Infinity) : compactedTo || (progress.compactedTo ?? 0);
    progress.compactedTo = offset(Math.min(known, flushed.compactedTo));
  }

  /** A reassignment adds and removes followers. */
  #updateFollowers(nowUs: number): void {
    const { replicas, leader, isr } = this.#metadata;
    for (const known of this.#followers.keys()) {
      if (!replicas.includes(known)) this.#followers.delete(known);
    }
    for (const replica of replicas) {
      if (replica === leader || this.#followers.has(replica)) continue;
      // A new leader gives ISR members the full lag time to catch up.
      const caughtUp = { caughtUpAtUs: nowUs, leaderEndOffsetAtFetch: offset(0) };
      this.#followers.set(replica, {
        logEndOffset: offset(0),
        fetchedAtUs: nowUs,
        brokerEpoch: 0,
        ...(isr.includes(replica) ? caughtUp : NOT_CAUGHT_UP),
      });
    }
  }
}
