import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { BrokerEvent } from "../../broker/event.ts";
import { isInternalTopic } from "../../broker/replicas/internalTopic.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { readBatchHeader, readMarker, isTransactional } from "../../wire/recordBatch.ts";
import type { Marker } from "../../wire/recordBatch.ts";
import { positionIn } from "../../invariants/partition/committedBatches.ts";
import { mostUpToDateBroker } from "../../machines/node/mostUpToDateBroker.ts";
import type { Process } from "../../machines/node/process.ts";
import { union } from "../offsetRanges.ts";
import type { Offsets } from "../offsetRanges.ts";

/** A batch that a partition leader appended. */
export interface AppendedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly node: NodeId;
  readonly atUs: number;
  readonly bytes: Uint8Array | null;
  /** False if a later leader did not have the batch. */
  isKept: boolean;
  /** Set for a marker and for an aborted batch, by `markTransactions`. */
  hiddenAs?: "marker" | "aborted";
}

/**
 * Everything that was appended to one partition. Retention and compaction remove nothing from it, so they are
 * not mistaken for data loss. A topic that is deleted and created again gets new logs.
 */
export interface PartitionLog {
  readonly topic: string;
  readonly partition: number;
  readonly key: PartitionKey;
  readonly topicId: string;
  readonly createdAtUs: number;
  /** `Infinity` if the partition still exists. */
  deletedAtUs: number;
  /** In time order. */
  readonly appended: AppendedBatch[];
  /** The batches that the last leader had, in offset order. */
  readonly kept: AppendedBatch[];
  leaderEpoch: number;
}

export const logEndOffset = ({ kept }: PartitionLog): number => (kept.at(-1)?.lastOffset ?? -1) + 1;

/** The offset of the first record that was appended at or after `atUs`. */
export const offsetAt = (log: PartitionLog, atUs: number): number =>
  log.kept.find((batch) => batch.atUs >= atUs)?.baseOffset ?? logEndOffset(log);

/** The offsets that hold markers or aborted records, or only the given kind. */
export const hiddenOffsets = ({ kept }: PartitionLog, kind?: AppendedBatch["hiddenAs"]): Offsets =>
  union(
    kept
      .filter(({ hiddenAs }) => hiddenAs !== undefined && hiddenAs === (kind ?? hiddenAs))
      .map(({ baseOffset, lastOffset }) => ({ first: baseOffset, last: lastOffset })),
  );

/** Finds the markers and aborted batches of a complete log. */
export function markTransactions({ kept }: PartitionLog): void {
  /** The next marker of each producer. */
  const markers = new Map<number, Marker>();
  for (const batch of kept.toReversed()) {
    const header = batch.bytes && readBatchHeader(batch.bytes);
    if (header === null || !isTransactional(header)) continue;
    const marker = readMarker(batch.bytes!);
    if (marker !== null) {
      markers.set(header.producerId, marker);
      batch.hiddenAs = "marker";
    } else if (markers.get(header.producerId)?.isCommit === false) batch.hiddenAs = "aborted";
  }
}

/** Follows the logs of all partitions through a replay. */
export class PartitionLogs {
  readonly all: PartitionLog[] = [];
  readonly #byKey = new Map<PartitionKey, PartitionLog[]>();
  readonly #topicNames = new Map<string, string>();
  #appliedIndex = 0;

  /** The partition's log at that time. A client names the topic by `topic` or by `topicId`. */
  find(
    { topic, topicId = "", partition }: { topic: string; topicId?: string; partition: number },
    atUs: number,
  ): PartitionLog | undefined {
    const key = partitionKey(topic || (this.#topicNames.get(topicId) ?? ""), partition);
    return this.#byKey.get(key)?.find((log) => log.createdAtUs <= atUs && atUs < log.deletedAtUs);
  }

  /** Must be called whenever the metadata or a partition leader may have changed. */
  look(processes: readonly Process[], nowUs: number): void {
    const broker = mostUpToDateBroker(processes);
    // A restarted broker applies the metadata log from an earlier point.
    if (broker === null || broker.appliedIndex < this.#appliedIndex) return;
    this.#appliedIndex = broker.appliedIndex;
    const { topics, partitions } = broker.metadata;
    for (const log of this.all) {
      if (topics.get(log.topic)?.topicId === log.topicId) continue;
      log.deletedAtUs = Math.min(log.deletedAtUs, nowUs);
    }
    for (const [key, { topic, partition, leader }] of partitions) {
      if (isInternalTopic(topic)) continue;
      const log = this.#open(topic, partition, topics.get(topic)!.topicId, nowUs);
      const led = leader === NO_NODE ? undefined : processes[leader - 1]?.broker?.led.get(key);
      if (led === undefined || led.log.topicId !== log.topicId) continue;
      if (led.leaderEpoch <= log.leaderEpoch) continue;
      log.leaderEpoch = led.leaderEpoch;
      truncate(log, led.log.logEndOffset);
    }
  }

  appended(
    event: Extract<BrokerEvent, { kind: "recordsAppended" }>,
    { node, broker }: Process,
    atUs: number,
  ): void {
    const { topic, partition, baseOffset, lastOffset } = event;
    // In "raft" mode, every replica appends only committed batches.
    const isCommitted = event.entry !== undefined;
    if (isInternalTopic(topic) || !(event.asLeader || isCommitted)) return;
    const replica = broker?.replicas.get(partitionKey(topic, partition));
    const stored = replica?.batches[positionIn(replica.batches, baseOffset)];
    if (replica === undefined || stored === undefined) return;
    const log = this.#open(topic, partition, replica.topicId, atUs);
    if (isCommitted && baseOffset < logEndOffset(log)) return;
    const isKept = isCommitted || stored.leaderEpoch >= log.leaderEpoch;
    const batch = { baseOffset, lastOffset, node, atUs, bytes: stored.bytes, isKept };
    log.appended.push(batch);
    if (!isKept) return;
    log.leaderEpoch = isCommitted ? Infinity : stored.leaderEpoch;
    truncate(log, baseOffset);
    log.kept.push(batch);
  }

  #open(topic: string, partition: number, topicId: string, createdAtUs: number): PartitionLog {
    const key = partitionKey(topic, partition);
    const logs = this.#byKey.get(key) ?? [];
    const known = logs.findLast((log) => log.topicId === topicId);
    if (known !== undefined) return known;
    const place = { topic, partition, key, topicId, createdAtUs, deletedAtUs: Infinity };
    const log: PartitionLog = { ...place, appended: [], kept: [], leaderEpoch: -1 };
    this.#byKey.set(key, [...logs, log]);
    this.#topicNames.set(topicId, topic);
    this.all.push(log);
    return log;
  }
}

function truncate({ kept }: PartitionLog, endOffset: number): void {
  for (const batch of kept.splice(positionIn(kept, endOffset))) batch.isKept = false;
}
