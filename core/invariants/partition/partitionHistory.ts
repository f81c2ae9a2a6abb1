import type { LeaderEpoch, NodeId, Offset } from "../../base/ids.ts";
import { NO_NODE } from "../../base/ids.ts";
import { withoutBytes } from "../../broker/replicas/storedBatch.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { electableOf } from "../../metadata/eligible.ts";
import type { PartitionKey, PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import { readBatchHeader, readMarker, isTransactional } from "../../wire/recordBatch.ts";
import type { ReplicaProbe } from "../brokerProbe.ts";
import { crcOf, plainCrcOf, positionIn } from "./committedBatches.ts";
import type { CommittedBatch, LoggedTransaction } from "./committedBatches.ts";

/** Committed or acknowledged records that were lost in an unclean election. */
export interface Loss {
  readonly topic: string;
  readonly partition: number;
  /** The leader epoch that began with this election. */
  readonly leaderEpoch: LeaderEpoch;
  /** The offset of the first lost record. */
  readonly fromOffset: Offset;
  readonly records: number;
}

/** The history of one partition since its topic was created, across all brokers and restarts. */
export class PartitionHistory {
  readonly key: PartitionKey;
  /** Distinguishes the topic from a later one with the same name. */
  readonly topicId: string;
  #metadata: PartitionMetadata;
  readonly #committed: CommittedBatch[] = [];
  /** The last epoch that started with an unclean election; -1 if there is none. */
  #uncleanEpoch: LeaderEpoch | -1 = -1;
  /** True until the records lost in the last unclean election have been determined. */
  #isLossOpen = false;
  /**
   * The number of times that committed batches were lost. After each loss, replicas must be compared again.
   */
  lossCount = 0;
  /** Retention or a client has allowed the deletion of all records before this offset (`RetentionObeyed`). */
  deletableTo = 0;
  /** True once a broker's clock has run for long enough to forget an idle producer. */
  mayExpireProducers = false;
  /** True if compaction has ever been enabled for the topic. */
  wasCompacted = false;
  /** True if the topic was deleted, so that its replicas are no longer checked. */
  isOver = false;
  hasTransactions = false;
  /** By producer ID, oldest first. */
  readonly openTransactions = new Map<number, LoggedTransaction>();

  constructor(metadata: PartitionMetadata, topicId: string) {
    this.key = partitionKey(metadata.topic, metadata.partition);
    this.topicId = topicId;
    this.#metadata = metadata;
  }

  /** The most recent metadata that any node has applied. */
  get metadata(): PartitionMetadata {
    return this.#metadata;
  }

  /**
   * All batches that have been committed, starting at offset 0, in the form in which they were first seen.
   */
  get committed(): readonly CommittedBatch[] {
    return this.#committed;
  }

  /** False once an unclean election may have lost committed records. */
  get isClean(): boolean {
    return this.#uncleanEpoch === -1;
  }

  /** The first offset in this range that no consumer can have missed, even with read_committed. */
  firstVisible(from: number, end: number): number | null {
    if (this.wasCompacted) return null;
    for (let offset = Math.max(from, this.deletableTo); offset < end; offset++) {
      const { transaction, marker } = this.#committed[this.positionFrom(offset)] ?? {};
      if (marker === undefined && transaction?.outcome !== "aborted") return offset;
    }
    return null;
  }

  /** Adopts newer metadata, and records an unclean election if the topic may have allowed one. */
  adopt(metadata: PartitionMetadata, allowsUnclean: boolean): void {
    const before = this.#metadata;
    this.#metadata = metadata;
    const { leader, leaderEpoch, group } = metadata;
    // A Raft group elects only leaders that have all committed records, regardless of the topic's options.
    if (group > 0) return;
    if (!allowsUnclean || leader === NO_NODE || leaderEpoch === before.leaderEpoch) return;
    // If epochs were skipped, it is unknown whether all of these elections were clean.
    if (leaderEpoch === before.leaderEpoch + 1 && electableOf(before).includes(leader)) return;
    this.#uncleanEpoch = leaderEpoch;
    this.#isLossOpen = true;
  }

  /** Records a log's batches from this offset up to its high watermark as committed. */
  extend({ batches, highWatermark }: ReplicaProbe, from: number, node: NodeId): void {
    for (let at = positionIn(batches, from); at < batches.length; at++) {
      const { bytes, lastOffset, producerId } = batches[at]!;
      if (lastOffset >= highWatermark) return;
      const committed: CommittedBatch = {
        batch: withoutBytes(batches[at]!),
        lastOffset,
        crc: bytes === null ? null : crcOf(bytes),
        plainCrc: plainCrcOf(bytes),
        mayHaveTombstone: true,
        node,
        acknowledgedBy: NO_NODE,
      };
      this.#committed.push(committed);
      if (producerId >= 0 && bytes !== null) this.#followTransaction(committed, bytes);
      const [oldest] = this.openTransactions.values();
      if (oldest !== undefined) committed.firstOpenOffset = oldest.firstOffset;
    }
  }

  /** Reads the batch itself, because the broker's record of transactions is under test. */
  #followTransaction(committed: CommittedBatch, bytes: Uint8Array): void {
    const header = readBatchHeader(bytes)!;
    const { producerId, producerEpoch, baseOffset } = header;
    if (!isTransactional(header)) return;
    this.hasTransactions = true;
    const open = this.openTransactions.get(producerId);
    const marker = readMarker(bytes);
    if (marker === null) {
      const first = { producerId, producerEpoch, firstOffset: baseOffset };
      committed.transaction = open ?? { ...first, outcome: "open" };
      this.openTransactions.set(producerId, committed.transaction);
      return;
    }
    committed.marker = marker;
    committed.transaction = open;
    if (open !== undefined) open.outcome = marker.isCommit ? "committed" : "aborted";
    this.openTransactions.delete(producerId);
  }

  /**
   * Whether to trust the high watermark of a broker that is the leader in `leadingEpoch` (-1 if it is not a
   * leader). After an unclean election, only leaders of that epoch or a later one are trusted.
   */
  isAuthoritative(leadingEpoch: LeaderEpoch | -1): boolean {
    return this.isClean || (!this.#isLossOpen && leadingEpoch >= this.#uncleanEpoch);
  }

  /** True after an unclean election, until the new leader's log has been seen. */
  get isLossOpen(): boolean {
    return this.#isLossOpen;
  }

  /** Whether the leader in `leadingEpoch` is the first one after an unclean election. */
  isUncleanLeader(leadingEpoch: LeaderEpoch | -1): boolean {
    return this.#isLossOpen && leadingEpoch >= this.#uncleanEpoch;
  }

  /**
   * Truncates the committed history to `agreedTo`, the offset up to which the unclean leader's log matches
   * it. Returns the lost records, or null if there are none.
   */
  restartAt(agreedTo: number): Loss | null {
    this.#isLossOpen = false;
    const agreedCount = this.positionFrom(agreedTo);
    const first = this.#committed[agreedCount]?.batch;
    const last = this.#committed.at(-1)?.batch;
    if (first === undefined || last === undefined) return null;
    this.#committed.length = agreedCount;
    this.lossCount++;
    return this.loss(first.baseOffset, last.lastOffset + 1 - first.baseOffset);
  }

  /** Describes a loss caused by the last unclean election. */
  loss(fromOffset: Offset, records: number): Loss {
    const { topic, partition } = this.#metadata;
    return {
      topic,
      partition,
      leaderEpoch: this.#uncleanEpoch as LeaderEpoch,
      fromOffset,
      records,
    };
  }

  /** The offset up to which a replica has all committed records that were not deleted on purpose. */
  heldTo(replica: { readonly start: number; agree(): number } | null): number {
    const { logStartOffset: logStart = 0 } = this.#metadata;
    const isWhole = replica !== null && replica.start <= Math.max(logStart, this.deletableTo);
    return isWhole ? Math.max(logStart, replica.agree()) : logStart;
  }

  /** The array index of the committed batch that contains this offset, or of the next batch. */
  positionFrom(offset: number): number {
    return positionIn(this.#committed, offset);
  }
}
