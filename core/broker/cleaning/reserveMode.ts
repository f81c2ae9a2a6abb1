import { blockingDisks, isReported } from "../../metadata/diskShortage.ts";
import { Proposer } from "../consensus/proposer.ts";
import { leadBy } from "../controller/elector.ts";
import { leaderProposed } from "../event.ts";
import type { LedPartition } from "../replicas/ledPartition.ts";
import { truncateReplica } from "../replicas/replica.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { fetchTimeoutUs } from "../timeouts.ts";
import type { CleaningContext } from "./cleaningContext.ts";
import type { SegmentReplacer } from "./segmentReplacer.ts";

/**
 * Fixed because it only limits the rate of transfers. Each one writes to the WAL, and all members of a group
 * may be short of space.
 */
const RAFT_TRANSFER_INTERVAL_US = 5_000_000;

/**
 * The behavior of a broker that is running on its reserved space (`DiskReserve`). The broker hands its
 * partitions over to replicas that have space, but stays unfenced so that clients can still read and delete
 * when every disk is full.
 */
export class ReserveMode {
  readonly #context: CleaningContext;
  readonly #replacer: SegmentReplacer;
  readonly #proposer: Proposer;
  /** Null while the broker is not using its reserved space. */
  #sinceUs: number | null = null;
  #nextTransferAtUs = 0;

  constructor(context: CleaningContext, replacer: SegmentReplacer) {
    const { metadataLog, clock, config } = context;
    this.#context = context;
    this.#replacer = replacer;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
  }

  tick(): void {
    const { clock, wal, state, partitions, raftPartitions } = this.#context;
    this.#report();
    this.#sinceUs = wal.isOnReserve ? (this.#sinceUs ?? clock.nowUs) : null;
    if (this.#sinceUs === null || wal.isFull) return;
    for (const led of partitions.led.values()) this.#handOver(led, this.#sinceUs);
    if (clock.nowUs >= this.#nextTransferAtUs) {
      this.#nextTransferAtUs = clock.nowUs + RAFT_TRANSFER_INTERVAL_US;
      // No successor could commit either, and a transfer would interrupt the move that frees the group.
      raftPartitions.transferLeadership(
        (partition) => blockingDisks(state.metadata, partition).length === 0,
      );
    }
    for (const {
      state: { log },
      snapshots,
      loop,
    } of raftPartitions.groups.values()) {
      // With nothing left to flush, a snapshot is small and lets the group release its WAL records.
      if (log.flushableBytes === 0 && loop.storage.keptBytes > 0) snapshots.take();
    }
    for (const log of partitions.logs.values()) {
      if (this.#replacer.isIdle) this.#dropDeletedRecords(log);
    }
  }

  /** Keeps the metadata informed, so that leaders and operators know why replication has stopped. */
  #report(): void {
    const { config, wal, state, raftPartitions } = this.#context;
    const { metadata } = state;
    const shortage = { isFull: wal.isOnReserve, groups: raftPartitions.groupsWithoutSpace };
    if (isReported(metadata, config.id, shortage)) return;
    const known = metadata.nodes.get(config.id);
    if (known === undefined || known.state === "removed") return;
    const command = { kind: "reportDiskShortage", node: config.id, ...shortage } as const;
    this.#proposer.propose("disk", command, known);
  }

  /** Hands leadership to an ISR member that is still fetching, which shows that it has space. */
  #handOver({ key, metadata, followers }: LedPartition, sinceUs: number): void {
    const { clock, config, partitions } = this.#context;
    const afterUs = Math.max(sinceUs, clock.nowUs - fetchTimeoutUs(config));
    const next = metadata.isr.find((replica) => {
      const progress = followers.get(replica);
      if (progress === undefined || progress.brokerEpoch <= 0) return false;
      return (partitions.lastFetchAtUs.get(replica) ?? progress.fetchedAtUs) > afterUs;
    });
    if (next === undefined) return;
    const command = leadBy(metadata, next, false);
    if (this.#proposer.propose(key, command, metadata))
      this.#context.out.event(leaderProposed(metadata.leader, command, "diskFull"));
  }

  /** Frees the last segment and the WAL records of a log whose records have all been deleted. */
  #dropDeletedRecords(log: ReplicaLog): void {
    const { config, state, out } = this.#context;
    const { logStartOffset, logEndOffset: toOffset, firstOffset: fromOffset, flushed } = log;
    if (log.group > 0 || logStartOffset < toOffset || log.durableEndOffset < toOffset) return;
    const found = state.metadata.partitions.get(log.key);
    // This replica no longer fetches, but deleted records that it shares with the leader are committed.
    if (found?.isr.includes(config.id) === true || found?.leaderEpoch === log.lastEpoch) {
      log.raiseHighWatermark(toOffset);
    }
    if (log.highWatermark < toOffset) {
      if (logStartOffset > toOffset) truncateReplica(this.#context, log, log.highWatermark);
      return;
    }
    const lastBaseOffset = flushed.files.at(-1)?.baseOffset ?? fromOffset;
    if (flushed.isCutOpen || lastBaseOffset >= toOffset - 1) return;
    const { topic, partition } = log;
    const segmentCount = flushed.files.length;
    const sizeBytes = log.bytesBetween(fromOffset, toOffset);
    this.#replacer.replaceAll(log, (isReplaced) => {
      if (!isReplaced || segmentCount === 0) return;
      const range = { fromOffset, toOffset, segmentCount, sizeBytes };
      out.event({ kind: "segmentsDeleted", topic, partition, ...range });
    });
  }
}
